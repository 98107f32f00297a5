package main

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/shared"
	"github.com/terrella-go/terrella/examples/internal/web"
	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// TestMembers: in the end all servers have the same list. Who has joined is on it, and who has left is not.
//
// With GOSSIP_BUG=1 the servers take the later one of two lists that have both changed.
func TestMembers(t *testing.T) { sim.Test(t, world(os.Getenv("GOSSIP_BUG") != "")) }

// TestFix runs one world of TestMembers on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestMembers", "GOSSIP_BUG=1") }

// TestLastWins is TestMembers with the mistake. Its worlds have to find it.
func TestLastWins(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 300}.Test(t, world(true))
}

var servers = []string{"a", "b", "c"}

// A change is what the client asks a server for: that somebody joins, or that the member who has joined first leaves.
type change struct{ Do, At string }

var anyChange = rapid.Custom(func(t *rapid.T) change {
	return change{
		Do: rapid.SampledFrom([]string{"join", "join", "leave"}).Draw(t, "do"),
		At: rapid.SampledFrom(servers).Draw(t, "at"),
	}
})

func world(lastWins bool) func(*sim.World) {
	return func(w *sim.World) {
		for _, name := range servers {
			others := slices.DeleteFunc(slices.Clone(servers), func(s string) bool { return s == name })
			w.Program(name, main, "-name="+name, "-listen=:80", "-peers=http://"+strings.Join(others, ",http://"),
				fmt.Sprint("-last-wins=", lastWins))
		}
		var joined, left shared.Value[[]string] // as confirmed
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for i := 0; ctx.Err() == nil; i++ {
				c := sim.Draw(w, anyChange, "change")
				switch member := fmt.Sprint("web", i); {
				case c.Do == "join":
					if _, err := ask(ctx, http.MethodPut, "http://"+c.At+"/members/"+member); err == nil {
						joined.Set(append(joined.Get(), member))
					}
				case len(joined.Get()) > 0:
					member = joined.Get()[0]
					joined.Set(joined.Get()[1:]) // without an answer nobody knows whether it has left
					if _, err := ask(ctx, http.MethodDelete, "http://"+c.At+"/members/"+member); err == nil {
						left.Set(append(left.Get(), member))
					}
				}
				time.Sleep(500 * time.Millisecond)
			}
		})
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		var seen shared.Value[map[string]string]
		w.Node("balancer", func(ctx context.Context, _ *sim.Node) error {
			lists := make(map[string]string)
			for ctx.Err() == nil {
				for _, name := range servers {
					if list, err := ask(ctx, http.MethodGet, "http://"+name+"/members"); err == nil {
						lists[name] = list
						seen.Set(maps.Clone(lists))
					}
				}
				time.Sleep(time.Second)
			}
			return nil
		})
		w.Eventually(time.Minute, "all servers know the members", func() error {
			return compare(seen.Get(), joined.Get(), left.Get())
		})
	}
}

func compare(lists map[string]string, joined, left []string) error {
	for _, name := range servers {
		members := strings.Fields(lists[name])
		for _, m := range joined {
			if !slices.Contains(members, m) {
				return fmt.Errorf("%s has joined, and is not on the list of %s", m, name)
			}
		}
		for _, m := range left {
			if slices.Contains(members, m) {
				return fmt.Errorf("%s has left, and is on the list of %s", m, name)
			}
		}
		if lists[name] != lists[servers[0]] {
			return fmt.Errorf("%s and %s have different lists", servers[0], name)
		}
	}
	return nil
}

func ask(ctx context.Context, method, url string) (string, error) {
	return web.Ask(ctx, 2*time.Second, method, url, "")
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	addresses := loopback.Addresses(t, 2)
	urls := loopback.URLs(addresses)
	for i, address := range addresses {
		loopback.Start(t, run, "-name="+servers[i], "-listen="+address, "-peers="+urls[1-i],
			"-data="+filepath.Join(t.TempDir(), "members"))
	}
	for i, url := range urls {
		loopback.Await(t, func() bool {
			_, err := ask(t.Context(), http.MethodPut, fmt.Sprint(url, "/members/web", i))
			return err == nil
		})
	}
	for _, url := range urls {
		loopback.Await(t, func() bool {
			list, err := ask(t.Context(), http.MethodGet, url+"/members")
			return err == nil && list == "web0\nweb1"
		})
	}
}

// symptom is the failure that TestLastWins expects.
const symptom = `^all servers know the members: .* has (joined, and is not|left, and is) on the list`
