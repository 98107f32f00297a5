package services_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io/fs"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

func long(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("long: makes a data directory, or starts a server many times")
	}
}

func prepared(s stack.Service) image.Server {
	name, tag, _ := strings.Cut(s.Image, ":")
	i := slices.IndexFunc(image.Kinds, func(k image.Kind) bool { return slices.Contains(k.Names, name) })
	return image.Kinds[i].Prepare(&s, tag)
}

// standIn returns what starts a service. It fails the test if there is a problem.
func standIn(t *testing.T, s stack.Service) func(*sim.World) *sim.Node {
	t.Helper()
	server := prepared(s)
	if server.Problems != nil {
		t.Fatal(server.Problems)
	}
	return func(w *sim.World) *sim.Node { return server.Start(w, control.Container{Name: s.Name, Env: s.Env}) }
}

func mounted(name string, mode fs.FileMode, text string) stack.File {
	return stack.File{Path: name, Mode: mode, Data: []byte(text)}
}

func zipped(text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	z.Write([]byte(text))
	z.Close()
	return b.String()
}

// job returns a function that runs a script in a service with an image, as one that loads data does. The
// function returns the script's output.
func job(t *testing.T, image, script string) func(*sim.World) string {
	start := standIn(t, stack.Service{Name: "job", Image: image,
		Command: []string{"sh", "-c", "exec >/out 2>&1\n" + script + "\ntrue"}})
	return func(w *sim.World) string {
		n := start(w)
		for n.Running() {
			time.Sleep(100 * time.Millisecond)
		}
		text, _ := disk.ReadFile(n.Disk(), "out") // none is empty
		return string(text)
	}
}

func wantAll(w *sim.World, got string, wants ...string) {
	for _, want := range wants {
		if !strings.Contains(got, want) {
			w.Errorf("want %q in\n%s", want, got)
		}
	}
}

// restarted has a server's power fail, and gives it time to come back.
func restarted(n *sim.Node) {
	n.Crash()
	n.Restart()
	time.Sleep(5 * time.Second)
}

// healthy runs a command as a health check does.
func healthy(w *sim.World, n *sim.Node, command ...string) {
	err := control.OfNode(n).RunBeside(control.Step{Func: func(ctx context.Context) error {
		if out, err := exec.CommandContext(ctx, command[0], command[1:]...).CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	}}, time.Minute)
	if err != nil {
		w.Errorf("%q: %v", command, err)
	}
}

const initdb = "/docker-entrypoint-initdb.d/"

func TestImageOfPostgres(t *testing.T) {
	if testing.Short() {
		t.Skip("long: makes a data directory, or starts a server many times")
	}
	needPostgres(t)
	start := standIn(t, stack.Service{
		Name: "db", Image: "postgres:16",
		Env: []string{"PGDATA=/data/pg", "PGPORT=6000", "POSTGRES_DB=my \"shop\"", "POSTGRES_INITDB_ARGS=-k --locale fr_FR",
			"POSTGRES_PASSWORD_FILE=/run/secrets/db", "POSTGRES_USER=app", "TZ=Asia/Tokyo"},
		Command: []string{"-c", "work_mem=5MB"},
		Tmpfs:   []string{"/data"},
		Files: []stack.File{
			mounted("/run/secrets/db", 0o444, "it's $ecret\n"),
			mounted("/data/pg/PG_VERSION", 0o600, "9"),
			mounted("/seed/rows", 0o644, "d\n"),
			mounted(initdb+"a.sql", 0o644, "create table t (n serial, a text); insert into t (a) values ('a')"),
			mounted(initdb+"B.sql.gz", 0o644, zipped("insert into t (a) values ('b')")),
			mounted(initdb+"c.sh", 0o755,
				"#!/bin/sh\n"+`psql -U "$POSTGRES_USER" -d "$POSTGRES_DB" -c "insert into t (a) values ('c')"`),
			mounted(initdb+"d.sh", 0o644, `docker_process_sql -c "copy t (a) from '/seed/rows'"`),
			mounted(initdb+"e.txt", 0o644, "nonsense"),
			mounted(initdb+"f/deep.sql", 0o644, "nonsense"),
		},
	})
	ask := job(t, "postgres", `export PGHOST=db PGPORT=6000 PGUSER=app PGDATABASE='my "shop"'
		PGPASSWORD=wrong psql -c 'select 1'
		PGPASSWORD="it's \$ecret" psql -At -c "select string_agg(a, '' order by n) from t" -c 'show work_mem' \
			-c 'show timezone' -c 'show data_checksums'`)
	run := recorded(t, func(w *sim.World) {
		db := start(w)
		restarted(db)
		healthy(w, db, "pg_isready", "-U", "app")
		healthy(w, db, "/bin/sh", "-c", `psql -U "$POSTGRES_USER" -d "$POSTGRES_DB" -c 'table t'`)
		wantAll(w, ask(w), `password authentication failed for user "app"`, "abcd\n5MB\nAsia/Tokyo\non\n")
		healthy(w, db, "/bin/sh", "-c", `psql -U "$POSTGRES_USER" -d "$POSTGRES_DB" -c "update t set a = 'e' where n = 2"`)
	})
	if logs := fmt.Sprint(run.Changes); !strings.Contains(logs, "false [{UPDATE t n=2 1 [{n 2} {a e}]") {
		t.Errorf("the logs of changes are %s", logs)
	}
}

func TestImageOfPostgresWithItsOwnSettings(t *testing.T) {
	needPostgres(t)
	long(t)
	start := standIn(t, stack.Service{
		Name: "db", Image: "postgres:alpine", Built: true,
		Env:     []string{"POSTGRES_HOST_AUTH_METHOD=scram-sha-256", "POSTGRES_PASSWORD=a"},
		Command: []string{"postgres", "-c", "config_file=/etc/postgresql/postgresql.conf"},
		Files: []stack.File{mounted("/etc/postgresql/postgresql.conf", 0o644,
			"listen_addresses = '*'\nport = 7000\nlc_time = 'xx_XX.utf8'\n")},
	})
	ask := job(t, "postgres", `psql -At postgres://postgres:a@db:7000 -c 'show port'`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := start(w)
		db.Stop()
		restarted(db)
		wantAll(w, ask(w), "7000\n")
	})
}

func TestImageOfPostgresByBitnami(t *testing.T) {
	needPostgres(t)
	long(t)
	start := standIn(t, stack.Service{
		Name: "db", Image: "bitnami/postgresql:16.1.0",
		Env: []string{"POSTGRESQL_DATABASE=shop", "POSTGRESQL_MAX_CONNECTIONS=33", "POSTGRESQL_PASSWORD=a",
			"POSTGRESQL_PORT_NUMBER=6000", "POSTGRESQL_POSTGRES_PASSWORD=b", "POSTGRES_USER=app"},
		Files: []stack.File{mounted(initdb+"deep/a.sql", 0o644, "create table t as select current_user::text a")},
	})
	ask := job(t, "bitnami/postgresql", `
		psql -At postgres://app:a@db:6000/shop -c 'table t' -c 'show is_superuser' -c 'show max_connections'
		psql -At postgres://postgres:b@db:6000 -c 'show is_superuser'
		psql -At postgres://postgres:a@db:6000 -c 'select 1'`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		start(w)
		wantAll(w, ask(w), "app\noff\n33\non\n", "password authentication failed")
	})
}

func TestImagesWithExtensions(t *testing.T) {
	needPostgres(t)
	for image, query := range map[string]string{
		"pgvector/pgvector:pg16": "create extension vector; select '[1]'::vector",
		"postgis/postgis:16-3.4": "select st_point(1, 2)",
		"timescale/timescaledb":  "select time_bucket(1, 2)",
	} {
		t.Run(path.Dir(image), func(t *testing.T) {
			s := stack.Service{Name: "db", Image: image, Env: []string{"POSTGRES_DB=a", "POSTGRES_PASSWORD=a"}}
			if problems := prepared(s).Problems; problems != nil {
				if !strings.Contains(problems[0].Text, "sudo apt-get install postgresql-") {
					t.Fatal(problems)
				}
				t.Skip(problems[0].Text)
			}
			long(t)
			start := standIn(t, s)
			sim.Config{Runs: 1}.Test(t, func(w *sim.World) { healthy(w, start(w), "psql", "a", "postgres", "-c", query) })
		})
	}
}

func TestImagesOfRedis(t *testing.T) {
	needRedis(t)
	primary := standIn(t, stack.Service{
		Name: "primary", Image: "redis:7-alpine", Env: []string{"SECRET=a b"},
		Command: []string{"sh", "-c", `exec redis-server /etc/redis.conf --requirepass "$SECRET"`},
		Files: []stack.File{
			mounted("/etc/redis.conf", 0o644, "port 7000\nappendonly yes\nappendfsync always\ndaemonize yes\n"),
			mounted("/data/dump.rdb", 0o644, "nonsense"),
		},
	})
	replica := standIn(t, stack.Service{Name: "replica", Image: "valkey/valkey",
		Command: []string{"--replicaof primary 7000", "--masterauth", "a b"}})
	bitnami := standIn(t, stack.Service{Name: "bitnami", Image: "bitnami/redis", Env: []string{
		"REDIS_DISABLE_COMMANDS=FLUSHDB,FLUSHALL", "REDIS_MASTER_HOST=primary", "REDIS_MASTER_PASSWORD=a b",
		"REDIS_MASTER_PORT_NUMBER=7000", "REDIS_PASSWORD=c", "REDIS_REPLICATION_MODE=slave"}})
	ask := job(t, "valkey/valkey", `redis-cli -h primary -p 7000 ping
		REDISCLI_AUTH='a b' redis-cli -h primary -p 7000 set k value; sleep 20; valkey-cli -h replica get k
		export REDISCLI_AUTH=c; redis-cli -h bitnami get k; redis-cli -h bitnami flushall`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		early := replica(w) // before its primary
		healthy(w, early, "valkey-cli", "ping")
		healthy(w, early, "redis-cli", "ping")
		restarted(primary(w))
		bitnami(w)
		wantAll(w, ask(w), "NOAUTH", "OK\nvalue\nvalue\n", "unknown command")
	})
}

func TestImageOfMySQL(t *testing.T) {
	long(t)
	needMariaDB(t)
	start := standIn(t, stack.Service{
		Name: "db", Image: "mysql:8.0",
		Env: []string{"MYSQL_DATABASE=my_shop", "MYSQL_INITDB_SKIP_TZINFO=1", `MYSQL_PASSWORD=it's\`,
			"MYSQL_ROOT_PASSWORD=r", "MYSQL_USER=app"},
		Command: []string{"--default-authentication-plugin=mysql_native_password", "--max-connections", "44"},
		Files: []stack.File{
			mounted("/etc/mysql/conf.d/my.cnf", 0o644,
				"[client]\nuser=x\n[mysqld]\nuser=mysql\nmysqlx=0\nmax_connections=33\nwait_timeout = '77' # s\n"),
			mounted(initdb+"a.sql.gz", 0o644, zipped("insert into t values ('é')")),
			mounted(initdb+"B.sql", 0o644, "create table t (a text)"),
			mounted(initdb+"c.sh", 0o755,
				"#!/bin/sh\n"+`mysql -uroot -p"$MYSQL_ROOT_PASSWORD" my_shop -e "insert into t values ('c')"`),
		},
	})
	ask := job(t, "mysql", `mysql -h db -uapp -pwrong -e 'select 1'
		mysql -h db -uapp -p"it's\\" -N my_shop -e 'select hex(a) from t; select @@max_connections, @@global.wait_timeout'
		mysql -h db -uroot -pr -Ne 'select current_user'`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		db := start(w)
		restarted(db)
		healthy(w, db, "mysqladmin", "ping", "-h", "localhost")
		wantAll(w, ask(w), "Access denied for user 'app'", "C3A9\n63\n44\t77\nroot@%\n")
	})
}

func TestImagesOfMariaDB(t *testing.T) {
	needMariaDB(t)
	long(t)
	official := standIn(t, stack.Service{Name: "official", Image: "mariadb:11",
		Env:     []string{"MARIADB_DATABASE=a", "MARIADB_PASSWORD=p", "MARIADB_RANDOM_ROOT_PASSWORD=1", "MYSQL_USER=u"},
		Command: []string{"mariadbd", "--default-time-zone=Asia/Tokyo", "--lower-case-table-names=1"}})
	bitnami := standIn(t, stack.Service{Name: "bitnami", Image: "bitnami/mariadb", Env: []string{
		"MARIADB_DATABASE=b", "MARIADB_PORT_NUMBER=4000", "MARIADB_ROOT_PASSWORD=r", "MARIADB_ROOT_USER=boss"}})
	ask := job(t, "mariadb", `mariadb -h official -uu -pp -N a -e 'select @@time_zone, @@lower_case_table_names'
		mariadb -h bitnami -P4000 -uboss -pr -N b -e 'select database()'; mariadb -h official -uroot -e 'select 1'`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		healthy(w, official(w), "healthcheck.sh", "--connect", "--innodb_initialized")
		healthy(w, bitnami(w), "/opt/bitnami/scripts/mariadb/healthcheck.sh")
		wantAll(w, ask(w), "Asia/Tokyo\t1\nb\n", "Access denied for user 'root'")
	})
}

func TestImagesSayWhatDiffers(t *testing.T) {
	needPostgres(t)
	needRedis(t)
	for _, c := range []struct{ image, env, command, want string }{
		{"postgres:9.6", "", "", "runs in the place of version 9.6"},
		{"postgres", "", "", "{environment the image does not start without POSTGRES_PASSWORD"},
		{"postgres", "POSTGRES_PASSWORD_FILE=/none", "", "{environment POSTGRES_PASSWORD_FILE names /none"},
		{"postgres", "LANG=de_DE.ISO-8859-1", "", "the locale is C, and not de_DE.ISO-8859-1"},
		{"postgres", "", "--config-file=/none", "{command its command names the settings /none"},
		{"bitnami/postgresql", "POSTGRESQL_ENABLE_LDAP=yes", "", "{environment a world can't honour POSTGRESQL_ENABLE_LDAP"},
		{"bitnami/postgresql", "POSTGRESQL_REPLICATION_MODE=slave", "", "{environment a world can't honour the replication"},
		{"bitnami/postgresql", "POSTGRESQL_PGAUDIT_LOG=all", "", "the server ignores POSTGRESQL_PGAUDIT_LOG"},
		{"redis", "REDIS_PASSWORD=a", "", "this image does not read REDIS_PASSWORD"},
		{"redis", "", "/none.conf", "{command its command names the settings /none.conf"},
		{"bitnami/redis", "", "", "{environment the image does not start without REDIS_PASSWORD"},
	} {
		server := prepared(stack.Service{Image: c.image, Env: strings.Fields(c.env), Command: strings.Fields(c.command)})
		var problems []string
		for _, p := range server.Problems {
			problems = append(problems, "{"+p.Key+" "+p.Text+"}")
		}
		if got := fmt.Sprint(problems, server.Notes); !strings.Contains(got, c.want) {
			t.Errorf("%s with %q and %q: %s, want %q", c.image, c.env, c.command, got, c.want)
		}
	}
}

func TestImagesAreHealthyAfterStorms(t *testing.T) {
	for _, c := range []struct {
		need   func(testing.TB)
		image  string
		env    string
		health string
	}{
		{needPostgres, "postgres", "POSTGRES_PASSWORD=a", "pg_isready"},
		{needRedis, "bitnami/redis", "ALLOW_EMPTY_PASSWORD=yes", "redis-cli incr a"},
	} {
		t.Run(c.image, func(t *testing.T) {
			c.need(t)
			long(t)
			start := standIn(t, stack.Service{Name: "db", Image: c.image, Env: []string{c.env}})
			sim.Config{Runs: 20}.Test(t, func(w *sim.World) {
				db := start(w)
				w.Inject(sim.Storm{})
				w.Run(15 * time.Second)
				w.Heal()
				time.Sleep(10 * time.Second)
				healthy(w, db, strings.Fields(c.health)...)
			})
		})
	}
}
