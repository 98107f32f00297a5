package triage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/replay"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/findings"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/report/viewer"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

type rerun struct {
	tree      *tree.Tree
	out       io.Writer
	note      func(error)
	pages     bool // make traces and pages of failures that have none
	baselines *baselines

	known  build.Toolchains
	built  map[string]*campaign.Package // by what they were built from; nil if that failed
	passes map[string]bool              // ids of buckets all of whose failures pass
	dir    string                       // for what is built and recorded
	files  int
	count  console.Count
	done   []replayed
}

func newRerun(sources *tree.Tree, out io.Writer, note func(error)) (*rerun, error) {
	dir, err := build.Temporary("triage")
	if err != nil {
		return nil, err
	}
	return &rerun{
		tree: sources, out: out, note: note, dir: dir,
		known: make(build.Toolchains), built: make(map[string]*campaign.Package), passes: make(map[string]bool),
	}, nil
}

// close removes what was built and recorded.
func (r *rerun) close() { os.RemoveAll(r.dir) }

// file returns a new name in the folder.
func (r *rerun) file(ext string) string {
	r.files++
	return filepath.Join(r.dir, fmt.Sprintf("%d%s", r.files, ext))
}

// all replays the failures of a gathering, and those that only the record has. Afterwards the
// gathering holds the ones that still occur.
func (r *rerun) all(ctx context.Context, g *gathering, record *findings.Record) {
	r.count.What = "%d of %d failures replayed"
	r.count.Of.Add(int64(len(g.found)))
	if record != nil {
		r.count.Of.Add(int64(len(record.Open())))
	}
	defer console.Screen.Watch(r.count.Status)()
	failing := make(map[string]bool)
	known := make(map[string]bool)
	var left []*findings.Finding
	for _, f := range g.found {
		id := f.Key().ID
		known[id] = true
		if f.File != "" && r.one(ctx, f, f.File, f.File) == worker.Passes {
			r.passes[id] = true
			continue
		}
		failing[id] = true
		left = append(left, f)
	}
	if record != nil {
		for _, e := range record.Open() {
			if known[e.ID] || e.Smallest == nil || e.Smallest.File == "" || r.baselines.covers(e.Smallest) {
				continue
			}
			f := *e.Smallest
			f.Trace, f.Picture = "", "" // names that somebody wrote into the record
			name, err := r.restore(e)
			if err != nil {
				r.note(fmt.Errorf("the failure of bucket %s can't be replayed: %w", e.ID, err))
				continue
			}
			f.Kept = true
			if r.pages {
				f.File = name // to be collected
			}
			switch v := r.one(ctx, &f, name, e.Smallest.File); {
			case v == worker.Passes:
				r.passes[e.ID] = true
			case v.Fails():
				left = append(left, &f)
			case v == "" && ctx.Err() == nil:
				r.note(fmt.Errorf("bucket %s stays open; if its test was removed or renamed, add --forget %s", e.ID, e.ID))
			}
		}
	}
	for id := range failing {
		delete(r.passes, id)
	}
	g.found = left
}

// restore writes the failure that the record holds of an entry to a new file.
func (r *rerun) restore(e *findings.Entry) (string, error) {
	if e.Failure == nil {
		return "", errors.New("the record does not hold it; name the directory that it is in")
	}
	f, err := migrate.DecodeFailure(e.Failure)
	if err != nil {
		return "", err
	}
	name := r.file(".json")
	return name, f.WriteFile(name)
}

// one replays a failure from a file, and prints the verdict under the name by which the failure is
// known. The verdict is empty if there is none.
func (r *rerun) one(ctx context.Context, f *findings.Finding, file, known string) worker.Verdict {
	a, err := r.replay(ctx, f, file)
	if ctx.Err() != nil {
		return ""
	}
	r.count.Done.Add(1)
	done := replayed{Bucket: f.Key().ID, Test: f.Test, File: filepath.ToSlash(known)}
	text := "can't be replayed"
	if err != nil {
		r.note(err)
	} else {
		done.Verdict = a.Verdict
		if f.Anomalies == nil && a.Failure != nil {
			f.Anomalies = a.Failure.Anomalies
		}
		text = replay.VerdictText(a.Verdict)
	}
	r.done = append(r.done, done)
	fmt.Fprintf(r.out, "%s  %s: %s: %s\n", done.Bucket, done.Test, outside.Line(done.File), text)
	return done.Verdict
}

func (r *rerun) replay(ctx context.Context, f *findings.Finding, file string) (*worker.Answer, error) {
	p, err := r.build(ctx, f.Package, f.Race)
	if err != nil {
		return nil, err
	}
	q := &worker.Replay{}
	if q.File, err = filepath.Abs(file); err != nil {
		return nil, console.Environment(err)
	}
	if r.pages && f.Trace == "" {
		q.Trace = r.file(".trace")
	}
	a, err := build.Ask(ctx, p, f.Test, worker.Request{Replay: q})
	if err != nil || q.Trace == "" || !a.Verdict.Fails() {
		return a, err
	}
	f.Trace = q.Trace
	if f.Picture != "" {
		return a, nil
	}
	run, err := replay.ReadTrace(f.Trace, trace.ReadRun)
	if err != nil {
		return a, err
	}
	page := r.file(".html")
	if err := wholefile.WriteBy(page, func(to io.Writer) error { return viewer.Write(to, viewer.Named{Name: f.Title(), Run: run}) }); err != nil {
		return a, console.Environment(err)
	}
	f.Picture = page
	return a, nil
}

func (r *rerun) build(ctx context.Context, pkg string, race bool) (*campaign.Package, error) {
	key := fmt.Sprint(pkg, race)
	p, tried := r.built[key]
	switch {
	case p != nil:
		return p, nil
	case tried:
		return nil, console.Environment(fmt.Errorf("the tests of %s could not be built, see above", pkg))
	}
	p, err := r.known.Tests(ctx, r.tree, pkg, build.Options{Race: race}, r.dir)
	r.built[key] = p
	return p, err
}
