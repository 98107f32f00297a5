// Package pebble tests github.com/cockroachdb/pebble on a node whose power fails. It writes to a
// database, with batches that are synced, takes the power away at random points, opens it again, and wants
// every batch that was acknowledged, whole.
//
// Pebble counts on file systems that keep changes of directories in order, as ext4 does: when it opens a
// database it writes a new manifest, syncs it, and has CURRENT lead to it, before it syncs the directory with
// the names of both. POSIX promises no order: after a crash CURRENT may lead to a manifest that has no name.
//
// Programs on nodes can't call functions written in C, and Pebble links a compressor of that kind where it can:
//
//	CGO_ENABLED=0 go test .
package pebble

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble"
	"github.com/cockroachdb/pebble/vfs"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
)

// crashes is how often a world takes the power away.
const crashes = 10

// TestCrashes: what was acknowledged as durable is there after every crash.
func TestCrashes(t *testing.T) {
	sim.Config{Runs: 30}.Test(t, world(disk.Ext4Ordered))
}

// TestPOSIX is TestCrashes on a disk that promises no more than POSIX does. Its worlds have to find an
// acknowledged batch that is gone, or a database that does not open.
func TestPOSIX(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 1000}.Test(t, world(disk.Strict))
}

// world returns the world of TestCrashes on a file system.
func world(p disk.Personality) func(*sim.World) {
	return func(w *sim.World) {
		w.SetDisks(disk.Options{
			Personality: p,
			Latency:     disk.Latency{Write: 100 * time.Microsecond, Sync: time.Millisecond, Open: 50 * time.Microsecond},
		})
		l := &ledger{w: w}
		db, crash := w.Node("db", l.serve), w.Rand("crash")
		for range crashes {
			// Many come while the database recovers from the one before.
			most := 200 * time.Millisecond >> crash.IntN(5)
			time.Sleep(time.Duration(crash.Int64N(int64(most))))
			db.Crash()
			db.Restart()
		}
		opened := l.opened.Load()
		w.Eventually(time.Minute, "the database opens after the last crash", func() error {
			if l.opened.Load() == opened {
				return errors.New("it is not open yet")
			}
			return nil
		})
	}
}

// A ledger knows what the database has to hold: batch n sets two keys to n. It belongs to the
// test, not to the node: no crash takes anything from it.
type ledger struct {
	w            *sim.World
	acknowledged [40]uint64 // the last batch of each pair of keys that a commit has returned for
	begun        [40]uint64 // the last batch that was committed at all
	opened       atomic.Int64
}

func key(i int, half string) []byte { return fmt.Appendf(nil, "key%d%s", i, half) }

// serve opens the database, checks it, and writes to it until the power goes.
func (l *ledger) serve(ctx context.Context, n *sim.Node) error {
	db, err := pebble.Open("db", &pebble.Options{
		FS:           files{vfs.Default},
		MemTableSize: 64 << 10, // small, so that there are flushes and compactions too
		Logger:       quiet{},
	})
	if err != nil {
		return fmt.Errorf("open: %w", err)
	}
	for i := range l.begun {
		if err := l.check(db, i); err != nil {
			return err
		}
	}
	l.opened.Add(1)
	return l.write(ctx, db, n)
}

// files are those of the operating system. Pebble notes in a package-level variable which databases the
// process has locked, and a node's crash leaves that as it is. So only the file of the lock is made: one
// process at a time has the database.
type files struct{ vfs.FS }

func (f files) Lock(name string) (io.Closer, error) { return f.Create(name) }

// quiet drops what pebble logs, but for what would end the process.
type quiet struct{}

func (quiet) Infof(string, ...any)              {}
func (quiet) Errorf(string, ...any)             {}
func (quiet) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }

// check compares a pair of keys with the ledger.
func (l *ledger) check(db *pebble.DB, i int) error {
	a, err := get(db, key(i, "a"))
	if err != nil {
		return err
	}
	b, err := get(db, key(i, "b"))
	switch {
	case err != nil:
		return err
	case a != b:
		return fmt.Errorf("pair %d: half of batch %d, half of %d", i, a, b)
	case a < l.acknowledged[i] || a > l.begun[i]:
		return fmt.Errorf("pair %d: batch %d; %d was acknowledged, %d begun", i, a, l.acknowledged[i], l.begun[i])
	}
	l.acknowledged[i], l.begun[i] = a, a
	return nil
}

// get returns the number that a key is set to, 0 if it is not there.
func get(db *pebble.DB, key []byte) (uint64, error) {
	value, closer, err := db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("%s: %w", key, err)
	}
	return binary.BigEndian.Uint64(value), closer.Close()
}

func (l *ledger) write(ctx context.Context, db *pebble.DB, n *sim.Node) error {
	rng := l.w.Rand(fmt.Sprint("keys", n.Incarnation()))
	for ctx.Err() == nil {
		i := rng.IntN(len(l.begun))
		l.begun[i]++
		value := make([]byte, 8+rng.IntN(2000))
		binary.BigEndian.PutUint64(value, l.begun[i])
		batch := db.NewBatch()
		for _, half := range []string{"a", "b"} {
			if err := batch.Set(key(i, half), value, nil); err != nil {
				return err
			}
		}
		if err := batch.Commit(pebble.Sync); err != nil {
			return err
		}
		l.acknowledged[i] = l.begun[i]
	}
	return db.Close()
}

// symptom is the failure that TestPOSIX expects.
const symptom = `^node db returned an error: (open: |pair \d+: )`
