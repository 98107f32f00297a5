package datadiff

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// runOf returns a run with one commit each second. A change of a row is "VERB table key column=value…", and one of a
// key is its command.
func runOf(protocol, commits string) *flow.Run {
	log := trace.ChangeLog{Node: "db", Protocol: protocol, Whole: true}
	for i, line := range strings.Split(commits, "; ") {
		words := strings.Fields(line)
		c := trace.Change{Verb: words[0], Key: words[1]}
		if protocol == "postgres" {
			c.Table, c.Key = words[1], words[2]
		}
		for _, word := range words[2:] {
			f := trace.Field{Name: "argument", Value: word}
			if protocol == "postgres" {
				f.Name, f.Value, _ = strings.Cut(word, "=")
			}
			c.Fields = append(c.Fields, f)
		}
		log.Commits = append(log.Commits, trace.Commit{At: time.Duration(i) * time.Second, Changes: []trace.Change{c}})
	}
	return flow.Read(action.Of(&trace.Run{Meta: trace.Meta{Changes: []trace.ChangeLog{log}}}))
}

func TestDataThatDiffers(t *testing.T) {
	for _, c := range []struct{ name, protocol, before, failing, twin, want string }{
		{"a column", "postgres", "INSERT stock id=1 n=9", "UPDATE stock id=1 n=8", "UPDATE stock id=1 n=7",
			"On db, the row of stock with id=1 has n=8, but n=7 in the run that passes."},
		{"generated values", "postgres", "INSERT jobs id=1 name=a",
			"INSERT jobs id=34 name=b at=2000-01-01T00:00:07Z token=6ba7b810-9dad-11d1",
			"INSERT jobs id=2 name=b at=2000-01-01T00:00:01Z token=f47ac10b-58cc-4372", ""},
		{"the first of equal rows", "postgres", "INSERT orders id=1", "INSERT parcels order_id=2",
			"INSERT parcels order_id=1; INSERT parcels order_id=2",
			"On db, parcels lacks the row (order_id=1), unlike in the run that passes."},
		{"a gap before renumbered rows", "postgres", "INSERT orders id=1", "INSERT parcels id=3 order_id=2",
			"INSERT parcels id=1 order_id=1; INSERT parcels id=2 order_id=2",
			"On db, parcels lacks the row (id=1, order_id=1), unlike in the run that passes."},
		{"a new row", "postgres", "INSERT bills id=1 sum=3", "INSERT bills id=2 sum=0", "INSERT bills id=2 sum=5",
			"On db, the row of bills with id=2 has sum=0, but sum=5 in the run that passes."},
		{"a row that stays", "postgres", "INSERT locks id=1", "INSERT logs id=1", "INSERT logs id=1; DELETE locks id=1",
			"On db, the row of locks with id=1 has id=1. The run that passes does not have it."},
		{"a counter", "redis", "SET busy 0", "INCR busy", "INCR busy; DECRBY busy 1",
			"On db, the key busy has 1, but 0 in the run that passes."},
		{"a moved entry", "redis", "LPUSH jobs a b", "RPOPLPUSH jobs taken", "RPOPLPUSH jobs taken; LREM taken 1 a",
			"On db, the key taken has a. The run that passes does not have it."},
		{"the same result", "redis", "SADD seen a", "SADD seen b c; SREM seen a", "DEL seen; SADD seen c b", ""},
		{"an unknown command", "redis", "LPUSH jobs a b", "LTRIM jobs 0 0", "RPOP jobs", ""},
	} {
		failing, twin := runOf(c.protocol, c.before+"; "+c.failing), runOf(c.protocol, c.before+"; "+c.twin)
		var got []string
		for _, d := range Between(failing, twin, time.Second, time.Hour) {
			got = append(got, d.Sentence)
		}
		if diff := cmp.Diff(c.want, strings.Join(got, "\n")); diff != "" {
			t.Errorf("%s: %s", c.name, diff)
		}
	}
}
