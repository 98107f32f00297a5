package engine

import (
	"bytes"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// The invariants of a database are checked when the world is over, from the database's log, so that the run can't
// notice. If a commit has broken one, the same world runs again and ends at that commit.

func (c worldControl) Audit(a control.Audit) {
	d := &c.w.databases
	d.mu.Lock()
	defer d.mu.Unlock()
	d.audits = append(d.audits, a)
}

// awaitLogs is called when a world has passed. It gives the databases with invariants time to write
// their last commits, while all other nodes are paused.
func (d *databases) awaitLogs() {
	w := d.w
	var delay time.Duration
	for _, a := range d.audited() {
		kernel.Unmarked(0, func() { delay = max(delay, a.LogDelay()) })
	}
	if delay == 0 {
		return
	}
	const slack = time.Minute // for goroutines that the scheduler delays
	if limit := w.config.MaxTime; limit > 0 && d.overtime == 0 && w.Elapsed()+2*delay >= limit {
		d.missing = 2*delay + slack
		return
	}
	var servers []*node.Node
	for _, n := range w.nodes.All() {
		if c := container.Of(n); c != nil && c.Replicable {
			servers = append(servers, n)
		} else {
			n.Freeze()
		}
	}
	time.Sleep(delay)
	paused := slices.DeleteFunc(servers, func(n *node.Node) bool { return n.Works() || !n.Running() })
	if len(paused) == 0 && !w.injector.WasActiveSince(w.Elapsed()-delay) {
		return
	}
	// A fault may have kept a server from writing.
	w.idle.beginAftermath()
	w.injector.Heal()
	for _, n := range paused {
		n.Revive()
	}
	time.Sleep(delay)
}

// An auditedWorld is the latest world that had to run again. Further runs of that world do at once
// what the last one did, because their steps may be compared.
type auditedWorld struct {
	input    plan.Case
	withheld []string
	breaches []*control.Breach
	overtime time.Duration
}

// prepare tells a new world what its earlier runs have shown.
func (a *auditedWorld) prepare(w *World) {
	if a.breaches == nil && a.overtime == 0 || !reflect.DeepEqual(a.input, w.input.Clone()) ||
		!reflect.DeepEqual(a.withheld, w.injector.Withheld) {
		return
	}
	d := &w.databases
	d.awaited, d.isRerun, d.overtime = slices.Clone(a.breaches), a.breaches != nil, a.overtime
}

// audit checks the invariants of a world that has ended. It reports whether the world has to run
// again.
func (p *program) audit(o *outcome) (again bool) {
	w, d := o.world, &o.world.databases
	if o.upToMachine() || o.result.Outcome == kernel.Diverged || w.refused != "" || d.came && o.failure != nil {
		return false
	}
	if d.missing > 0 {
		p.audited = auditedWorld{o.input.Clone(), w.injector.Withheld, nil, d.missing}
		return true
	}
	var all, ofCommits []*control.Breach
	for _, a := range d.audits {
		a.Check(o.ending(), func(b *control.Breach) (goOn bool) {
			all = append(all, b)
			if b.Data != nil {
				ofCommits = append(ofCommits, b)
			}
			return w.accepted.wouldAccept(failureOf(b))
		})
	}
	if ofCommits != nil && !d.isRerun {
		p.audited = auditedWorld{o.input.Clone(), w.injector.Withheld, ofCommits, d.overtime}
		return true
	}
	for _, b := range all { // each is accepted, or has no commit at which the world could end
		if o.failure != nil {
			break
		}
		f := failureOf(b)
		accepted := w.accepted.take(f)
		if !accepted {
			f.Step, f.At = o.result.Steps, o.result.Elapsed
			o.failure, o.halted, w.skipped = f, false, false
		}
	}
	return false
}

func (o *outcome) ending() control.Ending {
	switch {
	case o.failure == nil && o.returned:
		return control.Completed
	case o.failure == nil && o.halted:
		return control.Excused
	}
	return control.NoPass
}

// wouldAccept reports whether the test accepts a failure, without counting it.
func (a *acceptance) wouldAccept(f *failure) bool {
	a.w.mu.Lock()
	defer a.w.mu.Unlock()
	trial := a.w.accepted
	trial.kinds, trial.wentPast = slices.Clone(trial.kinds), maps.Clone(trial.wentPast)
	return trial.take(f)
}

func failureOf(b *control.Breach) *failure {
	return &failure{
		Failure:     results.Failure{Property: b.Property, Message: b.Message, Site: b.Site.(plan.Site), Misuse: b.Misuse},
		ofInvariant: true,
		problem:     trace.Problem{Wrong: trace.Broken, Transaction: b.Transaction},
	}
}

// endAtBreach ends the world if a node writes the commit of a known breach. The world goes on after
// a breach that the test accepts, so that it can still fail in another way.
func (d *databases) endAtBreach(node string, data []byte, off int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for i, b := range d.awaited {
		if b == nil || d.came {
			continue
		}
		from := b.Offset - off
		if from < 0 || from > int64(len(data)) || !bytes.HasPrefix(data[from:], b.Data) {
			continue
		}
		d.awaited[i] = nil
		f := failureOf(b)
		kernel.Unmarked(0, func() { d.came = !d.w.accepted.wouldAccept(f) })
		if d.came {
			f.Node, f.problem.Server = node, node
			d.w.nodes.Go("breach", func() {
				d.w.failWith(f)
				kernel.Stop()
			})
		}
	}
}
