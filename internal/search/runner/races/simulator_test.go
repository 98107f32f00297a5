//go:build linux

package races_test

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/disk"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
)

// The race detector does not know that a world runs one goroutine at a time. These tests call the
// simulator from goroutines that share nothing else, so each race that it reports is the
// simulator's own. The detector fails the test. Without it they show only that the calls neither
// panic nor hang.

// worlds is how many worlds each test has. The flag -sim.runs asks for more.
const worlds = 400

// calls are things that are safe to do at the same time, by name. Their results don't matter.
type calls map[string]func()

// overlap runs a few of the calls at once, and waits. It chooses few, because the locks of one call
// can hide the race of two others from the detector. Half of the worlds repeat one call.
func overlap(w *sim.World, all calls) {
	r, names := w.Rand("calls"), slices.Sorted(maps.Keys(all))
	same, name := r.IntN(2) == 0, ""
	var wg sync.WaitGroup
	for i := range 2 + r.IntN(2) {
		if i == 0 || !same {
			name = names[r.IntN(len(names))]
		}
		w.Log("calling", name)
		wg.Go(all[name])
	}
	wg.Wait()
}

func idle(ctx context.Context, _ *sim.Node) error {
	<-ctx.Done()
	return errors.New("stopped")
}

func TestWorldHasNoRaces(t *testing.T) {
	sim.Config{Runs: worlds}.Test(t, func(w *sim.World) {
		a, b := w.Node("a", idle), w.Node("b", idle)
		first := sim.Where("first", func(n *sim.Node) bool { return n == a })
		storm := sim.Storm{Every: 10 * time.Millisecond, Length: 10 * time.Millisecond, Duration: time.Second / 20}
		var history checker.History[checker.Op[int], checker.OpResult[int]]
		var clients atomic.Int64
		record := func() {
			history.Do(int(clients.Add(1)), checker.Op[int]{Kind: checker.Read}, func() (checker.OpResult[int], error) {
				time.Sleep(time.Millisecond)
				return checker.OpResult[int]{}, nil
			})
		}
		overlap(w, calls{
			"Client":     func() { w.Client(func(context.Context, *sim.Node) { w.Log("a client") }) },
			"Decode":     func() { w.Decode(func([]byte) (string, bool) { return "", false }) },
			"Draw":       func() { sim.Draw(w, rapid.Int(), "number") },
			"Eventually": func() { w.Eventually(time.Second, "true", func() error { return nil }) },
			"Expose":     func() { a.Expose(func() any { return 1 }) },
			"Heal":       w.Heal,
			"HealSome":   func() { w.HealSome() },
			"Invariant":  func() { w.Invariant("true", func() error { return nil }) },
			"Log":        func() { w.Log(w.Elapsed(), w.Failed(), a.Incarnation(), a.Running()) },
			"Run":        func() { w.Run(time.Millisecond) },
			"SetDisks":   func() { w.SetDisks(disk.Options{}) },
			"Version":    func() { w.Version("next", idle) },
			"T.Cleanup":  func() { w.T().Cleanup(func() {}) },
			"T.Log":      func() { t.Log("a line") },
			"T.TempDir":  func() { t.TempDir() },

			"plan":  func() { w.Inject(sim.Plan{"pause b at 1ms for 1ms", "partition a | b at 1ms for 1ms"}) },
			"role":  func() { w.Inject(first, sim.Plan{"crash @first at 1ms for 1ms"}) },
			"storm": func() { w.Inject(storm) },
			"prop":  func() { prop.Sometimes(prop.Fault("point"), "fired") },

			"record": record,
			"check":  func() { checker.Linearizable(w, checker.KeyValue[int](), &history) },

			"Crash":   a.Crash,
			"Kill":    a.Kill,
			"Restart": a.Restart,
			"Stop a":  a.Stop,
			"Stop b":  b.Stop,
			"Pause":   func() { a.Pause(); a.Resume() },
			"Upgrade": func() { b.Upgrade(idle) },

			"Clock":    func() { a.Clock().Jump(time.Second)(); a.Clock().Drift(10)(); a.Clock().Now() },
			"Disk":     func() { disk.WriteFile(a.Disk(), "file", []byte("data"), 0o644) },
			"Net":      func() { w.Net().SetLinks(simnet.LAN); w.Net().Stats() },
			"Dial":     func() { a.Net().Dial("tcp", "b:80") },
			"net.Dial": func() { net.Dial("tcp", "b:80") },
		})
		time.Sleep(100 * time.Millisecond) // for the faults
	})
}
