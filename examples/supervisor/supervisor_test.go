package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/shared"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// TestSupervisor: there is a flood on the Elbe, and the board says so, whatever happens to the gauge on the Oder.
//
// With SUPERVISOR_BUG=1 a worker fails when its gauge does not answer.
func TestSupervisor(t *testing.T) { sim.Test(t, world(os.Getenv("SUPERVISOR_BUG") != "")) }

// TestFix runs one world of TestSupervisor on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestSupervisor", "SUPERVISOR_BUG=1") }

// TestNeighbours is TestSupervisor with the mistake. Its worlds have to find it.
func TestNeighbours(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 300}.Test(t, world(true))
}

func world(crash bool) func(*sim.World) {
	return func(w *sim.World) {
		if err := w.Net().SetLinks(simnet.Link{Latency: simnet.Constant(10 * time.Millisecond)}); err != nil {
			w.Fatal(err)
		}
		w.Node("elbe", gauge(700))
		oder := w.Node("oder", gauge(300))
		w.Program("board", main, "-listen=:80", "-mark=500", fmt.Sprint("-crash=", crash),
			"elbe=http://elbe", "oder=http://oder")
		var board shared.Value[string]
		w.Node("citizen", func(ctx context.Context, _ *sim.Node) error {
			for ctx.Err() == nil {
				board.Set(ask(ctx, "http://board"))
				time.Sleep(200 * time.Millisecond)
			}
			return nil
		})
		w.Invariant("the flood is on the board", func() error {
			if answer := board.Get(); w.Elapsed() > 10*time.Second && !strings.Contains(answer, "elbe: 700, flood") {
				return fmt.Errorf("the board says %q", answer)
			}
			return nil
		})
		w.Inject(sim.Storm{Nodes: []*sim.Node{oder}})
		w.Run(30 * time.Second)
		w.Heal()
		w.Eventually(time.Minute, "the Oder is watched again", func() error {
			if answer := board.Get(); !strings.Contains(answer, "oder: 300") {
				return fmt.Errorf("the board says %q", answer)
			}
			return nil
		})
	}
}

// gauge returns a machine that measures a level.
func gauge(level int) func(context.Context, *sim.Node) error {
	return func(ctx context.Context, _ *sim.Node) error {
		s := &http.Server{Addr: ":80", Handler: measure(level)}
		context.AfterFunc(ctx, func() { s.Close() })
		if err := s.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
			return err
		}
		return nil
	}
}

func measure(level int) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, level) })
}

// ask returns the answer, or why there is none.
func ask(ctx context.Context, url string) string {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err.Error()
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return err.Error()
	}
	return string(body)
}

// TestTree: a child that fails is started again. If it goes on failing, all are stopped.
func TestTree(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		ended := make(chan bool)
		w.Node("a", func(ctx context.Context, _ *sim.Node) error {
			starts, idle := 0, 0
			err := supervise(ctx,
				child{"idle", func(ctx context.Context) error {
					idle++
					<-ctx.Done()
					idle--
					return nil
				}},
				child{"broken", func(context.Context) error {
					starts++
					panic("broken")
				}})
			if err == nil || starts != 1+most || idle != 0 {
				w.Errorf("%d starts, and %d children are left: %v", starts, idle, err)
			}
			close(ended)
			return nil
		})
		<-ended
	})
}

// The same program on this machine's own loopback.
func TestForReal(t *testing.T) {
	elbe := httptest.NewServer(measure(700))
	t.Cleanup(elbe.Close)
	oder := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	t.Cleanup(oder.Close)
	address := loopback.Addresses(t, 1)[0]
	loopback.Start(t, run, "-listen="+address, "elbe="+elbe.URL, "oder="+oder.URL)
	loopback.Await(t, func() bool { return ask(t.Context(), "http://"+address) == "elbe: 700, flood\noder: no answer\n" })
}

// symptom is the failure that TestNeighbours expects.
const symptom = `^the flood is on the board: |^node board: its process ended with exit code 1`
