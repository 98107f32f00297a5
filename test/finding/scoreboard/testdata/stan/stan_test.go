//go:build ignore

// Package stan tests the file store of NATS Streaming, from release 0.10 on.
package stan

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats-streaming-server/logger"
	"github.com/nats-io/nats-streaming-server/spb"
	"github.com/nats-io/nats-streaming-server/stores"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
)

// TestChannel checks that a channel keeps the messages that it has flushed, and takes new ones after the faults.
func TestChannel(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.SetDisks(disk.Options{Personality: disk.Ext4Ordered})
		var flushed atomic.Uint64
		var latest atomic.Pointer[error]
		note := func(err error) { latest.Store(&err) }
		w.Node("server", func(ctx context.Context, _ *sim.Node) error {
			// The option to cut off a torn record is for a single start, after one that has failed.
			for repair := false; ctx.Err() == nil; repair = !repair {
				note(serve(ctx, repair, &flushed, note))
				time.Sleep(500 * time.Millisecond)
			}
			return nil
		})
		w.Run(100 * time.Millisecond) // the channel is made before the storm
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
		w.Heal()
		note(errors.New("nothing was stored"))
		w.Eventually(30*time.Second, "the channel works again", func() error { return *latest.Load() })
	})
}

// serve recovers the store, reads all messages, and adds new ones until an error occurs.
func serve(ctx context.Context, repair bool, flushed *atomic.Uint64, note func(error)) error {
	store, err := stores.NewFileStore(logger.NewStanLogger(), "data", nil,
		stores.SliceConfig(50, 0, 0, ""), stores.TruncateUnexpectedEOF(repair))
	if err != nil {
		return err
	}
	defer store.Close()
	channel, err := recoverChannel(store)
	if err != nil {
		return fmt.Errorf("recovery: %w", err)
	}
	last, err := channel.Msgs.LastSequence()
	if err != nil {
		return err
	}
	for seq := uint64(1); seq <= max(last, flushed.Load()); seq++ {
		switch m, err := channel.Msgs.Lookup(seq); {
		case err != nil:
			return fmt.Errorf("message %d is unreadable: %w", seq, err)
		case m == nil:
			return fmt.Errorf("message %d is lost", seq)
		case string(m.Data) != body(seq):
			return fmt.Errorf("message %d has the body of another", seq)
		}
	}
	for seq := last + 1; ctx.Err() == nil; seq++ {
		if err := errors.Join(add(channel.Msgs.Store, seq), channel.Msgs.Flush()); err != nil {
			return err
		}
		flushed.Store(seq)
		note(nil)
		time.Sleep(200 * time.Millisecond)
	}
	return ctx.Err()
}

func recoverChannel(store stores.Store) (*stores.Channel, error) {
	state, err := store.Recover()
	if err == nil && state == nil {
		err = store.Init(&spb.ServerInfo{ClusterID: "test"})
	}
	if err != nil {
		return nil, err
	}
	if state != nil && state.Channels["orders"] != nil {
		return state.Channels["orders"].Channel, nil
	}
	// The store does not sync the headers of its new files, and never opens again if a power failure takes one.
	defer syscall.Sync()
	return store.CreateChannel("orders")
}

// add stores a message. It does not name the message's type, since that has moved to another module between releases.
func add[M any](store func(*M) (uint64, error), seq uint64) error {
	m := new(M)
	fields := reflect.ValueOf(m).Elem()
	fields.FieldByName("Sequence").SetUint(seq)
	fields.FieldByName("Timestamp").SetInt(time.Now().UnixNano())
	fields.FieldByName("Data").SetBytes([]byte(body(seq)))
	_, err := store(m)
	return err
}

func body(seq uint64) string { return fmt.Sprintf("%0100d", seq) }
