//go:build linux && amd64

package selfcheck

import (
	"testing"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

func TestPostgreSQL(t *testing.T) { check(t, installed.Postgres, services.Postgres) }
func TestRedis(t *testing.T)      { check(t, installed.Redis, services.Redis) }

type starter func(*sim.World, string, ...services.Option) *services.Server

// check fails unless a replica can be promoted after a power failure: for that it has to answer again.
func check(t *testing.T, find func() (string, error), start starter) {
	if _, err := find(); err != nil {
		t.Skip(err)
	}
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		replica := start(w, "replica", services.ReplicaOf(start(w, "primary")))
		replica.Crash()
		replica.Restart()
		replica.Promote()
	})
}
