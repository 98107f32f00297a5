//go:build linux

package sim_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/sim"
)

// mapTwoPages returns a file of one page and two pages of memory that show it.
func mapTwoPages(w *sim.World, protection int) (*os.File, []byte) {
	f, err := os.Create("data")
	if err == nil {
		_, err = f.Write(make([]byte, 4096))
	}
	if err != nil {
		w.Fatal(err)
	}
	data, err := syscall.Mmap(int(f.Fd()), 0, 8192, protection, syscall.MAP_SHARED)
	if err != nil {
		w.Fatal(err)
	}
	return f, data
}

var loaded byte

// recurse ends only for a depth below 0.
func recurse(depth int) int {
	if depth < 0 {
		return 0
	}
	return recurse(depth+1) + 1
}

// Each of these would end a real process, and none may end the test binary.
var fatalMistakes = map[string]struct {
	says string
	make func(*sim.World)
}{
	"unmapped memory": {"segmentation fault (SIGSEGV)", func(w *sim.World) {
		_, data := mapTwoPages(w, syscall.PROT_READ)
		syscall.Munmap(data)
		mapTwoPages(w, syscall.PROT_READ) // Linux would give it the same addresses
		loaded = data[0]
	}},
	"read-only memory": {"segmentation fault (SIGSEGV)", func(w *sim.World) {
		_, data := mapTwoPages(w, syscall.PROT_READ)
		defer func() { recover() }() // a fault is no panic
		data[0] = 1
	}},
	"beyond the end of a file": {"bus error (SIGBUS)", func(w *sim.World) {
		_, data := mapTwoPages(w, syscall.PROT_READ)
		loaded = data[4096]
	}},
	"while a shared Once runs": {"bus error (SIGBUS)", func(w *sim.World) {
		_, data := mapTwoPages(w, syscall.PROT_READ)
		sharedOnce = sync.Once{}
		sharedOnce.Do(func() { loaded = data[4096] })
	}},
	"breakpoint": {"SIGTRAP", func(*sim.World) { runtime.Breakpoint() }},
	"nil function": {"go of nil func value", func(*sim.World) {
		var f func()
		go f()
	}},
	"huge allocation": {"out of memory: one allocation of 16777216 MB", func(*sim.World) {
		size := 1 << 44
		loaded = make([]byte, size)[size/2]
	}},
	"huge map": {"out of memory", func(*sim.World) {
		size := 1 << 29
		make(map[int]int, size)[1] = 1
	}},
	"misuse of the runtime": {"first argument is int, not pointer", func(*sim.World) { runtime.SetFinalizer(1, func(int) {}) }},
	"second finalizer": {"finalizer already set", func(*sim.World) {
		object := new([64]byte)
		for range 2 {
			runtime.SetFinalizer(object, func(*[64]byte) {})
		}
	}},
	"endless recursion": {"stack overflow: ", func(*sim.World) {
		debug.SetMaxStack(1 << 20)
		loaded = byte(recurse(0))
	}},
}

var sharedOnce sync.Once

func TestFatalErrorsFailTheirWorld(t *testing.T) {
	for name, mistake := range fatalMistakes {
		t.Run(name, func(t *testing.T) {
			for _, o := range outcomes(t, sim.Config{Runs: 2}, func(w *sim.World) {
				w.Node("a", func(context.Context, *sim.Node) error { mistake.make(w); return nil })
				time.Sleep(time.Second)
			}) {
				if o.Failure == nil {
					t.Fatal("the world passes")
				}
				wantAll(t, o.Failure.Title(), mistake.says)
				if f := o.Failure; f.Node != "a" || f.Site.File != "sim/fatal_test.go" {
					t.Errorf("it is placed on node %q, at %+v", f.Node, f.Site)
				}
			}
		})
	}
}

func TestFaultIsACrashIfPanicsAre(t *testing.T) {
	sim.Config{Runs: 2, PanicIsCrash: true}.Test(t, func(w *sim.World) {
		n := w.Node("a", func(context.Context, *sim.Node) error {
			fatalMistakes["unmapped memory"].make(w)
			select {}
		})
		if time.Sleep(time.Second); n.Running() {
			w.Error("the node is still running")
		}
	})
}

func TestProgramCanAskForAPanicOnAFault(t *testing.T) {
	passes(t, 1, func(w *sim.World) {
		runOnNode(w, func(context.Context) (err error) {
			_, data := mapTwoPages(w, syscall.PROT_READ)
			debug.SetPanicOnFault(true)
			defer func() {
				if _, ok := recover().(interface{ Addr() uintptr }); !ok {
					err = errors.New("no panic with an address")
				}
			}()
			loaded = data[4096]
			return nil
		})
	})
}

func TestSystemCallsWithBadMemoryReturnEFAULT(t *testing.T) {
	passes(t, 1, func(w *sim.World) {
		runOnNode(w, func(context.Context) error {
			f, data := mapTwoPages(w, syscall.PROT_READ)
			_, beyond := f.WriteAt(data[4096:], 0)
			_, readOnly := f.ReadAt(data[:10], 0)
			syscall.Munmap(data)
			_, gone := f.Write(data)
			_, _, direct := syscall.Syscall(syscall.SYS_WRITE, f.Fd(), uintptr(unsafe.Pointer(&data[0])), 1)
			for i, err := range []error{beyond, readOnly, gone, direct} {
				if !errors.Is(err, syscall.EFAULT) {
					w.Errorf("call %d: %v", i, err)
				}
			}
			return nil
		})
	})
}

// An allocator unmaps what lies before the next aligned address, so its calls depend on the low bits of an address.
func TestMappingsAreAlignedAlikeInEveryRun(t *testing.T) {
	var runs [][]uintptr
	for run := range 3 {
		// Linux would put the world's mappings below this one.
		other, err := syscall.Mmap(-1, 0, 1<<30+run*4096, syscall.PROT_NONE, syscall.MAP_PRIVATE|syscall.MAP_ANON)
		if err != nil {
			t.Fatal(err)
		}
		defer syscall.Munmap(other)
		passes(t, 1, func(w *sim.World) {
			var low []uintptr
			note := func(b []byte) { low = append(low, uintptr(unsafe.Pointer(&b[0]))%(64<<20)) }
			runOnNode(w, func(context.Context) error {
				for _, size := range []int{1, 128 << 10, 100 << 20, 4096} {
					b, err := syscall.Mmap(-1, 0, size, syscall.PROT_WRITE, syscall.MAP_PRIVATE|syscall.MAP_ANON)
					if err != nil {
						return err
					}
					defer syscall.Munmap(b)
					b[0], b[size-1] = 1, 1
					note(b)
					_, file := mapTwoPages(w, syscall.PROT_READ)
					note(file)
				}
				return nil
			})
			runs = append(runs, low)
		})
	}
	for _, low := range runs {
		if len(low) != 8 || !slices.Equal(low, runs[0]) {
			t.Errorf("the addresses end in %x, and in the first run in %x", low, runs[0])
		}
	}
}

// Go ends a process that has 10,000 threads.
func TestKilledGoroutinesLeaveNoThreads(t *testing.T) {
	const kills = 100
	threads := pprof.Lookup("threadcreate")
	before := threads.Count()
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		n := w.Node("a", func(context.Context, *sim.Node) error {
			runtime.LockOSThread()
			select {}
		})
		for range kills {
			time.Sleep(time.Second)
			n.Kill()
			n.Restart()
		}
	})
	if more := threads.Count() - before; more > kills/2 {
		t.Errorf("%d kills have left %d threads", kills, more)
	}
}

func TestStacksCountAsMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("long: on a busy core, it takes a minute to reach the limit")
	}
	var waitDeep func(depth int) byte
	waitDeep = func(depth int) byte {
		var frame [1 << 10]byte
		if frame[depth%len(frame)] = 1; depth == 0 {
			select {}
		}
		return frame[waitDeep(depth-1)]
	}
	_, text := failureOf(t, sim.Config{MaxMemory: 256 << 20}, func(w *sim.World) {
		for range 1000 { // each has a stack of 1 MB
			go waitDeep(500)
		}
		for {
			time.Sleep(time.Second)
		}
	})
	wantAll(t, text, "memory limit")
}

func TestLockThatIsUnlockedOutsideOfItsWorld(t *testing.T) {
	var mu sync.Mutex
	locked, unlocked := make(chan bool), make(chan bool)
	defer close(locked)
	go func() {
		for range locked {
			mu.Unlock()
			unlocked <- true
		}
	}()
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		done := make(chan bool)
		n := w.Node("a", func(context.Context, *sim.Node) error {
			mu.Lock()
			locked <- true
			<-unlocked
			close(done)
			select {}
		})
		<-done
		n.Kill()
		if !mu.TryLock() {
			w.Fatal("the mutex is locked")
		}
		mu.Unlock()
	})
}

// The runner starts its workers while worlds start real programs, and package syscall has one lock for both.
func TestForksInsideAndOutsideOfWorlds(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it starts many processes")
	}
	done := make(chan bool)
	var outside sync.WaitGroup
	defer outside.Wait()
	defer close(done)
	for range 3 {
		outside.Go(func() {
			for {
				select {
				case <-done:
					return
				default:
					exec.Command("true").Run()
				}
			}
		})
	}
	rounds := 100
	if testing.Short() {
		rounds = 5
	}
	passes(t, rounds, func(w *sim.World) {
		n := w.Exec("a", "sleep", "100")
		for range 8 {
			time.Sleep(time.Second)
			n.Restart()
		}
	})
}
