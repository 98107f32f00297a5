package changes

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/scripted"
	"github.com/terrella-go/terrella/internal/world/trace"
)

type script = scripted.Script

// wantAuthors checks who has made each change of the log, and by which statement.
func wantAuthors(t *testing.T, s *script, want ...string) {
	t.Helper()
	var got []string
	for _, c := range Read(flow.Read(action.Of(s.Done()))).All {
		switch {
		case c.Statement == nil:
			got = append(got, "nobody")
		case c.Indirect:
			got = append(got, c.Statement.From+" during "+c.Statement.Text)
		default:
			got = append(got, c.Statement.From+" "+c.Statement.Text)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestCommitsAtTheSameTimeFindTheirSenders(t *testing.T) {
	s := scripted.New("a", "b", "c", "db")
	const count = "UPDATE counters SET n = n + 1"
	poll := s.Ask("c", "SELECT counters", "SELECT max(n) FROM counters")
	first, second := s.Ask("a", "UPDATE counters", count), s.Ask("b", "UPDATE counters", count)
	s.Logs("UPDATE counters n=8") // b has got the lock
	s.Respond(poll, "1 row", "row", "max=8")
	s.Respond(second, "1 row")
	s.Logs("UPDATE counters n=9")
	s.Respond(first, "1 row")

	first = s.Ask("a", "INSERT jobs", "INSERT INTO jobs VALUES ('x')")
	second = s.Ask("b", "INSERT jobs", "INSERT INTO jobs VALUES ('y')")
	s.Logs("INSERT jobs name=y")
	s.Logs("INSERT jobs name=x")
	s.Respond(first, "1 row")
	s.Respond(second, "1 row")

	poll = s.Ask("c", "SELECT jobs", "SELECT count(*) FROM jobs")
	s.Logs("DELETE jobs name=x") // through a Unix socket
	s.Respond(poll, "1 row")
	call := s.Ask("c", "SELECT", "SELECT sweep()")
	s.Logs("DELETE jobs name=y")
	s.Respond(call, "1 row")
	wantAuthors(t, s,
		"b "+count, "a "+count, "b INSERT INTO jobs VALUES ('y')", "a INSERT INTO jobs VALUES ('x')", "nobody",
		"c during SELECT sweep()")
}

func TestUnansweredStatementIsNotBlamedLater(t *testing.T) {
	for _, then := range []func(*script){func(s *script) { s.Kill("db") }, func(s *script) { s.Now += time.Second }} {
		s := scripted.New("a", "b", "db")
		s.Ask("a", "DELETE jobs", "DELETE FROM jobs WHERE name = 'x' AND done")
		then(s)
		sweep := s.Ask("b", "DELETE jobs", "DELETE FROM jobs WHERE old")
		s.Logs("DELETE jobs name=x")
		s.Respond(sweep, "1 row")
		wantAuthors(t, s,
			"b DELETE FROM jobs WHERE old")
	}
}

func TestChangesOfATransactionFindTheirStatements(t *testing.T) {
	s := scripted.New("a", "db")
	s.Transaction = 1
	s.SQL("a", "BEGIN", "BEGIN", "BEGIN")
	s.SQL("a", "UPDATE jobs", "UPDATE jobs SET late = true", "2 rows")
	s.SQL("a", "SAVEPOINT", "SAVEPOINT p", "SAVEPOINT")
	s.SQL("a", "UPDATE jobs", "UPDATE jobs SET undone = true", "1 row")
	s.SQL("a", "ROLLBACK", "ROLLBACK TO p", "ROLLBACK")
	s.SQL("a", "UPDATE jobs", "UPDATE jobs SET none = true", "0 rows")
	s.SQL("a", "UPDATE jobs", "UPDATE jobs SET first = true", "1 row")
	s.SQL("a", "SELECT gone",
		"WITH gone AS (DELETE FROM jobs RETURNING id) SELECT id FROM gone FOR UPDATE OF gone", "1 row")
	s.Ask("a", "COMMIT", "COMMIT") // the answer is lost
	s.Logs("UPDATE jobs id=1", "UPDATE jobs id=2", "INSERT audit id=7", "UPDATE jobs id=1", "DELETE jobs id=2")
	wantAuthors(t, s,
		"a UPDATE jobs SET late = true", "a UPDATE jobs SET late = true", "a during UPDATE jobs SET late = true",
		"a UPDATE jobs SET first = true",
		"a WITH gone AS (DELETE FROM jobs RETURNING id) SELECT id FROM gone FOR UPDATE OF gone")
}

func TestTrimOfNoEntryIsNotBlamed(t *testing.T) {
	for answer, blamed := range map[string]bool{"1": true, "0": false} {
		by := &flow.Item{Response: &flow.Item{Action: &action.Action{Text: answer}}}
		c := &Change{Change: &trace.Change{Verb: "XGROUP"}, Statement: by}
		if c.Trims() != blamed {
			t.Errorf("after the answer %s, the command counts as trimming: %v", answer, !blamed)
		}
	}
}
