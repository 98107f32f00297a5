package services_test

import (
	"context"
	"errors"
	"os"
	"regexp"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// An address stands for a server that is being set up.
type address struct{ url string }

func (a address) URL() string  { return a.url }
func (a address) Addr() string { return regexp.MustCompile(`\w+:\d+`).FindString(a.url) }

func TestSchemaFuncRunsOnceForAllWorlds(t *testing.T) {
	long(t)
	for name, c := range map[string]struct {
		need  func(testing.TB)
		start func(*sim.World, string, ...services.Option) *services.Server
	}{"PostgreSQL": {needPostgres, services.Postgres}, "MariaDB": {needMariaDB, services.MariaDB}} {
		t.Run(name, func(t *testing.T) {
			c.need(t)
			dir, calls := t.TempDir(), 0
			os.WriteFile(dir+"/first.sql", []byte("create table notes (n int)"), 0o644)
			os.WriteFile(dir+"/second", []byte("insert into notes values (7)"), 0o644)
			migrate := func(_ context.Context, url string) error {
				calls++
				db := client{server: address{url}}
				defer db.close()
				statement, err := os.ReadFile(dir + "/second")
				if err == nil {
					_, err = db.do("%s", statement)
				}
				return err
			}
			sim.Config{Runs: 3, Parallel: 1}.Test(t, func(w *sim.World) {
				db := c.start(w, "db", services.SchemaFunc(migrate), services.Schema(dir+"/first.sql"))
				holds(w, answers(db, "select sum(n) from notes", "7"))
			})
			if calls != 1 {
				t.Errorf("the function was called %d times", calls)
			}
		})
	}
}

func TestSchemaFuncThatFails(t *testing.T) {
	needPostgres(t)
	for expect, migrate := range map[string]func(context.Context, string) error{
		"SchemaFunc: no such table":      func(context.Context, string) error { return errors.New("no such table") },
		`schemafunc_test.go:\d+: broken`: func(context.Context, string) error { panic("broken") },
	} {
		sim.Config{Runs: 1, Planted: true, Expect: expect}.Test(t, func(w *sim.World) {
			services.Postgres(w, "db", services.SchemaFunc(migrate))
		})
	}
}
