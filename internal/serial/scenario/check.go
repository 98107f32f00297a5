package scenario

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A check records the history of a world that is no reference. It asks the judge only how long to wait, and
// for the verdict in the end.
type check struct {
	*run
	history serial.History
	healed  time.Time
	// wasRight says that the data was right when the final request was sent.
	wasRight bool
	latest   serial.Reading
}

// judge fails the world unless its data ends up as in a serial order.
func (c *check) judge() {
	c.healed = time.Now()
	if c.history.Scenario.IsBurst() {
		c.judgeBurst()
		return
	}
	if !c.repeat(func() bool { return c.looksRight(serial.AfterSteps) }) {
		c.waitLonger(serial.Extended, serial.AfterMinutes)
		return
	}
	c.inside.NoteRecovery(time.Since(c.healed), false)
	c.wasRight = true
	c.inside.StopWatching()
	before := c.likeness()
	if !c.sendFinals() {
		return
	}
	time.Sleep(c.settle)
	if c.repeat(func() bool { return c.looksRight(serial.AfterFinal) }) {
		if c.sharesEnding(before) {
			return
		}
		// A duplicate may follow.
		called := c.sitesCalled(func() { c.passAll(withRounds(fewSkips, c.period(), 2), brief) })
		if c.looksRight(serial.AfterHours) {
			c.history.Readings = []serial.Reading{c.latest}
			c.report(c.verdict())
			c.checkWorkers(ask[serial.Suspects](c.run, serial.Question{Topic: serial.Suspicion, Called: called}))
			c.checkBlockedRetry()
			return
		}
	} else { // its references have these rounds too, and more rows may become due in them
		c.passAll(withRounds(nil, c.period(), 2), brief)
	}
	c.waitLonger(serial.Both, serial.AfterHours)
}

// likeness describes the history and the latest reading. It is empty if the world can't share its ending.
func (c *check) likeness() string {
	if !c.inside.MayShareEnding() || c.detours != nil || c.history.LostLogin {
		return ""
	}
	q := serial.Question{Topic: serial.Likeness, History: c.history, Reading: c.latest}
	q.History.Interruptions, q.History.ShortLived = c.inside.Interruptions(), c.shortLived.Clone()
	return ask[string](c.run, q)
}

// sharesEnding reports whether an equal world has passed the hours that follow. It is given the likeness from before
// the final request. That request is always sent, since it shows what no reading does, such as a stale cache.
func (c *check) sharesEnding(before string) bool {
	if before == "" {
		return false
	}
	after := c.likeness()
	return after != "" && c.inside.SharesEnding(before+after)
}

// period returns the longest that the next round of the scenario's job may take to come.
func (c *check) period() time.Duration {
	return max(c.history.Scenario.Period, serial.Skipped(c.history.Scenario.Steps))
}

// read reads the stores. It sends the GET requests only once isRight holds for the stored data, because one might
// make the program repair that. It reports whether isRight holds in the end.
func (c *check) read(at serial.Stage, isRight func() bool) bool {
	c.outlastFaults()
	c.latest = serial.Reading{Stage: at, At: time.Now()}
	c.latest.Changes, c.latest.Err = c.readChanges()
	c.noteWork()
	if c.history.Earliest == nil {
		c.history.Earliest = slices.Clone(c.latest.Changes)
		c.history.EarliestAt = c.latest.At
	}
	if c.latest.Err != nil || !isRight() {
		return false
	}
	if at == serial.AfterFinal && c.history.Scenario.Stored { // the last stage will tell, when caches have expired
		return true
	}
	results := c.readResultsLoggedIn(at)
	c.latest.Changes = append(c.latest.Changes, results...)
	return results == nil || isRight()
}

func (c *check) looksRight(at serial.Stage) bool {
	return c.read(at, func() bool { return c.askOfLatest(serial.Agreement) })
}

// askOfLatest asks a question about the latest reading.
func (c *check) askOfLatest(topic serial.Topic) bool {
	return ask[bool](c.run, serial.Question{Topic: topic, History: c.history, Reading: c.latest})
}

// noteWork adds to the history what the faults and the programs have done so far.
func (c *check) noteWork() {
	c.history.Faults = c.inside.Faults()
	c.history.Work = append(c.history.Work, serial.Work{Until: time.Now(), Calls: c.inside.CallsSinceFault()})
}

func (c *check) verdict() serial.Verdict {
	c.history.Interruptions, c.history.ShortLived = c.inside.Interruptions(), c.shortLived.Clone()
	if c.MayBeDueToDeadlock(c.history) {
		c.history.Deadlocked, _ = c.stores.Deadlocked() // the last reading has just shown that they can be read
	}
	return ask[serial.Verdict](c.run, serial.Question{Topic: serial.Judgement, History: c.history})
}

// waitLonger gives a system whose data looks wrong hours to put that right. Meanwhile, its data is
// compared with the data of the stage meanwhile.
func (c *check) waitLonger(ending serial.Ending, meanwhile serial.Stage) {
	h := &c.history
	h.Ending = ending
	c.latest.Stage = meanwhile
	h.Readings = []serial.Reading{c.latest}
	record := func(at serial.Stage) {
		c.read(at, func() bool { return !h.Scenario.Stored || c.askOfLatest(serial.Rightness) })
		h.Readings = append(h.Readings, c.latest)
	}
	for _, d := range withRounds(manySkips, c.period(), 2) {
		c.passExtended(d)
		record(meanwhile)
	}
	record(serial.AfterHours)
	c.inside.StopWatching()
	if c.latest.Err != nil {
		c.failToRecover(time.Since(c.healed), c.latest.Err.Error())
		return
	}
	v := c.verdict()
	if call := v.Unfinished; call != nil && c.retryInTheEnd(*call) {
		v = c.verdict()
	}
	if v.NeedsResults {
		c.history.Results = c.readResults()
		v = c.verdict()
	}
	if !v.Repaired.IsZero() {
		c.inside.NoteRecovery(v.Repaired.Sub(c.healed), true)
	}
	c.report(v)
}

// retryInTheEnd sends a failed call again, and reports whether the history has got that retry.
func (c *check) retryInTheEnd(failed serial.Call) bool {
	const tries = 3 // a server may first have to notice its dead connections
	c.inside.Mark(faults.Retrying)
	retry := new(serial.Retry)
	for range tries {
		retry.Call = c.callAgain(failed)
		time.Sleep(c.settle)
		if !retry.Call.Outcome.IsOpen() {
			break
		}
	}
	stored, err := c.readChanges()
	if err != nil {
		return false
	}
	c.noteWork()
	retry.Changes = append(stored, c.readResults()...)
	c.history.Retry = retry
	return true
}

// checkBlockedRetry fails the world if a request that has had no effect still gets a conflict hours later.
func (c *check) checkBlockedRetry() {
	if !slices.ContainsFunc(c.history.Calls, func(call serial.Call) bool { return call.Outcome == serial.Conflict }) {
		return
	}
	blocked := ask[*serial.Call](c.run, serial.Question{Topic: serial.BlockedCall, History: c.history})
	if blocked == nil {
		return
	}
	var last serial.Call
	c.inside.Mark(faults.Retrying)
	isFree := c.repeat(func() bool {
		last = c.callAgain(*blocked)
		return last.Outcome != serial.Conflict
	})
	if !isFree {
		c.failToRecover(time.Since(c.healed), fmt.Sprintf("%s has had no effect, but each retry still gets %s",
			c.Actions[last.Action].Name, last.Text))
	}
}

// judgeBurst fails the world if a burst has exceeded a limit, or has stopped the system.
func (c *check) judgeBurst() {
	burst, sc := c.history.Calls, c.history.Scenario
	c.inside.StopWatching()
	v := ask[serial.Verdict](c.run, serial.Question{Topic: serial.BurstJudgement, History: c.history})
	if v.Findings != nil {
		c.inside.Report(v, "")
		return
	}
	c.history.Calls = nil
	if !sc.Works || !c.sendFinal(sc.Finals[0], serial.Conflict) || c.inside.Faults() > 0 {
		return
	}
	final := c.history.Calls[len(c.history.Calls)-1]
	if stuck := serial.Stuck(burst, final.Done.Sub(final.Sent)); stuck != nil {
		first := stuck[0]
		control.OfWorld(c.world).FailProperty(results.NoRecovery, fmt.Sprintf(
			"when %d clients send %s at once, %d of them get nothing done for %s, as if they waited for each other: %s",
			len(burst), c.Actions[first.Action].Name, len(stuck), source.Span(first.Done.Sub(first.Sent)), first.Text,
		), trace.Problem{})
	}
}

// sendFinals shows that the system still takes requests. It reports whether it does.
func (c *check) sendFinals() bool {
	for i, final := range c.history.Scenario.Finals {
		usual := ask[serial.Outcome](c.run, serial.Question{Topic: serial.UsualOutcome, History: c.history, Index: i})
		if i > 0 {
			time.Sleep(c.settle)
		}
		if !c.sendFinal(final, usual) {
			return false
		}
	}
	return true
}

// sendFinal sends one final request until it has its usual outcome; see [serial.Spec.FinalOutcome].
func (c *check) sendFinal(final serial.Input, usual serial.Outcome) bool {
	sc := c.history.Scenario
	c.inside.Mark(faults.Resuming)
	var last serial.Call
	attempt := func() (works bool) {
		if usual == serial.Accepted {
			last = c.callLoggedIn(final, len(sc.Steps))
		} else {
			last = c.call(sc, 0, final, len(sc.Steps))
		}
		c.history.Calls = append(c.history.Calls, last)
		if last.Outcome == serial.Unknown && usual == serial.Accepted {
			usual = serial.Conflict // it may have worked, and then the next attempt may be refused
		}
		definite := last.Outcome != serial.Unknown && last.Outcome != serial.Unsent || last.Unlike && sc.IsBurst()
		return last.Outcome == serial.Accepted || last.LoggedOut || usual == serial.Unknown ||
			usual == serial.Conflict && definite
	}
	if c.repeat(attempt) {
		return true
	}
	failed, at := last, time.Since(c.healed)
	for _, d := range manySkips { // a lock of a process that has died may expire
		c.passExtended(d)
		works := attempt()
		if last.LoggedOut {
			break
		}
		if works {
			c.inside.NoteRecovery(time.Since(c.healed), true)
			return true
		}
		failed, at = last, time.Since(c.healed)
	}
	what := fmt.Sprintf("a final %s still fails: %s", c.Actions[failed.Action].Name, failed.Text)
	if sc.IsBurst() {
		what += fmt.Sprintf("\nBefore that, %d clients sent it at once.", sc.Steps[0].Copies)
	}
	c.failToRecover(at, what)
	return false
}

func (c *check) failToRecover(waited time.Duration, what string) {
	message := fmt.Sprintf("%v after healing, %s", waited.Round(time.Second), what)
	control.OfWorld(c.world).FailProperty(results.NoRecovery, message, trace.Problem{})
}

func (c *check) report(v serial.Verdict) {
	waited := c.latest.At.Sub(c.healed)
	text := fmt.Sprintf("The data was last checked %v after the faults ended", waited.Round(time.Second))
	if skipped := c.skipped - serial.Skipped(c.history.Scenario.Steps); skipped > 0 {
		ran := (waited - skipped).Round(time.Second)
		text += fmt.Sprintf(".\nThe system ran for %v of that time, and was paused otherwise", ran)
	}
	if v.Findings != nil && !v.Findings[0].Seen.IsZero() {
		text = fmt.Sprintf("That was still so %v after the faults ended", v.Findings[0].Seen.Sub(c.healed).Round(time.Second))
	}
	if c.wasRight && !v.DataIsRight() {
		text += ".\nThe data was right until the final request, so that request or later work has gone wrong"
	}
	c.inside.Report(v, text+".")
}
