//go:build ignore

// Package serf tests the snapshots of hashicorp/serf.
package serf

import (
	"context"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/serf/serf"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
)

// TestEvents checks a promise of snapshots: a member that is restarted in good order does not deliver old events again.
// Two members send events during the storm and for a minute after it. Then each is restarted in turn.
func TestEvents(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.SetDisks(disk.Options{Personality: disk.Ext4Ordered})
		var quiet atomic.Bool
		var nodes []*sim.Node
		for _, names := range [][2]string{{"a", "b"}, {"b", "a"}} {
			var delivered sync.Map
			deliver := func(event string) {
				if _, again := delivered.LoadOrStore(event, true); again && quiet.Load() {
					w.Errorf("an event comes again after a clean restart: %s on %s", event, names[0])
				}
			}
			nodes = append(nodes, w.Node(names[0], func(ctx context.Context, _ *sim.Node) error {
				for ctx.Err() == nil {
					if err := member(ctx, names[0], names[1], &quiet, deliver); err != nil {
						w.Log(err)
						time.Sleep(time.Second)
					}
				}
				return nil
			}))
		}
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
		w.Heal()
		w.Run(time.Minute)
		quiet.Store(true)
		for _, n := range nodes {
			w.Run(5 * time.Second)
			n.Stop()
			w.Run(2 * time.Second)
			n.Restart()
		}
		w.Run(5 * time.Second)
	})
}

// member runs until the context ends. It joins its peer whenever it is alone, and sends events unless all is quiet.
func member(ctx context.Context, name, peer string, quiet *atomic.Bool, deliver func(string)) error {
	own, err := net.LookupHost(name)
	if err != nil {
		return err
	}
	events := make(chan serf.Event, 1024)
	c := serf.DefaultConfig()
	c.NodeName, c.EventCh, c.SnapshotPath, c.MemberlistConfig.BindAddr = name, events, "snapshot", own[0]
	s, err := serf.Create(c)
	if err != nil {
		return err
	}
	defer s.Shutdown()
	for tick := time.Tick(2 * time.Second); ; {
		select {
		case <-ctx.Done():
			return nil
		case <-s.ShutdownCh():
			return fmt.Errorf("%s has shut itself down", name)
		case e := <-events:
			if e, ok := e.(serf.UserEvent); ok {
				deliver(e.Name)
			}
		case now := <-tick:
			if s.Memberlist().NumMembers() == 1 {
				s.Join([]string{peer}, false) // the next tick tries again
			}
			if !quiet.Load() {
				s.UserEvent(fmt.Sprintf("%s-%d", name, now.UnixNano()), nil, false)
			}
		}
	}
}
