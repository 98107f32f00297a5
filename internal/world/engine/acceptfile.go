package engine

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// AcceptFile implements [api.World].
func (w *World) AcceptFile(file, reason string) {
	switch {
	case strings.TrimSpace(reason) == "":
		w.misused("AcceptFile: %s has no reason; say why the failure is accepted, or where it is reported", file)
	case w.nodes.Current() != nil || w.injector.Calls() > 0:
		w.misused("AcceptFile: call it in the test's function, before the first call of Inject")
	}
	var f *plan.File
	var err error
	isMinimized := false
	kernel.Unmarked(0, func() {
		f, err = accept.Read(file)
		isMinimized = err == nil && accept.IsMinimized(f)
	})
	if err != nil {
		w.mu.Lock() // the entry keeps this failure from being saved in the place of that file
		w.accepted.kinds = append(w.accepted.kinds, results.Accepted{Name: file, Reason: reason, File: true, Lifted: true})
		w.mu.Unlock()
		w.misused("AcceptFile: %v", err)
	}
	if !isMinimized {
		w.misused("AcceptFile: %s names no guilty fault, because it is not minimized or is from an earlier release; "+
			"take out this call, and then accept the file that this command writes:\n    terrella replay %s --smaller",
			file, shell.File(file))
	}
	if test := w.outer.Name(); f.Test != test {
		w.misused("AcceptFile: %s is a failure of %s, and this test is %s", file, f.Test, test)
	}
	kernel.Unmarked(0, func() { // a world is the same with and without this call, until it fails
		w.mu.Lock()
		defer w.mu.Unlock()
		w.accepted.addFile(file, reason, f)
	})
}

// addFile adds a failure file to the known failures. The world itself goes past only the findings of workload.Serial.
// Whether any other failure is known takes further runs, so the search decides that.
func (a *acceptance) addFile(name, reason string, f *plan.File) {
	if slices.ContainsFunc(a.kinds, func(k results.Accepted) bool { return k.Name == name }) {
		return
	}
	isWanted := a.wanted != nil && a.wanted.Message == f.Message
	a.kinds = append(a.kinds, results.Accepted{
		Name: name, Reason: reason, File: true, Finding: f.Anomalies != nil,
		Lifted: a.noFiles || name == flags.Unaccept || isWanted,
	})
	a.files[name] = f.Anomalies
}

// useBaseline makes the entries of the test's baseline known. The baseline may be nil.
func (a *acceptance) useBaseline(b *baseline.File, updating bool) {
	a.baseline, a.updating = b, updating
	for _, name := range b.Files() {
		f, _ := accept.Read(name) // the runner has read it
		a.addFile(name, baseline.Reason, f)
	}
}
