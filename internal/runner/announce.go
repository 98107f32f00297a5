package runner

import (
	"flag"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/reexec"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/runner/report"
	"github.com/terrella-go/terrella/internal/worker"
)

const (
	// announceAfter is how long the work on a failure lasts before the failure is told. Most reports are done by then.
	announceAfter = time.Second
	// newsEvery is the least time between two lines about the progress of that work.
	newsEvery = 3 * time.Second
)

// news is what the work on a failure has come to.
type news struct {
	mu        sync.Mutex
	at        worker.Progress
	text      string
	told      string
	announced bool // a goroutine tells each change
}

// doing says what the work on a failure turns to.
func (r *Runner) doing(stage string) {
	r.progress(stage, func(at *worker.Progress) { at.Stage = stage })
}

// progress notes how far the work on a failure has come. A worker's client hears of it at once, and so does the log of
// a verbose test, until the failure is announced.
func (r *Runner) progress(text string, change func(*worker.Progress)) {
	n := &r.news
	n.mu.Lock()
	defer n.mu.Unlock()
	change(&n.at)
	switch n.text = text; {
	case r.server != nil:
		at := n.at
		r.server.Answer(&worker.Answer{Progress: &at})
	case testing.Verbose() && !n.announced && n.text != n.told && n.at.Runs > 0:
		fmt.Fprintf(r.t.Output(), "sim: %s: %s\n", r.t.Name(), text)
		n.told = text
	}
}

// fresh returns what has not been told yet, or "".
func (n *news) fresh() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.announced = true; n.text == n.told {
		return ""
	}
	n.told = n.text
	return n.text
}

// announce tells of a failure while it is minimized and explained, and then of each change. The go command would
// hold that back until the end. An interrupt ends the work early, so that the best result so far is kept.
func (r *Runner) announce(f *failure) (stop func()) {
	if r.server != nil {
		return func() {}
	}
	after := announceAfter
	if at, ok := r.t.Deadline(); ok && time.Until(at) < time.Minute || r.costly(f.first) {
		after = 0
	}
	seed := uint64(f.first.Seed)
	text := fmt.Sprintf("sim: %s fails at seed %s: %s\nsim: minimizing the failure; meanwhile, to see this one again:\n%s\n",
		r.t.Name(), options.FormatSeed(seed), report.Title(f.first.Failure), r.again(seed, f.name))
	signals, ended := make(chan os.Signal, 1), make(chan struct{})
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	var wait sync.WaitGroup
	wait.Go(func() {
		defer signal.Stop(signals) // a second interrupt ends the process at once
		for next := time.After(after); ; next = time.After(newsEvery) {
			select {
			case <-ended:
				return
			case s := <-signals:
				r.interrupt.Store(&s)
				tellNow("sim: interrupted; the best result so far is kept\n")
				return
			case <-next:
				if change := r.news.fresh(); change != "" {
					text += fmt.Sprintf("sim: %s: %s\n", r.t.Name(), change)
				}
				if text != "" {
					tellNow(text)
				}
				text = ""
			}
		}
	})
	return func() {
		close(ended)
		wait.Wait()
	}
}

// announceLate tells of a failure that is found when the time of the test binary is nearly over.
func (r *Runner) announceLate(o *pool.Outcome) {
	if seed := uint64(o.Seed); r.server == nil {
		tellNow(fmt.Sprintf("sim: %s fails at seed %s: %s\nsim: -timeout leaves no time to minimize it; to see it again:\n%s\n",
			r.t.Name(), options.FormatSeed(seed), report.Title(o.Failure), r.again(seed, "")))
	}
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

// endIfInterrupted prints a report and ends the process, if a signal has asked for that.
func (r *Runner) endIfInterrupted(text string) {
	if r.interrupt.Load() != nil {
		fmt.Printf("--- FAIL: %s\n%s\nFAIL\n", r.t.Name(), text)
		os.Exit(1)
	}
}
