package services_test

import (
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/services"
)

func TestPgBouncerPoolsAsItIsSet(t *testing.T) {
	needPgBouncer(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db")
		for _, mode := range []string{"transaction", "session"} {
			var options []services.Option
			if mode == "session" {
				options = append(options, services.Setting("pool_mode", mode))
			}
			pool := services.PgBouncer(w, mode, db, options...)
			first, err := (&client{server: pool}).do("select pg_backend_pid()")
			second, _ := once(pool, "select pg_backend_pid()")
			if err != nil || (first == second) != (mode == "transaction") {
				w.Errorf("in the mode %s, two clients have the sessions %s and %s (%v)", mode, first, second, err)
			}
		}
	})
}

func TestPgBouncerFollowsAFailover(t *testing.T) {
	needPgBouncer(t)
	long(t)
	sim.Config{Runs: 3}.Test(t, func(w *sim.World) {
		pool := services.PgBouncer(w, "pool", services.Postgres(w, "db", schema, services.SynchronousStandbys(1)))
		l := new(ledger)
		l.write(w, pool, insert, 200*time.Millisecond)
		w.Inject(sim.Plan{"failover db at 2s for 1ms", "crash pool at 30s for 1s"})
		w.Run(40 * time.Second)
		l.check(w, pool, selectOnPrimary)
	})
}

func TestImagesOfPgBouncer(t *testing.T) {
	needPgBouncer(t)
	long(t)
	ask := job(t, "postgres", `for pool in edoburu:5432 bitnami:6432 mounted:7000; do
		psql -At postgres://shop:secret@$pool/shop -c "select '$pool', current_user"
		psql -At postgres://shop:wrong@$pool/shop -c "select 'no' || ' password'"
	done`)
	dir := composeFile(t, `services:
  db: {image: postgres, environment: {POSTGRES_USER: shop, POSTGRES_PASSWORD: secret}}
  edoburu:
    image: edoburu/pgbouncer
    environment: {DATABASE_URL: "postgres://shop:secret@db/shop", POOL_MODE: transaction, AUTH_TYPE: scram-sha-256}
  bitnami:
    image: bitnami/pgbouncer
    environment: {POSTGRESQL_HOST: db, POSTGRESQL_USERNAME: shop, POSTGRESQL_PASSWORD: secret, PGBOUNCER_DATABASE: shop}
  mounted:
    image: edoburu/pgbouncer
    configs: [{source: ini, target: /etc/pgbouncer/pgbouncer.ini}, {source: users, target: /etc/pgbouncer/users}]
configs:
  users: {content: '"shop" "secret"'}
  ini:
    content: |
      [databases]
      shop = host=db
      [pgbouncer]
      user = postgres
      logfile = /var/log/pgbouncer/log
      listen_addr = *
      listen_port = 7000
      auth_file = /etc/pgbouncer/users
`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		stack := compose.Up(w, dir)
		got := ask(w)
		wantAll(w, got, "edoburu:5432|shop", "bitnami:6432|shop", "mounted:7000|shop", "authentication failed")
		wantAll(w, stack.URL("bitnami"), "postgres://shop:secret@bitnami:6432/shop")
		if strings.Contains(got, "no password") {
			w.Errorf("a pooler has taken a wrong password:\n%s", got)
		}
	})
}

func TestEachImageOfPgBouncerHasItsOwnVariables(t *testing.T) {
	long(t)
	needPgBouncer(t)
	ask := job(t, "postgres", `for pool in edoburu:5432 bitnami:6432; do
		psql -At postgres://postgres:p@$pool/pgbouncer -c "show config" | sed "s/^/$pool /"
	done
	psql -At postgres://postgres:p@bitnami:6432/postgres -c "show work_mem"`)
	dir := composeFile(t, `services:
  db: {image: "postgres:13", environment: {POSTGRES_PASSWORD: p}}
  edoburu:
    image: edoburu/pgbouncer
    environment: {DATABASE_URL: "postgres://postgres:p@db/postgres", PKT_BUF: 8192, DNS_MAX_TTL: 3,
      SERVER_FAST_CLOSE: 1, AUTH_DBNAME: postgres, UNIX_SOCKET_DIR: /var/run/pgbouncer}
    healthcheck: {test: pg_isready -h /var/run/pgbouncer, interval: 1s}
  bitnami:
    image: bitnami/pgbouncer
    depends_on: [db]
    environment: {POSTGRESQL_HOST: db, POSTGRESQL_PASSWORD: p, PGBOUNCER_DNS_MAX_TTL: 3,
      PGBOUNCER_SERVER_FAST_CLOSE: 1, PGBOUNCER_CONNECT_QUERY: set work_mem = 777}
    healthcheck: {test: pg_isready -h /tmp -p 6432, interval: 1s}
`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		stack := compose.Up(w, dir)
		wantAll(w, ask(w), "5432 pkt_buf|8192|", "5432 dns_max_ttl|3|", "5432 server_fast_close|0|",
			"6432 dns_max_ttl|15|", "6432 server_fast_close|1|", "777kB")
		stack.Nodes("bitnami")[0].Kill() // which leaves its socket behind
		w.Heal()
		w.Eventually(10*time.Second, "it is back", stack.Healthy)
	})
}

func TestBitnamisPgBouncerWaitsForItsServer(t *testing.T) {
	needPgBouncer(t)
	long(t)
	dir := composeFile(t, `services:
  db: {image: postgres, environment: {POSTGRES_HOST_AUTH_METHOD: trust}}
  pool:
    image: bitnami/pgbouncer
    restart: always
    environment: {POSTGRESQL_HOST: db, PGBOUNCER_AUTH_TYPE: trust, PGBOUNCER_INIT_MAX_RETRIES: 1}
`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		pool := compose.Up(w, dir).Nodes("pool")[0]
		w.Inject(sim.Plan{"kill db at 30s for 1m", "kill pool at 31s for 1s"})
		ask := func() error { _, err := once(reached{"postgres://", "pool:6432"}, "select 1"); return err }
		time.Sleep(35*time.Second - w.Elapsed())
		if err := ask(); !errors.Is(err, syscall.ECONNREFUSED) {
			w.Errorf("while its server is down, the pooler gives %v", err)
		}
		before := pool.Incarnation()
		time.Sleep(50 * time.Second)
		if pool.Incarnation() == before {
			w.Error("the pooler has not exited")
		}
		w.Eventually(time.Minute, "it serves again", ask)
	})
}

func TestEdoburusPgBouncerNeedsSCRAMForANewServer(t *testing.T) {
	needPgBouncer(t)
	long(t)
	for name, c := range map[string]struct{ db, want string }{
		"new":   {`environment: {POSTGRES_PASSWORD: p}`, "set AUTH_TYPE=scram-sha-256"},
		"trust": {`environment: {POSTGRES_HOST_AUTH_METHOD: trust}`, "--- PASS"},
		"md5": {`environment: {POSTGRES_PASSWORD: p, POSTGRES_HOST_AUTH_METHOD: md5,
    POSTGRES_INITDB_ARGS: --auth-host=md5}`, "--- PASS"},
	} {
		t.Run(name, func(t *testing.T) {
			if os.Getenv("TERRELLA_ROLE") != "" {
				dir := composeFile(t, `services:
  db: {image: "postgres:16", `+c.db+`}
  pool: {image: edoburu/pgbouncer, environment: {DB_HOST: db, DB_USER: postgres, DB_PASSWORD: p}}`)
				sim.Config{Runs: 1}.Test(t, func(w *sim.World) { compose.Up(w, dir) })
			} else if out := inProcess(t); !strings.Contains(out, c.want) {
				t.Errorf("want %q, got\n%s", c.want, out)
			}
		})
	}
}

func TestRealImageOfPgBouncer(t *testing.T) {
	needPgBouncer(t)
	long(t)
	program, _ := installed.PgBouncer()
	name := installImage(t, "terrella.test/pooler", images.Config{Cmd: []string{"pgbouncer", "/etc/pool.ini"}},
		append(imagetest.Programs(t, program),
			imagetest.File{Name: "etc/users", Text: `"postgres" ""`},
			imagetest.File{Name: "etc/pool.ini", Text: "[databases]\n* = host=db\n[pgbouncer]\nlisten_addr = *\n" +
				"pool_mode = transaction\nauth_type = trust\nauth_file = /etc/users\n"})...)
	wantReport(t, func(w *sim.World) {
		services.Postgres(w, "db")
		services.Image(w, "pool", name, services.Port(6432))
		losePreparedStatement(w, reached{"postgres://", "pool:6432"})
	}, sessionsDiffer...)
}
