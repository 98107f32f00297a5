package scenario

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial"
)

// A worker may be stuck for good although all data is right, as when it gets a record a second time, and its INSERT
// fails from then on. Such a worker keeps making a call that it makes only when it has work.

// workSitesDuring returns those of some sites that are called while a function lets time pass.
func (c *check) workSitesDuring(sites []serial.Site, wait func()) []serial.Site {
	if len(sites) == 0 {
		wait()
		return nil
	}
	stop := c.inside.WatchSites()
	wait()
	called := stop()
	return slices.DeleteFunc(slices.Clone(sites), func(s serial.Site) bool { return !s.IsAmong(called) })
}

// checkWorkEnds is given the sites that have had work in the hours after the final request. It fails the world if one of
// them still has work in each of some further hours.
func (c *check) checkWorkEnds(busy []serial.Site) {
	const hours = 3
	if !c.canSkip(time.Hour) {
		return
	}
	for i := 0; i < hours && len(busy) > 0; i++ {
		busy = c.workSitesDuring(busy, func() { c.pass(time.Hour, brief) })
	}
	if len(busy) > 0 {
		c.failToRecover(time.Since(c.healed), "a worker is stuck: it still repeats its call at "+busy[0].Text+
			", although all data is right\nWithout faults, it makes that call only just after a request.")
	}
}
