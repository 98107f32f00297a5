package etcdraft

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/web"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
	"go.etcd.io/raft/v3"
)

// TestQuorumReads: reads are linearizable if the leader asks a majority before each.
//
// With LEASE_READS=1 the leader trusts its lease instead.
func TestQuorumReads(t *testing.T) {
	reads := raft.ReadOnlySafe
	if os.Getenv("LEASE_READS") != "" {
		reads = raft.ReadOnlyLeaseBased
	}
	sim.Test(t, world(reads))
}

// TestFix runs one world of TestQuorumReads on both forms. Only the one with leases may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestQuorumReads", "LEASE_READS=1") }

// TestLeaseReads: a leader that trusts its lease returns an old value after it has stood still. The
// documentation of raft.ReadOnlyLeaseBased warns of that. The default storm has to find it.
func TestLeaseReads(t *testing.T) {
	sim.Config{Planted: true, Expect: `^(stale read|lost write): `, Runs: 3000}.Test(t, world(raft.ReadOnlyLeaseBased))
}

func world(reads raft.ReadOnlyOption) func(*sim.World) {
	return func(w *sim.World) {
		for _, host := range hosts {
			w.Node(host, func(ctx context.Context, _ *sim.Node) error {
				if err := serve(ctx, host, reads); err != nil {
					fmt.Fprintln(os.Stderr, err)
					os.Exit(1)
				}
				return nil
			})
		}
		w.Inject(sim.Storm{})
		workload.Run(w, workload.System[string]{
			Servers: hosts, Clients: 1, MaxValue: 16, Timeout: time.Second, Duration: 20 * time.Second,
			Connect: func(_ context.Context, _ *sim.Node, host string) (string, error) { return host, nil },
		}, workload.Register[string]{
			Read: func(ctx context.Context, host, key string) (string, error) { return ask(ctx, host, key, "") },
			Write: func(ctx context.Context, host, key, value string) error {
				_, err := ask(ctx, host, key, value)
				return err
			},
		})
	}
}

// ask has a server write a value, or read one if it is empty. If that server does not lead, it asks the others.
func ask(ctx context.Context, first, key, value string) (answer string, err error) {
	for _, host := range append([]string{first}, hosts...) {
		url := fmt.Sprintf("http://%s?key=%s&value=%s", host, key, value)
		if answer, err = web.Ask(ctx, time.Second, http.MethodPost, url, ""); answer != notLeader {
			return answer, err
		}
	}
	return "", checker.Failed(err)
}
