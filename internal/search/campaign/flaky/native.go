package flaky

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// Tests run outside of worlds by go test itself, with the user's own toolchain and environment. The
// binary that runs worlds is no substitute: it has other flags, packages and a patched runtime, and
// a test that starts it again would run in worlds.

// native holds what go test has said of a package.
type native struct {
	mu   sync.Mutex            // held while go test runs: two runs might share files and ports
	runs map[string]*nativeRun // by their flags
}

// A nativeRun is what came of one go test -json.
type nativeRun struct {
	ends     map[string]string // by top-level test: "pass", "fail" or "skip"
	messages map[string]string // by top-level test: the first line that it or a subtest printed
	passed   bool              // go test as a whole
	hung     bool              // it was ended for its silence
	output   string            // the first line that belongs to no test
}

// Confirm compares a test that passes or is skipped in all worlds with what go test says of it. If
// they differ, the worlds have run other code than go test does, and the test is unfit. Other
// results stay as they are, and so do those of tests that have asked for servers.
func (j *Judge) Confirm(ctx context.Context, r *Result) {
	if r.Verdict != Steady && r.Verdict != Skipped || j.staysInWorlds(ctx, r.Test) {
		return
	}
	run := j.goTest(ctx, j.Run, j.onlyInWorlds(ctx))
	if run.ends[r.Test] == "" && !run.passed { // another test has ended the run
		run = j.goTest(ctx, "^"+r.Test+"$", nil)
	}
	switch end := run.ends[r.Test]; {
	case end == "fail" && r.Verdict == Steady:
		r.Verdict, r.Why = Unfit, "it passes in all worlds, and fails under go test: "+run.failure(r.Test)
	case (end == "fail" || end == "pass") && r.Verdict == Skipped:
		r.Verdict = Unfit
		r.Why = "go test runs it, and no world does: it may look for a variable or a file of this machine"
	case end == "skip" && r.Verdict == Skipped:
		r.Why = cmp.Or(run.messages[r.Test], r.Why)
	case end != "" || run.passed:
	case run.hung:
		r.Why = cmp.Or(r.Why, fmt.Sprintf("go test was not waited for: it takes more than %v", j.Patience))
	default:
		r.Verdict, r.Why = Unfit, "no world fails, but go test does: "+run.failure(r.Test)
	}
}

// attempts is how often a test has to fail alone under go test to be called broken.
const attempts = 3

// outside tells what go test makes of a test that fails in all worlds. The reason is empty if the
// test passes there.
func (j *Judge) outside(ctx context.Context, test string) (v Verdict, why string) {
	var out string
	for range attempts {
		var err error
		switch out, err = j.alone(ctx, test); {
		case err == nil:
			return Unfit, ""
		case ctx.Err() != nil:
			return Unfit, "interrupted"
		case strings.Contains(out, "panic: test timed out after"):
			return Unfit, fmt.Sprintf("it takes more than %v outside of worlds, too", j.Patience)
		case !strings.Contains(out, "FAIL\t") || strings.Contains(out, " failed]\n"):
			return Unfit, "go test can't run it: " + firstFailure(out+"\n"+err.Error())
		}
	}
	switch all := j.goTest(ctx, "", slices.Concat(j.onlyInWorlds(ctx), j.othersOnlyInWorlds(ctx))); {
	case all.ends[test] == "pass" || all.ends[test] == "skip" || all.passed:
		return Dependent, "it passes after the other tests of its package, and fails alone: " + firstFailure(out)
	case all.ends[test] == "" && all.hung:
		return Unfit, fmt.Sprintf("it fails alone, and the tests before it take more than %v: %s",
			j.Patience, firstFailure(out))
	}
	return Broken, "outside of worlds: " + firstFailure(out)
}

// alone runs one test as a user does. It goes without -json, which would make the test verbose.
func (j *Judge) alone(ctx context.Context, test string) (out string, err error) {
	j.native.mu.Lock()
	defer j.native.mu.Unlock()
	text, err := j.GoTest(ctx, "-run=^"+test+"$", "-timeout="+j.Patience.String()).CombinedOutput()
	return string(text), err
}

// goTest runs the tests that a pattern matches, except the skipped ones, once for each such choice. It gives up when no
// test has begun or ended for as long as a world may take.
func (j *Judge) goTest(ctx context.Context, pattern string, skipped []string) *nativeRun {
	flags := []string{"-json", "-run=" + pattern}
	if len(skipped) > 0 {
		flags = append(flags, "-skip=^("+strings.Join(skipped, "|")+")$")
	}
	j.native.mu.Lock()
	defer j.native.mu.Unlock()
	choice := strings.Join(flags, " ")
	if run := j.native.runs[choice]; run != nil {
		return run
	}
	run := &nativeRun{ends: make(map[string]string), messages: make(map[string]string)}
	if j.native.runs == nil {
		j.native.runs = make(map[string]*nativeRun)
	}
	j.native.runs[choice] = run

	limited, cancel := context.WithCancel(ctx)
	defer cancel()
	cmd := j.GoTest(limited, flags...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	events, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		run.output = err.Error()
		return run
	}
	silence := time.AfterFunc(j.Patience, cancel)
	silence.Stop() // the build does not count
	defer silence.Stop()
	for lines := bufio.NewReader(events); err == nil; {
		var line []byte
		if line, err = lines.ReadBytes('\n'); limited.Err() == nil && run.add(line) {
			silence.Reset(j.Patience)
		}
	}
	run.passed = cmd.Wait() == nil
	run.hung = !run.passed && limited.Err() != nil
	run.output = cmp.Or(run.output, failureLine(stderr.String()))
	return run
}

// add takes in a line of go test -json, and reports whether it tells of progress.
func (r *nativeRun) add(line []byte) (progress bool) {
	var e struct{ Action, Test, Output string }
	if json.Unmarshal(line, &e) != nil {
		return false
	}
	test, _, sub := strings.Cut(e.Test, "/")
	switch {
	case test == "":
		r.output = cmp.Or(r.output, failureLine(e.Output))
	case e.Action == "output":
		r.messages[test] = cmp.Or(r.messages[test], failureLine(e.Output))
	case !sub && slices.Contains([]string{"pass", "fail", "skip"}, e.Action):
		r.ends[test] = e.Action
	}
	return e.Action == "start" || test != "" && e.Action != "output"
}

// failure returns what is known of why a test has failed.
func (r *nativeRun) failure(test string) string {
	return cmp.Or(r.messages[test], r.output, "it fails")
}

// firstFailure returns the first line of a test's output that tells what failed.
func firstFailure(out string) string { return cmp.Or(failureLine(out), "it fails") }

// failureLine returns the first line that is not empty and no heading of package testing.
func failureLine(out string) string {
	for line := range strings.Lines(out) {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasPrefix(line, "--- ") && !strings.HasPrefix(line, "=== ") {
			return line
		}
	}
	return ""
}
