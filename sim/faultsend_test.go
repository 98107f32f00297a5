//go:build linux

package sim_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
)

// A plannedFault is a fault of a generated plan. Times are whole seconds.
type plannedFault struct {
	kind, node string
	from, to   time.Duration
}

// amountsOfKinds are those of the kinds that need one.
var amountsOfKinds = map[string]string{
	"slow": "5x", "slow-disk": "1ms", "drift": "+200000ppm", "jump": "-1h", "strobe": "2s", "upgrade": "v2",
}

// drawOverlapping returns faults of processes, disks and clocks that overlap in any way.
func drawOverlapping() (list []plannedFault, plan sim.Plan) {
	kinds := slices.DeleteFunc(faults.Kinds(), func(k *faults.Kind) bool {
		return k.Setting || k.Layer == faults.Network || k.Layer.Apart() || k.Layer == faults.Point
	})
	rand.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	for range 2 + rand.IntN(7) {
		k := kinds[rand.IntN(5)] // few kinds, so that a kind meets itself
		f := plannedFault{kind: k.Name, node: []string{"a", "a", "b"}[rand.IntN(3)]}
		f.from = time.Duration(1+rand.IntN(5)) * time.Second
		f.to = f.from + time.Duration(1+rand.IntN(4))*time.Second
		if k.Victims == faults.Pair {
			f.node = "a b"
		}
		line := fmt.Sprintf("%s %s %s at %v", f.kind, f.node, amountsOfKinds[f.kind], f.from)
		if !k.Instant {
			line += fmt.Sprintf(" for %v", f.to-f.from)
		}
		list, plan = append(list, f), append(plan, strings.Join(strings.Fields(line), " "))
	}
	return list, plan
}

// A watchedNode counts the ticks of a timer, and listens.
type watchedNode struct {
	*sim.Node
	ticks atomic.Int64
	check chan func() // the process calls what it receives
}

func (n *watchedNode) boot(ctx context.Context, _ *sim.Node) error {
	l, err := net.Listen("tcp", ":80")
	if err != nil {
		return err
	}
	defer l.Close()
	for tick := time.Tick(250 * time.Millisecond); ; {
		select {
		case <-tick:
			n.ticks.Add(1)
		case f := <-n.check:
			f()
		case <-ctx.Done():
			return nil
		}
	}
}

// TestFaultsEndWhenTheyEnd lets faults overlap. Each holds for its time, whatever the others do.
// After the last one, or after Heal, nothing is left of them. TERRELLA_FAULT_PLANS asks for more plans.
func TestFaultsEndWhenTheyEnd(t *testing.T) {
	runs, err := strconv.Atoi(cmp.Or(os.Getenv("TERRELLA_FAULT_PLANS"), "300"))
	if err != nil {
		t.Fatal(err)
	}
	sim.Config{Runs: runs, ExactTime: true}.Test(t, func(w *sim.World) {
		w.SetDisks(disk.Options{})
		a, b := &watchedNode{check: make(chan func())}, &watchedNode{check: make(chan func())}
		a.Node, b.Node = w.Node("a", a.boot), w.Node("b", b.boot)
		w.Version("v2", func(ctx context.Context, n *sim.Node) error {
			return map[string]*watchedNode{"a": a, "b": b}[n.Name()].boot(ctx, n)
		})
		list, plan := drawOverlapping()
		w.Inject(plan)
		heals, until := rand.IntN(2) == 0, 10
		if heals {
			until = 1 + rand.IntN(8)
		}
		for second := range until {
			time.Sleep(time.Duration(second)*time.Second + 500*time.Millisecond - w.Elapsed())
			for _, n := range []*watchedNode{a, b} {
				if err := faultsHold(w, n.Node, list); err != nil {
					w.Fatalf("%q: node %s at %v: %v", plan, n.Name(), w.Elapsed(), err)
				}
			}
		}
		if heals {
			w.Heal()
			time.Sleep(time.Second)
		} else {
			time.Sleep(time.Minute) // a stop of a node that is paused begins late, and so ends late
		}
		for _, n := range []*watchedNode{a, b} {
			if err := nothingIsLeft(n, heals); err != nil {
				w.Fatalf("%q, healed %v after %d s: node %s: %v", plan, heals, until, n.Name(), err)
			}
		}
	})
}

// faultsHold checks that the disk and the clock of a node show the faults that are active, and no others.
func faultsHold(w *sim.World, n *sim.Node, list []plannedFault) error {
	now := w.Elapsed()
	count := func(ever bool, kinds ...string) (active int) {
		for _, f := range list {
			if f.node == n.Name() && slices.Contains(kinds, f.kind) && f.from < now && (ever || now < f.to) {
				active++
			}
		}
		return active
	}
	if count(true, "drift", "leap-second")+count(false, "strobe") == 0 {
		if want := time.Duration(count(false, "jump")) * -time.Hour; ahead(n) != want {
			return fmt.Errorf("the clock is ahead by %v, want %v", ahead(n), want)
		}
	}
	fails := count(false, "fsync-error", "io-error", "disk-full", "short-write", "read-only", "disk-gone") > 0
	if err := write(n.Disk(), fmt.Sprint(n.Name(), now), "text"); (err != nil) != fails {
		return fmt.Errorf("writing a file returns %v, and a fault is active: %v", err, fails)
	}
	if slow := w.Elapsed() > now; slow != (count(false, "slow-disk") > 0) && !fails {
		return fmt.Errorf("writing a file takes %v", w.Elapsed()-now)
	}
	return nil
}

func nothingIsLeft(n *watchedNode, healed bool) (err error) {
	incarnation, ticks, offset := n.Incarnation(), n.ticks.Load(), ahead(n.Node)
	time.Sleep(12 * time.Second)
	switch ticks = n.ticks.Load() - ticks; {
	case !n.Running() || n.Incarnation() != incarnation:
		return errors.New("it is down, or was started again")
	case ticks < 47 || ticks > 49:
		return fmt.Errorf("a timer ticks %d times instead of 48", ticks)
	case ahead(n.Node) != offset || healed && offset.Abs() > 128*time.Millisecond:
		return fmt.Errorf("the clock is ahead by %v, and then by %v", offset, ahead(n.Node))
	}
	done, other := make(chan struct{}), map[string]string{"a": "b:80", "b": "a:80"}[n.Name()]
	n.check <- func() {
		defer close(done)
		began := time.Now()
		if err = errors.Join(os.WriteFile("/tmp/new", nil, 0o644), write(n.Disk(), "file", "kept")); err != nil {
			return
		}
		if time.Since(began) > 0 {
			err = errors.New("the disk is slow")
		} else if conn, e := net.DialTimeout("tcp", other, time.Second); e != nil {
			err = e
		} else {
			conn.Close()
		}
	}
	if <-done; err != nil {
		return err
	}
	n.Crash()
	n.Restart()
	if got := content(n.Disk()); got != "kept" {
		return fmt.Errorf("after a power failure, a synced file holds %q", got)
	}
	return nil
}

func TestSlowOperationEndsWithItsFault(t *testing.T) {
	sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
		w.SetDisks(disk.Options{})
		n := w.Node("a", idle)
		w.Inject(sim.Plan{"slow-disk a 1h at 1s for 2s"})
		time.Sleep(2 * time.Second)
		if n.Disk().Stat("."); w.Elapsed() != 3*time.Second {
			w.Errorf("the operation ends at %v", w.Elapsed())
		}
	})
}

func TestCrashEndsASuspension(t *testing.T) {
	sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
		n := new(watchedNode)
		w.Node("a", n.boot)
		w.Inject(sim.Plan{"suspend a at 1s for 1h", "crash a at 2s for 1s"})
		time.Sleep(3100 * time.Millisecond)
		before := n.ticks.Load()
		if time.Sleep(time.Second); n.ticks.Load() != before+4 {
			w.Errorf("the new process sees %d ticks in a second, want 4", n.ticks.Load()-before)
		}
	})
}

func TestPowerFailsWhileTheProcessIsDown(t *testing.T) {
	lost := 0
	sim.Config{Runs: 40, ExactTime: true}.Test(t, func(w *sim.World) {
		n := w.Node("a", idle)
		disk.WriteFile(n.Disk(), "file", []byte("not synced"), 0o644)
		w.Inject(sim.Plan{"kill a at 1s for 3s", "crash a at 2s for 1s"})
		if time.Sleep(5 * time.Second); content(n.Disk()) != "not synced" {
			lost++
		}
	})
	if lost == 0 {
		t.Error("no power failure has lost what was not synced")
	}
}

func TestMoveThatEndsFirst(t *testing.T) {
	sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
		var addresses []string
		w.Node("a", func(context.Context, *sim.Node) error {
			own, err := net.InterfaceAddrs()
			addresses = append(addresses, fmt.Sprint(own))
			return err
		})
		w.Inject(sim.Plan{"kill a at 1s for 3s", "move a at 2s for 1s"})
		if time.Sleep(5 * time.Second); len(addresses) != 2 || addresses[0] == addresses[1] {
			w.Errorf("the addresses before and after: %q", addresses)
		}
	})
}

func TestStopDoesNotReachTheNextProcess(t *testing.T) {
	sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
		n := w.Node("a", func(context.Context, *sim.Node) error { time.Sleep(time.Hour); return nil })
		w.Inject(sim.Plan{"stop a at 1s for 1s", "crash a at 2s for 1h"})
		time.Sleep(3 * time.Second)
		w.Heal()
		if time.Sleep(time.Minute); n.Incarnation() != 1 || !n.Running() {
			w.Errorf("%d restarts; running: %v", n.Incarnation(), n.Running())
		}
	})
}
