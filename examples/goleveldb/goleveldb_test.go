// Package goleveldb tests github.com/syndtr/goleveldb on a node whose power fails. It writes to a
// database, each write with Sync, takes the power away at random points, opens the database again, and wants
// every write that was acknowledged.
//
// The library syncs its directory only along with a manifest. A write to a journal that has just been made is
// acknowledged while a crash can still take the whole journal, if the file system promises no more
// than POSIX; GOLEVELDB_POSIX=1 has the test find that. On ext4 and XFS the sync of the journal brings its
// entry along.
//
// The release v1.0.0 of the library fails the test: it makes a new manifest the current one
// without having synced it (session.newManifest), so that a crash can leave a CURRENT
// that names an empty or torn manifest, and the database does not open ("manifest
// corrupted"). Later commits sync it, and this module uses one of them.
package goleveldb

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/syndtr/goleveldb/leveldb"
	leveldberrors "github.com/syndtr/goleveldb/leveldb/errors"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
)

// crashes is how often a world takes the power away.
const crashes = 10

// personality is the file system. It is chosen here, since nodes have an environment of their own.
var personality = disk.Ext4Ordered

func init() {
	if os.Getenv("GOLEVELDB_POSIX") != "" {
		personality = disk.Strict
	}
}

// TestCrashes: what was acknowledged as durable is there after every crash.
func TestCrashes(t *testing.T) {
	sim.Config{Runs: 30}.Test(t, func(w *sim.World) {
		w.SetDisks(disk.Options{
			Personality: personality,
			Latency:     disk.Latency{Write: 100 * time.Microsecond, Sync: time.Millisecond, Open: 50 * time.Microsecond},
		})
		l := &ledger{w: w}
		db := w.Node("db", l.serve)
		for range crashes {
			time.Sleep(time.Duration(w.Rand("crash").Int64N(int64(200 * time.Millisecond))))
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
	})
}

// A ledger knows what the database has to hold. It belongs to the test, not to the
// node: no crash takes anything from it.
type ledger struct {
	w            *sim.World
	acknowledged [50]uint64 // the last value of each key that a write has returned for
	begun        [50]uint64 // the last value that was written at all
	opened       atomic.Int64
}

func key(i int) []byte { return fmt.Appendf(nil, "key%d", i) }

// serve opens the database, checks it, and writes to it until the power goes.
func (l *ledger) serve(ctx context.Context, n *sim.Node) error {
	db, err := open()
	if leveldberrors.IsCorrupted(err) && l.opened.Load() == 0 {
		// The power went while the database was first made, and left a manifest that nothing points to. goleveldb
		// refuses to open that, lest it destroy something; here nothing has ever been in it.
		if err := os.RemoveAll("db"); err != nil {
			return err
		}
		db, err = open()
	}
	if err != nil {
		return err
	}
	if err := l.check(db); err != nil {
		return err
	}
	l.opened.Add(1)
	return l.write(ctx, db, n)
}

// open opens the database, with small buffers, so that there are compactions too.
func open() (*leveldb.DB, error) {
	return leveldb.OpenFile("db", &opt.Options{WriteBuffer: 8 << 10, CompactionTableSize: 8 << 10})
}

// check compares the database with the ledger.
func (l *ledger) check(db *leveldb.DB) error {
	for i := range l.acknowledged {
		value, err := db.Get(key(i), nil)
		if err != nil && !errors.Is(err, leveldb.ErrNotFound) {
			return fmt.Errorf("key %d: %w", i, err)
		}
		got := uint64(0)
		if err == nil {
			got = binary.BigEndian.Uint64(value)
		}
		if got < l.acknowledged[i] || got > l.begun[i] {
			return fmt.Errorf("key %d is %d; %d was acknowledged, %d begun", i, got, l.acknowledged[i], l.begun[i])
		}
		l.acknowledged[i], l.begun[i] = got, got
	}
	return nil
}

func (l *ledger) write(ctx context.Context, db *leveldb.DB, n *sim.Node) error {
	rng := l.w.Rand(fmt.Sprint("keys", n.Incarnation()))
	for ctx.Err() == nil {
		i := rng.IntN(len(l.begun))
		l.begun[i]++
		value := make([]byte, 8+rng.IntN(1000))
		binary.BigEndian.PutUint64(value, l.begun[i])
		if err := db.Put(key(i), value, &opt.WriteOptions{Sync: true}); err != nil {
			return err
		}
		l.acknowledged[i] = l.begun[i]
	}
	return db.Close()
}
