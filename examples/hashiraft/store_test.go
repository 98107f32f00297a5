package hashiraft

import (
	"context"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
	"github.com/terrella-go/terrella/sim/workload"
)

// A status is what a server exposes. The HTML report shows each field as a band along the server's lane.
type status struct {
	Role raft.RaftState
	Term uint64
}

// TestStore checks that the store is linearizable, and that its replicas agree on leaders and on commands.
func TestStore(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		servers := []string{"a", "b", "c"}
		for _, name := range servers {
			w.Node(name, func(ctx context.Context, n *sim.Node) error {
				c := Config{Host: name, Servers: servers, Net: n.Net(), Disk: n.Disk()}
				c.TrailingLogs, c.ForgetVotes = allLogs, forgetVotes
				return ServeStore(ctx, c, func(r *raft.Raft) {
					n.Expose(func() any { return status{r.State(), r.CurrentTerm()} })
				})
			})
		}
		sim.Watch(w, func(n *sim.Node, s status) {
			prop.Monotonic("the term never goes back", "term", s.Term)
			if s.Role == raft.Leader {
				prop.Agree("one leader in each term", s.Term, n.Name())
			}
		})
		w.Inject(sim.Storm{Without: []string{"io-error", "disk-full"}}) // raft panics if it can't store its term
		workload.Run(w, workload.System[StoreClient]{
			Servers: servers,
			Connect: func(_ context.Context, _ *sim.Node, s string) (StoreClient, error) { return StoreClient{s}, nil },
		}, workload.Register[StoreClient]{
			Read:  func(ctx context.Context, c StoreClient, key string) (string, error) { return c.Get(ctx, key) },
			Write: func(ctx context.Context, c StoreClient, key, value string) error { return c.Put(ctx, key, value) },
		})
	})
}
