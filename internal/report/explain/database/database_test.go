package database

import (
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/scripted"
	"github.com/terrella-go/terrella/internal/world/trace"
)

type script = scripted.Script

const appToRedis = "tcp app:1->redis:1#1"

func dial(s *script) { s.Event(trace.Dial, "app", appToRedis, nil) }

func read(s *script, server, reply string) {
	s.Respond(s.Say("app", server, "redis", "GET", "GET a", "argument", "a"), reply, "reply", reply)
}

func wantAccount(t *testing.T, h *action.History, want string) {
	t.Helper()
	if got := strings.Join(Explain(h, h.End, false).Sentences, " "); got != want {
		t.Errorf("the report says %q\nwant %q", got, want)
	}
}

func TestSentencesOnFailovers(t *testing.T) {
	type steps []func(*script)
	command := func(reply, text string) func(*script) {
		return func(s *script) { s.Redis("app", reply, strings.Fields(text)...) }
	}
	get := func(server, reply string) func(*script) { return func(s *script) { read(s, server, reply) } }
	var (
		replicate, set = (*script).Replicate, command("OK", "SET a new")

		failOver   = func(s *script) { s.FailOver("redis", "spare") }
		again      = func(s *script) { s.FailOver("spare", "third") }
		unpromoted = func(s *script) { s.FailOver("redis", "spare").Promoted = 0 }
		unmoved    = func(s *script) { s.FailOver("redis", "spare").Moved = 0 }
		unfenced   = func(s *script) { s.FailOver("redis", "spare").Fenced = time.Hour }
		unheard    = func(s *script) { s.Redis("app", "OK", "SET", "a", "new").Arrived = trace.None }
		refused    = func(s *script) { s.Redis("app", "READONLY", "SET", "a", "new").Failed = true }
		full       = func(s *script) { s.Redis("app", "OOM", "SET", "a", "new").Failed = true }
		ask        = func(s *script) { s.Say("app", "redis", "redis", "GET", "GET a") }
		hangUp     = func(s *script) { s.Event(trace.Close, "app", appToRedis, nil) }
		die        = func(s *script) { s.Kill("app") }
		restart    = func(s *script) { s.Replicated[0].Restarts = []time.Duration{time.Second} }
		wait       = func(s *script) {
			s.Now += time.Minute
			s.Event(trace.LogLine, "app", "later", nil)
		}
	)
	const replaced = "app sent 1 write to redis, which spare replaced as the primary at 2.000s. The name cache "
	for _, c := range []struct {
		name  string
		steps steps
		want  string
	}{
		{"lost", steps{set, command("0", "WAIT 1 50"), failOver, wait},
			"The failover at 1.000s lost 1 write that redis had acknowledged, starting with the SET from app."},
		{"replicated", steps{set, replicate, failOver, wait}, ""},
		{"not acknowledged", steps{unheard, hangUp, failOver, wait}, ""},
		{"nobody has taken over", steps{set, unpromoted, wait}, ""},
		{"failover after the harm", steps{set, failOver}, ""},
		{"no change",
			steps{command("nil", "SET a b NX"), command("0", "DEL a"), command("2", "SCARD a"), failOver, wait}, ""},

		{"restart", steps{restart, wait},
			"At 1.000s, all nodes of cache had lost their data, so redis started with only what was on its disk."},
		{"restart after the harm", steps{restart}, ""},

		{"unanswered", steps{dial, ask, failOver, wait},
			"app got no response to 1 request to redis, on connections from before the failover."},
		{"unanswered on a new connection", steps{failOver, dial, ask, wait}, ""},
		{"unanswered and closed", steps{dial, ask, failOver, hangUp, wait}, ""},
		{"unanswered and killed", steps{dial, ask, failOver, die, wait}, ""},

		{"old connection", steps{dial, failOver, refused},
			replaced + "has resolved to spare since 3.000s, but app has kept the connection that it opened at 0.005s."},
		{"new connection", steps{failOver, dial, refused},
			replaced + "has resolved to spare since 3.000s, but app dialled the old address at 4.001s."},
		{"name moved twice", steps{failOver, again, dial, refused},
			replaced + "has resolved to third since 7.000s, but app dialled the old address at 8.001s."},
		{"name not moved", steps{unmoved, dial, refused}, replaced + "still resolved to redis."},
		{"refused during the outage", steps{unpromoted, refused},
			"app sent 1 write to redis, which has not been the primary since 1.000s."},
		{"refused for another reason", steps{failOver, full}, ""},
		{"refused by the primary", steps{refused}, ""},

		{"stale read", steps{set, get("spare", "old")},
			"app read from the standby spare, 2ms after redis had acknowledged a write to a."},
		{"fresh read", steps{set, get("spare", "new")}, ""},
		{"read from the primary", steps{set, get("redis", "old")}, ""},
		{"read from the second primary", steps{unfenced, set, get("spare", "old")},
			"The failover at 2.000s lost 1 write that redis had acknowledged, starting with the SET from app."},
		{"read of another key", steps{command("OK", "SET b new"), get("spare", "old")}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := scripted.WithStandbys()
			for _, step := range c.steps {
				step(s)
			}
			wantAccount(t, action.Of(&s.Run), c.want)
		})
	}
}

func TestSentencesOnSessions(t *testing.T) {
	const (
		lock, unlock = " SELECT pg_advisory_lock(1);", " SELECT pg_advisory_unlock(1);"
		moved        = " belongs to a session, and pool moved a connection of a from its session 1 to session 2."
	)
	// Each request begins with its sender and its session.
	for _, c := range []struct{ requests, want string }{
		{"a 1" + lock + "a 2" + unlock, "An advisory lock" + moved},
		{"a 1" + lock + "a 1" + unlock + "a 2 SELECT 1;", ""},
		{"a 1" + lock + "a 1" + unlock + "a 2" + lock, ""},
		{"a 1" + lock + "b 1" + lock,
			"An advisory lock belongs to a session, and pool gave its session 1 first to a and then to b."},
		{"a 1" + lock + "a 1" + unlock + "b 1" + lock, ""},
		{"a 1" + lock + "pool 1 DISCARD ALL;b 1" + lock, ""},
		{"a 1 SET search_path = x;a 2 SELECT 1;", "A setting" + moved},
		{"a 1 SET search_path = x;a 1 SELECT 1;", ""},
		{"a 1 SET LOCAL search_path = x;a 2 SELECT 1;", ""},
		{"a 1 CREATE TEMP TABLE t () ON COMMIT DROP;a 2 SELECT 1;", ""},
	} {
		t.Run(c.requests, func(t *testing.T) {
			s, sessions := scripted.New("a", "b", "pool", "db"), make(map[uint64]int)
			for request := range strings.SplitSeq(strings.TrimSuffix(c.requests, ";"), ";") {
				words := strings.SplitN(request, " ", 3)
				sessions[uint64(len(s.Events))] = int(words[1][0] - '0')
				s.SQL(words[0], strings.Fields(words[2])[0], words[2], "OK")
			}
			h := action.Of(&s.Run)
			for _, a := range h.Actions {
				if sessions[a.Event] > 0 && a.From != "pool" {
					a.Pooler, a.Session = "pool", sessions[a.Event]
				}
			}
			wantAccount(t, h, c.want)
		})
	}
}

func TestOnlyOpenTransactionsOverlap(t *testing.T) {
	const broken = "The invariant was first found broken when transaction 9 of a committed."
	for _, c := range []struct {
		then func(*script)
		want string
	}{
		{func(*script) {}, broken + " It overlapped with an open transaction of b."},
		{func(s *script) { s.SQL("b", "ROLLBACK", "ROLLBACK", "ROLLBACK") }, broken},
		{func(s *script) { s.Kill("db") }, broken},
	} {
		s := scripted.New("a", "b", "db")
		s.Begin("b")
		s.SQL("b", "INSERT jobs", "INSERT INTO jobs VALUES ('x')", "1 row")
		c.then(s)
		s.Transaction = 0
		s.Ask("a", "INSERT jobs", "INSERT INTO jobs VALUES ('y')")
		s.Logs("INSERT jobs name=y")
		s.Changes[0].Commits[0].ID = "9"
		s.Problem = trace.Problem{Wrong: trace.Broken, Server: "db", Transaction: "9"}
		wantAccount(t, action.Of(&s.Run), c.want)
	}
}
