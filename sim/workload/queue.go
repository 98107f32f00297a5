package workload

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// A Queue puts values into one queue, takes them out, and drains it at the end. It does not check their order:
// use a [Log] for that. Its properties are:
//
//   - "lost write": a value was acknowledged and never delivered. Without Ack, each Take of unknown outcome
//     excuses one such value. With Ack, a value is also lost if it was not confirmed, and does not come back.
//   - "duplicate delivery": a value was delivered after its Ack had succeeded, or twice if there is no Ack.
//   - "phantom value": a value was delivered that nobody put, or whose Put failed.
type Queue[C any] struct {
	Put func(ctx context.Context, c C, value string) error
	// Take returns a value, or "" if there is none.
	Take func(ctx context.Context, c C) (string, error)
	// Ack confirms the value that the connection has just taken. The queue has to deliver a value again until
	// then. Now and then a consumer closes its connection instead of calling Ack, as if it had died at work. Ack is
	// nil if Take removes the value.
	Ack func(ctx context.Context, c C, value string) error
	// Redelivery is the longest time that the queue hides a value which was taken and not confirmed, such as its
	// visibility timeout. Only a world that misses a value waits for so long, and longer if faults have moved a wall
	// clock. 0 means an hour.
	Redelivery time.Duration
}

type queueOp = checker.Operation[call, string]

// queueing is a Queue in a run.
type queueing[C any] struct {
	Queue[C]
	r *run[C]
	h checker.History[call, string]
}

func (l Queue[C]) begin(r *run[C]) ending[C] {
	r.need(l.Put != nil && l.Take != nil && l.Redelivery >= 0, "a Queue", "Put, Take and no negative Redelivery")
	l.Redelivery = cmp.Or(l.Redelivery, time.Hour)
	q := &queueing[C]{Queue: l, r: r}
	// Half of the worlds confirm all they can, because one unconfirmed value holds up a queue that keeps its order.
	careless := r.w.Rand("workload queue acks").IntN(2) == 0
	anyEnd := rapid.SampledFrom([]string{"ack", "ack", "ack", "ack", "ack", "ack", "ack", "quit"})
	abandoned := make(map[string]bool)
	// A value is abandoned only once, since many queues set a value aside after a few deliveries.
	abandons := func(value string) bool {
		if !careless || sim.Draw(r.w, anyEnd, "then") == "ack" {
			return false
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		first := !abandoned[value]
		abandoned[value] = true
		return first
	}
	anyKind := r.mix("queue", "take", "put")
	r.start(func(c *client[C]) func() {
		return func() {
			if sim.Draw(r.w, anyKind, "op") == "put" {
				q.give(c, "put", r.newValue(), l.Put)
			} else {
				q.take(c, abandons)
			}
		}
	})
	return ending[C]{inspect: func() { q.drain(func(string) bool { return false }) }, resume: q.resume}
}

func (q *queueing[C]) give(c *client[C], kind, value string, f func(context.Context, C, string) error) error {
	in := call{kind: kind, value: value, server: c.server}
	_, err := do(c, &q.h, in, func(ctx context.Context, conn C) (string, error) {
		return "ok", f(ctx, conn, q.r.padded(value))
	})
	return err
}

// take takes a value, and confirms it unless it is to be abandoned. It closes a connection that has an unconfirmed
// value: some queues deliver it again only then, and in others the next Ack would confirm it too.
func (q *queueing[C]) take(c *client[C], abandons func(value string) bool) (string, error) {
	in := call{kind: "take", server: c.server}
	value, err := do(c, &q.h, in, func(ctx context.Context, conn C) (string, error) {
		value, err := q.Take(ctx, conn)
		return q.r.nameOf(value), err
	})
	if err != nil || value == "" || q.Ack == nil {
		return value, err
	}
	if abandons(value) {
		c.disconnect()
	} else if err = kindOfCall("ack", &q.h).blame(q.give(c, "ack", value, q.Ack)); err != nil {
		c.disconnect()
	}
	return value, err
}

// drain takes values through each server until none is missing, and judges the history. It reports whether all
// values have come out.
func (q *queueing[C]) drain(abandons func(value string) bool) bool {
	r, acks, began := q.r, q.Ack != nil, q.r.w.Elapsed()
	empty := func(c *client[C]) (_ struct{}, _ error) {
		// A queue that never runs empty delivers duplicates or phantoms, so the limit hides nothing.
		for range 2*r.values.Load() + 1 {
			if value, err := q.take(c, abandons); err != nil || value == "" {
				return struct{}{}, err
			}
		}
		return
	}
	complete := func(ops []queueOp) bool {
		return holds(func(f *findings) { checkDelivered(f, ops, acks) }) && (!acks || len(unconfirmed(ops)) == 0)
	}
	patience := func() time.Duration {
		if acks && mayHide(q.h.Operations()) {
			return r.Recovery + q.Redelivery + r.clockJumps()
		}
		return r.Recovery
	}
	drained := settleWithin(r, kindOfCall("take", &q.h), patience, empty, func([]struct{}) bool {
		return complete(q.h.Operations())
	})
	f, ops := r.verdict.of(&q.h), q.h.Operations()
	if drained != nil {
		checkDelivered(f, ops, acks)
		if acks {
			q.checkConfirmed(f, ops, began)
		}
	}
	checkTakes(f, ops, acks)
	return drained != nil && complete(ops)
}

// resume checks that a new value gets through the queue. With Ack, a second value is abandoned. While the drain
// waits for that one to come back, the first comes back too if its Ack did nothing.
func (q *queueing[C]) resume() {
	r, began := q.r, q.r.w.Elapsed()
	toAbandon := make(map[string]bool)
	put := func(abandon bool) bool {
		return r.insist(kindOfCall("put", &q.h), func(c *client[C]) error {
			value := r.newValue()
			toAbandon[value] = abandon
			return q.give(c, "put", value, q.Put)
		})
	}
	abandons := func(value string) bool {
		defer delete(toAbandon, value)
		return toAbandon[value]
	}
	step := "take" // the last of a value's way through the queue
	if q.Ack != nil {
		step = "ack"
	}
	completes := func(in call, out string) bool { return in.kind == step && out != "" }
	// Operations of unknown outcome can excuse a missing value, so the drain alone does not show that any came out.
	r.retry(kindOf(step, &q.h, completes), r.Recovery, func(errs *errorCounts) bool {
		if !put(false) || q.Ack != nil && !put(true) || !q.drain(abandons) {
			return true // that violation is noted already
		}
		ops := q.h.Operations()
		*errs = errorsSince(ops, step, began)
		if len(*errs) == 0 {
			errs.add(r.Servers[0], "the queue delivers none of the new values")
		}
		return slices.ContainsFunc(ops, func(op queueOp) bool {
			return op.Call.At >= began && op.Outcome == checker.OutcomeOK && completes(op.In, op.Out)
		})
	})
}

// errorsSince counts the errors of one kind of operation from a time on.
func errorsSince(ops []queueOp, kind string, since time.Duration) (errs errorCounts) {
	for _, op := range ops {
		if op.In.kind == kind && op.Call.At >= since && op.Err != "" {
			errs.add(op.In.server, op.Err)
		}
	}
	return errs
}

// mayHide reports whether a queue with Ack may have waited in vain for a confirmation.
func mayHide(ops []queueOp) bool {
	open := 0
	for _, op := range ops {
		switch ok := op.Outcome == checker.OutcomeOK; {
		case op.In.kind == "take" && (ok && op.Out != "" || op.Outcome == checker.OutcomeUnknown):
			open++
		case op.In.kind == "ack" && ok:
			open--
		}
	}
	return open > 0
}

// unconfirmed returns the last delivery of each acknowledged value that no Ack can have confirmed.
func unconfirmed(ops []queueOp) (takes []queueOp) {
	puts, done := writesOf(ops, "put"), make(map[string]bool)
	for _, op := range ops {
		if op.In.kind == "ack" && op.Outcome != checker.OutcomeFailed {
			done[op.In.value] = true
		}
	}
	for _, op := range slices.Backward(ops) {
		if op.In.kind != "take" || op.Outcome != checker.OutcomeOK || done[op.Out] {
			continue
		}
		if put := puts[op.Out]; put != nil && put.Outcome == checker.OutcomeOK {
			takes, done[op.Out] = append(takes, op), true
		}
	}
	slices.Reverse(takes)
	return takes
}

// checkConfirmed judges the values that are still unconfirmed after a drain. Either one has not come back, or they
// keep coming back because Ack is refused.
func (q *queueing[C]) checkConfirmed(f *findings, ops []queueOp, began time.Duration) {
	takes, now := unconfirmed(ops), q.r.w.Elapsed()
	if len(takes) == 0 {
		return
	}
	refusals, patience := errorsSince(ops, "ack", began), q.Redelivery+q.r.clockJumps()+q.r.Recovery/2
	isLost := func(take queueOp) bool { return len(refusals) == 0 || now-take.Return.At >= patience }
	if !isLost(takes[0]) {
		q.r.verdict.giveUp(kindOfCall("ack", &q.h), (now - began).Round(time.Second), refusals)
		return
	}
	for _, take := range takes {
		if isLost(take) {
			f.add(lostWrite, nil, "%s was delivered through %s at %v and never confirmed, but it has not come back in "+
				"%v (see Queue.Redelivery)",
				lostValue(take.Out), take.In.server, when(take.Return), (now - take.Return.At).Round(time.Second))
		}
	}
}

// checkDelivered checks that all acknowledged values have come out.
func checkDelivered(f *findings, ops []queueOp, acks bool) {
	delivered, excused := make(map[string]bool), 0
	for _, op := range ops {
		if op.In.kind == "take" && op.Outcome == checker.OutcomeOK {
			delivered[op.Out] = true
		} else if op.In.kind == "take" && op.Outcome == checker.OutcomeUnknown && !acks {
			excused++
		}
	}
	lost := slices.DeleteFunc(slices.Clone(ops), func(op queueOp) bool {
		return op.In.kind != "put" || op.Outcome != checker.OutcomeOK || delivered[op.In.value]
	})
	if len(lost) <= excused {
		return
	}
	f.excuses = excused
	for _, put := range lost {
		f.add(lostWrite, nil, "%s was acknowledged through %s at %v, but never delivered (undelivered values: %d; "+
			"calls of Take with an unknown outcome can explain %d)",
			lostValue(put.In.value), put.In.server, when(put.Return), len(lost), excused)
	}
}

// checkTakes checks each value that has come out.
func checkTakes(f *findings, ops []queueOp, acks bool) {
	puts := writesOf(ops, "put")
	gone := make(map[string]*queueOp) // by the operation that removed it
	for i := range ops {
		op := &ops[i]
		switch {
		case op.Outcome != checker.OutcomeOK:
		case op.In.kind == "ack" && gone[op.In.value] == nil:
			gone[op.In.value] = op
		case op.In.kind == "take" && op.Out != "":
			checkWritten(f, puts, op.Out, op.In.server)
			if first := gone[op.Out]; first != nil && (!acks || first.Return.Order < op.Call.Order) {
				f.add(string(checker.ClassDuplicate), nil,
					"%s was delivered through %s at %v, though %v succeeded at %v",
					doubledValue(op.Out), op.In.server, when(op.Return), first.In, when(first.Return))
			}
			if !acks {
				gone[op.Out] = op
			}
		}
	}
}
