package services_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

var noPairs = services.Invariant("no two numbers are neighbours",
	"select id from log where id + 1 in (select id from log); -- that's all")

// breaks runs a world that has to fail with a message.
func breaks(t *testing.T, message string, fn func(*sim.World)) {
	t.Helper()
	needPostgres(t)
	sim.Config{Runs: 1, Planted: true, Expect: message}.Test(t, fn)
}

// run runs statements one by one, each on a connection of its own.
func run(w *sim.World, db *services.Server, statements ...string) {
	for _, s := range statements {
		if _, err := once(db, "%s", s); err != nil {
			w.Fatal(s, err)
		}
	}
}

const brokenBy10 = `^no two numbers are neighbours: after transaction \d+, its query returns 1 row: id=10$`

// briefly breaks the invariant, and repairs it with the next commit.
var briefly = []string{"insert into log values (10)", "insert into log values (11)", "delete from log where id = 11"}

func TestInvariantSeesAViolationThatHeals(t *testing.T) {
	breaks(t, brokenBy10, func(w *sim.World) { run(w, services.Postgres(w, "db", schema, noPairs), briefly...) })
}

func TestInvariantOfASerializableServer(t *testing.T) {
	long(t)
	breaks(t, brokenBy10, func(w *sim.World) {
		strict := services.Setting("default_transaction_isolation", "serializable")
		run(w, services.Postgres(w, "db", schema, noPairs, strict), briefly...)
	})
}

func TestInvariantSeesNothingInsideATransaction(t *testing.T) {
	needPostgres(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db", schema, noPairs)
		run(w, db, strings.Join(briefly, ";"), "begin; insert into log values (11); rollback")
		open := &client{server: db}
		open.do("begin; insert into log values (9)")
		run(w, db, "insert into log values (20)")
	})
}

func TestInvariantIsCheckedThroughCrashesAndRecycledLogs(t *testing.T) {
	breaks(t, brokenBy10, func(w *sim.World) {
		db := services.Postgres(w, "db", append(smallLog, schema, noPairs)...)
		on(w, "writer", db, churn)
		db.Crash()
		db.Restart()
		w.Eventually(time.Minute, "it is back", answers(db, "select 1", "1"))
		run(w, db, briefly...)
		w.Inject(sim.Plan{"isolate db at 0s"})
		time.Sleep(time.Second)
		db.Crash()
	})
}

func TestInvariantIsCheckedThroughFailovers(t *testing.T) {
	long(t)
	breaks(t, brokenBy10, func(w *sim.World) {
		db := services.Postgres(w, "db", schema, noPairs, services.Standbys(1))
		w.Inject(sim.Plan{"failover db at 1s for 1ms", "switchover db at 4s for 1ms", "failover db at 8s for 1ms"})
		time.Sleep(3 * time.Second)
		run(w, db, briefly[0])
		time.Sleep(3 * time.Second)
		run(w, db, briefly[1:]...)
		time.Sleep(5 * time.Second)
	})
}

func TestInvariantMissesNoCommit(t *testing.T) {
	long(t)
	for name, world := range map[string]func(*sim.World){
		"one that is still in memory": func(w *sim.World) {
			run(w, services.Postgres(w, "db", schema, noPairs), briefly[0], "set synchronous_commit = off; "+briefly[1])
		},
		"one of a promoted replica": func(w *sim.World) {
			db := services.Postgres(w, "db", schema, noPairs)
			replica := services.Postgres(w, "replica", services.ReplicaOf(db))
			db.Crash()
			replica.Promote()
			run(w, replica, briefly...)
		},
		"one on a disk that is wiped": func(w *sim.World) {
			run(w, services.Postgres(w, "db", schema, noPairs), briefly...)
			w.Inject(sim.Plan{"wipe db at 1s for 1s"})
			time.Sleep(5 * time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) { breaks(t, brokenBy10, world) })
	}
}

func TestInvariantWaitsForTheProgramsMigration(t *testing.T) {
	breaks(t, brokenBy10, func(w *sim.World) {
		db := services.Postgres(w, "db", noPairs)
		run(w, db, "create table other ()", "create table log (id int)", "alter table log alter id type bigint")
		run(w, db, briefly...)
	})
}

func TestInvariantWithAWrongQueryFails(t *testing.T) {
	for query, message := range map[string]string{
		"selec 1":                        "its query fails: syntax error",
		"select 1 where false; select 1": "its query fails: syntax error",
		"select * from missing":          `its query has never run: relation "missing" does not exist`,
		"select * from log":              "before the first commit, its query returns 1 row: id=-1",
	} {
		breaks(t, "^wrong: "+message, func(w *sim.World) {
			services.Postgres(w, "db", schema, services.Invariant("wrong", query))
		})
	}
}

func TestInvariantLeavesTheRunAsItIs(t *testing.T) {
	needPostgres(t)
	var events []string
	for _, options := range [][]services.Option{{schema}, {schema, noPairs}} {
		r := recorded(t, func(w *sim.World) {
			run(w, services.Postgres(w, "db", options...), briefly[0])
			w.Log("the end")
		})
		for i, e := range r.Events {
			if e.Kind == trace.LogLine && e.Node == "" {
				events = append(events, fmt.Sprint(i, e.Step, e.At))
			}
		}
	}
	if len(events) != 2 || events[0] != events[1] {
		t.Errorf("the counts of events and steps and the times are %q", events)
	}
}
