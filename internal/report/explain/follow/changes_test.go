package follow

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A script takes a job by its id, which only the log pairs with the value. Its answer is lost.
func TestScriptTakesAJobUnanswered(t *testing.T) {
	s := newScript("shop", "redis", "worker")
	log := trace.ChangeLog{Node: "redis", Protocol: "redis"}
	runs := func(from string, job int, arguments ...string) int {
		request := s.Say(from, "redis", "redis", "EVALSHA", "EVALSHA "+from, arguments...)
		c := trace.Change{Verb: "HSET", Key: "jobs:" + hashOf(fmt.Sprint(job)), Row: job,
			Fields: s.Messages[request].Fields}
		log.Commits = append(log.Commits, trace.Commit{At: s.Now, Changes: []trace.Change{c}})
		return request
	}
	for i := 1; i <= 6; i++ {
		mail := fmt.Sprint("mail-", i)
		s.Respond(runs("shop", i, "argument", mail), "1")
		if taken := runs("worker", i, "argument", "active"); i != 4 {
			s.Respond(taken, mail, "reply", mail)
		}
	}
	s.Changes = append(s.Changes, log)
	check(t, s.fails("mail-4 was never sent"), Lost, "A script from worker changed mail-4 in the key jobs:",
		"worker never got the response", "HSET active")
}

// Jobs are deleted when they are done. The janitor deletes the fourth while a worker has it.
func TestRowIsDeletedBeforeItsUpdate(t *testing.T) {
	s := newScript("shop", "db", "worker", "janitor")
	for i := 1; i <= 6; i++ {
		job := fmt.Sprint("job-", i)
		does := func(from, verb, statement string, parameters ...string) {
			request := s.Say(from, "db", "postgres", verb, statement,
				slices.Concat([]string{"statement", statement}, parameters)...)
			s.Logs(verb + " name=" + job)
			s.Respond(request, "1 row")
		}
		does("shop", "INSERT jobs", "INSERT INTO jobs VALUES ($1)", "$1", job)
		s.SQL("worker", "SELECT jobs", "SELECT name FROM jobs", "name="+job)
		if i != 4 {
			does("worker", "UPDATE jobs", "UPDATE jobs SET done = true WHERE name = $1", "$1", job)
		}
		does("janitor", "DELETE jobs", "DELETE FROM jobs WHERE old")
		if i == 4 {
			s.SQL("worker", "UPDATE jobs", "UPDATE jobs SET done = true WHERE name = $1", "0 rows", job)
		}
	}
	check(t, s.fails("job-4 was never done"), Lost, "but the UPDATE jobs from worker changed no row",
		"The DELETE from janitor deleted the row of job-4 in jobs before that", "DELETE FROM jobs WHERE old")
}

// Each key has a random id, and all of them expire. That is no news about one of them.
func TestUsualChangeIsNotBlamed(t *testing.T) {
	s := newScript("shop", "redis")
	log := trace.ChangeLog{Node: "redis", Protocol: "redis"}
	for i := 1; i <= 6; i++ {
		key, mail := "jobs:"+hashOf(fmt.Sprint(i)), fmt.Sprint("mail-", i)
		s.Redis("shop", "OK", "SET", key, mail)
		set := trace.Change{Verb: "SET", Key: key, Row: i, Fields: []trace.Field{{Name: "argument", Value: mail}}}
		log.Commits = append(log.Commits, trace.Commit{At: s.Now - 2*time.Millisecond, Changes: []trace.Change{set}},
			trace.Commit{At: s.Now, Changes: []trace.Change{{Verb: "DEL", Key: key, Row: i}}})
	}
	s.Changes = append(s.Changes, log)
	claimsNothing(t, s.fails("mail-4 was never sent"))
	if history := Value(&s.Run, "mail-4").History(); !strings.Contains(history, "DEL") {
		t.Errorf("the history is %q", history)
	}
}
