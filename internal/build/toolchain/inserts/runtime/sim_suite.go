//go:build ignore

package runtime

import _ "unsafe" // for linkname

// A world can watch the HTTP requests of an ordinary test, and stop that test just before one of them.

// simWatchRequests gives the current world its watcher; see net/http.SimServe.
func simWatchRequests(watcher any) { simMustWorld("WatchRequests").requestWatcher = watcher }

// simRequestWatcher returns that of the current world, or nil.
//
//go:linkname simRequestWatcher
func simRequestWatcher() any {
	if w := simWorldOf(getg()); w != nil {
		return w.requestWatcher
	}
	return nil
}

// simBeginsTest is called by the goroutine of each test and subtest.
//
//go:linkname simBeginsTest
func simBeginsTest() { getg().sim.isTest = true }

// simStopTests keeps those goroutines from getting the turn again, once they have waited for anything.
func simStopTests() { simMustWorld("StopTests").testsStopped = true }
