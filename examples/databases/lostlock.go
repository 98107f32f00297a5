package databases

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

// A lost lock. Documents in PostgreSQL are edited under a lock in Redis, because an edit is too slow for a
// transaction. But Redis replicates asynchronously: after a failover, a lock that is held may look free.

// An Editor has connections to both servers.
type Editor struct {
	Locks     *redis.Client
	Documents *pgxpool.Pool
}

// ErrLockLost says that another editor has got the lock meanwhile. Nothing was written.
var ErrLockLost = errors.New("the lock was lost")

// Edit changes a document. It takes a fencing token as it reads, and writes only if that is still the
// newest. The document issues the tokens, since a counter in Redis would fall back with the lock.
func (e Editor) Edit(ctx context.Context, name string, change func(body string) string) error {
	return e.locked(ctx, name, func() error {
		var body string
		var token int64
		const read = "UPDATE documents SET fence = fence + 1 WHERE name = $1 RETURNING body, fence"
		if err := e.Documents.QueryRow(ctx, read, name).Scan(&body, &token); err != nil {
			return err
		}
		const write = "UPDATE documents SET body = $2 WHERE name = $1 AND fence = $3"
		tag, err := e.Documents.Exec(ctx, write, name, change(body), token)
		if err == nil && tag.RowsAffected() == 0 {
			return ErrLockLost
		}
		return err
	})
}

// EditUnfenced has the bug. It trusts the lock, so two holders overwrite each other's changes.
func (e Editor) EditUnfenced(ctx context.Context, name string, change func(body string) string) error {
	return e.locked(ctx, name, func() error {
		var body string
		const read = "SELECT body FROM documents WHERE name = $1"
		if err := e.Documents.QueryRow(ctx, read, name).Scan(&body); err != nil {
			return err
		}
		_, err := e.Documents.Exec(ctx, "UPDATE documents SET body = $2 WHERE name = $1", name, change(body))
		return err
	})
}

// unlock deletes a lock if the caller still holds it.
const unlock = `if redis.call("GET", KEYS[1]) == ARGV[1] then redis.call("DEL", KEYS[1]) end`

// locked waits for a lock, and calls f with it. A lock that is not released expires after a minute.
func (e Editor) locked(ctx context.Context, name string, f func() error) error {
	key, holder := "lock:"+name, rand.Text()
	for {
		got, err := e.Locks.SetNX(ctx, key, holder, time.Minute).Result()
		if err != nil {
			return err
		}
		if got {
			defer e.Locks.Eval(ctx, unlock, []string{key}, holder)
			return f()
		}
		time.Sleep(50 * time.Millisecond)
	}
}
