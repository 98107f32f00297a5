package replay

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/base/orphans"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// The cache keeps the last replay of each world, so that a closer look at it builds and runs nothing. A stale
// recording would give a wrong verdict. So any doubt, and any error here, means that the world runs.

const (
	recordingsKind        = "recordings"
	answerFile, traceFile = "answer.json", "run.trace"
	// recordingsShare is the part of the cache that recordings may fill, so that they push out no toolchain.
	recordingsShare = 8
)

// A recording is the answer to a replay, with what tells whether another replay would give the same.
type recording struct {
	Key         string         `json:"key"`
	Inputs      inputs.Set     `json:"inputs"`
	Fingerprint string         `json:"fingerprint"` // of the inputs
	Answer      *worker.Answer `json:"answer"`
	Trace       string         `json:"trace"` // a hash of the trace file
}

// A slot is the place in the cache for the recording of one world.
type slot struct {
	entry cache.Entry
	key   string // a hash of all that decides the run and is no input file
	limit int64  // of all recordings, in bytes

	root, module, dir string // of the repository, the module and the package
	options           build.Options
	settings          build.Settings
}

// runWorld returns the answer to a replay and the events of its run. It takes them from the cache if the user only
// wants to look at the run, and nothing has changed.
func (r *replay) runWorld(ctx context.Context, w *world, dir string) (*worker.Answer, *trace.Run, error) {
	s := slotOf(w, r.build)
	if s != nil && r.show.onlyLooks() && r.trace == "" {
		if a, run, err := s.load(); err == nil {
			r.result.Cached = true
			console.Screen.Note("nothing has changed since the last replay, so its run comes from the cache")
			return a, run, nil
		}
	}
	if s != nil {
		s.forget()
	}
	began := inputs.Begin()
	p, err := w.build(ctx, r.build, dir)
	if err != nil {
		return nil, nil, err
	}
	q, err := w.request()
	if err != nil {
		return nil, nil, console.Environment(err)
	}
	q.Trace = filepath.Join(dir, traceFile)
	a, err := build.Ask(ctx, p, w.test, worker.Request{Replay: q})
	if err != nil {
		return nil, nil, err
	}
	run, err := ReadTrace(q.Trace, trace.ReadRun)
	if err == nil && s != nil && repeatable(a, run) {
		_ = s.store(a, dir, began) // else the world runs again next time
	}
	return a, run, err
}

// repeatable reports whether only its inputs have decided what came of a replay.
func repeatable(a *worker.Answer, run *trace.Run) bool {
	return a.Verdict != worker.Diverges && a.Inputs != nil && a.Uncontrolled == "" && run.Undecoded == "" &&
		(a.Failure == nil || !a.Failure.Machine && !a.Failure.Refused())
}

// slotOf returns the slot of a world, or nil if its replays can't be kept.
func slotOf(w *world, o build.Options) *slot {
	dir, module, found := w.tree.Find(w.pkg)
	q, err := w.request()
	if o = w.options(o); !found || err != nil || o.Existing { // ordinary tests read real files unlogged
		return nil
	}
	s := &slot{root: w.tree.Root, module: module.Dir, dir: dir, options: o}
	name := hashOf(dir, w.test, q.File, fmt.Sprint(w.seed), o.Flags())[:32]
	if s.entry, err = cache.Use(recordingsKind, name); err != nil {
		return nil
	}
	if s.settings, err = build.SettingsIn(module.Dir); err != nil {
		return nil
	}
	limit, _ := cache.Limit() // Use has checked it
	s.limit = limit / recordingsShare
	// A shell or Terrella sets these by itself, and they differ from one command to the next.
	env := slices.DeleteFunc(os.Environ(), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return slices.Contains([]string{"_", "OLDPWD", "SHLVL", orphans.Variable}, name)
	})
	slices.Sort(env)
	s.key = hashOf(name, s.root, cache.Sum(q.File), s.settings, env)
	return s
}

func hashOf(parts ...any) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", parts)))
}

// except returns what does not count for the fingerprint.
func (s *slot) except() inputs.Except {
	root, _ := cache.Root() // Use has checked it
	e := inputs.Except{Dirs: []string{root, s.settings.GOCACHE}, Outputs: append(earlierOutputs(), outputs()...)}
	if temp := filepath.Clean(os.TempDir()); temp != s.root && inputs.Within(temp, s.root) {
		e.Dirs = append(e.Dirs, temp)
	}
	// The repository itself may lie in a cache, as the source of the demo does.
	e.Dirs = slices.DeleteFunc(e.Dirs, func(dir string) bool { return inputs.Within(s.dir, dir) })
	return e
}

// load returns what the slot holds, if that is still true.
func (s *slot) load() (*worker.Answer, *trace.Run, error) {
	var kept recording
	text, err := outside.ReadFile(filepath.Join(s.entry.Dir, answerFile), s.limit)
	if err == nil {
		err = json.Unmarshal(text, &kept)
	}
	if err != nil || kept.Key != s.key || kept.Answer == nil {
		return nil, nil, errors.Join(err, errors.New("there is no recording with these settings"))
	}
	if now, err := kept.Inputs.Fingerprint(time.Time{}, s.except()); err != nil || now != kept.Fingerprint {
		return nil, nil, errors.Join(err, errors.New("an input has changed"))
	}
	events, err := outside.ReadFile(filepath.Join(s.entry.Dir, traceFile), s.limit)
	if err != nil || fmt.Sprintf("%x", sha256.Sum256(events)) != kept.Trace {
		return nil, nil, errors.Join(err, errors.New("the trace is damaged, or belongs to a newer recording"))
	}
	run, err := trace.ReadRun(bytes.NewReader(events))
	return kept.Answer, run, err
}

// forget removes the recording, which the run that begins may contradict.
func (s *slot) forget() { _ = os.RemoveAll(s.entry.Dir) }

// store keeps the answer of a replay. Dir has its trace.
func (s *slot) store(a *worker.Answer, dir string, began time.Time) error {
	events, err := outside.ReadFile(filepath.Join(dir, traceFile), s.limit)
	if err != nil {
		return err
	}
	kept := recording{Key: s.key, Answer: a, Trace: fmt.Sprintf("%x", sha256.Sum256(events))}
	if kept.Inputs, err = s.inputs(*a.Inputs, dir); err != nil {
		return err
	}
	a.Inputs = nil
	if kept.Fingerprint, err = kept.Inputs.Fingerprint(began, s.except()); err != nil {
		return err
	}
	text, err := json.Marshal(kept)
	if err != nil {
		return err
	}
	defer cache.TrimKind(recordingsKind, s.limit)
	return s.entry.Put(map[string][]byte{answerFile: text, traceFile: events})
}

// inputs returns what the test has been built from, and what it has read. The whole repository counts too, because
// the test does not know what the programs read that it starts for real.
func (s *slot) inputs(read inputs.Set, dir string) (inputs.Set, error) {
	all, err := make(build.Toolchains).Inputs(s.module, s.dir, s.options)
	if err != nil {
		return all, err
	}
	all.Opened = slices.DeleteFunc(all.Opened, func(name string) bool { return inputs.Within(name, s.root) })
	all.Add(inputs.Set{Trees: []string{s.root}, Opened: []string{s.settings.GOENV}})
	scratch := func(name string) bool { return inputs.Within(name, dir) }
	read.Opened, read.Seen = slices.DeleteFunc(read.Opened, scratch), slices.DeleteFunc(read.Seen, scratch)
	all.Add(read)
	return all, nil
}
