package flow

import (
	"testing"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/scripted"
)

func TestHowATransactionEnds(t *testing.T) {
	type script = scripted.Script
	for _, c := range []struct {
		name  string
		end   func(*script)
		want  Outcome
		wrote bool
	}{
		{"no end", func(*script) {}, Open, false},
		{"commit", func(s *script) { s.SQL("a", "COMMIT", "COMMIT", "COMMIT") }, Committed, true},
		{"no response", func(s *script) { s.Ask("a", "COMMIT", "COMMIT") }, InDoubt, true},
		{"error", func(s *script) { s.SQL("a", "COMMIT", "COMMIT", "ERROR").Failed = true }, RolledBack, false},
		{"rollback", func(s *script) { s.SQL("a", "ROLLBACK", "ROLLBACK", "ROLLBACK") }, RolledBack, false},
		{"savepoint", func(s *script) {
			s.SQL("a", "ROLLBACK", "ROLLBACK TO p", "ROLLBACK")
			s.SQL("a", "COMMIT", "COMMIT", "COMMIT")
		}, Committed, false},
	} {
		s := scripted.New("a", "db")
		s.Begin("a")
		s.SQL("a", "SAVEPOINT", "SAVEPOINT p", "SAVEPOINT")
		s.SQL("a", "INSERT jobs", "INSERT INTO jobs VALUES (1)", "1 row")
		c.end(s)
		transaction := Read(action.Of(s.Done())).Transactions[0]
		if got := transaction.Outcome(); got != c.want {
			t.Errorf("%s: the transaction is %s; want %s", c.name, got, c.want)
		}
		if got := transaction.Statements[2].Wrote(); got != c.wrote {
			t.Errorf("%s: Wrote returns %v for the INSERT; want %v", c.name, got, c.wrote)
		}
	}
}
