package etcdraft

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/sim"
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
	sim.Config{Planted: true, Runs: 3000}.Test(t, world(raft.ReadOnlyLeaseBased))
}

type (
	op     = checker.Op[int]
	result = checker.OpResult[int]
)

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
		var h checker.History[op, result]
		for i := range 3 {
			w.Client(func(ctx context.Context, _ *sim.Node) {
				for n, server := 1, i; ctx.Err() == nil; n++ {
					in := op{Kind: checker.Read}
					if n%2 == 0 {
						in = op{Kind: checker.Write, Value: 10*n + i}
					}
					if _, err := h.Do(i, in, func() (result, error) { return ask(hosts[server], in) }); err != nil {
						server = (server + 1) % len(hosts)
					}
					time.Sleep(200 * time.Millisecond)
				}
			})
		}
		w.Run(20 * time.Second)
		w.Heal()
		checker.Linearizable(w, checker.Register(0), &h)
	}
}

// ask has one server carry out an operation, within a second.
func ask(host string, in op) (out result, err error) {
	url := "http://" + host
	if in.Kind == checker.Write {
		url += fmt.Sprint("?value=", in.Value)
	}
	resp, err := (&http.Client{Timeout: time.Second}).Post(url, "", nil)
	if err != nil {
		return out, err
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusMisdirectedRequest {
		return out, checker.Failed(errors.New("not the leader"))
	}
	_, err = fmt.Fscan(resp.Body, &out.Value)
	return out, err
}
