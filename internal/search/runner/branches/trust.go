package branches

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// An attempt is what has come of a task in the copies.
type attempt struct {
	result
	varies bool // two branches have differed
	reused bool // its stack has served an earlier task
}

// A record says how the branches of a test have fared.
type record struct {
	tried, resumed int // worlds in copies, and the worlds among them whose outcome has come from a snapshot
	compared       int // branches that were the same from the start
	restarts       int
	refusal        string        // the latest reason why a snapshot could not be taken
	credit         time.Duration // for samples; one is due unless it is negative
	distrusted     bool
	unconfirmed    []plan.Case // the worlds that have passed only in a branch
	findings       []string    // the anomalies of the failures with an existing test that have run from the start
}

const (
	// maxRestarts is how often the snapshots are taken anew after a world has changed the test's process. Once or twice,
	// that may be a cache or a flag.
	maxRestarts = 3
	// sampleShare is how much more effort goes into branches than into comparing them.
	sampleShare = 32
	// probation is how many worlds may run in copies without any gain, beyond one for each world with a gain.
	probation = 16
)

// settle returns the outcome of a task. It runs the world from the start unless the branch can be believed.
func (p *Pool) settle(t pool.Task, a *attempt) *pool.Outcome {
	t.SharesBeginning = false
	branch := a.outcome(t)
	p.tried++
	p.credit += a.Effort
	p.refusal = cmp.Or(a.Refusal, p.refusal)
	defer p.checkGain()
	switch failure := branch.Failure; {
	case a.Unsound != "":
		p.restarts++
		if p.restarts > maxRestarts {
			p.turnOff(a.Unsound)
		}
		return p.Host.Run(t)
	case failure != nil && failure.Machine: // real time and memory differ in a copy
		return p.Host.Run(t)
	case failure != nil && !p.repeatsFinding(t, failure), a.varies:
		return p.compare(t, a)
	}
	if a.Resumed {
		p.resumed++
	}
	// The first branch of a snapshot can't show what an earlier branch has done to it.
	if p.CompareAll || p.credit >= 0 && a.reused {
		t.Verify = t.Verify && p.CompareAll // two branches have agreed already
		o := p.compare(t, a)
		p.credit = -sampleShare * o.Effort
		return o
	}
	p.unconfirmed = append(p.unconfirmed, t.Case)
	os.Stdout.WriteString(a.Output)
	branch.FromSnapshot = true
	return branch
}

// repeatsFinding reports whether a world with an existing test has the very finding of an earlier one. It then adds
// nothing to the verdict, and counts as a branch that has passed. Such a test may take long to come to its request.
func (p *Pool) repeatsFinding(t pool.Task, f *results.Failure) bool {
	finding := fmt.Sprint(f.Anomalies)
	if !t.Scenario.HasTest() || len(f.Anomalies) == 0 {
		return false
	}
	if slices.Contains(p.findings, finding) {
		return true
	}
	p.findings = append(p.findings, finding)
	return false
}

// compare runs a world from the start, and turns snapshots off if its branch has differed.
func (p *Pool) compare(t pool.Task, a *attempt) *pool.Outcome {
	branch, o := a.outcome(t), p.Host.Run(t)
	stopped := t.Stop != nil && t.Stop.Load()
	sameVerdict := (o.Failure == nil) == (branch.Failure == nil)
	switch {
	case stopped, o.Divergence != "", o.Failure != nil && o.Failure.Machine: // the run says nothing of the branch
	case pool.Compare(o, branch) == pool.Identical && sameVerdict && !a.varies:
		p.compared++
	default:
		p.off, p.distrusted = true, true
		if !t.Verify {
			t.Verify = true
			if twice := p.Host.Run(t); twice.Divergence != "" { // the test is to blame, and not the snapshot
				return twice
			}
		}
		o.BranchDiffered = true
		p.unconfirmed = append(p.unconfirmed, t.Case) // its references may be wrong
		p.Host.Warn(fmt.Sprintf("a world of seed %#x took another course from a snapshot than from the start, "+
			"so this test goes on without snapshots. Its faults were %q.\n"+
			"If the test passes with -sim.verify -sim.snapshots=false, please report this as a bug of Terrella.",
			t.Seed, faults.Texts(t.Faults)))
	}
	return o
}

// distrustReferences has all references run again from the start, since copies have run most of them. No stack of the
// sweep is left.
func (p *Pool) distrustReferences() {
	p.Host.Lock()
	defer p.Host.Unlock()
	p.references.turnOff()
	p.Program.ForgetReferences()
}

// checkGain turns snapshots off if most worlds need their beginning anyway.
func (p *Pool) checkGain() {
	if wasted := p.tried - p.resumed; wasted > p.resumed+probation {
		p.turnOff(cmp.Or(p.refusal, "snapshots have saved too little"))
	}
}

// Distrusted reports whether a branch has differed from its run from the start.
func (p *Pool) Distrusted() bool { return p.distrusted }

// Doubtful returns nothing unless a branch has differed from its run from the start. It then returns, once, all worlds
// that have passed only in a branch, since their outcomes may be wrong too.
func (p *Pool) Doubtful() []plan.Case {
	if !p.distrusted {
		return nil
	}
	cases := p.unconfirmed
	p.unconfirmed = nil
	return cases
}

// Summary says how many worlds have used snapshots. It is empty if none has.
func (p *Pool) Summary() string {
	if p.resumed == 0 {
		return ""
	}
	text := source.Count(p.resumed, "world") + " continued from snapshots, in copies of this process"
	if p.compared > 0 {
		text += fmt.Sprintf("; %d also ran from the start, with the same hashes", p.compared)
	}
	if count := p.references.count; count > 0 {
		text += "; snapshots also served " + source.Count(count, "reference")
	}
	return text
}
