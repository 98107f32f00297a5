package scenario

import (
	"time"

	"github.com/terrella-go/terrella/internal/serial"
)

// A worker may be stuck for good although all data is right. If it gets a record a second time, and its INSERT fails
// from then on, it keeps making a call that it otherwise makes only when it has work. If it has stopped, it no longer
// looks for work.

// sitesCalled returns the sites from which the programs write while a function lets time pass.
func (c *check) sitesCalled(wait func()) []serial.Site {
	take, stop := c.inside.WatchWrites()
	defer stop()
	wait()
	return take().Sites
}

// checkWorkers is given the suspects of the hours after the final request. It fails the world if one of them remains in
// each of some further hours.
func (c *check) checkWorkers(s serial.Suspects) {
	const hours = 3
	if !c.canSkip(time.Hour) {
		return
	}
	for i := 0; i < hours && !s.IsEmpty(); i++ {
		s = s.Remaining(c.sitesCalled(func() { c.pass(time.Hour, brief) }))
	}
	switch {
	case len(s.Busy) > 0:
		c.failToRecover(time.Since(c.healed), "a worker is stuck: it still repeats its call at "+s.Busy[0].Text+
			"\nThe data is right, and without faults the worker makes that call only just after a request.")
	case len(s.Silent) > 0:
		c.failToRecover(time.Since(c.healed), "a worker has stopped: it no longer makes its call at "+s.Silent[0].Text+
			"\nThe data is right, but without faults the worker keeps looking for work.")
	}
}
