//go:build ignore

// Package raftwal tests hashicorp/raft-wal, a store for the log of hashicorp/raft.
package raftwal

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
)

// TestAppends checks that the log keeps what it has stored, and that it takes entries again after the faults.
func TestAppends(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.SetDisks(disk.Options{Personality: disk.Ext4Ordered})
		var stored atomic.Uint64
		var latest atomic.Pointer[error]
		note := func(err error) { latest.Store(&err) }
		w.Node("server", func(ctx context.Context, _ *sim.Node) error {
			for ; ctx.Err() == nil; time.Sleep(time.Second) {
				note(serve(ctx, w, &stored, note))
			}
			return nil
		})
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
		w.Heal()
		note(errors.New("no append has ended"))
		w.Eventually(30*time.Second, "appends work again", func() error { return *latest.Load() })
	})
}

// serve opens the log, checks it, and appends to it. Like Raft, it keeps the log open if an append fails.
func serve(ctx context.Context, w *sim.World, stored *atomic.Uint64, note func(error)) error {
	log, err := wal.Open(".", wal.WithSegmentSize(16<<10))
	if err != nil {
		return fmt.Errorf("open: %w", err)
	}
	defer log.Close()
	for index := uint64(1); index <= stored.Load(); index++ {
		var got raft.Log
		switch err := log.GetLog(index, &got); {
		case errors.Is(err, raft.ErrLogNotFound):
			w.Fatalf("entry %d is lost", index)
		case err != nil:
			return fmt.Errorf("read: %w", err)
		case !bytes.Equal(got.Data, entry(index).Data):
			w.Fatalf("entry %d has changed", index)
		}
	}
	for rng := w.Rand("batches"); ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
		last, err := log.LastIndex()
		if err != nil {
			return err
		}
		var batch []*raft.Log
		for range 1 + rng.IntN(3) {
			last++
			batch = append(batch, entry(last))
		}
		if err = log.StoreLogs(batch); err == nil {
			stored.Store(last)
		}
		note(err)
	}
	return ctx.Err()
}

func entry(index uint64) *raft.Log {
	return &raft.Log{Index: index, Term: 1, Data: fmt.Appendf(nil, "%0100d", index)}
}
