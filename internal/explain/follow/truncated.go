package follow

// This file finds a record that a cluster of Kafka has acknowledged, and has dropped after a change of its leader.
// Brokers tell clients nothing of that, so the evidence is the events that the cluster logs. Package cluster of the
// module sim/services/servers writes them.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/explain/action"
)

func (c *carrier) fact(key string) string { return action.FieldOf(c.Facts, key) }

// partition returns the one that a log line of a cluster is about, as messages name it.
func (c *carrier) partition() string { return c.fact("topic") + "/" + c.fact("partition") }

// tellsOfLeaders reports whether a log line is one of those events, whose message a trail shows whole.
func (c *carrier) tellsOfLeaders() bool {
	return c.fact("leader") != "" && (c.fact("event") == "election" || c.fact("event") == "truncation")
}

// truncated reports whether the value went no further than a topic, since each copy that a broker had acknowledged
// there was truncated. Of several topics on its way, only the last one counts.
func (q *inquiry) truncated() bool {
	var write, cut *carrier
	topic := ""
	for _, c := range slices.Backward(q.sure) {
		at, placed := q.position(c)
		name, _, _ := strings.Cut(at.Log, "/")
		if !c.Speaks("kafka") || !placed || topic != "" && name != topic {
			continue
		}
		if topic = name; !c.writes() || q.truncationOf(c) == nil {
			return false
		}
		if write == nil {
			write, cut = c, q.truncationOf(c)
		}
	}
	if write == nil || cut.fact("leader") == write.To { // its own disk has lost it
		return false
	}
	partition := cut.fact("topic") + "-" + cut.fact("partition")
	q.finding, q.holder, q.wrong[cut], q.related = Lost, write.To, true, append(q.related, write, cut)
	q.summary = fmt.Sprintf("%s acknowledged %s, but the next leader of %s did not have it.", write.To, q.value, partition)
	if write.Field("acks") == "1" {
		q.summary += " With acks=1 a leader answers before its followers have a record."
	}
	elected := cut.At
	if e := q.election(write, cut); e != nil {
		elected, q.related = e.At, append(q.related, e)
		if e.fact("unclean") == "true" {
			q.summary += " An unclean election took a replica that was not in sync."
		}
	}
	q.troubles(write.At, write.At, elected, write.To)
	return true
}

// truncationOf returns the log line that says that the record of a write is dropped, or nil.
func (q *inquiry) truncationOf(write *carrier) *carrier {
	at, _ := q.position(write)
	for _, c := range q.carriers[write.index:] {
		if c.fact("event") != "truncation" || c.partition() != at.Log || c.fact("acknowledged_by") != write.To {
			continue
		}
		first, _ := strconv.ParseInt(c.fact("first"), 10, 64) // the fake has written numbers
		last, _ := strconv.ParseInt(c.fact("last"), 10, 64)
		if first <= at.Offset && at.Offset <= last {
			return c
		}
	}
	return nil
}

// election returns the log line that tells of the successor of the leader that took a write, or nil. That leader may
// have been replaced before the write, without knowing it.
func (q *inquiry) election(write, cut *carrier) (found *carrier) {
	for _, c := range q.carriers[:cut.index] {
		switch {
		case c.fact("event") != "election" || c.From != cut.From || c.partition() != cut.partition():
		case c.fact("leader") == write.To:
			found = nil
		case found == nil:
			found = c
		}
	}
	return found
}
