package results

import "time"

const (
	stepCost     = 1500 * time.Nanosecond
	worldCost    = 200 * time.Microsecond
	realCallCost = 30 * time.Microsecond // of a real program's system call, with what it computes before

	// StartCost is what it costs to start a process.
	StartCost = 20 * time.Millisecond
)

// realWork returns what the real programs of a run have cost. One of their steps can have many calls.
func (o *Outcome) realWork() time.Duration {
	return time.Duration(o.RealCalls)*realCallCost + time.Duration(o.RealStarts)*StartCost
}

// checkerWork returns what hard histories have cost. The cost of a world's own steps covers an ordinary history.
func (o *Outcome) checkerWork() time.Duration {
	const ordinary, checkerStepCost = 1_000_000, 100 * time.Nanosecond
	return time.Duration(max(o.CheckerSteps-ordinary, 0)) * checkerStepCost
}

// Size returns the steps of a run, for limits on how often it is repeated. Real programs count with a
// quarter of their cost, or no failure with a database would be explained.
func (o *Outcome) Size() uint64 { return o.Steps + uint64((o.realWork()/4+o.checkerWork())/stepCost) }

// Cost returns how much work a run was. It is counted and not measured, so that a search ends at the
// same place on every machine.
func (o *Outcome) Cost() time.Duration {
	return worldCost + time.Duration(o.Steps)*stepCost + o.realWork() + o.checkerWork()
}

// CostInSweep is the cost of a world that shares its beginning with many others. That part counts a quarter, since
// snapshots save most of it.
func (o *Outcome) CostInSweep() time.Duration {
	if o.Serial == nil {
		return o.Cost()
	}
	return o.Cost() - o.Serial.Beginning*3/4
}

// Computation returns roughly how long the program of a run has computed, which its steps don't show. It is counted
// like [Outcome.Cost].
func (o *Outcome) Computation() time.Duration {
	const operationsPerNanosecond = 12
	return time.Duration(o.Computed / operationsPerNanosecond)
}
