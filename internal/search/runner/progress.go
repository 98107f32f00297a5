package runner

import (
	"fmt"
	"os"
	"os/signal"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/report"
)

// progress says how many worlds of a search have run: now and then under -v, and in any case when an
// interrupt ends the tests.
type progress struct {
	t            *testing.T
	began        time.Time
	ran, planned atomic.Int64
	reused       atomic.Int64 // worlds that count as run, but have taken no time
	stop         func()
	afterwards   string            // what the user can do after an interrupt
	print        func(text string) // is not nil if the user needs to hear of it without -v
}

// interruptsAfter is when a test begins to heed interrupts. Most tests are over by then.
const interruptsAfter = 50 * time.Millisecond

func (p *progress) start() { p.stop = inBackground(p.watch) }

func (p *progress) watch(ended <-chan struct{}) {
	select {
	case <-ended:
		return
	case <-time.After(interruptsAfter):
	}
	interrupts := make(chan os.Signal, 1)
	if !signal.Ignored(os.Interrupt) { // a background job goes on after an interrupt
		signal.Notify(interrupts, os.Interrupt)
	}
	defer signal.Stop(interrupts)
	for pause := signOfLife / 3; ; pause = signOfLife { // the first line comes early, since it says how long is left
		select {
		case <-ended:
			return
		case <-time.After(pause):
			if testing.Verbose() {
				fmt.Fprintln(p.t.Output(), p.text(time.Since(p.began)))
			} else if p.print != nil {
				p.print(p.text(time.Since(p.began)) + "\n")
			}
		case s := <-interrupts:
			p.reportInterrupt()
			signal.Stop(interrupts)
			if self, err := os.FindProcess(os.Getpid()); err != nil || self.Signal(s) != nil {
				os.Exit(1) // this system has no signals
			}
		}
	}
}

func (p *progress) reportInterrupt() {
	fmt.Fprintf(os.Stderr, "%s\nsim: interrupted; %s\n", p.text(0), p.afterwards)
}

func (p *progress) text(took time.Duration) string {
	ran, each := p.ran.Load(), time.Duration(0)
	if own := ran - p.reused.Load(); own > 0 {
		each = took / time.Duration(own)
	}
	return report.Progress(p.t.Name(), int(p.planned.Load()), int(ran), each)
}
