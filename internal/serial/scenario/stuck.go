package scenario

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial"
)

// A worker may be stuck for good although all data is right. If it gets a record a second time, and its INSERT fails
// from then on, it keeps making a call that it otherwise makes only when it has work. If it has stopped, it no longer
// looks for work.

// suspects are the sites that have behaved so for as long as they were watched.
type suspects struct{ busy, silent []serial.Site }

func (s suspects) isEmpty() bool { return len(s.busy) == 0 && len(s.silent) == 0 }

// watch returns the suspects that remain after a function has let time pass.
func (c *check) watch(s suspects, wait func()) suspects {
	if s.isEmpty() {
		wait()
		return s
	}
	take, stop := c.inside.WatchWrites()
	defer stop()
	wait()
	called := take().Sites
	isAlive := func(poll serial.Site) bool {
		return slices.ContainsFunc(called, func(other serial.Site) bool { return other.Task == poll.Task })
	}
	return suspects{
		busy:   slices.DeleteFunc(slices.Clone(s.busy), func(site serial.Site) bool { return !site.IsAmong(called) }),
		silent: slices.DeleteFunc(slices.Clone(s.silent), isAlive),
	}
}

// checkWorkers is given the suspects of the hours after the final request. It fails the world if one of them remains in
// each of some further hours.
func (c *check) checkWorkers(s suspects) {
	const hours = 3
	if !c.canSkip(time.Hour) {
		return
	}
	for i := 0; i < hours && !s.isEmpty(); i++ {
		s = c.watch(s, func() { c.pass(time.Hour, brief) })
	}
	switch {
	case len(s.busy) > 0:
		c.failToRecover(time.Since(c.healed), "a worker is stuck: it still repeats its call at "+s.busy[0].Text+
			"\nThe data is right, and without faults the worker makes that call only just after a request.")
	case len(s.silent) > 0:
		c.failToRecover(time.Since(c.healed), "a worker has stopped: it no longer makes its call at "+s.silent[0].Text+
			"\nThe data is right, but without faults the worker keeps looking for work.")
	}
}
