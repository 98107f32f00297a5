package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/shared"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// TestVisitors: the desk counts each visitor once and nobody else, and a quiet minute costs nothing.
//
// With FALLACIES_BUG=1 to 8 the doors and the desk believe one of the fallacies.
func TestVisitors(t *testing.T) {
	believe, _ := strconv.Atoi(os.Getenv("FALLACIES_BUG"))
	sim.Test(t, world(believe))
}

// TestFix runs one world of TestVisitors with and without each mistake. Only the first may fail.
func TestFix(t *testing.T) {
	for i := range 8 {
		planted.Compare(t, "TestVisitors", fmt.Sprint("FALLACIES_BUG=", 1+i))
	}
}

// TestFallacies is TestVisitors with each of the eight mistakes. Its worlds have to find them.
func TestFallacies(t *testing.T) {
	if testing.Short() {
		t.Skip("long: searches for eight bugs")
	}
	for i, fallacy := range []string{
		"The network is reliable", "Latency is zero", "Bandwidth is infinite", "The network is secure",
		"Topology doesn't change", "There is one administrator", "Transport cost is zero", "The network is homogeneous",
	} {
		config := sim.Config{Planted: true, Expect: symptom(1 + i), Runs: 300}
		t.Run(fallacy, func(t *testing.T) { config.Test(t, world(1+i)) })
	}
}

func world(believe int) func(*sim.World) {
	return func(w *sim.World) {
		doors := []string{"north", "south"}
		w.Program("desk", main, "-listen=:80", fmt.Sprint("-believe=", believe), "desk")
		for _, name := range doors {
			w.Program(name, main, "-desk=desk:80", "-name="+name, fmt.Sprint("-believe=", believe), "door")
		}
		// The south door is far away.
		far := simnet.Link{Latency: simnet.Constant(250 * time.Millisecond), Bandwidth: 2000}
		if err := errors.Join(w.Net().SetLink("south", "desk", far), w.Net().SetLink("desk", "south", far)); err != nil {
			w.Fatal(err)
		}
		w.Client(func(ctx context.Context, _ *sim.Node) {
			intruder := &door{desk: "desk", client: http.Client{Timeout: time.Second}}
			for ctx.Err() == nil {
				intruder.ask(ctx, http.MethodPost, "nobody")
				time.Sleep(time.Second)
			}
		})
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		var counted shared.Value[int]
		auditor := w.Node("auditor", func(ctx context.Context, _ *sim.Node) error {
			entrance := &door{desk: "desk", client: http.Client{Timeout: time.Second}}
			for ctx.Err() == nil {
				if text, err := entrance.ask(ctx, http.MethodGet, ""); err == nil {
					n := counted.Get()
					fmt.Sscan(text, &n)
					counted.Set(n)
				}
				time.Sleep(time.Second)
			}
			return nil
		})
		came := visitors * len(doors)
		w.Eventually(2*time.Minute, "each visitor is counted", func() error {
			if counted := counted.Get(); counted < came {
				return fmt.Errorf("%d visitors came, and %d were counted", came, counted)
			}
			return nil
		})
		time.Sleep(time.Minute)
		if counted := counted.Get(); counted > came {
			w.Errorf("%d visitors came, and %d were counted", came, counted)
		}
		auditor.Stop()
		before := w.Net().Stats().Sent.Packets
		time.Sleep(time.Minute)
		if sent := w.Net().Stats().Sent.Packets - before; sent > 100 {
			w.Errorf("%d packets were sent in a quiet minute", sent)
		}
	}
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	desk := loopback.Addresses(t, 1)[0]
	loopback.Start(t, run, "-data="+filepath.Join(t.TempDir(), "visitors"), "-listen="+desk, "desk")
	loopback.Start(t, run, "-data="+filepath.Join(t.TempDir(), "visitors"), "-desk="+desk, "door")
	loopback.Await(t, func() bool {
		text, err := (&door{desk: desk}).ask(t.Context(), http.MethodGet, "")
		return err == nil && text != "0"
	})
}

// symptom returns the failure that comes of believing a fallacy.
func symptom(believe int) string {
	switch believe {
	case 4:
		return `^40 visitors came, and \d+ were counted` // more than came
	case 7:
		return `^\d+ packets were sent in a quiet minute`
	}
	return `^each visitor is counted: .*: 40 visitors came, and \d+ were counted`
}
