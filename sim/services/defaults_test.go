package services_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim"
)

// A variant is an image with settings, and the parts that the answer to a test's script must have.
type variant struct {
	image, env, command string // variables are separated by semicolons
	quick               bool
	want                []string
}

func (v variant) service(env ...string) stack.Service {
	env = append(env, strings.FieldsFunc(v.env, func(c rune) bool { return c == ';' })...)
	return stack.Service{Name: "db", Image: v.image, Env: env, Command: strings.Fields(v.command)}
}

// askEach starts each variant with some more variables, and runs a script beside it.
func askEach(t *testing.T, client, script string, env []string, variants []variant) {
	for _, v := range variants {
		t.Run(strings.TrimSpace(strings.ReplaceAll(v.image, "/", "-")+" "+v.env+v.command), func(t *testing.T) {
			if !v.quick {
				long(t)
			}
			start, ask := standIn(t, v.service(env...)), job(t, client, script)
			sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
				start(w)
				wantAll(w, ask(w), v.want...)
			})
		})
	}
}

func TestDefaultsOfPostgresImages(t *testing.T) {
	long(t)
	needPostgres(t)
	needLocales(t)
	const script = `PGCLIENTENCODING=UTF8 psql -At -h db -U postgres <<-'end'
		select string_agg(a, ',' order by a) from unnest('{Zoe,Émile,ann,Bob,Åsa}'::text[]) a;
		select string_agg(a, ',' order by a) from unnest('{a-c,ab,a_a}'::text[]) a;
		select upper('é'), 1::money, datcollate, pg_encoding_to_char(encoding) from pg_database where oid = 1;
		select 'checksums ' || current_setting('data_checksums');
		select concat_ws(' ', current_setting('fsync'), current_setting('synchronous_commit'),
			current_setting('full_page_writes'), current_setting('transaction_isolation'), current_setting('timezone'));
	end`
	const english, bytes = "ann,Åsa,Bob,Émile,Zoe\n", "Bob,Zoe,ann,Åsa,Émile\n"
	const usual = "on on on read committed UTC"
	askEach(t, "postgres", script, []string{"POSTGRES_HOST_AUTH_METHOD=trust", "ALLOW_EMPTY_PASSWORD=yes"}, []variant{
		{image: "postgres:17", quick: true,
			want: []string{english + "a_a,ab,a-c\n", "É|$1.00|en_US.utf8|UTF8", "checksums off", usual}},
		{image: "postgres:18-alpine", want: []string{bytes, "É|", "|en_US.utf8|UTF8", "checksums on", usual}},
		{image: "bitnami/postgresql:16", want: []string{english, usual}},
		{image: "postgres", env: "LC_COLLATE=C", want: []string{bytes, "É|$1.00|C|UTF8", "checksums on"}},
		{image: "postgres", env: "LANG=sv_SE.UTF-8", want: []string{"ann,Bob,Émile,Zoe,Åsa\n", "1,00 kr"}},
		{image: "postgres", env: "LANG=sv_SE.UTF-8;POSTGRES_INITDB_ARGS=--locale C --no-data-checksums",
			want: []string{bytes, "|C|SQL_ASCII", "checksums off"}},
	})
}

func TestDefaultsOfMySQLAndMariaDBImages(t *testing.T) {
	if testing.Short() {
		t.Skip("long: makes a data directory, or starts a server many times")
	}
	needMariaDB(t)
	if notes := fmt.Sprint(prepared(stack.Service{Image: "mariadb"}).Notes); strings.Contains(notes, " lacks ") ||
		strings.Contains(notes, "stands in") {
		t.Skip(notes)
	}
	const script = `mariadb --default-character-set=utf8mb4 -h db -uroot -N --force <<-'end'
		create database d; use d;
		create table a (c int, n int); select c, n from a group by c;
		create table b (at datetime); insert into b values ('0000-00-00');
		create table c (at datetime); insert into c values ('2026-01-01 10:00:00.7'); select at from c;
		create table d (v varchar(9) primary key);
		insert into d values ('😀'); insert into d values ('😡'); select concat(count(*), ' emoji') from d;
		delete from d; insert ignore into d values ('a'), ('A'), ('a '); select concat(count(*), ' of a') from d;
		select concat('modes ', @@sql_mode, '.'), concat('snapshots ', @@innodb_snapshot_isolation + 0),
			concat('explicit ', @@explicit_defaults_for_timestamp + 0), @@collation_database;
		select concat_ws(' ', @@innodb_flush_log_at_trx_commit, @@tx_isolation, @@system_time_zone);
	end`
	const looseGroup, zeroDate, rounded, cutOff = "ERROR 1055", "ERROR 1292", "10:00:01", "10:00:00\n"
	const usual = "1 REPEATABLE-READ UTC"
	env := []string{"MYSQL_ALLOW_EMPTY_PASSWORD=1", "MYSQL_INITDB_SKIP_TZINFO=1", "ALLOW_EMPTY_PASSWORD=yes"}
	askEach(t, "mariadb", script, env, []variant{
		{image: "mysql:8.4", quick: true,
			want: []string{looseGroup, zeroDate, rounded, "2 emoji", "2 of a", "snapshots 0", "explicit 1", usual}},
		{image: "mysql:5.7", want: []string{looseGroup, zeroDate, rounded, "0 emoji", "explicit 0", "latin1_swedish_ci"}},
		{image: "mysql", command: "--sql-mode= --character-set-server=utf8mb4",
			want: []string{"modes TIME_ROUND_FRACTIONAL.", rounded, "2 emoji", "2 of a"}},
		{image: "mysql", command: "--sql_mode TIME_TRUNCATE_FRACTIONAL --collation-server=utf8mb4_0900_as_cs",
			want: []string{"modes .", cutOff, "3 of a"}},
		{image: "bitnami/mysql:5.7", want: []string{looseGroup, "1 emoji", "explicit 1"}},
		{image: "mariadb:10.6", want: []string{cutOff, "1 emoji", "1 of a", "snapshots 0", "explicit 0", usual}},
		{image: "mariadb:11.4", want: []string{"2 emoji", "1 of a", "snapshots 0", "explicit 1"}},
		{image: "mariadb:11", want: []string{"2 emoji", "1 of a", "snapshots 1"}},
		{image: "mariadb", command: "--skip-innodb-snapshot-isolation --character-set-server=latin1",
			want: []string{"snapshots 0", "latin1_swedish_ci"}},
		{image: "bitnami/mariadb:11.4", env: "MARIADB_SQL_MODE=ANSI_QUOTES", want: []string{"modes ANSI_QUOTES.", "1 emoji"}},
	})
}

func TestDefaultsOfRedisImages(t *testing.T) {
	needRedis(t)
	const script = `for name in stop-writes-on-bgsave-error appendonly appendfsync save; do
		echo "$name=$(redis-cli -h db config get $name | tail -n 1)."; done`
	const snapshots = "save=3600 1 300 100 60 10000."
	askEach(t, "redis", script, []string{"ALLOW_EMPTY_PASSWORD=yes"}, []variant{
		{image: "redis:7-alpine", quick: true, want: []string{"error=no.", "appendonly=no.", snapshots}},
		{image: "valkey/valkey", command: "--stop-writes-on-bgsave-error yes", quick: true,
			want: []string{"error=yes.", snapshots}},
		{image: "redis:5", command: "--appendonly yes", quick: true, want: []string{"appendonly=yes.", "save=."}},
		{image: "bitnami/redis", quick: true, want: []string{"appendonly=yes.", "appendfsync=everysec.", "save=."}},
	})
}

// With the image's own stop-writes-on-bgsave-error, a storm can leave Redis refusing writes long after it has ended.
func TestRedisImageTakesWritesAfterStorms(t *testing.T) {
	needRedis(t)
	long(t)
	for command, config := range map[string]sim.Config{
		"--save 1 1": {Runs: 50},
		"--save 1 1 --stop-writes-on-bgsave-error yes": {Runs: 200, Planted: true, Expect: "takes writes: .* MISCONF"},
	} {
		t.Run(command, func(t *testing.T) {
			start := standIn(t, variant{image: "redis", command: command}.service())
			config.Test(t, func(w *sim.World) {
				start(w)
				w.Client(func(ctx context.Context, _ *sim.Node) {
					for ; ctx.Err() == nil; time.Sleep(500 * time.Millisecond) {
						writeToRedis() // the storm makes many fail
					}
				})
				w.Inject(sim.Storm{})
				w.Run(30 * time.Second)
				w.Heal()
				w.Eventually(30*time.Second, "the server takes writes", writeToRedis)
			})
		})
	}
}

func writeToRedis() error {
	conn, err := net.DialTimeout("tcp", "db:6379", time.Second)
	if err != nil {
		return err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Second))
	_, err = (&client{conn: conn, in: bufio.NewReader(conn)}).command("incr a")
	return err
}

// The locale lies on the node's disk, where faults reach it. The server must not be left without it.
func TestPostgresImageKeepsItsLocaleInStorms(t *testing.T) {
	needPostgres(t)
	needLocales(t)
	long(t)
	start := standIn(t, variant{image: "postgres"}.service("POSTGRES_HOST_AUTH_METHOD=trust"))
	ask := job(t, "postgres", `psql -At -h db -U postgres -c "select least('B', 'a'), 1::money"`)
	sim.Config{Runs: 50}.Test(t, func(w *sim.World) {
		start(w)
		w.Inject(sim.Storm{})
		w.Run(15 * time.Second)
		w.Heal()
		time.Sleep(time.Minute)
		wantAll(w, ask(w), "a|$1.00")
	})
}

func needLocales(t *testing.T) {
	if notes := fmt.Sprint(prepared(stack.Service{Image: "postgres"}).Notes); strings.Contains(notes, "package locales") {
		t.Skip(notes)
	}
}

// Notes name the defaults that can change a verdict, and leave out those that the service has replaced.
func TestNotesNameTheDefaultsOfImages(t *testing.T) {
	const locale, stops, mode = "LC_COLLATE=C changes that", "--stop-writes-on-bgsave-error yes", "SQL mode (--sql-mode)"
	needs := map[string]func(testing.TB){
		"postgres": needPostgres, "redis": needRedis, "bitnami/redis": needRedis, "mysql": needMariaDB, "mariadb": needMariaDB,
	}
	for _, c := range []struct {
		image, env, command, note string
		want                      bool
	}{
		{"postgres", "", "", locale, true},
		{"postgres", "LC_COLLATE=C", "", "sorts", false},
		{"postgres:16-alpine", "", "", "sorts", false},
		{"redis", "", "", stops, true},
		{"redis", "", "--stop-writes-on-bgsave-error yes", stops, false},
		{"bitnami/redis", "", "", stops, false},
		{"mysql:8", "", "", mode, true},
		{"mysql:8", "", "", "only depends on those of GROUP BY", true},
		{"mysql:8", "", "--sql-mode=", mode, false},
		{"mysql:8", "", "--sql-mode=", "GROUP BY", false},
		{"mysql:8", "", "", "the collation utf8mb4_0900_ai_ci (--collation-server)", true},
		{"mysql:8", "", "--collation-server=utf8mb4_bin", "(--collation-server)", false},
		{"mysql:5", "", "", "the collation latin1_swedish_ci", true},
		{"mariadb:11.8", "", "", "error 1020", true},
		{"mariadb:10", "", "", "as in the image", false},
	} {
		t.Run(c.image, func(t *testing.T) {
			name, _, _ := strings.Cut(c.image, ":")
			if needs[name](t); name == "postgres" {
				needLocales(t)
			}
			notes := fmt.Sprint(prepared(variant{image: c.image, env: c.env, command: c.command}.service()).Notes)
			if strings.Contains(notes, c.note) != c.want {
				t.Errorf("with %q and %q the notes are %s; want %q among them: %v", c.env, c.command, notes, c.note, c.want)
			}
		})
	}
}
