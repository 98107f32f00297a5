package services_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/services"
)

// A habit is a way in which a client deals with errors. The zero value survives any failover.
type habit struct {
	giveUp       time.Duration // after failing for so long
	keepsRefused bool          // it keeps a connection on which a write is refused
	keepsSilent  bool          // it has no deadline
	keepsAddress bool          // it resolves the name only once
}

// A stubbornConn leaves its deadlines and its closing to a habit.
type stubbornConn struct {
	net.Conn
	habit
}

func (c *stubbornConn) SetDeadline(t time.Time) error {
	if c.keepsSilent {
		t = time.Time{}
	}
	return c.Conn.SetDeadline(t)
}

func (c *stubbornConn) Close() error { return nil }

// start has a client write twice a second. The function that it returns reports whether that works now.
func (h habit) start(w *sim.World, r replicated, db endpoint) (works func() bool) {
	var last atomic.Int64
	failing := func() time.Duration { return w.Elapsed() - time.Duration(last.Load()) }
	w.Client(func(_ context.Context, _ *sim.Node) {
		c := &client{server: db}
		write := strings.ReplaceAll(r.write, "%d", "0")
		if r.name == "Postgres" {
			write = "update log set id = id"
		}
		for ; h.giveUp == 0 || failing() < h.giveUp; time.Sleep(500 * time.Millisecond) {
			if c.conn == nil {
				if _, err := c.do("select 0"); err != nil { // which both servers understand
					continue
				}
				if h.keepsAddress {
					c.server = reached{db.URL(), c.conn.RemoteAddr().String()}
				}
				c.conn = &stubbornConn{Conn: c.conn, habit: h}
			}
			conn := c.conn.(*stubbornConn)
			switch _, err := c.do("%s", write); {
			case err == nil:
				last.Store(int64(w.Elapsed()))
			case h.keepsRefused && strings.Contains(err.Error(), r.readOnly):
				c.conn = conn
			default:
				conn.Conn.Close()
			}
		}
	})
	return func() bool { return failing() < 2*time.Second }
}

func givesUp(seconds time.Duration) habit { return habit{giveUp: seconds * time.Second} }

func serverOn(platform string) replicated {
	switch platform {
	case "elasticache", "sentinel", "plain-redis":
		return replicatedRedis
	}
	return replicatedPostgres
}

var allPlatforms = []string{"rds-multi-az", "aurora", "cloud-sql", "patroni", "elasticache", "sentinel", "plain-redis"}

func TestEachPlatformCatchesItsOwnClients(t *testing.T) {
	long(t)
	refused, silent, address := habit{keepsRefused: true}, habit{keepsSilent: true}, habit{keepsAddress: true}
	for i, c := range []struct {
		platform, fault string
		caught, spared  []habit
	}{
		{"rds-multi-az", "switchover db", []habit{givesUp(50), silent, address}, []habit{givesUp(135), refused}},
		{"aurora", "failover db", []habit{givesUp(8), refused, address}, []habit{givesUp(70), silent}},
		{"cloud-sql", "partition-failover db", []habit{givesUp(50)}, []habit{givesUp(70), refused, silent, address}},
		{"patroni", "failover db", []habit{givesUp(25)}, []habit{givesUp(45), refused, silent, address}},
		{"elasticache", "switchover db", []habit{givesUp(3), address}, []habit{givesUp(8), refused, silent}},
		{"sentinel", "failover db", []habit{givesUp(25), address}, []habit{givesUp(40), refused, silent}},
		{"plain-redis", "switchover db", []habit{refused, address}, []habit{givesUp(5), silent}},

		{"rds-multi-az", "failover db", []habit{givesUp(50), silent, address}, []habit{givesUp(135), refused}},
		{"aurora", "switchover db", []habit{givesUp(8), refused, address}, []habit{givesUp(40), silent}},
		{"cloud-sql", "switchover db", []habit{givesUp(50)}, []habit{givesUp(70), refused, silent, address}},
		{"patroni", "switchover db", []habit{givesUp(2)}, []habit{givesUp(10), refused, silent, address}},
		{"elasticache", "failover db", []habit{givesUp(8), address}, []habit{givesUp(20), refused, silent}},
		{"sentinel", "switchover db", []habit{address}, []habit{givesUp(3), refused, silent}},
	} {
		t.Run(c.platform+" "+c.fault, func(t *testing.T) {
			r := serverOn(c.platform)
			r.need(t)
			if i > 0 {
				long(t)
			}
			sim.Config{Runs: runs(1, 3)}.Test(t, func(w *sim.World) {
				db := r.start(w, "db", r.option, services.Platform(c.platform))
				habits := slices.Concat(c.caught, c.spared)
				var works []func() bool
				for _, h := range habits {
					works = append(works, h.start(w, r, db))
				}
				w.Inject(sim.Plan{c.fault + " at 3s for 1s"})
				time.Sleep(6 * time.Second)
				w.Heal()
				time.Sleep(10 * time.Second)
				wantName(w, "db", db.Nodes()[1])
				for i, h := range habits {
					if spared := i >= len(c.caught); works[i]() != spared {
						w.Errorf("the client %+v works: %t; want %t", h, !spared, spared)
					}
				}
			})
		})
	}
}

func TestWhichCommitsSurviveOnEachPlatform(t *testing.T) {
	long(t)
	for _, platform := range allPlatforms {
		for _, fault := range []string{"failover db at 4s for 1s", "crash db-1 at 4s", "wipe db-1 at 4s for 1s"} {
			if platform == "sentinel" {
				fault = strings.Replace(fault, "for 1s", "for 40s", 1) // or it would miss the wipe
			}
			t.Run(platform+" "+fault, func(t *testing.T) {
				r := serverOn(platform)
				r.need(t)
				sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
					db := r.start(w, "db", r.option, services.Platform(platform))
					w.Inject(sim.Plan{"cut db-1 db-2 at 2s for 3s", fault})
					holds(w, func() error { _, err := once(db, r.write, 66); return err })
					time.Sleep(3*time.Second - w.Elapsed())
					holds(w, func() error { _, err := once(db, r.write, 77); return err })
					time.Sleep(2 * time.Second)
					var all string
					w.Eventually(10*time.Second, "it is back", func() (err error) { // much less than the outage
						all, err = once(db, "%s", r.read)
						return err
					})
					keeps := r.name == "Postgres" && platform != "patroni"
					if !strings.Contains(all, "66") || strings.Contains(all, "77") != keeps {
						w.Errorf("the new primary has %q", all)
					}
				})
			})
		}
	}
}

func TestPatroniLosesACancelledCommit(t *testing.T) {
	needPostgres(t)
	long(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db", schema, services.SynchronousStandbys(1), services.Platform("patroni"))
		w.Inject(sim.Plan{"partition-failover db at 2s for 1s"})
		run(w, db, "insert into log values (66)")
		time.Sleep(8 * time.Second)
		cancelCommit(w, db)
		time.Sleep(40 * time.Second)
		holds(w, answers(db, "select max(id) from log", "66"))
	})
}

func TestOnlySentinelMissesAQuickRestart(t *testing.T) {
	needRedis(t)
	for platform, want := range map[string]string{"sentinel": "0", "elasticache": "1"} {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			db := services.Redis(w, "db", services.Platform(platform))
			holds(w, answers(db, "set a b", "OK"))
			w.Inject(sim.Plan{"kill db-1 at 2s for 1s"})
			time.Sleep(20 * time.Second)
			holds(w, answers(db, "exists a", want))
			holds(w, answers(db.Reader(), "exists a", want))
		})
	}
}

func TestEventuallyStillFailsAfterAnOutage(t *testing.T) {
	needRedis(t)
	for want, check := range map[string]func() error{
		"1s: no":             func() error { return errors.New("no") },
		"still not returned": func() error { select {} },
	} {
		sim.Config{Runs: 1, Planted: true, Expect: want}.Test(t, func(w *sim.World) {
			services.Redis(w, "db", services.Platform("elasticache"))
			w.Inject(sim.Plan{"failover db at 1s for 1s"})
			time.Sleep(time.Second)
			w.Eventually(time.Second, "it works", check)
		})
	}
}

func TestCorrectClientSurvivesStormsOnEachPlatform(t *testing.T) {
	long(t)
	for _, platform := range allPlatforms {
		t.Run(platform, func(t *testing.T) {
			r := serverOn(platform)
			r.need(t)
			sim.Config{Runs: 8}.Test(t, func(w *sim.World) {
				options := []services.Option{r.option, services.Platform(platform)}
				if r.name == "Postgres" {
					options = append(options, services.SynchronousStandbys(1))
				}
				db, l := r.start(w, "db", options...), new(ledger)
				l.write(w, db, r.write, 300*time.Millisecond)
				w.Inject(sim.Storm{})
				w.Run(15 * time.Second)
				w.Heal()
				w.Eventually(30*time.Second, "it takes writes", func() error {
					_, err := once(db, r.write, 1e6+w.Elapsed().Milliseconds())
					return err
				})
				if r.name == "Postgres" {
					l.check(w, db, r.read)
				}
			})
		})
	}
}

func TestCorrectClientSurvivesASweepOnAPlatform(t *testing.T) {
	needRedis(t)
	long(t)
	sim.Config{Runs: 1, Sweep: true}.Test(t, func(w *sim.World) {
		db := services.Redis(w, "db", services.Platform("sentinel"))
		w.Inject(sim.Storm{})
		w.Node("app", func(ctx context.Context, _ *sim.Node) error {
			for ; ctx.Err() == nil; time.Sleep(time.Second) {
				once(db, "set a b")
			}
			return nil
		})
		w.Run(3 * time.Second)
		w.Heal()
		w.Eventually(15*time.Second, "it has the value", answers(db, "getex a", "b"))
	})
}

func TestPlatformOfAStack(t *testing.T) {
	needPostgres(t)
	needRedis(t)
	long(t)
	dir := composeFile(t, `services:
  db: {image: postgres, environment: {POSTGRES_HOST_AUTH_METHOD: trust}, ports: ["6000:5432"],
    healthcheck: {test: pg_isready, interval: 5s}}
  cache: {image: redis, command: --requirepass secret}`)
	for _, platform := range []string{"rds-multi-az", "cloud-sql"} {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			stack := compose.Up(w, dir, compose.Configure("db", services.Platform(platform), noPairs),
				compose.Configure("cache", services.Platform("sentinel"), services.Standbys(2)))
			query(w, stack, "create table log as select 7 id")
			for _, primary := range []int{1, 0} {
				at := fmt.Sprint(" at ", (w.Elapsed() + time.Second).Round(time.Second), " for 1s")
				w.Inject(sim.Plan{"failover db" + at, "failover cache" + at})
				time.Sleep(3 * time.Second)
				w.Heal()
				w.Eventually(10*time.Second, "it is healthy", stack.Healthy)
				wantName(w, "db", stack.Nodes("db")[primary])
				published := reached{"postgres://", "127.0.0.1:6000"}
				if got, err := once(published, "select id from log for update"); got != "7" {
					w.Errorf("the published port gives %q (%v)", got, err)
				}
				standby := reached{"postgres://", stack.Nodes("db")[1-primary].Name() + ":5432"}
				if _, err := once(standby, ""); err == nil {
					w.Error("the standby serves clients")
				}
			}
		})
	}
}

func TestElastiCacheHangsUpAtAWriteInAPipeline(t *testing.T) {
	needRedis(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		conn, err := net.Dial("tcp", services.Redis(w, "db", services.Platform("elasticache")).Reader().Addr())
		if err != nil {
			w.Fatal(err)
		}
		conn.SetDeadline(time.Now().Add(time.Minute))
		fmt.Fprint(conn, "ping\r\nset a b\r\nping\r\n")
		if got, err := io.ReadAll(conn); string(got) != "+PONG\r\n" || err != nil {
			w.Errorf("the standby responds with %q (%v)", got, err)
		}
	})
}

func TestDefaultRedisSaysThatItHasFreedAClient(t *testing.T) {
	needRedis(t)
	if os.Getenv("TERRELLA_ROLE") == "" {
		if out := inProcess(t); !strings.Contains(out, `"plain-redis"`) || !strings.Contains(out, "--- PASS") {
			t.Errorf("want a pass with a note, got\n%s", out)
		}
		return
	}
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		works := habit{keepsRefused: true}.start(w, replicatedRedis, services.Redis(w, "db", services.Standbys(1)))
		w.Inject(sim.Plan{"switchover db at 2s for 3s"})
		time.Sleep(10 * time.Second)
		if !works() {
			w.Error("the client is stuck")
		}
	})
}
