package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// TestNames: whoever asks is told the same owner of a name.
//
// With PAXOS_BUG=1 the servers forget what they have promised when they start again.
func TestNames(t *testing.T) { sim.Test(t, world(os.Getenv("PAXOS_BUG") != "")) }

// TestForgottenPromise is TestNames with the mistake. Its worlds have to find it.
func TestForgottenPromise(t *testing.T) {
	sim.Config{Planted: true, Runs: 1000, Seed: 1}.Test(t, world(true))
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
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodPut, server+"/names/"+name, strings.NewReader(owner))
	if err != nil {
		return "", err
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = errors.New(resp.Status)
	}
	return string(body), err
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	var peers []string
	for range 3 {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		peers = append(peers, "http://"+l.Addr().String())
		l.Close()
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, len(peers))
	for i, peer := range peers {
		args := []string{"-listen=" + strings.TrimPrefix(peer, "http://"), "-data=" + filepath.Join(t.TempDir(), "log"),
			"-peers=" + strings.Join(peers, ","), fmt.Sprint("-number=", i)}
		go func() { ended <- run(ctx, args) }()
	}
	for i, peer := range peers {
		for {
			owner, err := take(ctx, peer, "terrella", fmt.Sprint("client", i))
			if err == nil && owner != "client0" {
				t.Errorf("%s says that the name belongs to %s", peer, owner)
			}
			if err == nil {
				break
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	cancel()
	for range peers {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}
