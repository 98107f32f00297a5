package scenario

import (
	"fmt"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// A check is what a world does once it is healed.
type check struct {
	*run
	history serial.History
	healed  time.Duration
	// wasRight says that the data was right when the final request was sent.
	wasRight bool

	// These describe the latest reading of the state.
	state state.State
	err   error
}

// judge fails the world unless its data ends up as in a serial order.
func (c *check) judge() {
	c.healed = c.world.Elapsed()
	if c.repeat(func() bool { return c.looksRight(serial.AfterSteps) }) {
		c.inside.NoteRecovery(c.sinceHealing(), false)
		c.wasRight = true
	} else if names := c.madeOnDemand(); names != nil { // the world fails unless the final request makes it
		c.report(serial.Verdict{Doubts: []string{
			"after some faults, only the next request writes " + strings.Join(names, ", "),
		}})
	} else {
		c.history.Ending = serial.Patient
		c.judgePatiently(serial.AfterMinutes)
		return
	}
	if !c.sendFinal() {
		return
	}
	time.Sleep(c.settle)
	if c.repeat(func() bool { return c.looksRight(serial.AfterFinal) }) {
		c.passAll(fewLeaps, brief) // a duplicate may follow
		if c.looksRight(serial.AfterHours) {
			c.report(c.verdict(serial.AfterHours))
			return
		}
	}
	c.history.Ending = serial.Both
	c.judgePatiently(serial.AfterHours)
}

func (c *check) sinceHealing() time.Duration { return c.world.Elapsed() - c.healed }

// looksRight reads the state, and reports whether it is like that of a serial order. GET requests are
// sent only once the stored data is, because one might make the program repair that.
func (c *check) looksRight(at serial.Stage) bool {
	c.state, c.err = c.stored()
	if c.err != nil || !c.agrees(at) {
		return false
	}
	if at == serial.AfterFinal && c.history.Scenario.Stored { // the last stage will tell, when caches have expired
		return true
	}
	results := c.results()
	c.state = append(c.state, results...)
	return results == nil || c.agrees(at)
}

func (c *check) agrees(at serial.Stage) (yes bool) {
	c.inside.Consult(func(s *serial.Spec) { yes = s.Agrees(c.history, at, c.state) })
	return yes
}

func (c *check) madeOnDemand() (names []string) {
	if c.err == nil {
		c.inside.Consult(func(s *serial.Spec) { names = s.MadeOnDemand(c.history, c.state) })
	}
	return names
}

func (c *check) verdict(at serial.Stage) (v serial.Verdict) {
	c.inside.Consult(func(s *serial.Spec) { v = s.Judge(c.history, at, c.state) })
	return v
}

// sendFinal shows that the system still takes requests. It reports whether it does.
func (c *check) sendFinal() bool {
	var usual serial.Outcome
	c.inside.Consult(func(s *serial.Spec) { usual = s.FinalOutcome(c.history) })
	c.inside.Mark(faults.Resuming)
	var last serial.Call
	attempt := func() (works bool) {
		last = c.call(0, c.history.Scenario.Final)
		c.history.Calls = append(c.history.Calls, last)
		if last.Outcome == serial.Unknown && usual == serial.Accepted {
			usual = serial.Conflict // it may have worked, and then the next attempt may be refused
		}
		definite := last.Outcome != serial.Unknown && last.Outcome != serial.Unsent
		return last.Outcome == serial.Accepted || last.LoggedOut || usual == serial.Unknown ||
			usual == serial.Conflict && definite
	}
	if c.repeat(attempt) {
		if last.LoggedOut && usual == serial.Accepted {
			c.report(serial.Verdict{Doubts: []string{"some faults end the client's login, " +
				"so the final request and the GET requests have shown nothing after those"}})
		}
		return true
	}
	failed, at := last, c.sinceHealing()
	for _, leap := range manyLeaps { // a lock of a process that has died may expire
		c.pass(leap, patient)
		works := attempt()
		if last.LoggedOut {
			break
		}
		if works {
			c.inside.NoteRecovery(c.sinceHealing(), true)
			return true
		}
		failed, at = last, c.sinceHealing()
	}
	c.failToRecover(at, fmt.Sprintf("a final %s still fails: %s", c.Requests[failed.Request].Name, failed.Text))
	return false
}

func (c *check) failToRecover(waited time.Duration, what string) {
	message := fmt.Sprintf("%v after healing, %s", waited.Round(time.Second), what)
	control.OfWorld(c.world).FailProperty("no recovery", message, trace.Problem{})
}

func (c *check) report(v serial.Verdict) {
	waited := c.sinceHealing()
	text := fmt.Sprintf("The data was last checked %v after the faults ended", waited.Round(time.Second))
	if c.skipped > 0 {
		text += fmt.Sprintf(".\nThe system ran for %v of that time, and was paused otherwise",
			(waited - c.skipped).Round(time.Second))
	}
	if c.wasRight && !v.DataIsRight() {
		text += ".\nThe data was right until the final request, so that request or later work has gone wrong"
	}
	c.inside.Report(v, text+".")
}
