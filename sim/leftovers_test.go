//go:build linux

package sim_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/leftovers"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
)

// An ending is one way in which a world ends. The node n has blocked calls.
type ending struct {
	name    string
	failure string // a part of the headline; "" if the world does not fail
	end     func(w *sim.World, n *sim.Node)
	config  sim.Config
	until   time.Duration
	long    bool
}

func waitForEver(*sim.World, *sim.Node) { select {} }

func keepBusy(*sim.World, *sim.Node) {
	for {
		time.Sleep(time.Microsecond)
	}
}

func recurseForEver(depth int) int {
	if depth < 0 {
		return 0
	}
	return recurseForEver(depth+1) + 1
}

var allowLeaks = sim.Config{AllowLeaks: true}

var endings = []ending{
	{name: "return", config: allowLeaks, end: func(*sim.World, *sim.Node) {}},
	{name: "leak", failure: "goroutine leak", end: func(w *sim.World, n *sim.Node) { go waitForEver(w, n) }},
	{name: "Fatal", failure: "the end", end: func(w *sim.World, _ *sim.Node) { w.Fatal("the end") }},
	{name: "Fatal on a locked thread", failure: "the end", end: func(w *sim.World, _ *sim.Node) {
		runtime.LockOSThread()
		w.Fatal("the end")
	}},
	{name: "MaxMemory", failure: "memory", long: true, end: func(w *sim.World, _ *sim.Node) {
		w.Log(make([]byte, 1<<40)[w.Seed()%2])
	}},
	{name: "Skip", end: func(w *sim.World, _ *sim.Node) { w.T().Skip("the end") }},
	{name: "panic", failure: "the end", end: func(*sim.World, *sim.Node) { panic("the end") }},
	{name: "fatal error", failure: "unlocked", end: func(*sim.World, *sim.Node) { new(sync.Mutex).Unlock() }},
	{name: "property", failure: "the end", end: func(*sim.World, *sim.Node) { prop.Always(false, "the end") }},
	{name: "invariant", failure: "the end", end: func(w *sim.World, _ *sim.Node) {
		w.Invariant("safe", func() error { return errors.New("the end") })
		time.Sleep(time.Second)
	}},
	{name: "Eventually", failure: "the end", end: func(w *sim.World, _ *sim.Node) {
		w.Eventually(time.Second, "live", func() error { return errors.New("the end") })
	}},
	{name: "accepted panic of a node", end: func(w *sim.World, _ *sim.Node) {
		w.Accept("the end", "it is planted")
		w.Node("other", func(context.Context, *sim.Node) error { panic("the end") })
		select {}
	}},
	{name: "killed node", config: allowLeaks, end: func(_ *sim.World, n *sim.Node) { n.Kill() }},
	{name: "crashed node", config: allowLeaks, end: func(_ *sim.World, n *sim.Node) { n.Crash() }},
	{name: "paused node", config: allowLeaks, end: func(_ *sim.World, n *sim.Node) { n.Pause() }},
	{name: "deadlock", failure: "deadlock", end: waitForEver},
	{name: "MaxTime", failure: "time limit", config: sim.Config{MaxTime: 10 * time.Second},
		end: func(*sim.World, *sim.Node) { time.Sleep(time.Hour) }},
	{name: "MaxSteps", failure: "step limit", config: sim.Config{MaxSteps: 20_000}, end: keepBusy},
	{name: "cut short", until: 10 * time.Second, end: func(*sim.World, *sim.Node) { time.Sleep(time.Minute) }},
	{name: "livelock", failure: "livelock", config: sim.Config{MaxStill: 5000}, end: func(*sim.World, *sim.Node) {
		for {
			runtime.Gosched()
		}
	}},
	{name: "stack overflow", failure: "stack overflow", long: true, end: func(w *sim.World, _ *sim.Node) {
		debug.SetMaxStack(1 << 20)
		w.Log(recurseForEver(0))
	}},
	{name: "MaxReal", failure: "real", config: sim.Config{MaxReal: time.Second}, end: keepBusy, long: true},
	{name: "no yield", failure: "no yield", config: sim.Config{Watchdog: time.Second}, long: true,
		end: func(*sim.World, *sim.Node) {
			for i := 0; i >= 0; i++ {
			}
		}},
}

// endWith runs worlds that end while the named calls are blocked, both in the test's function and
// on a node. It returns what they have left behind.
func endWith(t *testing.T, e ending, calls []string) error {
	var watch leftovers.Watch
	e.config.Runs = 3
	seeds, run := sim.Worlds(t, e.config, func(w *sim.World) {
		leftovers.Follow(&watch, w)
		var returned sync.Map
		block := func(onNode bool) {
			for _, name := range calls {
				go func() {
					blockedCalls[name](blockedAt{w, onNode})
					returned.Store(name, true)
				}()
			}
		}
		block(false)
		n := w.Node("a", func(context.Context, *sim.Node) error {
			block(true)
			select {}
		})
		time.Sleep(5 * time.Second)
		for name := range returned.Range {
			w.Fatalf("%s does not block", name)
		}
		e.end(w, n)
	})
	watch.Begin()
	for i, seed := range seeds {
		o, _ := run(plan.Case{Seed: seed, Until: e.until}, worker.Options{Record: i == 0})
		got := ""
		if o.Failure != nil {
			got = o.Failure.Title()
		}
		if !strings.Contains(got, e.failure) || e.failure == "" && got != "" {
			t.Fatalf("the world fails with %q; want %q", got, e.failure)
		}
	}
	return watch.Check()
}

func TestNoEndingLeavesAnythingBehind(t *testing.T) {
	for _, e := range endings {
		t.Run(e.name, func(t *testing.T) {
			if e.long && testing.Short() {
				t.Skip("long: it waits for a limit of real time or of memory")
			}
			if err := endWith(t, e, slices.Sorted(maps.Keys(blockedCalls))); err != nil {
				t.Error(err)
			}
		})
	}
}

// If the test above fails, this one says which call is responsible.
func TestNoBlockedCallLeavesAnythingBehind(t *testing.T) {
	if testing.Short() {
		t.Skip("long: TestNoEndingLeavesAnythingBehind has all of these calls at once")
	}
	for _, name := range slices.Sorted(maps.Keys(blockedCalls)) {
		t.Run(name, func(t *testing.T) {
			if err := endWith(t, endings[0], []string{name}); err != nil {
				t.Error(err)
			}
		})
	}
}

// A context keeps its children until they are cancelled, and their channels belong to a world.
func TestContextFromOutsideKeepsNoWorld(t *testing.T) {
	var watch leftovers.Watch
	watch.Begin()
	outer := t.Context()
	outcomes(t, sim.Config{Runs: 2}, func(w *sim.World) {
		leftovers.Follow(&watch, w)
		w.Node("a", func(context.Context, *sim.Node) error { select {} })
		time.AfterFunc(time.Hour, func() { w.Log("too late") })
		ctx, cancel := context.WithTimeout(outer, time.Hour)
		defer cancel()
		go func() { <-ctx.Done() }()
		time.Sleep(time.Second)
		w.Fatal("the end")
	})
	if err := watch.Check(); err != nil {
		t.Error(err)
	}
}

// A pool that was made outside may close a world's connections later, even in its own finalizer.
// Close must not wait for the reader, which no longer exists.
func TestConnectionsOfAnEndedWorldCanBeClosed(t *testing.T) {
	kept := make(chan io.Closer, 100)
	read := func() {
		c, _ := connectedPair("tcp", "127.0.0.1:0")
		kept <- c
		c.Read(make([]byte, 1))
	}
	outcomes(t, sim.Config{Runs: 1, AllowLeaks: true}, func(w *sim.World) {
		go read()
		w.Node("a", func(context.Context, *sim.Node) error {
			read()
			return net.ErrClosed
		})
		time.Sleep(time.Second)
	})
	if len(kept) == 0 {
		t.Fatal("no connection was made")
	}
	for len(kept) > 0 {
		if err := (<-kept).Close(); err != nil {
			t.Error(err)
		}
	}
}

// A limit ends a world at any scheduling point, also in the middle of an operation on a real file.
func TestWorldThatEndsAtAnyStepClosesRealFiles(t *testing.T) {
	dir := t.TempDir()
	var watch leftovers.Watch
	seeds, run := sim.Worlds(t, sim.Config{Runs: 5, MaxSteps: 50, Strategy: sim.RoundRobin}, func(w *sim.World) {
		leftovers.Follow(&watch, w)
		root := orPanic(os.OpenRoot(dir))
		go func() {
			for i := 0; ; i++ {
				root.Lstat(fmt.Sprint(i))
			}
		}()
		select {}
	})
	watch.Begin()
	for _, seed := range seeds {
		run(plan.Case{Seed: seed}, worker.Options{})
	}
	if err := watch.Check(); err != nil {
		t.Error(err)
	}
}
