package kernel

import (
	"bytes"
	"fmt"
	"os"
	"runtime"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/internal/base/processes"
)

// The watchdog looks at all worlds from outside, by a timer: nothing of it is left when there are
// none. It ends those that go on for too long, use too much memory, or have a goroutine that does
// not give up its turn. It counts its own ticks, not the time: a process that a debugger has
// stopped, or a machine that slept, is not late. Nor is one that a busy machine has not let run.
var watchdog struct {
	mu      sync.Mutex
	watched map[*watched]bool
	timer   *time.Timer // has look called; set while there is somebody to watch
}

// tick is the real time between two looks of the watchdog.
const tick = 50 * time.Millisecond

// stubborn is for how many ticks a goroutine may ignore that its world is to end.
const stubborn = int64(5 * time.Second / tick)

// watched is what the watchdog knows of a world.
type watched struct {
	world  unsafe.Pointer
	config *Config

	age   int64  // ticks since the world began
	step  uint64 // at the latest tick
	still int64  // ticks since the step changed
	asked int64  // ticks since the world was told to end

	unserved time.Duration // what the process had waited for a processor when that was last looked at
	excused  int64         // ticks that have not counted for that reason, since the step changed
	served   time.Duration // the CPU time of the process at the first of those ticks
}

// watch has the watchdog look after a world until the function that it returns is called.
func watch(world unsafe.Pointer, c *Config) (unwatch func()) {
	if c.Watchdog <= 0 && c.MaxReal <= 0 && c.MaxMemory == 0 {
		return func() {}
	}
	w := &watched{world: world, config: c}
	watchdog.mu.Lock()
	defer watchdog.mu.Unlock()
	if watchdog.watched == nil {
		watchdog.watched = make(map[*watched]bool)
	}
	watchdog.watched[w] = true
	if len(watchdog.watched) == 1 {
		if watchdog.timer == nil {
			watchdog.timer = time.AfterFunc(tick, look)
		} else {
			watchdog.timer.Reset(tick)
		}
	}
	return func() {
		watchdog.mu.Lock()
		defer watchdog.mu.Unlock()
		delete(watchdog.watched, w)
		if len(watchdog.watched) == 0 {
			watchdog.timer.Stop()
		}
	}
}

// look looks at each world, and has itself called again.
func look() {
	watchdog.mu.Lock()
	defer watchdog.mu.Unlock()
	if len(watchdog.watched) == 0 {
		return // the last world has ended meanwhile
	}
	var heap uint64
	for w := range watchdog.watched {
		if w.config.MaxMemory > 0 && heap == 0 {
			heap = heapSize(w.config.MaxMemory)
		}
		w.look(heap)
	}
	watchdog.timer.Reset(tick)
}

// heapSize returns the size of the heap and the stacks, without the ballast. If it looks larger than limit, garbage
// is collected first.
func heapSize(limit uint64) uint64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}}
	metrics.Read(sample)
	used := func() uint64 { return sample[0].Value.Uint64() + sample[1].Value.Uint64() - uint64(len(ballast)) }
	if used() > limit {
		runtime.GC()
		metrics.Read(sample)
	}
	return used()
}

var worked atomic.Uint64

// Working tells the watchdog that a goroutine gets on with long work that has an end, although it comes to no
// scheduling point.
func Working() { worked.Add(1) }

// look is called at each tick.
func (w *watched) look(heap uint64) {
	c := w.config
	step := simProgress(w.world) + worked.Load()
	w.age++
	w.still++
	if step != w.step {
		w.step, w.still, w.excused = step, 0, 0
	}
	if w.excuse() {
		return
	}
	late := func(limit time.Duration, ticks int64) bool { return limit > 0 && ticks >= int64(limit/tick)+1 }
	why := running
	switch {
	case late(c.Watchdog, w.still):
		why = Stuck
	case late(c.MaxReal, w.age):
		why = RealLimit
	case c.MaxMemory > 0 && heap > c.MaxMemory:
		why = MemoryLimit
	default:
		w.asked = 0
		return
	}
	if w.asked++; w.asked > stubborn {
		giveUp(w, why)
	}
	if why == Stuck && c.Preempt {
		why = yieldTurn
	}
	simInterrupt(w.world, why)
}

// mostExcused limits the ticks that one turn is excused for. Several threads can wait at once, so their
// waits may add up to more than the time that has passed.
const mostExcused = int64(2 * time.Minute / tick)

// excuse takes the latest tick off the count if the process has spent it waiting for a processor.
func (w *watched) excuse() bool {
	if w.still == 0 || w.excused >= mostExcused {
		return false
	}
	now := unserved()
	if w.still == 1 && w.excused == 0 {
		w.unserved = now
	}
	if now-w.unserved < tick {
		return false
	}
	if w.excused == 0 {
		w.served = served()
	}
	// No idle machine could have given the process more CPU time than this before the limit.
	if limit := w.config.Watchdog; limit > 0 && (served()-w.served)/time.Duration(runtime.NumCPU()) > limit {
		return false
	}
	w.unserved += tick
	w.still--
	w.excused++
	return true
}

var (
	unserved = func() time.Duration { return processes.Unserved(os.Getpid()) }
	served   = func() time.Duration { return processes.Served(os.Getpid()) }
)

// yieldTurn is what package runtime is told to take the turn from a goroutine. Keep in sync with it.
const yieldTurn = Outcome(1<<32 - 1)

// giveUp ends the process: a goroutine can't be stopped.
func giveUp(w *watched, why Outcome) {
	buf := make([]byte, 1<<16)
	stack := buf[:simTurnOf(w.world, buf)]
	reason := "it is in a system call, in code that can't be preempted, or waits for something outside of the world, such as a lock that is never unlocked"
	if bytes.Contains(stack, []byte("internal/poll.runtime_pollWait")) {
		reason = "it waits for a socket or pipe that was opened outside of the world. Open it in the world's function, or on a node"
	}
	fmt.Fprintf(os.Stderr, "%s\n\nterrella: %v: a goroutine of the world does not give up its turn and can't be stopped: %s\n\n%s", w.config.Note, why, reason, stack)
	os.Exit(2)
}
