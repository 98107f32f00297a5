// Package gossip tests hashicorp/memberlist with its default transport.
package gossip

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/terrella-go/terrella/sim"
)

var names = []string{"a", "b", "c", "d", "e"}

// TestMembers: after a storm each member knows each other. With MOVED=1 in the environment, members keep memberlist's own
// setting, with which one that returns at another address may stay unknown.
func TestMembers(t *testing.T) {
	reclaim := time.Second
	if os.Getenv("MOVED") != "" {
		reclaim = memberlist.DefaultLANConfig().DeadNodeReclaimTime
	}
	sim.Test(t, func(w *sim.World) {
		var lists sync.Map // by name
		for _, name := range names {
			w.Node(name, func(ctx context.Context, n *sim.Node) error {
				lists.Delete(name)
				config := memberlist.DefaultLANConfig()
				config.Name, config.LogOutput = name, io.Discard
				config.DeadNodeReclaimTime = reclaim
				list, err := memberlist.Create(config)
				if err != nil {
					return err
				}
				lists.Store(name, list)
				return keepJoining(ctx, list)
			})
		}
		w.Inject(sim.Storm{})
		w.Run(time.Minute)
		w.Heal()
		w.Eventually(2*time.Minute, "all know all", func() error {
			for _, name := range names {
				list, runs := lists.Load(name)
				if !runs {
					return fmt.Errorf("%s does not run", name)
				}
				known := map[string]bool{}
				for _, m := range list.(*memberlist.Memberlist).Members() {
					known[m.Name] = true
				}
				if len(known) != len(names) {
					return fmt.Errorf("%s knows %v", name, slices.Sorted(maps.Keys(known)))
				}
			}
			return nil
		})
	})
}

// keepJoining tells the others of a member whenever it misses some of them: a member that has been away for long is
// forgotten.
func keepJoining(ctx context.Context, list *memberlist.Memberlist) error {
	for ctx.Err() == nil {
		if list.NumMembers() < len(names) {
			_, _ = list.Join(names)
		}
		select {
		case <-ctx.Done():
		case <-time.After(5 * time.Second):
		}
	}
	return list.Shutdown()
}
