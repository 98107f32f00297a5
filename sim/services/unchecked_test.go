package services_test

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// These tests put something in the way of an invariant, which must not let its world pass.

// hold begins a transaction with a statement, and leaves it open.
func hold(w *sim.World, db *services.Server, statement string) *client {
	c := &client{server: db}
	if _, err := c.do("begin; %s", statement); err != nil {
		w.Fatal(statement, err)
	}
	return c
}

func TestInvariantReadsLockedTables(t *testing.T) {
	banned := services.Invariant("no banned number", "select id from log join banned using (id)")
	for i, lock := range []string{
		"truncate banned", "lock banned", "drop table banned", "alter table banned alter id type bigint using id + 1",
	} {
		t.Run(lock, func(t *testing.T) {
			if i > 0 {
				long(t)
			}
			breaks(t, `^no banned number: after transaction \d+, its query returns 1 row: id=11$`, func(w *sim.World) {
				db := services.Postgres(w, "db", schema, banned)
				run(w, db, "create table banned as select 11 id")
				hold(w, db, lock)
				run(w, db, "checkpoint") // which lists the locks again
				run(w, db, briefly...)
			})
		})
	}
}

func TestInvariantHoldsThroughAMigration(t *testing.T) {
	needPostgres(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db", schema, noPairs)
		migration := hold(w, db, "truncate log; insert into log values (1), (2)")
		run(w, db, "create table other ()")
		migration.do("delete from log where id = 2; commit")
		run(w, db, "vacuum full log", "delete from log", "vacuum log", briefly[0])
	})
}

func TestInvariantIsCheckedDespiteObstacles(t *testing.T) {
	const inMemory = "set synchronous_commit = off; insert into log values (10), (11)"
	const limit = time.Minute
	for _, c := range []struct {
		name   string
		quick  bool
		option services.Option
		world  func(*sim.World, *services.Server)
	}{
		{"a failover loses the commit", true, services.Standbys(1), func(w *sim.World, db *services.Server) {
			w.Inject(sim.Plan{"partition-failover db at 2s for 1s"})
			time.Sleep(2200*time.Millisecond - w.Elapsed())
			run(w, db, briefly...)
			time.Sleep(5 * time.Second)
		}},
		{"the disk loses the commit", true, asUsual, func(w *sim.World, db *services.Server) {
			name := segmentOf(w, db)
			before, _ := disk.ReadFile(db.Disk(), name)
			run(w, db, briefly...)
			db.Crash()
			holds(w, func() error { return disk.WriteFile(db.Disk(), name, before, 0o600) })
			db.Restart()
			w.Eventually(limit, "the commits are gone", answers(db, "select max(id) from log", "-1"))
			run(w, db, "insert into log values (20)")
		}},
		{"the log is damaged", false, asUsual, func(w *sim.World, db *services.Server) {
			run(w, db, briefly...)
			holds(w, func() error { return db.Disk().Remove(segmentOf(w, db)) })
		}},
		{"a program promotes a replica", false, asUsual, func(w *sim.World, db *services.Server) {
			replica := services.Postgres(w, "replica", services.ReplicaOf(db))
			run(w, replica, "select pg_promote()")
			run(w, replica, briefly...)
		}},
		{"the log is written late", false, services.Setting("wal_writer_delay", "10s"),
			func(w *sim.World, db *services.Server) { run(w, db, inMemory) }},
		{"the server is paused", false, asUsual, func(w *sim.World, db *services.Server) {
			run(w, db, inMemory)
			db.Pause()
		}},
		{"the time is nearly up", false, asUsual, func(w *sim.World, db *services.Server) {
			time.Sleep(limit - 100*time.Millisecond - w.Elapsed())
			run(w, db, inMemory)
		}},
		{"an accepted failure ends the world", true, asUsual, func(w *sim.World, db *services.Server) {
			w.Accept("no mail", "it is known")
			run(w, db, inMemory)
			w.Fatal("no mail")
		}},
		{"another invariant is accepted", true, services.Invariant("small", "select from log where id > 5"),
			func(w *sim.World, db *services.Server) {
				w.Accept("small", "it is known")
				run(w, db, briefly...)
			}},
		{"other rows are accepted", false, asUsual, func(w *sim.World, db *services.Server) {
			w.Accept("id=50", "it is known")
			run(w, db, "insert into log values (50), (51)", "delete from log")
			run(w, db, briefly...)
		}},
		{"the world is skipped", false, asUsual, func(w *sim.World, db *services.Server) {
			run(w, db, briefly...)
			w.T().Skip("never mind")
		}},
		{"idle sessions end", false, services.Invariant("slow", "select from pg_sleep(0) where "+
			"set_config('idle_session_timeout', '1', false) = ''"),
			func(w *sim.World, db *services.Server) { run(w, db, briefly...) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			needPostgres(t)
			if !c.quick {
				long(t)
			}
			sim.Config{Runs: 1, MaxTime: limit, Planted: true, Expect: brokenBy10}.Test(t, func(w *sim.World) {
				c.world(w, services.Postgres(w, "db", schema, c.option, noPairs))
			})
		})
	}
}

// asUsual is an option that changes nothing.
var asUsual = services.Setting("fsync", "on")

// segmentOf returns the file to which a server writes its log.
func segmentOf(w *sim.World, db *services.Server) string {
	name, err := once(db, "select pg_walfile_name(pg_current_wal_lsn())")
	if err != nil {
		w.Fatal(err)
	}
	return "var/lib/postgresql/data/pg_wal/" + name
}

func TestInvariantThatCannotBeCheckedFails(t *testing.T) {
	long(t)
	const create, all = "create table t (n int)", "select * from t"
	for _, c := range []struct {
		name, query string
		statements  []string
		then        func(*sim.World, *services.Server)
		want        string
	}{
		{"unlogged", all, []string{"create unlogged table t ()"}, nil, "its query fails: .*unlogged"},
		{"unlogged later", all, []string{create, "alter table t set unlogged"}, nil, "its query fails: .*unlogged"},
		{"temporary", all, []string{"create temp table t ()"}, nil, "its query has never run"},
		{"dropped", all, []string{create, "drop table t"}, nil, "its query fails: .*does not exist"},
		{"error", all + " where 1/n > 1", []string{create, "insert into t values (0)"}, nil, "division by zero"},
		{"endless", "select pg_sleep(1e6) from t", []string{create, "insert into t values (0)"}, nil, "does not end"},
		{"session dies", all + " where not pg_terminate_backend(pg_backend_pid())",
			[]string{create, "insert into t values (0)"}, nil, "its query fails: terminating"},
		{"accepted failure", "select from typo", []string{create}, func(w *sim.World, _ *services.Server) {
			w.Accept("no mail", "it is known")
			w.Fatal("no mail")
		}, "its query has never run"},
		{"wiped", "select from typo", []string{create}, func(w *sim.World, _ *services.Server) {
			w.Inject(sim.Plan{"wipe db at 1s for 1s"})
			time.Sleep(5 * time.Second)
		}, "its query has never run"},
		{"replay stops", all, []string{create, "alter system set max_connections = 200"}, restartAndCommit,
			"it was not checked to the end, .*max_connections"},
		{"standby dies", all, []string{
			create, "alter system set wal_level = minimal", "alter system set max_wal_senders = 0",
		}, restartAndCommit, "it was not checked to the end, because the standby"},
	} {
		t.Run(c.name, func(t *testing.T) {
			breaks(t, "^empty: .*"+c.want, func(w *sim.World) {
				db := services.Postgres(w, "db", services.Invariant("empty", c.query))
				run(w, db, c.statements...)
				if c.then != nil {
					c.then(w, db)
				}
			})
		})
	}
}

func restartAndCommit(w *sim.World, db *services.Server) {
	db.Stop()
	db.Restart()
	w.Eventually(time.Minute, "it is back", answers(db, "create table other ()", ""))
}

func TestInvariantFollowsADatabaseThatIsCreatedAgain(t *testing.T) {
	long(t)
	needPostgres(t)
	reset := job(t, "postgres",
		"psql -h db -U postgres template1 -c 'drop database postgres' -c 'create database postgres'")
	breaks(t, brokenBy10, func(w *sim.World) {
		db := services.Postgres(w, "db", noPairs)
		wantAll(w, reset(w), "CREATE DATABASE")
		run(w, db, "create table log (id int)")
		run(w, db, briefly...)
	})
}

func TestInvariantWithRowsInAnotherDatabaseFails(t *testing.T) {
	breaks(t, "it was not checked in the database shop", func(w *sim.World) {
		run(w, services.Postgres(w, "db", schema, noPairs), "create database blank", "create database shop template postgres")
	})
}

func TestInvariantPassesOverDatabasesWithoutRows(t *testing.T) {
	needPostgres(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		run(w, services.Postgres(w, "db", schema, noPairs),
			"truncate log", "create database blank", "create database shop template postgres")
	})
}

func TestInvariantRaisesNoFalseAlarmInStorms(t *testing.T) {
	long(t)
	needPostgres(t)
	sim.Config{Runs: 30}.Test(t, func(w *sim.World) {
		options := []services.Option{asUsual, services.Standbys(1), services.Setting("synchronous_commit", "off")}
		db := services.Postgres(w, "db", schema, options[w.Rand("option").IntN(len(options))], noPairs)
		new(ledger).write(w, db, "insert into log values (2 * %d)", 300*time.Millisecond)
		w.Inject(sim.Storm{})
		w.Run(15 * time.Second)
	})
}
