package follow

// This file finds how a consumer has confirmed the record or entry that has the value.

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/trace"
)

// acknowledgement returns the first message with which a consumer has confirmed the value, or nil.
func (q *inquiry) acknowledgement(had []*carrier) *carrier {
	for _, c := range had {
		if c.acknowledges() && c.done() {
			return c
		}
		if commit := q.commitOf(c); commit != nil && c.Delivers() {
			return commit
		}
	}
	return nil
}

// commitOf returns the first message with which a consumer confirms the value's record, or nil.
func (q *inquiry) commitOf(delivery *carrier) *carrier {
	at, ok := q.position(delivery)
	if !ok {
		return nil
	}
	for _, c := range q.commits[at.Log] {
		if c.Event < delivery.Event || action.Service(c.From) != action.Service(delivery.To) || !c.done() {
			continue
		}
		for _, p := range c.Decoded.Positions {
			if p.Log == at.Log && (p.Field < 0 && p.Offset > at.Offset || p.Field >= 0 && p.Offset == at.Offset) {
				return c
			}
		}
	}
	return nil
}

// requeueOf returns the message with which a consumer of AMQP has given a delivery back, or nil.
func (q *inquiry) requeueOf(delivery *carrier) *carrier {
	at, ok := q.position(delivery)
	same := func(p trace.Position) bool { return ok && p.Log == at.Log && p.Offset == at.Offset }
	for _, c := range q.carriers[delivery.index:] {
		if c.Speaks("amqp") && strings.HasPrefix(c.Verb, "requeue ") && slices.ContainsFunc(c.Decoded.Positions, same) {
			return c
		}
	}
	return nil
}

// position returns the place in a log of the record that has the value, if a message says it.
func (q *inquiry) position(c *carrier) (trace.Position, bool) {
	if c.Decoded == nil {
		return trace.Position{}, false
	}
	for _, at := range c.Decoded.Positions {
		if at.Field < 0 || at.Field >= len(c.Fields) {
			continue
		}
		if _, ok := q.nameIn(c).find(c.Fields[at.Field].Value); ok {
			return at, true
		}
	}
	return trace.Position{}, false
}

// needsNoAck reports whether a carrier is a delivery of AMQP that the broker forgets as soon as it has sent it.
func needsNoAck(c *carrier) bool { return c.Speaks("amqp") && c.Field("no-ack") != "" }
