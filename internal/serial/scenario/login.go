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

// logInAgain reports whether the client has tried that, and the data could be read meanwhile.
func (c *check) logInAgain() bool {
	logins, ok := c.Clients.(Logins)
	if !ok || c.history.LostLogin || c.inside.Faults() == 0 {
		return false
	}
	first, err := c.observeLogin(logins)
	if err != nil {
		return false
	}
	c.detours = append(c.detours, first.atOnce)
	if len(first.later.Columns()) == 0 {
		return true
	}
	// The work of a login follows each login, but that of a job which was due just then does not.
	if second, err := c.observeLogin(logins); err == nil {
		first.later.Within, second.later.Within = second.columns(), first.columns()
		c.detours = append(c.detours, first.later, second.atOnce, second.later)
	}
	return true
}

// A login has what has changed until its last response, and what has changed in the time for its work.
type login struct{ atOnce, later state.Detour }

func (l login) columns() map[string][]string {
	return state.Detour{Before: l.atOnce.Before, After: l.later.After}.Columns()
}

func (c *check) observeLogin(logins Logins) (l login, err error) {
	if l.atOnce.Before, err = c.readRawChanges(); err != nil {
		return l, err
	}
	logins.LogInAgain(c.history.Scenario.Setup)
	if l.atOnce.After, err = c.readRawChanges(); err != nil {
		return l, err
	}
	time.Sleep(c.settle)
	l.later.Before = l.atOnce.After
	l.later.After, err = c.readRawChanges()
	return l, err
}

// readResultsLoggedIn is like readResults. If the references may send a request at some stage that the client may not,
// it logs in again.
func (c *check) readResultsLoggedIn(at serial.Stage) state.Changes {
	isLoggedOut := func(results state.Changes) bool {
		logins, ok := c.Clients.(Logins)
		if !ok || !logins.IsLoggedOut() {
			return false
		}
		reading := serial.Reading{Stage: at, Changes: results}
		return ask[bool](c.run, serial.Question{Topic: serial.MoreResults, History: c.history, Reading: reading})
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
