package services_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

// databases have a service db, whose client is a command that reads SQL on another node.
var databases = map[string]struct {
	need                 func(testing.TB)
	service, url, client string
}{
	"PostgreSQL": {
		needPostgres, `{image: postgres, command: -p 5433, environment: {POSTGRES_USER: shop, POSTGRES_PASSWORD: "a/b'c"}}`,
		"postgres://shop:a%2Fb%27c@db:5433/shop?sslmode=disable", `PGPASSWORD="a/b'c" psql -h db -p 5433 -U shop`,
	},
	"MySQL": {
		needMariaDB, `{image: mysql, environment: {MYSQL_ROOT_PASSWORD: r, MYSQL_USER: shop, MYSQL_PASSWORD: p, MYSQL_DATABASE: d}}`,
		"shop:p@tcp(db:3306)/d", "mariadb --no-defaults -h db -u shop -pp d",
	},
}

func TestQueriesOfAStack(t *testing.T) {
	long(t)
	for name, db := range databases {
		t.Run(name, func(t *testing.T) {
			db.need(t)
			dir := composeFile(t, "services: {db: "+db.service+"}")
			sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
				stack := compose.Up(w, dir)
				if got := stack.URL("db"); got != db.url {
					w.Errorf("the URL is %s; want %s", got, db.url)
				}
				for sql, want := range map[string][]string{
					"select 'a\nb', null, 'é $1 \"' union all select '', 'c', ''": {"a\nb\tNULL\té $1 \"", "\tc\t"},
					"select ''":                              {""},
					"select 1 from (select 1) t where false": nil,
				} {
					if got, err := stack.Query("db", sql); err != nil || !slices.Equal(got, want) {
						w.Errorf("%s: got %q, %v; want %q", sql, got, err, want)
					}
				}
				if _, err := stack.Query("db", "select * from absent"); !strings.Contains(fmt.Sprint(err), "absent") {
					w.Errorf("a wrong query gives %v", err)
				}

				stack.Query("db", "create table notes (n int)")
				holds(w, stack.NoOpenTransaction)
				careless := w.Exec("careless", "sh", "-c", "(echo 'begin; insert into notes values (1);'; sleep 1d) | "+db.client)
				time.Sleep(time.Second)
				if err := stack.NoOpenTransaction(); !strings.Contains(fmt.Sprint(err), "careless has left a transaction open in db") {
					w.Errorf("with an open transaction, the check says %v", err)
				}
				careless.Crash() // the server does not learn of that
				holds(w, stack.NoOpenTransaction)
			})
		})
	}
}

func TestURLsOfAStack(t *testing.T) {
	installRedis(t, "terrella.test/broker")
	tools := installImage(t, "terrella.test/tools", images.Config{Env: []string{"A=image", "B=image"}})
	dir := composeFile(t, `services:
  cache: {image: redis, command: --requirepass secret}
  broker: {image: terrella.test/broker}
  other: {image: terrella.test/broker}
  user: {image: `+tools+`, command: sleep 1d, environment: {BROKER: "amqp://a:b@broker:6379/v"}}
`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		stack := compose.Up(w, dir, compose.Images("user"))
		got := []string{stack.URL("cache"), stack.Addr("cache"), stack.URL("broker"), stack.URL("other")}
		want := []string{"redis://:secret@cache:6379", "cache:6379", "amqp://a:b@broker:6379/v", "http://other:6379"}
		if !slices.Equal(got, want) {
			w.Errorf("got %q; want %q", got, want)
		}
	})
}
