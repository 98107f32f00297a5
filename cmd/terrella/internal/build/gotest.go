package build

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"time"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	patched "github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/search/worker"
)

type testResult struct {
	exit   int       // code of the go command
	signal os.Signal // that the command was sent meanwhile
	output watcher
	notes  []worker.Note
}

// runGoTest runs a go test, hands through what it prints, and collects what it found.
func runGoTest(cmd *exec.Cmd, json bool) (*testResult, error) {
	file, err := os.CreateTemp("", "terrella-journal-")
	if err != nil {
		return nil, console.Environment(fmt.Errorf("no place for the journal of the tests: %w; set TMPDIR to a directory that is writable", err))
	}
	defer os.Remove(file.Name())
	file.Close()
	cmd.Env = append(cmd.Env, worker.Journal+"="+file.Name())
	r := &testResult{output: watcher{to: console.Screen.Above(os.Stdout), json: json}}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, &r.output, os.Stderr
	if console.IsTerminal(os.Stderr) {
		cmd.Stderr = console.Screen // it takes the line of progress away
	} else if info, err := os.Stderr.Stat(); err == nil && info.Mode().IsRegular() {
		// Tests that pass can add their warnings to a pipe, but not to a file; see reexec.Notify.
		cmd.Stderr = struct{ io.Writer }{os.Stderr}
	}
	cmd.WaitDelay = lingering
	if r.signal, err = runForwarding(cmd); err != nil {
		return nil, console.Environment(err)
	}
	r.exit = cmd.ProcessState.ExitCode()
	r.notes, err = worker.ReadJournal(file.Name())
	if err != nil {
		fmt.Fprintf(os.Stderr, "terrella: %v\n", err)
	}
	return r, nil
}

// lingering is how long output is waited for that processes left behind by go test may still print.
const lingering = 5 * time.Second

// runForwarding runs a command in a process group of its own and hands on to all of the group the
// signals that come in: what they reach otherwise depends on who sends them, and a test that goes
// on for minutes after its go command was ended does nobody good. It returns the last signal.
func runForwarding(cmd *exec.Cmd) (os.Signal, error) {
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, console.Forwarded...)
	defer signal.Stop(signals)
	console.Detach(cmd)
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start the go command: %w", err)
	}
	p := patched.NewProgress(console.Screen)
	p.Ordinary = true
	defer p.Watch(cmd.Process.Pid)()
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	var last os.Signal
	for {
		select {
		case last = <-signals:
			console.Forward(cmd.Process, last)
		case err := <-ended:
			var exit *exec.ExitError
			if errors.As(err, &exit) || errors.Is(err, exec.ErrWaitDelay) {
				err = nil
			}
			return last, err
		}
	}
}

func (r *testResult) code() int {
	switch {
	case r.signal != nil && r.exit != 0:
		return console.ExitSignal + console.SignalNumber(r.signal)
	case r.exit == 2:
		return console.ExitUsage
	case r.output.unbuilt, r.exit != 0 && !r.output.failed:
		return console.ExitEnvironment // the go command did not come to run all tests
	case r.exit != 0 && (r.output.misused || r.refused()):
		return console.ExitUsage
	case r.nondeterministic():
		return console.ExitNondeterministic
	case r.exit != 0:
		return console.ExitFailed
	}
	return console.ExitClean
}

func (r *testResult) refused() bool {
	return slices.ContainsFunc(r.notes, func(n worker.Note) bool { return n.Refused != "" })
}

// nondeterministic reports whether two runs of a seed differed.
func (r *testResult) nondeterministic() bool {
	return slices.ContainsFunc(r.notes, func(n worker.Note) bool { return n.Test != "" })
}

// report says what go test did not.
func (r *testResult) report() {
	if name := r.output.strange; name != "" {
		fmt.Fprintf(os.Stderr, "terrella: tests that do not import package sim don't know -sim.%s: write -sim.%s=VALUE, which they are not given\n", name, name)
	}
	for _, n := range r.notes {
		if n.Test != "" {
			fmt.Fprintf(os.Stderr, "terrella: %s in package %s is not deterministic: two runs of seed 0x%x differ\n", n.Test, n.Package, uint64(n.Seed))
		}
	}
}
