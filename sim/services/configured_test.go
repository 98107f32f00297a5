package services_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/services"
)

// query runs a statement on the service db, which must succeed.
func query(w *sim.World, stack *compose.Stack, sql string) string {
	rows, err := stack.Query("db", sql)
	if err != nil {
		w.Fatal(sql, err)
	}
	return strings.Join(rows, " ")
}

func TestPostgresOfAStackGetsStandbysAndAnInvariant(t *testing.T) {
	for name, service := range map[string]string{
		"official": `{image: postgres, command: -p 5433, ports: ["6000:5433"], healthcheck: {test: pg_isready -p 5433},
    environment: {POSTGRES_USER: shop, POSTGRES_PASSWORD: "a/b'c"}}`,
		"bitnami": `{image: bitnami/postgresql,
    environment: {POSTGRESQL_USERNAME: shop, POSTGRESQL_PASSWORD: p, POSTGRESQL_DATABASE: d}}`,
	} {
		t.Run(name, func(t *testing.T) {
			long(t)
			dir := composeFile(t, "services:\n  db: "+service)
			breaks(t, brokenBy10, func(w *sim.World) {
				stack := compose.Up(w, dir, compose.Configure("db", services.SynchronousStandbys(1), noPairs))
				query(w, stack, "create table log (id int); insert into log values (10)")
				w.Inject(sim.Plan{
					"failover db at 5s for 1ms", "switchover db at 10s for 1ms", "failover db at 15s for 1ms",
				})
				time.Sleep(20 * time.Second)
				holds(w, stack.Healthy)
				wantName(w, "db", stack.Nodes("db")[1])
				query(w, stack, "insert into log values (11)")
			})
		})
	}
}

func TestRedisOfAStackGetsStandbys(t *testing.T) {
	long(t)
	needRedis(t)
	ask := job(t, "redis",
		"export REDISCLI_AUTH=secret; redis-cli -h cache incr n; sleep 1; redis-cli -h cache-ro get n")
	dir := composeFile(t, "services: {cache: {image: redis, command: --requirepass secret}}")
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		stack := compose.Up(w, dir, compose.Configure("cache", services.Standbys(1)))
		w.Inject(sim.Plan{"failover cache at 1s for 1ms"})
		time.Sleep(5 * time.Second)
		wantName(w, "cache", stack.Nodes("cache")[1])
		wantAll(w, ask(w), "1\n1\n")
	})
}

func TestConfigureRefusesWhatItCannotHonour(t *testing.T) {
	needPostgres(t)
	needRedis(t)
	for name, c := range map[string]struct {
		service string
		option  services.Option
		want    string
	}{
		"other server": {"{image: axllent/mailpit}", services.Standbys(1), "it is neither PostgreSQL nor Redis"},
		"replicas":     {"{image: redis, deploy: {replicas: 2}}", services.Standbys(1), "it is no single container"},
		"invariant":    {"{image: redis}", noPairs, "has no option Invariant"},
		"platform":     {"{image: redis}", services.Platform("patroni"), "is no platform of Redis"},
		"setting":      {"{image: redis}", services.Setting("a", "b"), "has no option Setting"},
	} {
		t.Run(name, func(t *testing.T) {
			if os.Getenv("TERRELLA_ROLE") != "" {
				dir := composeFile(t, "services: {db: "+c.service+"}")
				sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
					compose.Up(w, dir, compose.Configure("db", c.option))
				})
			} else if out := inProcess(t); !strings.Contains(out, c.want) || !strings.Contains(out, "--- FAIL") {
				t.Errorf("want a failure with %q, got\n%s", c.want, out)
			}
		})
	}
}

func TestSentinelOfAStackFailsOverForGood(t *testing.T) {
	needRedis(t)
	long(t)
	ask := job(t, "redis", "redis-cli -h first role; redis-cli -h second role")
	dir := composeFile(t, `services:
  first: {image: redis, command: redis-server /etc/redis.conf, configs: [{source: first, target: /etc/redis.conf}]}
  second: {image: redis, command: redis-server /etc/redis.conf, configs: [{source: second, target: /etc/redis.conf}]}
  sentinel:
    image: redis
    command: redis-sentinel /etc/sentinel.conf
    configs: [{source: sentinel, target: /etc/sentinel.conf}]
    depends_on: [first, second]
configs:
  first: {content: "protected-mode no"}
  second: {content: "protected-mode no\nreplicaof first 6379"}
  sentinel:
    content: |
      sentinel resolve-hostnames yes
      sentinel monitor main first 6379 1
      sentinel down-after-milliseconds main 2000
`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		stack := compose.Up(w, dir)
		w.Inject(sim.Plan{"crash first at 20s for 10s"})
		time.Sleep(time.Minute)
		for _, n := range stack.Nodes() {
			n.Stop()
		}
		stack.Nodes("first")[0].Restart()
		stack.Nodes("second")[0].Restart()
		time.Sleep(5 * time.Second)
		wantAll(w, fmt.Sprint("\n", ask(w)), "\nslave\n", "connected\n", "\nmaster\n")
		if got, _ := once(reached{"redis://", "second:6379"}, "set a b"); got != "OK" {
			w.Error("the promoted server takes no writes after a restart")
		}
	})
}

// A reached is a server that a client knows by its protocol and its address.
type reached struct{ protocol, addr string }

func (r reached) URL() string  { return r.protocol + r.addr }
func (r reached) Addr() string { return r.addr }
