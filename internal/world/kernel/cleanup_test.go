package kernel_test

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
	"time"
	"weak"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

func collect() {
	runtime.GC()
	time.Sleep(time.Millisecond)
}

type link struct{ next *link }

func (*link) String() string { return "a link" }

// Finalizers and cleanups run when the process collects, in the order in which they were set. The
// real collector changes nothing, however often it runs.
func TestCleanupsRunAfterACollection(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(1))
	want := []string{"first collection", "head", "cleanup", "tiny", "a link", "second collection", "tail", "after its finalizer"}
	for seed := range uint64(5) {
		var mu sync.Mutex
		var events []string
		note := func(event string) {
			mu.Lock()
			defer mu.Unlock()
			events = append(events, event)
		}
		kernel.Run(kernel.Config{Seed: seed}, func() {
			kept, keptTiny := new(link), new(byte)
			func() {
				head := &link{new(link)}
				runtime.SetFinalizer(head.next, func(*link) { note("tail") })
				runtime.SetFinalizer(head, func(*link) [8]string { note("head"); return [8]string{} })
				runtime.AddCleanup(head, note, "after its finalizer")
				runtime.AddCleanup(new(link), note, "cleanup")
				runtime.AddCleanup(new(byte), note, "tiny")
				runtime.SetFinalizer(new(link), func(s fmt.Stringer) { note(s.String()) })

				runtime.AddCleanup(kept, note, "of what is in use")
				stopped, cleared := new(link), new(link)
				runtime.AddCleanup(stopped, note, "stopped").Stop()
				runtime.KeepAlive(stopped)
				runtime.SetFinalizer(cleared, func(any) { note("cleared") })
				runtime.SetFinalizer(cleared, nil)
			}()
			for range 64 {
				garbage = make([]byte, 1<<20)
				time.Sleep(time.Second)
			}
			note("first collection")
			collect()
			note("second collection")
			collect()
			runtime.KeepAlive(kept)
			runtime.KeepAlive(keptTiny)
		})
		runtime.GC() // what the world has left does not run
		runtime.GC()
		if !slices.Equal(events, want) {
			t.Fatalf("seed %d: %q; want %q", seed, events, want)
		}
	}
}

var garbage []byte

// A collection is that of one process, and a crash takes its finalizers along.
func TestCleanupsBelongToTheirProcess(t *testing.T) {
	kernel.Run(kernel.Config{}, func() {
		ran := make(chan kernel.Group, 2)
		goOn := make(chan bool)
		start := func() kernel.Group {
			g := kernel.NewGroup()
			g.Go(1, func() {
				runtime.SetFinalizer(new(link), func(*link) {
					now, _ := kernel.Now()
					ran <- now.Group
				})
				<-goOn
				runtime.GC()
			})
			return g
		}
		crashed, alive := start(), start()
		time.Sleep(time.Second)
		if collect(); len(ran) > 0 {
			t.Error("a collection has run the finalizers of other processes")
		}
		crashed.Kill()
		close(goOn)
		if time.Sleep(time.Second); len(ran) != 1 || <-ran != alive {
			t.Error("want one finalizer to run, in the process that has not crashed")
		}
	})
}

// A weak pointer loses its value at a collection that the program asks for, and not before.
func TestWeakPointers(t *testing.T) {
	var left weak.Pointer[link]
	collected := make(chan bool)
	kernel.Run(kernel.Config{}, func() {
		kept := new(link)
		forgotten, used := weak.Make(new(link)), weak.Make(kept)
		elsewhere(func() { runtime.GC(); close(collected) })
		<-collected
		if forgotten.Value() == nil {
			t.Error("the world has seen the real collector")
		}
		collect()
		if forgotten.Value() != nil || used.Value() != kept {
			t.Errorf("after a collection the weak pointers have %v and %v", forgotten.Value(), used.Value())
		}
		left = weak.Make(new(link))
	})
	if runtime.GC(); left.Value() != nil {
		t.Error("what a weak pointer pointed to outlives its world")
	}
}

// elsewhere has a goroutine that is in no world call f.
func elsewhere(f func()) { errands <- f }

var errands = func() chan func() {
	c := make(chan func(), 1)
	go func() {
		for f := range c {
			f()
		}
	}()
	return c
}()

// A finalizer that points to its own object keeps it for ever. The end of the world frees it.
func TestFinalizersDoNotOutliveTheirWorld(t *testing.T) {
	var left weak.Pointer[link]
	kernel.Run(kernel.Config{}, func() {
		x := new(link)
		runtime.SetFinalizer(x, func(*link) { x.next = nil })
		runtime.AddCleanup(x, func([]*link) {}, []*link{x})
		left = weak.Make(x)
	})
	if runtime.GC(); left.Value() != nil {
		t.Error("the object outlives its world")
	}
}
