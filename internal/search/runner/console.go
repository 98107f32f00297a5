package runner

import (
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
)

const (
	// stagesAfter is how long the work on a failure lasts before its stages are printed without -v. Most
	// reports are done by then.
	stagesAfter = time.Second
	// signOfLife is how long a test may be silent while it works on a failure, and under -v at all.
	signOfLife = 30 * time.Second
)

// A console tells the user what a test is doing. In a worker it tells the client instead. It implements
// [pipeline.Observer].
type console struct {
	t           *testing.T
	print       func(text string) // see tellNow
	interrupted atomic.Bool       // a signal has come during the work on a failure

	mu        sync.Mutex
	at        worker.Progress
	announced bool   // the present failure has been printed
	command   string // that replays it
	stage     string
	printed   string // the last stage that was
	showsAll  bool   // each stage is printed when it begins
	lastLine  time.Time
	stop      func() // ends watch; nil while that does not run
}

// verbosef prints a line under -v.
func (c *console) verbosef(format string, args ...any) {
	if testing.Verbose() {
		fmt.Fprintf(c.t.Output(), "sim: %s: %s\n", c.t.Name(), fmt.Sprintf(format, args...))
	}
}

// warn prints a line, also where the output of tests that pass is dropped.
func (c *console) warn(text string) {
	if testing.Verbose() {
		c.verbosef("%s", text)
		return
	}
	reexec.Notify(fmt.Sprintf("sim: %s: %s\n", strings.TrimSpace(source.TestPackage()+" "+c.t.Name()), text))
}

// attribute adds a value to the output of go test -json.
func (c *console) attribute(key, value string) {
	if printsJSON() && outside.Line(value) == value {
		c.t.Attr(key, value)
	}
}

func (c *console) noteFile(name string) {
	if abs, err := filepath.Abs(name); err == nil && name != "" {
		c.attribute(worker.FileKey, abs)
	}
}

// Confirmed prints the message of a failure, once. The go command would hold that back until the test ends.
func (c *console) Confirmed(o *pool.Outcome) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if served == nil && !c.announced {
		c.announced = true
		c.printNow(fmt.Sprintf("%s fails at seed %#x: %s", c.t.Name(), o.Case.Seed, report.Title(o.Failure)))
	}
}

// Found prints the message of a finding, after which the search may go on.
func (c *console) Found(o *pool.Outcome) {
	c.print(fmt.Sprintf("sim: %s has a finding: %s\n", c.t.Name(), report.Title(o.Failure)))
}

// unconfirmed prints the message of a failure that has occurred only once so far.
func (c *console) unconfirmed(o *pool.Outcome) {
	c.print(fmt.Sprintf("sim: %s has failed once at seed %#x, and its -timeout may be too short to confirm that: %s\n",
		c.t.Name(), o.Case.Seed, report.Title(o.Failure)))
}

func (c *console) Saved(command string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.command = command
}

func (c *console) Stage(name string) {
	c.Step(name)
	if served != nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stage, c.at = name, worker.Progress{}
	if c.stop == nil {
		c.lastLine = time.Now()
		c.stop = c.watch()
	}
	if c.showsAll || testing.Verbose() {
		c.printStage()
	}
}

func (c *console) Step(name string) {
	c.mu.Lock()
	at := c.at
	c.mu.Unlock()
	at.Stage = name
	c.Progress(at)
}

func (c *console) Progress(at worker.Progress) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.at = at
	if served != nil {
		served.Answer(&worker.Answer{Progress: &at})
	}
}

// endStages is called when the work on a failure is done.
func (c *console) endStages() {
	if c.stop != nil {
		c.stop()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stop, c.announced, c.showsAll, c.printed = nil, false, false, ""
}

// printStage prints the present stage, unless that was done. The first one comes with the command that
// replays the failure. The lock is held.
func (c *console) printStage() {
	switch {
	case !c.announced, c.stage == c.printed: // the test may still turn out to accept the failure
		return
	case c.printed == "":
		c.printNow(c.stage + "; meanwhile, to see this one again:\n" + c.command)
	default:
		c.printNow(c.t.Name() + ": " + c.stage)
	}
	c.printed = c.stage
}

// watch looks after the user while a failure is worked on, until stop is called. An interrupt ends the work
// early, so that the best result so far is kept.
func (c *console) watch() (stop func()) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	return inBackground(func(ended <-chan struct{}) {
		defer signal.Stop(signals) // a second interrupt ends the process at once
		for {
			select {
			case <-ended:
				return
			case <-signals:
				c.interrupted.Store(true)
				c.print("sim: interrupted; the best result so far is kept\n")
				return
			case now := <-time.After(stagesAfter):
				c.tick(now)
			}
		}
	})
}

func (c *console) tick(now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.showsAll = true
	c.printStage()
	switch {
	case now.Sub(c.lastLine) < signOfLife:
	case c.announced:
		c.printNow(c.t.Name() + ": " + report.Still(c.stage, c.at))
	default:
		c.printNow(c.t.Name() + ": still finding out whether the test accepts a failure")
	}
}

// printNow prints a line at once. The lock is held.
func (c *console) printNow(line string) {
	c.lastLine = time.Now()
	c.print("sim: " + line + "\n")
}

// inBackground runs a function in a goroutine. Stop closes its channel and waits for it, and may be
// called again.
func inBackground(f func(ended <-chan struct{})) (stop func()) {
	ended := make(chan struct{})
	var wait sync.WaitGroup
	wait.Go(func() { f(ended) })
	return sync.OnceFunc(func() {
		close(ended)
		wait.Wait()
	})
}

// tellNow prints a text at once. Under go test -json the test's own output comes at once, and in its place.
func tellNow(text string) {
	if printsJSON() {
		fmt.Fprint(os.Stderr, text)
	} else {
		reexec.Notify(text)
	}
}

func printsJSON() bool {
	f := flag.Lookup("test.v")
	return f != nil && f.Value.String() == "test2json"
}
