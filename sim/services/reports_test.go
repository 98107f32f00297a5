package services_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// wantReport runs a failing world in another process. Its report has to match some patterns, whatever its line breaks.
func wantReport(t *testing.T, world func(*sim.World), patterns ...string) {
	t.Helper()
	if os.Getenv("TERRELLA_ROLE") != "" {
		sim.Config{Runs: 1}.Test(t, world)
		return
	}
	report := inProcess(t)
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(report), " ")) {
			t.Errorf("the report does not match %s:\n%s", pattern, report)
		}
	}
}

func TestReportBlamesAnAsynchronousStandbyOfPostgres(t *testing.T) {
	long(t)
	needPostgres(t)
	wantReport(t, func(w *sim.World) { cutOff(w, replicatedPostgres, services.Standbys(1)) },
		"acknowledged writes stay", `transaction \d+`, "db-2 takes over from db-1")
}

func TestReportBlamesAnAsynchronousStandbyOfRedis(t *testing.T) {
	needRedis(t)
	wantReport(t, func(w *sim.World) {
		cache := services.Redis(w, "cache", services.Standbys(1))
		w.Inject(sim.Plan{"partition-failover cache at 2s for 1ms"})
		for i, at := range []time.Duration{time.Second, 2500 * time.Millisecond, 5 * time.Second} {
			time.Sleep(at - w.Elapsed())
			on(w, fmt.Sprint("app", i), cache, func(do func(string, ...any) string) {
				if do("%s", resp("incr", "count")) != fmt.Sprint(i+1) {
					w.Fatal("the count is wrong")
				}
			})
		}
	}, "lost 1 write that cache-1 had acknowledged, starting with the INCR from app1")
}

// The operator sends what Sentinel does.
func TestReportBlamesAFailoverOfTheTeamsOwn(t *testing.T) {
	needRedis(t)
	wantReport(t, func(w *sim.World) {
		old := services.Redis(w, "old")
		next := services.Redis(w, "next", services.ReplicaOf(old))
		send := func(node string, s *services.Server, words ...any) (answer string) {
			on(w, node, s, func(do func(string, ...any) string) { answer = do("%s", resp(words...)) })
			time.Sleep(2 * time.Second)
			return answer
		}
		send("first", old, "incr", "count")
		w.Inject(sim.Plan{"cut old next at 0s"})
		send("second", old, "incr", "count")
		send("operator", next, "replicaof", "no", "one")
		if send("third", next, "incr", "count") != "3" {
			w.Fatal("the count is wrong")
		}
	}, "lost 1 write that old had acknowledged, starting with the INCR from second")
}

func TestReportTellsOfAConnectionToTheOldPrimary(t *testing.T) {
	needRedis(t)
	wantReport(t, func(w *sim.World) {
		cache := services.Redis(w, "cache", services.Standbys(1))
		w.Inject(sim.Plan{"failover cache at 1s for 5s"})
		time.Sleep(5*time.Second - w.Elapsed())
		on(w, "app", cache, func(do func(string, ...any) string) {
			do("%s", resp("get", "a"))
			time.Sleep(5 * time.Second)
			do("%s", resp("set", "a", "b"))
		})
	}, `app sent 1 write to cache-1, which cache-2 replaced as the primary at 1\.`,
		`has resolved to cache-2 since 6\.\S+ but app has kept the connection that it opened at 5\.`)
}

func TestReportTellsOfARequestThatHangs(t *testing.T) {
	long(t)
	needRedis(t)
	wantReport(t, func(w *sim.World) {
		cache := services.Redis(w, "cache", services.Standbys(1))
		w.Inject(sim.Plan{"partition-failover cache at 1s for 1ms"})
		w.Node("app", func(context.Context, *sim.Node) error {
			conn, err := net.Dial("tcp", cache.Addr())
			if err == nil {
				time.Sleep(3 * time.Second)
				fmt.Fprint(conn, resp("get", "a"), "\r\n")
				_, err = conn.Read(make([]byte, 1))
			}
			return err
		})
		time.Sleep(time.Minute)
		w.Fatal("it takes too long")
	}, "app got no response to 1 request to cache-1, on connections from before the failover")
}

func TestReportTellsThatAllNodesHaveLostTheirData(t *testing.T) {
	needRedis(t)
	wantReport(t, func(w *sim.World) {
		cache := services.Redis(w, "cache", services.Standbys(1))
		holds(w, answers(cache, "set a b", "OK"))
		w.Inject(sim.Plan{"kill cache-1 cache-2 at 1s for 1s"})
		time.Sleep(10 * time.Second)
		holds(w, answers(cache, "get a", "b"))
	}, "all nodes of cache had lost their data, so cache-1 started with only what was on its disk")
}

func TestReportTellsOfAReadFromAStandby(t *testing.T) {
	needRedis(t)
	wantReport(t, func(w *sim.World) {
		cache := services.Redis(w, "cache", services.Standbys(1))
		w.Inject(sim.Plan{"standby-lag cache at 1s for 9s"})
		time.Sleep(2 * time.Second)
		on(w, "writer", cache, func(do func(string, ...any) string) { do("%s", resp("set", "a", "b")) })
		time.Sleep(3 * time.Second)
		on(w, "reader", cache.Reader(), func(do func(string, ...any) string) {
			if do("%s", resp("get", "a")) != "b" {
				w.Fatal("it is stale")
			}
		})
	}, `reader read from the standby cache-2, 3\S+ after cache-1 had acknowledged a write to a\.`)
}

func TestReportSeesThroughPgBouncer(t *testing.T) {
	long(t)
	needPgBouncer(t)
	wantReport(t, func(w *sim.World) {
		losePreparedStatement(w, services.PgBouncer(w, "pool", services.Postgres(w, "db")))
	}, sessionsDiffer...)
}

func losePreparedStatement(w *sim.World, pool endpoint) {
	on(w, "app", pool, func(do func(string, ...any) string) {
		do("prepare one as select 1")
		(&client{server: pool}).do("begin; select 2") // takes the only session
		do("execute one")
	})
}

var sessionsDiffer = []string{
	`A prepared statement belongs to a session, and pool moved a connection of app from its session 1 to session 2`,
	`app → db execute one \(session 2 of pool\)`,
}

func TestReportNamesBothTransactionsOfAWriteSkew(t *testing.T) {
	long(t)
	needPostgres(t)
	wantReport(t, func(w *sim.World) {
		db := services.Postgres(w, "db", schema, noPairs)
		on(w, "first", db, func(do func(string, ...any) string) {
			do("begin")
			do("insert into log select 10 where not exists (select from log where id = 11)")
			on(w, "second", db, func(do func(string, ...any) string) {
				do("insert into log select 11 where not exists (select from log where id = 10)")
			})
			do("commit")
			do("delete from log where id = 11")
		})
		time.Sleep(time.Hour)
	}, `first found broken when transaction \d+ of first committed. It overlapped with transaction \d+ of second\.`,
		`second → db insert into log select 11`)
}

func TestReportTellsThatAPoolerHasDialledTheOldAddress(t *testing.T) {
	long(t)
	needPgBouncer(t)
	wantReport(t, func(w *sim.World) {
		db := services.Postgres(w, "db", schema, services.Standbys(1))
		pool := services.PgBouncer(w, "pool", db,
			services.Setting("dns_max_ttl", "600"), services.Setting("server_idle_timeout", "2"))
		w.Inject(sim.Plan{"switchover db at 6s for 1ms"})
		on(w, "app", pool, func(do func(string, ...any) string) {
			do("insert into log values (1)")
			time.Sleep(20*time.Second - w.Elapsed())
			do("insert into log values (2)")
		})
	}, `has resolved to db-2 since \S+ but pool dialled the old address at 20\.`)
}
