package databases

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/checker/txn"
	"github.com/terrella-go/terrella/examples/databases/internal/need"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// Write skew. Each transaction reads one list and appends to another. Two of them may each miss what the
// other appends. Package checker/txn judges which of PostgreSQL's levels of isolation allow that.

// TestSerializable: at SERIALIZABLE the checker finds nothing.
func TestSerializable(t *testing.T) {
	need.Postgres(t)
	sim.Config{Runs: runs()}.Test(t, func(w *sim.World) {
		checker.CheckTransactions(record(w, pgx.Serializable), txn.Serializable).Require(w)
	})
}

// TestRepeatableRead: REPEATABLE READ is snapshot isolation, as PostgreSQL's manual says.
func TestRepeatableRead(t *testing.T) {
	need.Postgres(t)
	sim.Config{Runs: runs()}.Test(t, func(w *sim.World) {
		checker.CheckTransactions(record(w, pgx.RepeatableRead), txn.SnapshotIsolation).Require(w)
	})
}

// TestWriteSkew has to find write skew at REPEATABLE READ. No other anomaly counts.
func TestWriteSkew(t *testing.T) {
	need.Postgres(t)
	sim.Config{Planted: true, Expect: `^write skew \(G2-item\)`, Runs: 100}.Test(t, func(w *sim.World) {
		result := checker.CheckTransactions(record(w, pgx.RepeatableRead), txn.Serializable)
		if strings.Contains(result.String(), "write skew (G2-item)") {
			result.Require(w)
		}
	})
}

// record returns the history of some clients that use a level of isolation.
func record(w *sim.World, level pgx.TxIsoLevel) []checker.Operation[txn.Txn, txn.Txn] {
	const clients, each = 3, 10
	lists := []string{"x", "y", "z"}
	db := services.Postgres(w, "db", services.Schema("schema.sql"))
	var history checker.History[txn.Txn, txn.Txn]
	var working sync.WaitGroup
	working.Add(clients)
	for client := range clients {
		w.Client(func(ctx context.Context, n *sim.Node) {
			defer working.Done()
			conn, err := pgx.Connect(ctx, db.URL())
			if err != nil {
				w.Fatal(err)
			}
			defer conn.Close(ctx)
			random := w.Rand(n.Name())
			for i := range each {
				time.Sleep(time.Duration(random.IntN(5)) * time.Millisecond)
				order := random.Perm(len(lists))
				read := txn.Op{Kind: txn.Read, Key: lists[order[0]]}
				add := txn.Op{Kind: txn.Append, Key: lists[order[1]], Value: 1 + client*each + i}
				history.Do(client, txn.Txn{read, add}, func() (txn.Txn, error) {
					for { // PostgreSQL asks its clients to try again after a conflict
						found, err := readAndAppend(ctx, conn, level, read, add)
						if err == nil {
							return txn.Txn{found, add}, nil
						}
						if e := new(pgconn.PgError); !errors.As(err, &e) || e.Code != serializationFailure {
							w.Fatal(err)
						}
					}
				})
			}
		})
	}
	working.Wait()
	return history.Operations()
}

const serializationFailure = "40001"

// readAndAppend runs one transaction. It returns the read, with the list that it found.
func readAndAppend(ctx context.Context, conn *pgx.Conn, level pgx.TxIsoLevel, read, add txn.Op) (txn.Op, error) {
	err := pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{IsoLevel: level}, func(tx pgx.Tx) error {
		if err := tx.QueryRow(ctx, "SELECT items FROM lists WHERE name = $1", read.Key).Scan(&read.List); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, "UPDATE lists SET items = items || $2::int WHERE name = $1", add.Key, add.Value)
		return err
	})
	return read, err
}
