package schedules

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// A flag is something that one goroutine sets and others poll for.
type flag struct {
	set   func()
	isSet func() bool
}

var flags = map[string]func() flag{
	"an atomic value": func() flag {
		var b atomic.Bool
		return flag{func() { b.Store(true) }, b.Load}
	},
	"an atomic value, with Gosched": func() flag {
		var b atomic.Bool
		return flag{func() { b.Store(true) }, func() bool { runtime.Gosched(); return b.Load() }}
	},
	"a mutex": func() flag {
		var mu sync.Mutex
		var b bool
		return flag{func() { mu.Lock(); b = true; mu.Unlock() }, func() bool { mu.Lock(); defer mu.Unlock(); return b }}
	},
	"an entry of a map, whose key is a struct": func() flag {
		type key struct{ node, job string }
		var mu sync.Mutex
		done := map[key]bool{{"a", "print"}: false}
		return flag{
			func() { mu.Lock(); done[key{"a", "print"}] = true; mu.Unlock() },
			func() bool { mu.Lock(); defer mu.Unlock(); return done[key{"a", "print"}] },
		}
	},
	"a channel": func() flag {
		c := make(chan bool)
		return flag{func() { close(c) }, func() bool {
			select {
			case <-c:
				return true
			default:
				return false
			}
		}}
	},
}

func (f flag) await() {
	for !f.isSet() {
	}
}

// Goroutines that poll have few schedules that matter, and these are all run.
func TestLoopsThatWait(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs all schedules of each kind of loop")
	}
	for name, newFlag := range flags {
		t.Run(name, func(t *testing.T) {
			seen := make(map[[2]int32]bool)
			sim.Exhaustive(t, func(*sim.World) {
				f := newFlag()
				var late atomic.Int32
				var saw [2]int32
				together(
					func() { f.await(); saw[0] = late.Load() },
					func() { f.await(); saw[1] = late.Load() },
					func() { f.set(); late.Store(1) })
				seen[saw] = true
			})
			if len(seen) != 4 {
				t.Errorf("after their loops the goroutines have seen %v; want all four pairs", seen)
			}
		})
		t.Run(name+" that a timer sets", func(t *testing.T) {
			sim.Exhaustive(t, func(*sim.World) {
				f := newFlag()
				time.AfterFunc(time.Hour, f.set)
				f.await()
			})
		})
	}
}

// A spin lock that is right is proved. One that tests and sets in two steps lets two goroutines in.
func TestSpinLocks(t *testing.T) {
	overlaps := func(t *testing.T, try func(*atomic.Bool) bool) (found bool) {
		sim.Exhaustive(t, func(*sim.World) {
			var locked atomic.Bool
			var inside atomic.Int32
			enter := func() {
				for !try(&locked) {
					runtime.Gosched()
				}
				found = inside.Add(1) > 1 || found
				inside.Add(-1)
				locked.Store(false)
			}
			together(enter, enter)
		})
		return found
	}
	t.Run("right", func(t *testing.T) {
		if overlaps(t, func(b *atomic.Bool) bool { return b.CompareAndSwap(false, true) }) {
			t.Error("two goroutines have the lock")
		}
	})
	t.Run("wrong", func(t *testing.T) {
		try := func(b *atomic.Bool) bool {
			if b.Load() {
				return false
			}
			b.Store(true)
			return true
		}
		if !overlaps(t, try) {
			t.Error("in no schedule two goroutines have the lock")
		}
	})
}

// A select statement takes each case that is ready, also right after another one.
func TestCasesOfSelect(t *testing.T) {
	seen := make(map[string]bool)
	sim.Exhaustive(t, func(*sim.World) {
		a, b, room := make(chan bool), make(chan bool), make(chan bool, 2)
		close(a)
		close(b)
		taken := ""
		for range 2 {
			select {
			case <-a:
				taken += "a"
			case <-b:
				taken += "b"
			case room <- true:
				taken += "c"
			case <-make(chan bool):
				taken += "d"
			}
		}
		seen[taken] = true
	})
	if got, want := list(seen), "aa\nab\nac\nba\nbb\nbc\nca\ncb\ncc"; got != want {
		t.Errorf("the cases taken are\n%s\nwant\n%s", got, want)
	}
}

// TestIncomplete: where Exhaustive can't see all, it proves nothing.
func TestIncomplete(t *testing.T) {
	if os.Getenv("SCHEDULES_INCOMPLETE") == "" {
		t.Setenv("SCHEDULES_INCOMPLETE", "1")
		out := run(t, "^TestIncomplete$", false)
		for _, want := range []string{
			"incomplete: the program has waited for a goroutine or a timer outside of the world",
			"incomplete: the program has taken another way under the same schedule",
			"incomplete. A goroutine may be waiting in a loop",
		} {
			if !strings.Contains(out, want) {
				t.Errorf("want %q in\n%s", want, out)
			}
		}
		return
	}
	t.Run("outside", func(t *testing.T) {
		ticker := time.NewTicker(time.Millisecond)
		defer ticker.Stop()
		sim.Exhaustive(t, func(*sim.World) { <-ticker.C })
	})
	t.Run("state that outlives worlds", func(t *testing.T) {
		worlds := 0
		sim.Exhaustive(t, func(*sim.World) {
			var x atomic.Int32
			if worlds++; worlds > 2 {
				time.Sleep(time.Second)
				go func() {}()
				time.Sleep(time.Second)
			}
			together(func() { x.Add(1) }, func() { x.Add(1) })
		})
	})
	t.Run("endless", func(t *testing.T) {
		sim.Exhaustive(t, func(*sim.World) { flags["an atomic value"]().await() })
	})
}

// A crash comes before, between and after the steps of the node.
func TestCrashBetweenSteps(t *testing.T) {
	seen := make(map[string]bool)
	sim.Exhaustive(t, func(w *sim.World) {
		var steps atomic.Int32
		begun := make(chan bool, 1)
		n := w.Node("a", func(ctx context.Context, _ *sim.Node) error {
			begun <- true
			steps.Add(1)
			steps.Add(1)
			<-ctx.Done()
			return nil
		})
		<-begun
		n.Crash()
		seen[fmt.Sprint(steps.Load())] = true
	})
	if got := list(seen); got != "0\n1\n2" {
		t.Errorf("the node has made these numbers of steps:\n%s", got)
	}
}
