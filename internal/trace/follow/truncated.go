package follow

// This file finds a record that a cluster of Kafka has acknowledged, and has dropped after a change of its leader.
// Brokers tell clients nothing of that, so the evidence is what the cluster logs. Package cluster of the module
// sim/services/servers writes those lines.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	elects    = regexp.MustCompile(`^the leader of (\S+) changes (?:from \S+ )?to (\S+)( in an unclean election)?$`)
	truncates = regexp.MustCompile(
		`^\S+ truncates (\S+)-(\d+): \S+ lacks the offsets? (\d+)(?: to (\d+))? that (\S+) had acknowledged$`)
)

// tellsOfLeaders reports whether a log line is one of those, which a trail shows whole.
func tellsOfLeaders(line string) bool { return elects.MatchString(line) || truncates.MatchString(line) }

// truncated reports whether the value went no further than a topic, since each copy that a broker had acknowledged
// there was truncated. Of several topics on its way, only the last one counts.
func (q *inquiry) truncated() bool {
	var write, cut *carrier
	topic := ""
	for _, c := range slices.Backward(q.sure) {
		at, placed := q.position(c)
		name, _, _ := strings.Cut(at.Log, "/")
		if !c.speaks("kafka") || !placed || topic != "" && name != topic {
			continue
		}
		if topic = name; !c.writes() || q.truncationOf(c) == nil {
			return false
		}
		if write == nil {
			write, cut = c, q.truncationOf(c)
		}
	}
	if write == nil || strings.Contains(cut.fields[0].Value, ": "+write.to+" lacks") { // its own disk has lost it
		return false
	}
	line := truncates.FindStringSubmatch(cut.fields[0].Value)
	partition := line[1] + "-" + line[2]
	q.finding, q.holder, q.wrong[cut], q.related = Lost, write.to, true, append(q.related, write, cut)
	q.summary = fmt.Sprintf("%s acknowledged %s, but the next leader of %s did not have it.", write.to, q.value, partition)
	if write.field("acks") == "1" {
		q.summary += " With acks=1 a leader answers before its followers have a record."
	}
	elected := cut.at
	if e := q.election(partition, write, cut); e != nil {
		elected, q.related = e.at, append(q.related, e)
		if strings.HasSuffix(e.fields[0].Value, "unclean election") {
			q.summary += " An unclean election took a replica that was not in sync."
		}
	}
	q.troubles(write.at, write.at, elected, write.to)
	return true
}

// truncationOf returns the log line that says that the record of a write is dropped, or nil.
func (q *inquiry) truncationOf(write *carrier) *carrier {
	at, _ := q.position(write)
	for _, c := range q.carriers[write.index:] {
		if c.kind != Log {
			continue
		}
		if line := truncates.FindStringSubmatch(c.fields[0].Value); line != nil {
			first, _ := strconv.ParseInt(line[3], 10, 64)
			last, _ := strconv.ParseInt(cmp.Or(line[4], line[3]), 10, 64)
			if line[1]+"/"+line[2] == at.Log && first <= at.Offset && at.Offset <= last && line[5] == write.to {
				return c
			}
		}
	}
	return nil
}

// election returns the log line that tells of the successor of the leader that took a write, or nil. That leader may
// have been replaced before the write, without knowing it.
func (q *inquiry) election(partition string, write, cut *carrier) (found *carrier) {
	for _, c := range q.carriers[:cut.index] {
		if c.kind != Log || c.from != cut.from {
			continue
		}
		switch line := elects.FindStringSubmatch(c.fields[0].Value); {
		case line == nil || line[1] != partition:
		case line[2] == write.to:
			found = nil
		case found == nil:
			found = c
		}
	}
	return found
}
