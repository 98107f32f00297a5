package follow

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/trace"
)

// ask sends db a statement, which is not answered yet.
func (s *script) ask(from, verb, statement string) int {
	return s.say(from, "db", "postgres", verb, statement, "statement", statement)
}

// logs adds a commit to the log of db. A change is written as "UPDATE jobs id=1".
func (s *script) logs(changes ...string) {
	if s.Changes == nil {
		s.Changes = []trace.ChangeLog{{Node: "db", Protocol: "postgres", Whole: true}}
	}
	commit := trace.Commit{At: s.now}
	for _, text := range changes {
		words := strings.Fields(text)
		name, value, _ := strings.Cut(words[2], "=")
		fields := []trace.Field{{Name: name, Value: value}}
		commit.Changes = append(commit.Changes, trace.Change{Verb: words[0], Table: words[1], Fields: fields})
	}
	s.Changes[0].Commits = append(s.Changes[0].Commits, commit)
}

// wantAuthors checks who has made each change of the log, and by which statement.
func (s *script) wantAuthors(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for _, c := range read(action.Of(s.done())).changes {
		switch {
		case c.by == nil:
			got = append(got, "nobody")
		case c.indirect:
			got = append(got, c.by.From+" during "+c.by.Text)
		default:
			got = append(got, c.by.From+" "+c.by.Text)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestCommitsAtTheSameTimeFindTheirSenders(t *testing.T) {
	s := newScript("a", "b", "c", "db")
	const count = "UPDATE counters SET n = n + 1"
	poll := s.ask("c", "SELECT counters", "SELECT max(n) FROM counters")
	first, second := s.ask("a", "UPDATE counters", count), s.ask("b", "UPDATE counters", count)
	s.logs("UPDATE counters n=8") // b has got the lock
	s.answer(poll, "1 row", "row", "max=8")
	s.answer(second, "1 row")
	s.logs("UPDATE counters n=9")
	s.answer(first, "1 row")

	first, second = s.ask("a", "INSERT jobs", "INSERT INTO jobs VALUES ('x')"), s.ask("b", "INSERT jobs", "INSERT INTO jobs VALUES ('y')")
	s.logs("INSERT jobs name=y")
	s.logs("INSERT jobs name=x")
	s.answer(first, "1 row")
	s.answer(second, "1 row")

	poll = s.ask("c", "SELECT jobs", "SELECT count(*) FROM jobs")
	s.logs("DELETE jobs name=x") // through a Unix socket
	s.answer(poll, "1 row")
	call := s.ask("c", "SELECT", "SELECT sweep()")
	s.logs("DELETE jobs name=y")
	s.answer(call, "1 row")
	s.wantAuthors(t, "b "+count, "a "+count, "b INSERT INTO jobs VALUES ('y')", "a INSERT INTO jobs VALUES ('x')", "nobody",
		"c during SELECT sweep()")
}

func TestUnansweredStatementIsNotBlamedLater(t *testing.T) {
	for _, then := range []func(*script){func(s *script) { s.kill("db") }, func(s *script) { s.now += time.Second }} {
		s := newScript("a", "b", "db")
		s.ask("a", "DELETE jobs", "DELETE FROM jobs WHERE name = 'x' AND done")
		then(s)
		sweep := s.ask("b", "DELETE jobs", "DELETE FROM jobs WHERE old")
		s.logs("DELETE jobs name=x")
		s.answer(sweep, "1 row")
		s.wantAuthors(t, "b DELETE FROM jobs WHERE old")
	}
}

func TestChangesOfATransactionFindTheirStatements(t *testing.T) {
	s := newScript("a", "db")
	s.transaction = 1
	s.sql("a", "BEGIN", "BEGIN", "BEGIN")
	s.sql("a", "UPDATE jobs", "UPDATE jobs SET late = true", "2 rows")
	s.sql("a", "SAVEPOINT", "SAVEPOINT p", "SAVEPOINT")
	s.sql("a", "UPDATE jobs", "UPDATE jobs SET undone = true", "1 row")
	s.sql("a", "ROLLBACK", "ROLLBACK TO p", "ROLLBACK")
	s.sql("a", "UPDATE jobs", "UPDATE jobs SET none = true", "0 rows")
	s.sql("a", "UPDATE jobs", "UPDATE jobs SET first = true", "1 row")
	s.sql("a", "SELECT gone", "WITH gone AS (DELETE FROM jobs RETURNING id) SELECT id FROM gone FOR UPDATE OF gone", "1 row")
	s.ask("a", "COMMIT", "COMMIT") // the answer is lost
	s.logs("UPDATE jobs id=1", "UPDATE jobs id=2", "INSERT audit id=7", "UPDATE jobs id=1", "DELETE jobs id=2")
	s.wantAuthors(t, "a UPDATE jobs SET late = true", "a UPDATE jobs SET late = true", "a during UPDATE jobs SET late = true",
		"a UPDATE jobs SET first = true", "a WITH gone AS (DELETE FROM jobs RETURNING id) SELECT id FROM gone FOR UPDATE OF gone")
}

// A script takes a job by its id, which only the log pairs with the value. Its answer is lost.
func TestScriptTakesAJobUnanswered(t *testing.T) {
	s := newScript("shop", "redis", "worker")
	log := trace.ChangeLog{Node: "redis", Protocol: "redis"}
	runs := func(from string, job int, arguments ...string) int {
		request := s.say(from, "redis", "redis", "EVALSHA", "EVALSHA "+from, arguments...)
		c := trace.Change{Verb: "HSET", Key: "jobs:" + hashOf(fmt.Sprint(job)), Row: job, Fields: s.Messages[request].Fields}
		log.Commits = append(log.Commits, trace.Commit{At: s.now, Changes: []trace.Change{c}})
		return request
	}
	for i := 1; i <= 6; i++ {
		mail := fmt.Sprint("mail-", i)
		s.answer(runs("shop", i, "argument", mail), "1")
		if taken := runs("worker", i, "argument", "active"); i != 4 {
			s.answer(taken, mail, "reply", mail)
		}
	}
	s.Changes = append(s.Changes, log)
	check(t, s.fails("mail-4 was never sent"), Lost, "A script of worker changed mail-4 in the key jobs:",
		"worker never got the answer", "HSET active")
}

func TestSweepOfNoEntryIsNotBlamed(t *testing.T) {
	for answer, blamed := range map[string]bool{"1": true, "0": false} {
		by := &carrier{reply: &carrier{Action: &action.Action{Text: answer}}}
		c := &change{Change: &trace.Change{Verb: "XGROUP"}, by: by}
		if c.sweeps() != blamed {
			t.Errorf("after the answer %s, the command counts as a sweep: %v", answer, !blamed)
		}
	}
}

// Jobs are deleted when they are done. The janitor deletes the fourth while a worker has it.
func TestRowIsDeletedBeforeItsUpdate(t *testing.T) {
	s := newScript("shop", "db", "worker", "janitor")
	for i := 1; i <= 6; i++ {
		job := fmt.Sprint("job-", i)
		does := func(from, verb, statement string, parameters ...string) {
			request := s.say(from, "db", "postgres", verb, statement, slices.Concat([]string{"statement", statement}, parameters)...)
			s.logs(verb + " name=" + job)
			s.answer(request, "1 row")
		}
		does("shop", "INSERT jobs", "INSERT INTO jobs VALUES ($1)", "$1", job)
		s.sql("worker", "SELECT jobs", "SELECT name FROM jobs", "name="+job)
		if i != 4 {
			does("worker", "UPDATE jobs", "UPDATE jobs SET done = true WHERE name = $1", "$1", job)
		}
		if does("janitor", "DELETE jobs", "DELETE FROM jobs WHERE old"); i == 4 {
			s.sql("worker", "UPDATE jobs", "UPDATE jobs SET done = true WHERE name = $1", "0 rows", job)
		}
	}
	check(t, s.fails("job-4 was never done"), Lost, "but the UPDATE jobs of worker changed no row",
		"The DELETE of janitor deleted the row of job-4 in jobs before that", "DELETE FROM jobs WHERE old")
}

// Each key has a random id, and all of them expire. That is no news about one of them.
func TestUsualChangeIsNotBlamed(t *testing.T) {
	s := newScript("shop", "redis")
	log := trace.ChangeLog{Node: "redis", Protocol: "redis"}
	for i := 1; i <= 6; i++ {
		key, mail := "jobs:"+hashOf(fmt.Sprint(i)), fmt.Sprint("mail-", i)
		s.redis("shop", "OK", "SET", key, mail)
		set := trace.Change{Verb: "SET", Key: key, Row: i, Fields: []trace.Field{{Name: "argument", Value: mail}}}
		log.Commits = append(log.Commits, trace.Commit{At: s.now - 2*time.Millisecond, Changes: []trace.Change{set}},
			trace.Commit{At: s.now, Changes: []trace.Change{{Verb: "DEL", Key: key, Row: i}}})
	}
	s.Changes = append(s.Changes, log)
	claimsNothing(t, s.fails("mail-4 was never sent"))
	if history := Value(&s.Run, "mail-4").History(); !strings.Contains(history, "DEL") {
		t.Errorf("the history is %q", history)
	}
}
