package detect

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/flow"
)

// truncatedRecord finds a record that a cluster of Kafka has acknowledged, and has dropped after a change of leader.
// Brokers don't tell their clients about that, so the evidence is the events that the cluster logs. Package cluster of
// the module sim/services/servers writes them.
func truncatedRecord(s *subject) *Finding {
	copies := s.inLastTopic()
	survived := func(it *flow.Item) bool { return !it.Writes() || s.truncationOf(it) == nil }
	if copies == nil || slices.ContainsFunc(copies, survived) {
		return nil
	}
	write := copies[len(copies)-1]
	truncation := s.truncationOf(write)
	if truncation.Fact("leader") == write.To {
		return nil // The leader is the same, so its own disk has lost the record.
	}
	election := s.run.electionAfter(write.To, truncation)
	f := &Finding{Kind: Lost, Holder: write.To, Wrong: items(truncation), Related: items(write, truncation, election)}
	f.Faults = s.run.faultsNear(write.At, write.At, cmp.Or(election, truncation).At, write.To)
	f.say("%s acknowledged %s, but the next leader of %s-%s did not have it.",
		write.To, s.Name, truncation.Fact("topic"), truncation.Fact("partition"))
	if write.Field("acks") == "1" {
		f.say("With acks=1, a leader responds before its followers have the record.")
	}
	return f
}

// inLastTopic returns the messages that have written the value to the last topic on its path, or have read it there.
func (s *subject) inLastTopic() []*flow.Item {
	byTopic := make(map[string][]*flow.Item)
	var topic string
	for _, it := range s.Items {
		if record, ok := it.Position(s.PatternIn(it)); ok && it.Speaks("kafka") {
			topic, _, _ = strings.Cut(record.Log, "/")
			byTopic[topic] = append(byTopic[topic], it)
		}
	}
	return byTopic[topic]
}

// partitionOf returns the partition that an event of the cluster is about, as positions name it.
func partitionOf(event *flow.Item) string { return event.Fact("topic") + "/" + event.Fact("partition") }

// truncationOf returns the event which says that the record of a write was dropped, or nil.
func (s *subject) truncationOf(write *flow.Item) *flow.Item {
	record, _ := write.Position(s.PatternIn(write))
	return flow.First(s.run.Items[write.Index:], func(it *flow.Item) bool {
		if it.Fact("event") != "truncation" || partitionOf(it) != record.Log || it.Fact("acknowledged_by") != write.To {
			return false
		}
		first, _ := strconv.ParseInt(it.Fact("first"), 10, 64) // The fake always writes numbers here.
		last, _ := strconv.ParseInt(it.Fact("last"), 10, 64)
		return first <= record.Offset && record.Offset <= last
	})
}

// electionAfter returns the event that replaced a leader before a truncation, or nil. It searches from the start of the
// run, because a leader may go on accepting writes without knowing that it has been replaced.
func (r *Run) electionAfter(leader string, truncation *flow.Item) (election *flow.Item) {
	for _, it := range r.Items[:truncation.Index] {
		switch {
		case it.Fact("event") != "election" || it.From != truncation.From || partitionOf(it) != partitionOf(truncation):
		case it.Fact("leader") == leader:
			election = nil
		case election == nil:
			election = it
		}
	}
	return election
}
