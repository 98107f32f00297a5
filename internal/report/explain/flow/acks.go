package flow

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// IsAck reports whether a consumer tells a broker that it is done with a message.
func (it *Item) IsAck() bool {
	if !it.IsRequest() {
		return false
	}
	streamAck := it.Speaks("redis") && (it.Verb == "XACK" || it.Verb == "XACKDEL")
	return streamAck || slices.ContainsFunc(it.Decoded.Positions, it.acknowledges)
}

// Rejects reports whether an acknowledgement tells a broker of AMQP to drop a message that was not processed.
func (it *Item) Rejects() bool { return it.Speaks("amqp") && strings.HasPrefix(it.Verb, "reject ") }

func (it *Item) acknowledges(p trace.Position) bool {
	settles := strings.HasPrefix(it.Verb, "ack ") || strings.HasPrefix(it.Verb, "term ") || it.Rejects()
	return settles || isOffsetCommit(p)
}

// isOffsetCommit reports whether a position stands for all records before it, rather than for the record in a field.
func isOffsetCommit(p trace.Position) bool { return p.Field < 0 }

func (r *Run) indexAcks() {
	for _, it := range Filter(r.Items, (*Item).IsAck) {
		for _, p := range Filter(it.Decoded.Positions, it.acknowledges) {
			r.acks[p.Log] = append(r.acks[p.Log], it)
		}
	}
}

// Position returns where a broker keeps the record that has a value, if the item says so.
func (it *Item) Position(value match.Pattern) (trace.Position, bool) {
	if it.Decoded == nil {
		return trace.Position{}, false
	}
	for _, p := range it.Decoded.Positions {
		if 0 <= p.Field && p.Field < len(it.Fields) && value.In(it.Fields[p.Field].Value) {
			return p, true
		}
	}
	return trace.Position{}, false
}

// AckOf returns the first message with which the receiver of a delivery, or one of its replicas, acknowledges the
// record that has a value. It returns nil if there is none.
func (r *Run) AckOf(delivery *Item, value match.Pattern) *Item {
	record, ok := delivery.Position(value)
	if !ok {
		return nil
	}
	covers := func(p trace.Position) bool {
		if isOffsetCommit(p) {
			return p.Log == record.Log && p.Offset > record.Offset
		}
		return p.Log == record.Log && p.Offset == record.Offset
	}
	return First(r.acks[record.Log], func(ack *Item) bool {
		follows := ack.Event >= delivery.Event && action.Service(ack.From) == action.Service(delivery.To)
		return follows && ack.TookEffect() && slices.ContainsFunc(ack.Decoded.Positions, covers)
	})
}
