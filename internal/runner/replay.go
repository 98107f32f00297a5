package runner

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/outside"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/reexec"
	"github.com/terrella-go/terrella/internal/shell"
	"github.com/terrella-go/terrella/internal/source"
	"github.com/terrella-go/terrella/internal/story"
	"github.com/terrella-go/terrella/internal/worker"
)

// foreign returns an error if a file is a failure of another test than this.
func (r *Runner) foreign(f *File) error {
	name := r.t.Name()
	if f.Test != name && !strings.HasPrefix(name, f.Test+"/") && !strings.HasPrefix(f.Test, name+"/") {
		return fmt.Errorf("%s is a failure of %s, and this test is %s; run it with -run %s",
			f.Name, f.Test, name, shell.Quote(shell.RunPattern(f.Test)))
	}
	if pkg := source.TestPackage(); f.Package != "" && pkg != "" && f.Package != pkg {
		return fmt.Errorf("%s is a failure of package %s, and this is %s", f.Name, f.Package, pkg)
	}
	return nil
}

// replay runs the failure of a file, and fails the test if it fails again.
func (r *Runner) replay(f *File) {
	r.t.Helper()
	if err := r.foreign(f); err != nil {
		Usage(err)
	}
	c, _ := f.Plan.Case() // was read already
	r.seeds = []uint64{c.Seed}
	began := time.Now()
	r.warm(c)
	t := r.retry(f, c, r.options.Verify)
	o := t.shown()
	if o.Divergence != "" {
		r.reportDivergence(o)
	}
	var s sum
	r.count(&s, o)
	r.writeHashes(o)
	r.writeTrace(o.Case)
	if o.Failure != nil {
		r.summary(&s, time.Since(began))
		r.reportReplay(t)
	}
	if trouble := r.pass(t); trouble != "" {
		r.t.Fatal("sim: " + trouble)
	}
	r.summary(&s, time.Since(began))
}

// replayKept runs the failures that were kept of this test, before any new seed. A file that can't be
// replayed fails the test: what the go command shows of tests that pass is nothing.
func (r *Runner) replayKept() {
	r.t.Helper()
	var kept outside.Folders
	trouble := r.renamed()
	for i, name := range r.keptFiles() {
		if i == 0 {
			_ = kept.Add(filepath.Dir(name)) // else no file is in it, which is said of each
		}
		file, err := plan.ReadIn(&kept, name)
		if err == nil && file.Test != r.t.Name() {
			err = fmt.Errorf("%s: is a failure of %s", name, file.Test)
		}
		if err != nil {
			trouble = append(trouble, fmt.Sprintf("a failure that was kept can't be replayed: %v\nMend the file, or delete it.", err))
			continue
		}
		c, _ := file.Plan.Case()
		t := r.retry(&File{filepath.ToSlash(name), file}, c, false)
		if o := t.shown(); o.Failure != nil {
			r.writeTrace(o.Case)
			r.reportReplay(t)
		}
		if text := r.pass(t); text != "" {
			trouble = append(trouble, text)
		}
	}
	if len(trouble) > 0 {
		r.t.Fatal("sim: " + strings.Join(trouble, "\nsim: "))
	}
}

func (r *Runner) keptFiles() []string {
	dir := r.options.folder()
	if r.options.Seed != nil || dir == "" {
		return nil
	}
	dir = filepath.Join(dir, filepath.FromSlash(outside.TestFolder(r.t.Name())))
	names, _ := fs.Glob(os.DirFS(dir), "*.json") // in order
	for i, name := range names {
		names[i] = filepath.Join(dir, name)
	}
	return names
}

// pass tells the user that a kept failure has not occurred, also where the output of tests that pass
// is dropped. If that is no reason to pass, it returns why instead.
func (r *Runner) pass(t *trial) (trouble string) {
	r.t.Helper()
	text := outside.Lines(t.passing())
	switch {
	case t.file.Call != 0 && t.file.Call != r.call: // it was tried here since an edit may have added a call
	case t.judge() == worker.Misfit, t.unfinished():
		return text
	case testing.Verbose(), t.file.Found.Schedule == 0: // a file that was written by hand records no failure
		r.t.Log("sim: " + text)
	default:
		reexec.Notify(fmt.Sprintf("sim: %s: %s\n", strings.TrimSpace(source.TestPackage()+" "+r.t.Name()), text))
	}
	return ""
}

// reportReplay prints how a failure of a file fails again, and fails the test.
func (r *Runner) reportReplay(t *trial) {
	r.t.Helper()
	f, o := t.file, t.shown()
	again := &failure{first: o, smallest: o, name: f.Name, file: f.File}
	again.run, again.story = r.tell(o, f.Name, t.known())
	r.noteFile(f.Name)
	r.t.Fatal(r.failedAgain(t, again.story) + r.picture(again) + "\nto see it again:\n" + r.again(uint64(o.Seed), f.Name))
}

// known returns what the file knows about the run that is shown. Its odds are those of its own faults.
func (t *trial) known() story.Known {
	k := known(t.file.File)
	if t.moved() {
		k.Odds = nil
	}
	return k
}

// moved reports whether the run that is shown has other faults or operations than the file.
func (t *trial) moved() bool { return t.shown() == t.same && t.by.id != plan.Schedules }

func (r *Runner) failedAgain(t *trial, told *story.Story) string {
	f, o := t.file, t.shown()
	text := fmt.Sprintf("sim: %s failed again, as kept in %s\n\n%s", r.t.Name(), f.Name, describe(o, told))
	if len(o.Case.Faults)+len(o.Case.Ops) > 0 {
		odds := f.Odds
		if t.moved() {
			odds = nil
		}
		text += "\nwith these faults and operations:\n" + describePlan(o, odds)
	}
	if changed := t.changed(); changed != "" {
		text += "\n" + changed + "\n"
	}
	if misfits := slices.Concat(t.base.Unused, t.base.Redrawn); len(misfits) > 0 {
		text += "\nthe file does not quite fit the program any more:\n    " + strings.Join(misfits, "\n    ") + "\n"
	}
	return text
}
