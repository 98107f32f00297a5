package report

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A trace is written in the form that its name asks for, and can be read back.
func TestTraceForms(t *testing.T) {
	log := trace.NewLog(trace.KeepAll, func(*trace.Event) {})
	log.Add(trace.LogLine, "", "a line")
	log.Add(trace.PropertyFail, "", "it failed")
	r := log.Run(trace.Meta{Test: "TestX", Again: "go test -sim.seed=0x5", Failure: "it failed"})
	dir := t.TempDir()
	for _, form := range []string{".jsonl", ".trace", ".html"} {
		name := filepath.Join(dir, "run"+form)
		if err := WriteRuns(name, r); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if form == ".html" {
			if !strings.HasPrefix(string(text), "<!doctype html>") {
				t.Errorf("%s is no page", name)
			}
			continue
		}
		got, err := trace.ReadRun(strings.NewReader(string(text)))
		if err != nil || len(got.Events) != 2 || got.Failed() == nil {
			t.Errorf("%s: %v", name, err)
		}
		if form == ".trace" && !reflect.DeepEqual(got.Meta, r.Meta) {
			t.Errorf("%s says %+v", name, got.Meta)
		}
	}
	if err := WriteRuns(filepath.Join(dir, "run.trace", "run.trace"), r); err == nil {
		t.Error("a trace was written below a file")
	}
}
