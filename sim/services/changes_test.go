package services_test

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// recorded returns the run of one world.
func recorded(t *testing.T, fn func(*sim.World)) *trace.Run {
	t.Helper()
	name := filepath.Join(t.TempDir(), "run.trace")
	flag.Set("sim.trace", name)
	defer flag.Set("sim.trace", "")
	sim.Config{Runs: 1}.Test(t, fn)
	data, _ := os.ReadFile(name) // else it is no run
	run, err := trace.ReadRun(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	return run
}

// resp returns a command as libraries send it to Redis. The client adds the end of the last line.
func resp(words ...any) string {
	text := fmt.Sprint("*", len(words))
	for _, word := range words {
		text += fmt.Sprintf("\r\n$%d\r\n%v", len(fmt.Sprint(word)), word)
	}
	return text
}

// wantTrail checks what a report and --follow say if a run fails with a message about a value.
func wantTrail(t *testing.T, run *trace.Run, message string, wanted ...string) {
	t.Helper()
	run.Failure = message
	run.Failure = message
	trail := follow.Failure(action.Of(run), nil)
	if trail == nil {
		t.Fatalf("%q has no trail; the logs are %+v", message, run.Changes)
	}
	text := strings.Join(strings.Fields(trail.Text()+trail.History()), " ")
	for _, want := range wanted {
		if rest, absent := strings.CutPrefix(want, "!"); strings.Contains(text, rest) == absent {
			t.Errorf("want %q", want)
		}
	}
	t.Log(trail.Text() + trail.History())
}

// on runs a function on a node of its own, and waits for it. It gets a function that runs one statement.
func on(w *sim.World, node string, s endpoint, f func(do func(string, ...any) string)) {
	done := make(chan struct{})
	w.Node(node, func(context.Context, *sim.Node) error {
		defer close(done)
		c := &client{server: s}
		defer c.close()
		f(func(format string, args ...any) string {
			value, err := c.do(format, args...)
			if err != nil {
				w.Fatal(format, err)
			}
			return value
		})
		return nil
	})
	<-done
}

func TestRowsAreFollowedInTheLogOfPostgres(t *testing.T) {
	if testing.Short() {
		t.Skip("long: makes a data directory, or starts a server many times")
	}
	needPostgres(t)
	run := recorded(t, func(w *sim.World) {
		db := services.Postgres(w, "db")
		db.Clock().Jump(time.Hour)
		on(w, "shop", db, func(do func(string, ...any) string) {
			do(`create table customers (id int primary key, idle bool);
				create table orders (id serial primary key, name text, customer int references customers on delete cascade,
					state text default 'new', password text default 'hunter2');
				create table audit (id serial, line text);
				create function note() returns trigger language plpgsql as
					$$ begin insert into audit (line) values (new.name || ' is ' || new.state); return new; end $$;
				create trigger note after insert on orders for each row execute function note();
				insert into customers select n, n = 3 from generate_series(1, 9) n`)
			for i := 1; i <= 8; i++ {
				do("begin")
				do("insert into orders (name, customer) values ('order-%d', %[1]d)", i)
				do("update customers set idle = idle where id = 9")
				if i == 5 {
					time.Sleep(3 * time.Second)
				}
				do("commit")
			}
		})
		db.Clock().Jump(-2 * time.Hour)
		on(w, "janitor", db, func(do func(string, ...any) string) { do("delete from customers where idle") })
		db.Crash()
		db.Restart()
		w.Eventually(time.Minute, "it is back", answers(db, "select 1", "1"))
		on(w, "relay", db, func(do func(string, ...any) string) {
			for _, id := range []int{1, 2, 4, 6, 7, 8} {
				do("select name from orders where id = %d and state = 'new'", id)
				do("update orders set state = 'sent' where state = 'new' and id <= %d", id)
			}
		})
		db.Crash() // the log is read even so
	})
	wantTrail(t, run, "order-3 is missing",
		"db deleted the row of order-3 in orders before it was read, as an indirect effect of the transaction "+
			"in which janitor ran DELETE customers.",
		"This happened to none of 7 others that early.",
		"janitor DELETE during delete from customers where idle; transaction",
		"The history of the row of audit with id=3, from the log of db:",
		"shop INSERT id=3, line=order-3 is new during insert into orders", "clients_test.go:", "!hunter2")
	wantTrail(t, run, "order-5 was never sent",
		"The UPDATE from relay changed the row of order-5 in orders before it was read, without naming it.",
		"relay UPDATE state: new → sent update orders set state = 'sent' where state = 'new' and id <= 6",
		", committed at ")
	if trail := follow.Value(run, "order-6"); trail.Finding != "" || len(trail.Rows) != 2 {
		t.Errorf("an order that went the usual way has:\n%s%s", trail.Text(), trail.History())
	}
}

func TestLostCommitOfPostgresIsNamed(t *testing.T) {
	long(t)
	needPostgres(t)
	run := recorded(t, func(w *sim.World) {
		db := services.Postgres(w, "db")
		on(w, "shop", db, func(do func(string, ...any) string) {
			do("create table orders (name text primary key)")
			for i := 1; i <= 4; i++ {
				do("set synchronous_commit = %v", i < 4)
				do("insert into orders values ('order-%d')", i)
			}
			db.Crash()
		})
	})
	wantTrail(t, run, "order-4 is missing", "db confirmed the commit of order-4 at ", "but it lost power at ")
	run.Failure = "order-3 is missing"
	if trail := follow.Value(run, "order-3"); trail.Finding != "" {
		t.Errorf("a commit that has lasted has:\n%s", trail.Text())
	}
}

func TestPostgresHasNoHistoryAtALowerLevel(t *testing.T) {
	needPostgres(t)
	run := recorded(t, func(w *sim.World) {
		db := services.Postgres(w, "db", services.Setting("wal_level", "minimal"), services.Setting("max_wal_senders", "0"))
		on(w, "shop", db, func(do func(string, ...any) string) { do("create table a as select 1") })
	})
	if len(run.Changes) > 0 {
		t.Errorf("a log that leaves rows out was read: %+v", run.Changes)
	}
}

// churn writes about 10 MB to the log, and has the server recycle it.
func churn(do func(string, ...any) string) {
	for range 5 {
		do("select count(pg_logical_emit_message(false, 'filler', repeat('x', 2000000)))")
		do("checkpoint")
	}
}

var smallLog = []services.Option{services.Setting("min_wal_size", "2MB"), services.Setting("max_wal_size", "2MB")}

func TestHistoryDoesNotChangePostgres(t *testing.T) {
	if testing.Short() {
		t.Skip("long: starts a server many times")
	}
	needPostgres(t)
	var ends []string
	world := func(w *sim.World) {
		db := services.Postgres(w, "db", smallLog...)
		on(w, "shop", db, func(do func(string, ...any) string) {
			do("create table orders (name text primary key); insert into orders values ('order-1')")
			churn(do)
			do("alter system reset all")
		})
		db.Crash()
		db.Restart()
		w.Eventually(time.Minute, "it is back", answers(db, "select count(*) from pg_replication_slots", "0"))
		holds(w, answers(db, "select sum(size) < 6e6 from pg_ls_waldir()", "t"))
		on(w, "janitor", db, func(do func(string, ...any) string) {
			do("insert into orders values ('order-2')")
			do("truncate orders") // which gives the table another file
			do("insert into orders values ('order-3')")
			do("vacuum pg_class") // and now the catalog has forgotten the first
			ends = append(ends, do("select clock_timestamp() || ' ' || random() || ' ' || pg_current_wal_lsn()"))
		})
	}
	run := recorded(t, world)
	sim.Config{Runs: 1}.Test(t, world)
	if len(slices.Compact(ends)) != 1 {
		t.Errorf("recorded and unrecorded runs end differently: %q", ends)
	}
	var got []string
	for _, log := range run.Changes {
		for _, commit := range log.Commits {
			for _, c := range commit.Changes {
				got = append(got, c.Key)
			}
		}
		if !log.Whole {
			t.Errorf("the log is not whole: %q", log.Unread)
		}
	}
	want := []string{"name=order-1", "name=order-2", "name=order-1", "name=order-2", "name=order-3"}
	if !slices.Equal(got, want) {
		t.Errorf("the log has changes of %q; want %q", got, want)
	}
}

func TestLateReplicaGetsTheRecycledLog(t *testing.T) {
	if testing.Short() {
		t.Skip("long: writes much to the log")
	}
	needPostgres(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db", smallLog...)
		write := func(node, statement string) {
			on(w, node, db, func(do func(string, ...any) string) {
				do(statement)
				churn(do)
			})
		}
		write("first", "create table a as select 1")
		replica := services.Postgres(w, "replica", services.ReplicaOf(db))
		time.Sleep(time.Second)
		replica.Crash()
		write("second", "insert into a values (2)")
		replica.Restart()
		w.Eventually(time.Minute, "it has caught up", answers(replica, "select count(*) from a", "2"))
	})
}

// A primary gets a new setting with its first replica, and the power fails while that is stored.
func TestPrimarySurvivesACrashAsItGetsAReplica(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs two servers in many worlds")
	}
	needPostgres(t)
	for _, call := range []string{"write", "rename"} {
		sim.Config{Runs: runs(2, 20)}.Test(t, func(w *sim.World) {
			db := services.Postgres(w, "db")
			w.Inject(sim.Plan{"crash db at end of 1st " + call + " of db named var/lib/postgresql/data/postgresql.conf* for 1s"})
			services.Postgres(w, "replica", services.ReplicaOf(db))
			time.Sleep(5 * time.Second)
			w.Eventually(time.Minute, "it keeps its log", answers(db, "show wal_keep_size", "1GB"))
			if db.Incarnation() == 0 {
				w.Errorf("the power has not failed at a %s", call)
			}
		})
	}
}

func TestKeysAreFollowedInTheLogOfRedis(t *testing.T) {
	needRedis(t)
	run := recorded(t, func(w *sim.World) {
		cache := services.Redis(w, "cache", services.AppendOnly("everysec"))
		on(w, "shop", cache, func(do func(string, ...any) string) {
			for i := 1; i <= 8; i++ {
				job := fmt.Sprint("job-", i)
				do(resp("set", "job:"+job, "new", "ex", map[bool]int{true: 1, false: 600}[i == 3]))
				do(resp("zadd", "leases", i, job))
				if do(resp("rpush", "queue", job)); i == 8 {
					do(resp("ltrim", "queue", 1, 0))
				} else {
					on(w, fmt.Sprint("worker", i), cache, func(do func(string, ...any) string) { do(resp("lpop", "queue")) })
				}
			}
		})
		time.Sleep(5 * time.Second)
		on(w, "reaper", cache, func(do func(string, ...any) string) {
			do(resp("eval", "return redis.call('del', 'job:' .. redis.call('zrange', KEYS[1], 4, 4)[1])", 1, "leases"))
		})
	})
	wantTrail(t, run, "job-3 is missing", "cache removed job-3 from the key job:job-3 with no recorded command")
	wantTrail(t, run, "job-8 is missing",
		"While it was still waiting in the key queue, cache ran LTRIM 1 0 on that key.")
	wantTrail(t, run, "job-5 is missing", "A script from reaper removed job-5 from the key job:job-5.",
		"shop ZADD 5 job-5 ZADD leases")
}
