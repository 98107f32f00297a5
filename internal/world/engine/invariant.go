package engine

import (
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// An invariant is a property that holds at all times.
type invariant struct {
	name  string
	what  string // for reports of its CPU, and of a panic in it
	at    plan.Site
	check func() error
	// wentPast is the message of its latest failure that the world has gone past, or nil.
	wentPast *string
}

// idle has what is done whenever all goroutines of a world wait.
type idle struct {
	w *World

	invariants []invariant
	questions  []*question

	watching, ending bool
	lastCheck        chan struct{} // closed when the invariants were checked for the last time

	checker   uint64      // the goroutine that calls the invariants
	due       []invariant // the one that it is calling, and those that it has yet to call at this moment
	aftermath bool        // the world is over, and only goes on so that its invariants can be checked
}

// Invariant implements [api.World].
func (w *World) Invariant(name string, check func() error) {
	w.mu.Lock()
	inv := invariant{name: name, what: "invariant " + name, at: place.Caller(), check: check}
	w.idle.invariants = append(w.idle.invariants, inv)
	w.mu.Unlock()
	w.idle.watchIdle()
}

// watchIdle begins to look at the world whenever all its goroutines wait, unless that has begun.
func (watch *idle) watchIdle() {
	w := watch.w
	w.mu.Lock()
	first := !watch.watching
	if first {
		watch.watching, watch.lastCheck = true, make(chan struct{})
	}
	w.mu.Unlock()
	if !first {
		return
	}
	w.nodes.Go("invariants", func() {
		kernel.ActForTest()
		m, _ := kernel.Now()
		w.mu.Lock()
		watch.checker = m.Goroutine
		w.mu.Unlock()
		for {
			kernel.WaitIdle()
			w.mu.Lock() // once: this happens as often as time moves
			invariants, questions, ending := watch.invariants, watch.questions, watch.ending
			watch.questions = nil
			w.mu.Unlock()
			w.recorder.NoteStates() // first, because a broken invariant ends the world
			watch.checkInvariants(invariants)
			watch.answer(questions)
			if ending {
				close(watch.lastCheck)
				return
			}
		}
	})
}

func (watch *idle) checkInvariants(all []invariant) {
	if len(all) == 0 {
		return
	}
	defer func() {
		kernel.Label(nil)
		if r := recover(); r != nil {
			watch.w.panicIn(all[0].what, r)
		}
		if len(all) > 0 {
			watch.failUnchecked(&all[0], "its function has called runtime.Goexit")
		}
	}()
	for ; len(all) > 0; all = all[1:] {
		watch.setDue(all)
		inv, began := &all[0], kernel.WorldTime()
		kernel.Label(&inv.what)
		if err := inv.check(); err != nil {
			watch.failInvariant(inv, err)
		}
		if kernel.WorldTime().Sub(began) >= time.Second {
			watch.failUnchecked(inv, "a call of its function has blocked for a second or more of virtual time, in which no "+
				"invariant was checked. Read the state without locks, sleeps or requests")
		}
	}
	watch.setDue(nil)
}

// failInvariant ends the world, unless the search has asked it to go past known failures.
func (watch *idle) failInvariant(inv *invariant, err error) {
	w, message := watch.w, unlabelled(err.Error())
	if inv.wentPast != nil && *inv.wentPast == message { // it stays wrong, and is checked as often as time moves
		return
	}
	w.failWith(&failure{
		Failure: results.Failure{Property: inv.name, Message: message, Site: inv.at}, args: []any{err},
	})
	if w.accepted.waived == nil || w.failsTest() {
		w.endAtFailure()
	}
	inv.wentPast = &message
}

func (watch *idle) setDue(due []invariant) {
	watch.w.mu.Lock()
	defer watch.w.mu.Unlock()
	watch.due = due
}

// failUnchecked ends the world because an invariant has given no result.
func (watch *idle) failUnchecked(inv *invariant, why string) {
	watch.w.failWith(&failure{
		Failure: results.Failure{
			Property: inv.name, Message: "it was not checked, because " + why, Site: inv.at, Misuse: true,
		},
		ofInvariant: true,
	})
	kernel.Stop()
}

// endAtFailure ends the world after a failure, and does not return. If the test accepts that
// failure, the world is about to pass, so its invariants get their last check first.
func (w *World) endAtFailure() {
	m, _ := kernel.Now()
	audited := w.databases.audited() != nil
	w.mu.Lock()
	passes, idle := w.failure == nil && (w.accepted.occurred || w.idle.aftermath), w.idle
	w.mu.Unlock()
	if !passes || idle.invariants == nil && !audited {
		kernel.Stop()
	}
	isFirst := w.idle.beginAftermath()
	if m.Goroutine == idle.checker {
		w.idle.checkInvariants(idle.due[min(1, len(idle.due)):])
		w.idle.setDue(nil)
		close(idle.lastCheck)
	}
	if isFirst {
		w.nodes.Go("last check", func() {
			w.idle.awaitLastCheck()
			w.databases.awaitLogs()
			kernel.Stop()
		})
	}
	select {}
}

// beginAftermath notes that the world is over but for its invariants. It reports whether that is new.
func (watch *idle) beginAftermath() (isFirst bool) {
	watch.w.mu.Lock()
	defer watch.w.mu.Unlock()
	isFirst = !watch.aftermath
	watch.aftermath, watch.ending = true, true
	return isFirst
}

// isAfterTheEnd reports whether a failure comes from a goroutine that would have been stopped by
// now, if the world had no invariants to check.
func (watch *idle) isAfterTheEnd(f *failure) bool {
	m, _ := kernel.Now()
	watch.w.mu.Lock()
	defer watch.w.mu.Unlock()
	return watch.aftermath && m.Goroutine != watch.checker && !f.ofInvariant && !f.Machine
}

// awaitLastCheck waits for the invariants of a world that an accepted failure has ended.
func (watch *idle) awaitLastCheck() {
	w := watch.w
	w.mu.Lock()
	last := watch.lastCheck
	w.mu.Unlock()
	if last == nil {
		return
	}
	select {
	case <-last:
		return
	case <-time.After(10 * time.Second):
	}
	w.mu.Lock()
	due, why := watch.due, "its function blocks; it may read without locks"
	if due == nil {
		due, why = watch.invariants, "the goroutines never all waited after an accepted failure"
	}
	w.mu.Unlock()
	if due != nil {
		watch.failUnchecked(&due[0], why)
	}
}

// yieldToAftermath blocks the test's goroutine if another goroutine is ending the world.
func (watch *idle) yieldToAftermath() {
	watch.w.mu.Lock()
	aftermath := watch.aftermath
	watch.w.mu.Unlock()
	if aftermath {
		select {}
	}
}

// holdInvariants waits for the next quiet moment, at the end of a world, for a last check, and
// records that the invariants have held.
func (watch *idle) holdInvariants() {
	watch.w.mu.Lock()
	watch.ending = true
	last, invariants := watch.lastCheck, watch.invariants
	watch.w.mu.Unlock()
	if last != nil {
		<-last
	}
	watch.yieldToAftermath()
	for _, inv := range invariants {
		watch.w.log.Add(trace.PropertyHeld, "", inv.name)
	}
}

// A question is asked when all goroutines of the world wait.
type question struct {
	ask    func()
	answer chan struct{}
}

// whenIdle has f called when all goroutines wait, and returns afterwards.
func (watch *idle) whenIdle(f func()) {
	q := &question{ask: f, answer: make(chan struct{})}
	watch.w.mu.Lock()
	watch.questions = append(watch.questions, q)
	watch.w.mu.Unlock()
	watch.watchIdle()
	<-q.answer
}

func (watch *idle) answer(questions []*question) {
	for _, q := range questions {
		watch.w.guard("the function of a role", q.ask)
		close(q.answer)
	}
}
