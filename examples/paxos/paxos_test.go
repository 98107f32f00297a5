package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/web"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// TestNames: whoever asks is told the same owner of a name.
//
// With PAXOS_BUG=1 the servers forget what they have promised when they start again.
func TestNames(t *testing.T) {
	sim.Config{Runs: planted.Worlds()}.Test(t, world(os.Getenv("PAXOS_BUG") != ""))
}

// TestFix runs one world of TestNames on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestNames", "PAXOS_BUG=1") }

// TestForgottenPromise is TestNames with the mistake. Its worlds have to find it.
func TestForgottenPromise(t *testing.T) {
	if testing.Short() {
		t.Skip("long: searches for a rare bug")
	}
	sim.Config{Planted: true, Expect: `^a name has one owner: `, Runs: 5000}.Test(t, world(true))
}

func world(forget bool) func(*sim.World) {
	return func(w *sim.World) {
		if err := w.Net().SetLinks(simnet.Link{Latency: simnet.Uniform{Min: time.Millisecond, Max: 50 * time.Millisecond}}); err != nil {
			w.Fatal(err)
		}
		servers := []string{"a", "b", "c"}
		for i, name := range servers {
			w.Program(name, main, "-listen=:80", "-peers=http://a,http://b,http://c", fmt.Sprint("-number=", i), fmt.Sprint("-forget=", forget))
		}
		var mu sync.Mutex
		owners := make(map[string]string)
		var conflict error
		for _, server := range servers {
			w.Client(func(ctx context.Context, n *sim.Node) {
				for ctx.Err() == nil {
					mu.Lock()
					name := fmt.Sprint("name", len(owners)) // all want the next one
					mu.Unlock()
					owner, err := take(ctx, "http://"+server, name, n.Name())
					if err != nil {
						continue
					}
					mu.Lock()
					if known, ok := owners[name]; ok && known != owner {
						conflict = fmt.Errorf("%s belongs to %s, and %s is told that it belongs to %s", name, known, n.Name(), owner)
					}
					owners[name] = owner
					mu.Unlock()
				}
			})
		}
		w.Invariant("a name has one owner", func() error { return conflict })
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
	}
}

func take(ctx context.Context, server, name, owner string) (string, error) {
	return web.Ask(ctx, 2*time.Second, http.MethodPut, server+"/names/"+name, owner)
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	addresses := loopback.Addresses(t, 3)
	peers := loopback.URLs(addresses)
	for i, address := range addresses {
		loopback.Start(t, run, "-listen="+address, "-data="+filepath.Join(t.TempDir(), "log"),
			"-peers="+strings.Join(peers, ","), fmt.Sprint("-number=", i))
	}
	for i, peer := range peers {
		loopback.Await(t, func() bool {
			owner, err := take(t.Context(), peer, "terrella", fmt.Sprint("client", i))
			if err == nil && owner != "client0" {
				t.Errorf("%s says that the name belongs to %s", peer, owner)
			}
			return err == nil
		})
	}
}
