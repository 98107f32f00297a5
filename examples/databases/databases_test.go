package databases

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// runs returns how many worlds a correct version has to pass. The flag -sim.runs asks for more.
func runs() int {
	if testing.Short() {
		return 2
	}
	return 32
}

// connect returns a pool, which makes its connections when they are needed.
func connect(w *sim.World, db *services.Server) *pgxpool.Pool {
	pool, err := pgxpool.New(context.Background(), db.URL())
	if err != nil {
		w.Fatal(err)
	}
	return pool
}
