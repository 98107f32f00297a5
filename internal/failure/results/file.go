package results

import (
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// File returns as much of a failure file as follows from a failing world and its plan.
func (o *Outcome) File(p plan.Plan) *plan.File {
	if o.Installation != nil {
		p.Images = o.Installation.Images
	}
	f := o.Failure
	return &plan.File{
		Property: f.Property, Message: f.Message, Signature: f.Signature, Wrong: f.Wrong,
		Anomalies: f.Anomalies, Node: f.Node, Site: f.Site, Ended: f.Ended, Waits: f.Waits, Stuck: f.Stuck,
		Found: o.Found(), Plan: p, PlanHash: p.Hash(), Installation: o.Installation, Swept: o.Sweep != nil,
	}
}

// FailureIn is the inverse of [Outcome.File], as far as failures are compared.
func FailureIn(f *plan.File) *Failure {
	return &Failure{
		Property: f.Property, Message: f.Message, Site: f.Site, Ended: f.Ended, Waits: f.Waits, Node: f.Node,
		Stuck: f.Stuck, Wrong: f.Wrong, Signature: f.Signature, Anomalies: f.Anomalies, Cause: f.Cause,
	}
}

// Found returns where a world has failed, as a failure file has it.
func (o *Outcome) Found() plan.Found {
	f := o.Failure
	return plan.Found{
		Step: f.Step, Time: plan.Duration(f.At), Node: f.Node,
		Strategy: o.Strategy, Schedule: o.Schedule, Events: o.Events,
	}
}
