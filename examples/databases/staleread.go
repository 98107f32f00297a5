package databases

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5/pgxpool"
)

// A stale read. A shop writes orders to a primary PostgreSQL, and reads them from a streaming replica. The
// replica lags, so it may lack an order that the customer has just placed.

// A Shop has connections to both servers.
type Shop struct{ Primary, Replica *pgxpool.Pool }

// A Receipt is what the customer's session keeps of an order.
type Receipt struct {
	Order int64
	LSN   string // a position in the primary's log after the commit
}

// Place records an order.
func (s Shop) Place(ctx context.Context, item string) (r Receipt, err error) {
	err = s.Primary.QueryRow(ctx, "INSERT INTO orders (item) VALUES ($1) RETURNING id", item).Scan(&r.Order)
	if err == nil {
		err = s.Primary.QueryRow(ctx, "SELECT pg_current_wal_lsn()::text").Scan(&r.LSN)
	}
	return r, err
}

const selectItem = "SELECT item FROM orders WHERE id = $1"

// Item returns what was ordered. It asks the replica if that has replayed the order, and else the primary.
func (s Shop) Item(ctx context.Context, r Receipt) (item string, err error) {
	// Both queries use one connection, since a replica that restarts can be further behind than before.
	err = s.Replica.AcquireFunc(ctx, func(conn *pgxpool.Conn) error {
		var replayed bool
		if err := conn.QueryRow(ctx, "SELECT pg_last_wal_replay_lsn() >= $1", r.LSN).Scan(&replayed); err != nil {
			return err
		}
		if !replayed {
			return errBehind
		}
		return conn.QueryRow(ctx, selectItem, r.Order).Scan(&item)
	})
	if errors.Is(err, errBehind) {
		err = s.Primary.QueryRow(ctx, selectItem, r.Order).Scan(&item)
	}
	return item, err
}

var errBehind = errors.New("the replica is behind")

// ItemFromReplica has the bug. It trusts the replica, and tells the customer that there is no such order.
func (s Shop) ItemFromReplica(ctx context.Context, r Receipt) (item string, err error) {
	err = s.Replica.QueryRow(ctx, selectItem, r.Order).Scan(&item)
	return item, err
}
