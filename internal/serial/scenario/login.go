package scenario

import (
	"time"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A restart may end the client's login. The GET requests and the final request would then show nothing, so the client
// logs in again. No reference does that, so what the second login writes is taken out of all later readings.

// Logins is what [Clients] offer if they can log in.
type Logins interface {
	// IsLoggedOut reports whether the latest call of Get has met a request that the client may not send.
	IsLoggedOut() bool
	// LogInAgain repeats the logins, given the actions that have prepared the data.
	LogInAgain(setup []int)
}

// logInAgain reports whether the client has tried that.
func (c *check) logInAgain() bool {
	logins, ok := c.Clients.(Logins)
	if !ok || c.history.LostLogin || c.inside.Faults() == 0 {
		return false
	}
	before, err := c.readRawChanges()
	if err != nil {
		return false
	}
	logins.LogInAgain(c.history.Scenario.Setup)
	time.Sleep(c.settle)
	after, err := c.readRawChanges()
	if err == nil {
		c.detours = append(c.detours, state.Detour{Before: before, After: after})
	}
	return true
}

// readResultsLoggedIn is like readResults. If the references may send a request at some stage that the client may not,
// it logs in again.
func (c *check) readResultsLoggedIn(at serial.Stage) state.Changes {
	isLoggedOut := func(results state.Changes) bool {
		logins, ok := c.Clients.(Logins)
		if !ok || !logins.IsLoggedOut() {
			return false
		}
		return ask(c.run, func(s *serial.Spec) (bool, []serial.Script) {
			return s.HasMoreResults(c.history, at, results)
		})
	}
	results := c.readResults()
	faults := c.inside.Faults()
	if isLoggedOut(results) && c.logInAgain() {
		results = c.readResults()
		c.history.LostLogin = c.inside.Faults() == faults && isLoggedOut(results) // after a new fault, it tries again
	}
	return results
}

// callAgain repeats a call in the very end, when its login may have expired in any run.
func (c *check) callAgain(failed serial.Call) serial.Call {
	defer func(was bool) { c.history.LostLogin = was }(c.history.LostLogin)
	return c.callLoggedIn(failed.Input, failed.Step)
}

// callLoggedIn sends a request that the references accept. If it finds the client logged out, it is sent once more.
func (c *check) callLoggedIn(input serial.Input, step int) serial.Call {
	call := c.call(c.history.Scenario, 0, input, step)
	if call.LoggedOut && c.logInAgain() {
		call = c.call(c.history.Scenario, 0, input, step)
		c.history.LostLogin = call.LoggedOut
	}
	return call
}
