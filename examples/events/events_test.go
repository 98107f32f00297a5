package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/web"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// TestEvents: in the end the page says of each parcel what its driver has reported, and has the photo.
//
// With EVENTS_BUG=1 the log hands out events while earlier ones are still being written.
func TestEvents(t *testing.T) { sim.Test(t, world(os.Getenv("EVENTS_BUG") != "")) }

// TestFix runs one world of TestEvents on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestEvents", "EVENTS_BUG=1") }

// TestOvertaken is TestEvents with the mistake. Its worlds have to find it.
func TestOvertaken(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 300}.Test(t, world(true))
}

// A story is what a driver reports, with a photo of so many kilobytes.
type story struct {
	Kind  string
	Photo int
}

var anyStory = rapid.Custom(func(t *rapid.T) story {
	kind := rapid.SampledFrom([]string{"delivered", "missed"}).Draw(t, "kind")
	return story{kind, rapid.IntRange(1, 40).Draw(t, "photo")}
})

func world(eager bool) func(*sim.World) {
	return func(w *sim.World) {
		// A phone sends a large photo in half a second.
		latency := simnet.Uniform{Min: 5 * time.Millisecond, Max: 50 * time.Millisecond}
		if err := w.Net().SetLinks(simnet.Link{Latency: latency, Bandwidth: 80_000}); err != nil {
			w.Fatal(err)
		}
		w.Program("log", main, "-listen=:80", fmt.Sprint("-eager=", eager), "log")
		w.Program("page", main, "-listen=:80", "-log=http://log", "page")
		var mu sync.Mutex
		reported := make(map[string]story) // what the log has confirmed, by parcel
		for range 3 {
			w.Client(func(ctx context.Context, n *sim.Node) {
				for i := 0; ctx.Err() == nil; i++ {
					parcel, s := fmt.Sprint(n.Name(), "-", i), sim.Draw(w, anyStory, "report")
					if report(ctx, "http://log", parcel, s) == nil {
						mu.Lock()
						reported[parcel] = s
						mu.Unlock()
					}
					time.Sleep(500 * time.Millisecond)
				}
			})
		}
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		looks := make(chan error)
		w.Node("customer", func(ctx context.Context, _ *sim.Node) error {
			for {
				mu.Lock()
				err := look(ctx, "http://page", "http://log", reported)
				mu.Unlock()
				looks <- err
			}
		})
		w.Eventually(time.Minute, "the page says what was reported", func() error { return <-looks })
	}
}

func (s story) photo() []byte { return bytes.Repeat([]byte("p"), s.Photo<<10) }

func report(ctx context.Context, log, parcel string, s story) error {
	_, err := ask(ctx, http.MethodPost, fmt.Sprint(log, "/parcels/", parcel, "/", s.Kind), s.photo())
	return err
}

// look returns an error unless the page says what was reported, and the photos are there.
func look(ctx context.Context, page, log string, reported map[string]story) error {
	answer, err := ask(ctx, http.MethodGet, page+"/parcels", nil)
	if err != nil {
		return err
	}
	kinds, photos := make(map[string]string), make(map[string]string)
	for line := range strings.Lines(string(answer)) {
		if f := strings.Fields(line); len(f) == 3 {
			kinds[f[0]], photos[f[0]] = f[1], f[2]
		}
	}
	for parcel, s := range reported {
		if kinds[parcel] != s.Kind {
			return fmt.Errorf("%s was reported as %s, and the page says %q", parcel, s.Kind, kinds[parcel])
		}
	}
	for parcel, s := range reported {
		photo, err := ask(ctx, http.MethodGet, log+"/photos/"+photos[parcel], nil)
		if err != nil || !bytes.Equal(photo, s.photo()) {
			return fmt.Errorf("the photo of %s has %d bytes, %v", parcel, len(photo), err)
		}
	}
	return nil
}

func ask(ctx context.Context, method, url string, body []byte) ([]byte, error) {
	answer, err := web.Ask(ctx, 5*time.Second, method, url, string(body))
	return []byte(answer), err
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	addresses := loopback.Addresses(t, 2)
	log, page := "http://"+addresses[0], "http://"+addresses[1]
	loopback.Start(t, run, "-listen="+addresses[0], "-data="+t.TempDir(), "log")
	loopback.Start(t, run, "-listen="+addresses[1], "-log="+log, "page")
	delivered := story{"delivered", 40}
	loopback.Await(t, func() bool { return report(t.Context(), log, "7", delivered) == nil })
	loopback.Await(t, func() bool { return look(t.Context(), page, log, map[string]story{"7": delivered}) == nil })
}

// symptom is the failure that TestOvertaken expects.
const symptom = `^the page says what was reported: .* was reported as \w+, and the page says `
