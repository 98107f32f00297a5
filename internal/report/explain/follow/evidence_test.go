package follow

// Each run in this file is close to one for which a report names a cause, but lacks the evidence.

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/world/trace"
)

func doesNotSay(t *testing.T, trail *Trail, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if strings.Contains(trail.Summary, phrase) {
			t.Errorf("the summary says %q: %s", phrase, trail.Summary)
		}
	}
}

func TestSyncedWriteIsNotCalledUnsynced(t *testing.T) {
	s := newScript("client", "store")
	s.Packet("client", "store", []byte("key-7"))
	s.write("store", "log", 0, "key-7")
	s.Event(trace.Sync, "store", "log", nil)
	s.Event(trace.Lost, "store", "log", nil, trace.Text("what", "name"))
	trail := s.fails("key-7 is gone")
	check(t, trail, Lost, "whose directory was not")
	doesNotSay(t, trail, "which was not synced", "had already responded")
}

func TestCommitThatHappenedIsNotDenied(t *testing.T) {
	s := streamShop(func(s *script, id int, entry string) {
		s.ack(entry)
		transaction := s.Begin("worker")
		first := len(s.Messages)
		s.ship(id)
		for i := first + 1; id == 6 && i < len(s.Messages); i += 2 {
			s.Messages[i].Text = "0 rows"
		}
		s.End("worker", transaction)
		if id == 6 {
			s.Kill("worker")
		}
	})
	trail := s.fails("key-94 is still placed")
	check(t, trail, Lost, "changed no row")
	doesNotSay(t, trail, "never happened", "in the middle of", "not committed", "savepoint")
}

func TestLostCommitNeedsTheWholeLog(t *testing.T) {
	crash := func(logged, whole bool) *Trail {
		s := newScript("shop", "db")
		s.Logs("INSERT jobs name=first")
		s.Changes[0].Whole = whole
		s.SQL("shop", "SET", "SET synchronous_commit TO off", "SET")
		insert := s.Ask("shop", "INSERT jobs", "INSERT INTO jobs VALUES ('job-2')")
		if logged {
			s.Logs("INSERT jobs name=job-2")
		}
		s.Respond(insert, "1 row")
		s.Kill("db")
		return Value(s.Done(), "job-2")
	}
	check(t, crash(false, true), Lost, "that commit is not in its log", "SET synchronous_commit TO off")
	claimsNothing(t, crash(true, true))
	claimsNothing(t, crash(false, false))
}

func TestConsumerThatHasNotAcknowledged(t *testing.T) {
	trail := jobs(func(*script, func(...string), func(string)) {}).fails("job-4 is missing")
	check(t, trail, Lost, "last seen on worker")
	doesNotSay(t, trail, "had already", "never reached", "None did")
}

func TestRecordThatComesAgain(t *testing.T) {
	for want, between := range map[string]func(*script){
		"billing had not committed the offset": func(*script) {},
		"though its offset was committed": func(s *script) {
			s.commit(9)
			s.Kill("billing")
		},
	} {
		s := invoices(5)
		s.produce("invoice-9", 9)
		for range 2 {
			s.fetch("invoice-9", 9)
			s.HTTP("billing", "mailer", "POST", "/send/invoice-9")
			between(s)
		}
		trail := Value(s.Done(), "invoice-9")
		check(t, trail, Duplicated, want)
		doesNotSay(t, trail, "restarted")
	}
}

func TestDelayedWriteIsTheOneThatOverwrites(t *testing.T) {
	const set = "UPDATE wallets SET balance = 9 WHERE owner = 'ann'"
	s := newScript("a", "b", "db")
	for _, node := range []string{"a", "b"} {
		s.SQL(node, "SELECT wallets", "SELECT balance FROM wallets WHERE owner = 'ann'", "balance=10")
	}
	delayed := s.Ask("a", "UPDATE wallets", set)
	s.SQL("b", "UPDATE wallets", set, "1 row")
	s.Respond(delayed, "1 row")
	check(t, Value(s.Done(), "ann"), Overwritten, "a overwrote what b had written")
}
