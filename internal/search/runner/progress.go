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
	ran, planned atomic.Int64
	// beginsSlowly says that the first fifth of the worlds tells little about the others.
	beginsSlowly bool
	// history has how many had run at each tick so far. Only watch uses it.
	history    []int64
	stop       func()
	afterwards atomic.Value      // the text on what the user can do after an interrupt
	print      func(text string) // is not nil if the user needs to hear of it without -v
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
	ticks := time.NewTicker(progressTick)
	defer ticks.Stop()
	for {
		select {
		case <-ended:
			return
		case <-ticks.C:
			p.tick()
		case s := <-interrupts:
			p.reportInterrupt()
			signal.Stop(interrupts)
			if self, err := os.FindProcess(os.Getpid()); err != nil || self.Signal(s) != nil {
				os.Exit(1) // this system has no signals
			}
		}
	}
}

const progressTick = time.Second

func (p *progress) tick() {
	p.history = append(p.history, p.ran.Load())
	if time.Duration(len(p.history))*progressTick%signOfLife != signOfLife/3 { // the first line comes early
		return
	}
	each := pace(p.history)
	if p.beginsSlowly && p.ran.Load() < p.planned.Load()/5 {
		each = 0
	}
	if testing.Verbose() {
		fmt.Fprintln(p.t.Output(), p.text(each))
	} else if p.print != nil {
		p.print(p.text(each) + "\n")
	}
}

// pace returns how long a world takes, given how many had run at each tick. It goes by the second half of the time,
// since the first worlds wait for their references, or come from the cache. It returns 0 if too few have run to tell.
func pace(history []int64) time.Duration {
	const fewest = 8
	half := (len(history) - 1) / 2
	worlds := history[len(history)-1] - history[half]
	if worlds < fewest {
		return 0
	}
	return time.Duration(len(history)-1-half) * progressTick / time.Duration(worlds)
}

func (p *progress) reportInterrupt() {
	fmt.Fprintf(os.Stderr, "%s\nsim: interrupted; %s\n", p.text(0), p.afterwards.Load())
}

func (p *progress) text(each time.Duration) string {
	return report.Progress(p.t.Name(), int(p.planned.Load()), int(p.ran.Load()), each)
}
