package runner

import (
	"encoding/json"
	"flag"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/github"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report/cover"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/reuse"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// The sweep of workload.Serial takes the outcomes of its worlds from earlier runs, as far as nothing has changed that
// they depend on; see package reuse.

// OpenCache returns the cache of a search, or nil if it has none. The key has what only the program knows of its
// worlds.
func (r *Runner) OpenCache(key any) *reuse.Cache {
	o := &r.options
	needsEachWorld := o.Verify || o.Cover != "" && o.Cover != cover.Off || measured()
	if !r.searches || needsEachWorld || o.Seed != nil || o.Mutated || r.config.Planted || sharesVariables() {
		return nil
	}
	// The user who asks for a fresh run has not asked to lose the hours of an interrupted one.
	isFresh := isSet("test.count") || o.Hashes != ""
	if isFresh && !r.UpdatesBaseline() && worker.OwnIntegration() == nil {
		return nil
	}
	var err error
	r.cache, err = reuse.Open(reuse.Options{
		Key: []any{key, r.test.Name, r.test.Call, testing.Short(), o.Unaccept, usersArgs(), serversOfTests()},
		Dir: options.Home, Outputs: r.outputs(), OnlyUnfinished: isFresh,
	})
	if err != nil {
		r.console.verbosef("no outcome is kept for later runs, because %v", err)
	}
	return r.cache
}

func (r *Runner) outputs() reuse.Outputs {
	o := reuse.Outputs{Summary: os.Getenv(github.SummaryVariable), AcceptsFiles: worker.OwnIntegration() == nil}
	if r.options.Overview != "" {
		o.Overview = options.FromHome(r.options.Overview)
		o.Pages = filepath.Join(o.Overview, filepath.FromSlash(outside.TestFolder(source.TestPackage())))
	}
	return o
}

func isSet(name string) (yes bool) {
	flag.Visit(func(f *flag.Flag) { yes = yes || f.Name == name })
	return yes
}

// usersArgs returns the flags that the test has defined itself, and its other arguments.
func usersArgs() (args []string) {
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") && !strings.HasPrefix(f.Name, "sim.") {
			args = append(args, f.Name+"="+f.Value.String())
		}
	})
	hasName := func(arg string) bool { return strings.Contains(arg, "-test.") || strings.Contains(arg, "-sim.") }
	return append(args, slices.DeleteFunc(ownArgs(os.Args[1:], false), hasName)...) // a flag.Func shows no value
}

// serversOfTests returns what existing tests get from the command that has started them, or nil.
func serversOfTests() []any {
	if i := worker.OwnIntegration(); i != nil {
		return []any{i.Integration, i.Variables}
	}
	return nil
}

// A keptWorld is what the cache has of one.
type keptWorld struct {
	Outcome    results.Outcome
	Transcript json.RawMessage
}

// keyOf leaves out the options that only say where and how often a world runs, and those that a kept one can answer
// for.
func (p *testPool) keyOf(t pool.Task) string {
	t.Verify, t.SharesBeginning, t.References, t.Cover = false, false, "", false
	if t.Endings != nil {
		t.Endings = &worker.Endings{Routine: t.Endings.Routine}
	}
	return reuse.Digest(t.Case, t.Options, p.baseline.Clone().Failures)
}

// eachOrKept yields the outcomes of some tasks of a sweep in their order. It runs only those that have no kept outcome.
func (p *testPool) eachOrKept(tasks []pool.Task, run pool.Batch) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		keys, kept := make([]string, len(tasks)), make([]*pool.Outcome, len(tasks))
		var missing []pool.Task
		for i, t := range tasks {
			t.NotesBasis = true
			keys[i] = p.keyOf(t)
			if kept[i] = p.recall(keys[i], t); kept[i] == nil {
				missing = append(missing, t)
			}
		}
		next := 0
		yieldKept := func() (goOn bool) {
			for ; next < len(tasks) && kept[next] != nil; next++ {
				if !yield(kept[next]) {
					return false
				}
			}
			return true
		}
		if !yieldKept() || missing == nil {
			return
		}
		for o := range run(missing) {
			p.keep(keys[next], o)
			next++
			if !yield(o) || !yieldKept() {
				return
			}
		}
	}
}

// recall returns the outcome that the world of a task would have, or nil if that is not known.
func (p *testPool) recall(key string, t pool.Task) *pool.Outcome {
	for _, value := range p.cache.Find(key) {
		var w keptWorld
		if json.Unmarshal(value, &w) != nil || !p.wouldEndAlike(t, w.Outcome.Serial) {
			continue
		}
		if p.host.confirms(t.Case, w.Transcript) {
			w.Outcome.Serial.Comparison = p.comparison
			o := pool.Received(t, &worker.Answer{Outcome: w.Outcome})
			o.IsReused = true
			return o
		}
	}
	return nil
}

// wouldEndAlike reports whether a world would go as far as it did, although the baseline and other worlds may differ.
func (p *testPool) wouldEndAlike(t pool.Task, then *results.Serial) bool {
	sharesEnding := t.Endings != nil && slices.Contains(t.Endings.Passed, then.Ending)
	isNew := func(a plan.Anomaly) bool { return !p.baseline.Covers([]plan.Anomaly{a}) }
	return sharesEnding == then.SharesEnding && (p.UpdatesBaseline() || !slices.ContainsFunc(then.Known, isNew))
}

// keep puts an outcome into the cache, unless a report may need its world.
func (p *testPool) keep(key string, o *pool.Outcome) {
	basis := o.Basis
	o.Basis = nil
	hasFindingOfFile := func(a results.Accepted) bool { return a.Occurred && (a.Finding || a.IsJudged()) }
	switch {
	case o.BranchDiffered: // earlier branches may be wrong too
		p.cache.Discard()
	case basis == nil, o.Serial == nil:
	case o.Failure != nil, o.Divergence != "":
	case slices.ContainsFunc(o.Accepted, hasFindingOfFile): // other worlds, or the baseline, have a say in that
	default:
		own, serial := o.Outcome, *o.Serial
		serial.Comparison, own.Serial, own.Handlers = nil, &serial, nil
		p.cache.Put(key, *basis, keptWorld{own, basis.Transcript})
	}
}

// reportReuse says how many worlds have not run.
func (s *testSearch) reportReuse() {
	if s.reused == 0 {
		return
	}
	text := fmt.Sprintf("reused %d of %s from earlier runs, since nothing has changed that they depend on",
		s.reused, source.Count(s.sum.Worlds, "world"))
	if isSet("test.count") || s.options.Hashes != "" {
		s.Warn(text + ", and those runs were interrupted")
	} else if s.isOfSuite() {
		s.Warn(text + "; to run all, add -- -test.count=1")
	} else {
		s.Warn(text + "; to run all, add -count=1")
	}
	s.sum.Covered = cover.Set{} // the lines of those worlds may have moved
}
