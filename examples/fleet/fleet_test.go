package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/shared"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// TestFleet: in the end all devices have the same software, and none that is older than what was confirmed.
//
// With FLEET_BUG=1 the master leaves devices alone that have newer software than it has.
func TestFleet(t *testing.T) {
	sim.Config{Runs: planted.Worlds()}.Test(t, world(os.Getenv("FLEET_BUG") != ""))
}

// TestFix runs one world of TestFleet on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestFleet", "FLEET_BUG=1") }

// TestHalfUpdated is TestFleet with the mistake. Its worlds have to find it.
func TestHalfUpdated(t *testing.T) {
	if testing.Short() {
		t.Skip("long: searches for a rare bug")
	}
	sim.Config{Planted: true, Expect: symptom, Runs: 1000}.Test(t, world(true))
}

// buses are what the devices are connected by: Ethernet at 10 Mbit/s, CAN at 125 kbit/s, and a serial line at 9,600
// bit/s.
var buses = []struct {
	device string
	simnet.Link
}{
	{"a", simnet.Link{Latency: simnet.Constant(time.Millisecond), Bandwidth: 1_250_000}},
	{"b", simnet.Link{Latency: simnet.Constant(time.Millisecond), Bandwidth: 1_250_000}},
	{"c", simnet.Link{Latency: simnet.Constant(5 * time.Millisecond), Bandwidth: 10_000}},
	{"d", simnet.Link{Latency: simnet.Constant(20 * time.Millisecond), Bandwidth: 960}},
	{"e", simnet.Link{Latency: simnet.Constant(20 * time.Millisecond), Bandwidth: 960}},
}

func world(leave bool) func(*sim.World) {
	return func(w *sim.World) {
		var devices []string
		for i, bus := range buses {
			w.Program(bus.device, main, "-listen=:80", "-devices=http://a,http://b,http://c,http://d,http://e",
				fmt.Sprint("-place=", i), fmt.Sprint("-leave=", leave))
			for _, other := range devices {
				err := errors.Join(w.Net().SetLink(bus.device, other, bus.Link), w.Net().SetLink(other, bus.device, bus.Link))
				if err != nil {
					w.Fatal(err)
				}
			}
			devices = append(devices, bus.device)
		}
		var confirmed shared.Value[int]
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for version := 1; ctx.Err() == nil; version++ {
				if _, err := do(ctx, time.Minute, http.MethodPut, "http://a/update", release(version)); err == nil {
					confirmed.Set(version)
				}
				time.Sleep(5 * time.Second)
			}
		})
		w.Inject(sim.Storm{})
		w.Run(time.Minute)
		w.Heal()
		var seen shared.Value[map[string]software]
		w.Node("inspector", func(ctx context.Context, _ *sim.Node) error {
			found := make(map[string]software)
			for ctx.Err() == nil {
				for _, device := range devices {
					if s, err := do(ctx, transfer, http.MethodGet, "http://"+device+"/software", nil); err == nil {
						found[device] = s
						seen.Set(maps.Clone(found))
					}
				}
				time.Sleep(time.Second)
			}
			return nil
		})
		w.Eventually(5*time.Minute, "all devices have the same software", func() error {
			found, confirmed := seen.Get(), confirmed.Get()
			newest := found["a"].version()
			for _, device := range devices {
				switch s := found[device]; {
				case newest < confirmed || s.version() != newest:
					return fmt.Errorf("version %d was confirmed, a has version %d, and %s has version %d",
						confirmed, newest, device, s.version())
				case newest > 0 && !bytes.Equal(s, release(newest)):
					return fmt.Errorf("the software of %s is damaged", device)
				}
			}
			return nil
		})
	}
}

// release returns the software of a version.
func release(version int) software {
	return software(fmt.Sprintln(version) + strings.Repeat("x", 1000))
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	addresses := loopback.Addresses(t, 3)
	devices := loopback.URLs(addresses)
	for i, address := range addresses {
		loopback.Start(t, run, "-listen="+address, "-devices="+strings.Join(devices, ","),
			fmt.Sprint("-place=", i), "-software="+filepath.Join(t.TempDir(), "software"))
	}
	loopback.Await(t, func() bool {
		_, err := do(t.Context(), time.Minute, http.MethodPut, devices[0]+"/update", software("7\nimage"))
		return err == nil
	})
	for _, device := range devices {
		loopback.Await(t, func() bool {
			s, err := do(t.Context(), patience, http.MethodGet, device+"/software", nil)
			return err == nil && string(s) == "7\nimage"
		})
	}
}

// symptom is the failure that TestHalfUpdated expects.
const symptom = `^all devices have the same software: .*: version \d+ was confirmed, a has version `
