package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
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
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// TestCommands: each command that a station has taken is carried out once.
//
// With SOLAR_BUG=1 the stations trust that no command comes again after ten minutes.
func TestCommands(t *testing.T) {
	sim.Config{Runs: planted.Worlds()}.Test(t, world(os.Getenv("SOLAR_BUG") != ""))
}

// TestFix runs one world of TestCommands on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestCommands", "SOLAR_BUG=1") }

// TestForgotten is TestCommands with the mistake. Its worlds have to find it.
func TestForgotten(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 300}.Test(t, world(true))
}

// distances are how long light takes from Earth, at most.
var distances = map[string]time.Duration{
	"moon":    1300 * time.Millisecond,
	"mars":    22 * time.Minute,
	"neptune": 4*time.Hour + 20*time.Minute,
}

func world(forget bool) func(*sim.World) {
	return func(w *sim.World) {
		stations := []string{"moon", "mars", "neptune"}
		for _, name := range append([]string{"earth"}, stations...) {
			w.Program(name, main, "-listen=:80", fmt.Sprint("-forget=", forget))
		}
		for _, name := range stations {
			link := simnet.Link{Latency: simnet.Constant(distances[name])}
			if err := errors.Join(w.Net().SetLink("earth", name, link), w.Net().SetLink(name, "earth", link)); err != nil {
				w.Fatal(err)
			}
		}
		const day = 24 * time.Hour
		var begun shared.Value[int]
		var taken shared.Value[[]int]
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for ctx.Err() == nil {
				station := sim.Draw(w, rapid.SampledFrom(stations), "command to")
				turn := begun.Get() + 1
				begun.Set(turn)
				url, text := "http://earth/commands/"+station+":4000", fmt.Sprint("turn ", turn)
				if _, err := ask(ctx, http.MethodPost, url, text); err == nil {
					taken.Set(append(taken.Get(), turn))
				}
				time.Sleep(3 * time.Hour)
			}
		})
		// In three days there is time for faults that are rarer than elsewhere. Light does not get slower.
		w.Inject(sim.Storm{Every: time.Hour, Length: 5 * time.Minute, Without: []string{"slow-link"}})
		w.Run(3 * day)
		w.Heal()
		var seen shared.Value[map[string]string]
		w.Node("inspector", func(ctx context.Context, _ *sim.Node) error {
			done := make(map[string]string)
			for ctx.Err() == nil {
				for _, station := range stations {
					if list, err := ask(ctx, http.MethodGet, "http://"+station+"/done", ""); err == nil {
						done[station] = list
						seen.Set(maps.Clone(done))
					}
				}
				time.Sleep(time.Hour)
			}
			return nil
		})
		w.Eventually(5*day, "each command is carried out once", func() error {
			done, begun, taken := seen.Get(), begun.Get(), taken.Get()
			all := done["moon"] + done["mars"] + done["neptune"]
			for turn := 1; turn <= begun; turn++ {
				n := strings.Count(all, fmt.Sprintf("%q", fmt.Sprint("turn ", turn)))
				if n > 1 || n == 0 && slices.Contains(taken, turn) {
					return fmt.Errorf("command %d was carried out %d times", turn, n)
				}
			}
			return nil
		})
	}
}

func ask(ctx context.Context, method, url, body string) (string, error) {
	return web.Ask(ctx, 2*time.Second, method, url, body)
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	ctx, crews := t.Context(), loopback.Addresses(t, 2)
	var sockets []net.PacketConn
	for range crews {
		p, err := net.ListenPacket("udp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		sockets = append(sockets, p)
	}
	for i, p := range sockets {
		p.Close()
		loopback.Start(t, run, "-listen="+crews[i], "-radio="+p.LocalAddr().String(),
			"-data="+filepath.Join(t.TempDir(), "commands"))
	}
	for _, crew := range crews { // both are there
		loopback.Await(t, func() bool {
			_, err := ask(ctx, http.MethodGet, "http://"+crew+"/done", "")
			return err == nil
		})
	}
	radio := sockets[1].LocalAddr().String()
	if _, err := ask(ctx, http.MethodPost, "http://"+crews[0]+"/commands/"+radio, "turn 7"); err != nil {
		t.Fatal(err)
	}
	loopback.Await(t, func() bool {
		done, err := ask(ctx, http.MethodGet, "http://"+crews[1]+"/done", "")
		return err == nil && strings.HasSuffix(done, `"turn 7"`)
	})
}

// symptom is the failure that TestForgotten expects.
const symptom = `^each command is carried out once: .* was carried out ([2-9]|\d\d+) times`
