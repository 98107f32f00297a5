package results

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
)

// An Objection is a reason why a test fails although each of its worlds has passed.
type Objection struct {
	Reason Reason
	// Text is a sentence for the user, without its full stop.
	Text string
}

// A Reason says in a few words what the worlds have not checked.
type Reason string

const (
	TooManyUndecided  Reason = "undecided histories"
	MostHalted        Reason = "the worlds ended early"
	ClientsNeverBegan Reason = "the clients never ran"
	NeverConnected    Reason = "no connection"
	NeverAccepted     Reason = "never accepted"
	NeverSucceeded    Reason = "never succeeded"
	StackNotUp        Reason = "the stack is not up"
	NoFaults          Reason = "no fault"
	NoUpgrades        Reason = "no upgrade"
)

func (o Objection) String() string { return string(o.Reason) + ": " + o.Text }

func objection(why Reason, format string, args ...any) []Objection {
	return []Objection{{why, fmt.Sprintf(format, args...)}}
}

const (
	// manyTries is how often something has to fail before one storm is no explanation for that.
	manyTries = 100
	// manyWorlds is in how many worlds something has to happen before their storms are no explanation for that.
	manyWorlds = 10
	// undecidedShare says that one in so many worlds may have a history on which the checker gives up. It is small,
	// because a wrong history is harder to decide than a right one.
	undecidedShare = 20
)

// CompleteShare says that at least one in so many worlds has to get past the accepted failures that end the others.
const CompleteShare = 10

// Objections returns why the worlds have checked nothing, or much less than their test claims. A cause comes before its
// effects, so only the first rule that applies is heard.
func (e *Evidence) Objections() []Objection {
	for _, rule := range []func() []Objection{
		e.ObjectToUndecided, e.objectToHalts, e.objectToStack, e.objectToClients, e.objectToRequests,
		e.objectToOperations, e.objectToResponses, e.objectToStorm, e.objectToVersions,
	} {
		if objections := rule(); objections != nil {
			return objections
		}
	}
	return nil
}

func (e *Evidence) worlds() string { return source.Count(e.Worlds, "world") }

// ObjectToUndecided is the part of Objections that also applies to a single world that the user has chosen.
func (e *Evidence) ObjectToUndecided() []Objection {
	if e.Undecided*undecidedShare <= e.Worlds {
		return nil
	}
	return objection(TooManyUndecided, "%s", e.DescribeUndecided())
}

// DescribeUndecided says how many worlds were undecided, and what the checker has said of the first.
func (e *Evidence) DescribeUndecided() string {
	return fmt.Sprintf("the checker could not decide the histories of %d of %s, first %s",
		e.Undecided, e.worlds(), outside.Lines(e.firstUndecided))
}

func (e *Evidence) objectToHalts() []Objection {
	begun := e.Worlds - e.Skipped
	if e.Halted < manyWorlds || (begun-e.Halted)*CompleteShare >= begun {
		return nil
	}
	return objection(MostHalted, "an accepted failure ended %d of %s, so what follows it was hardly checked; "+
		"fix it first, report it by Errorf so that the worlds go on, or expect it by Config.Planted",
		e.Halted, e.worlds())
}

func (e *Evidence) objectToStack() []Objection {
	var down []string
	for _, s := range e.Services {
		if s.neverServes() {
			down = append(down, s.Name)
		}
	}
	if down == nil {
		return nil
	}
	return objection(StackNotUp, "%s had exited, or had not finished starting, at the end of each world; "+
		"-sim.trace shows the output, and compose.Skip leaves a service out", source.List(down))
}

func (e *Evidence) objectToClients() []Objection {
	switch w := &e.Work; {
	case 2*w.Unbegun > e.Worlds:
		return objection(ClientsNeverBegan, "%d of %s ended before any client had begun; call w.Run to give them time",
			w.Unbegun, e.worlds())
	case w.Astray == "":
	case w.FoundServer:
	case w.Datagrams > 0: // they have a server that needs no connection
	case w.Listening != "":
		return objection(NeverConnected, "in %s, the clients dialled only addresses at which nobody ever listened, "+
			"such as %s, but there is a server at %s", e.worlds(), w.Astray, w.Listening)
	case w.AstrayAtNode && e.Stormy > 0: // without a storm, a test may be about a server that is down
		return objection(NeverConnected, "in %s, the clients dialled %s, but no node ever listened at any port",
			e.worlds(), w.Astray)
	}
	return nil
}

func (e *Evidence) objectToRequests() (objections []Objection) {
	for _, s := range e.Requests.neverAccepted() {
		if e.isNoChance(s.Times) && !e.Requests.mayBeMeant(s) {
			objections = append(objections, objection(NeverAccepted, "%s was refused in all %s, mostly with the "+
				"status %d, so nothing was checked of it; correct the request, or take it off the list",
				s.Request, e.worlds(), s.Code)...)
		}
	}
	return objections
}

func (e *Evidence) objectToOperations() (objections []Objection) {
	never := func(what string, all Actions) {
		for _, a := range all.NeverSucceeded() {
			if e.isNoChance(a.Times) {
				objections = append(objections, objection(NeverSucceeded, "%s %q failed all %d times in %s, "+
					"so nothing was checked against it; the most common error is: %s",
					what, a.Name, a.Times, e.worlds(), a.Error)...)
			}
		}
	}
	never("the operator's action", e.Actions)
	never("the operation", e.Kinds)
	switch w := &e.Work; {
	case objections != nil, w.Answered > 0:
	case e.Judged >= manyWorlds, e.isNoChance(w.Operations()):
		return objection(NeverSucceeded, "no operation got an answer in any history of %s, so nothing was checked",
			e.worlds())
	}
	return objections
}

// objectToResponses is for clients that the test has written itself.
func (e *Evidence) objectToResponses() []Objection {
	switch w := &e.Work; {
	case w.Served:
	case e.Stormy == 0: // such clients need not put up with errors, so they may expect this one
	case e.isNoChance(w.Missed):
		return objection(NeverAccepted, "in %s, the clients got only HTTP responses such as %d, "+
			"so nothing was checked; correct their requests", e.worlds(), w.Status)
	}
	return nil
}

func (e *Evidence) objectToStorm() []Objection {
	if e.Stormy < manyWorlds || e.Faulted > 0 {
		return nil
	}
	return objection(NoFaults, "the storm injected none in %s; let virtual time pass after Inject, as w.Run does, "+
		"and see that the storm allows faults that its nodes can have", e.worlds())
}

func (e *Evidence) objectToVersions() []Objection {
	if e.Versioned < manyWorlds || e.Upgrades > 0 {
		return nil
	}
	return objection(NoUpgrades, "Storm.Versions has had no effect in %s; a sweep upgrades nothing, "+
		"and only some storms do, so set Config.Runs to a larger number of storms", e.worlds())
}

// isNoChance reports whether faults can't explain that all of so many tries have failed.
func (e *Evidence) isNoChance(tries int) bool {
	switch {
	case e.Worlds >= manyWorlds && tries >= e.Worlds: // each world has a storm of its own
		return true
	case e.Faulted == 0:
		return tries >= manyWorlds
	}
	return tries >= manyTries
}
