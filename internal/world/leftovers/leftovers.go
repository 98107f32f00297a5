// Package leftovers lets Terrella's own tests see what ended worlds have left in the process:
// memory, goroutines, descriptors, mapped files, child processes, and blocked finalizers.
// Descriptors, mapped files and children are counted only on Linux.
package leftovers

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"
	"weak"
)

// A Watch compares the process with what it was when Begin was called.
type Watch struct {
	before use
	alive  []func() bool
}

// Follow adds an object that has to be garbage when [Watch.Check] is called.
func Follow[T any](w *Watch, object *T) {
	p := weak.Make(object)
	w.alive = append(w.alive, func() bool { return p.Value() != nil })
}

// Begin notes what the process uses. Call it after one world has filled the caches.
func (w *Watch) Begin() {
	collect(time.Second) // Check reports it if finalizers are blocked
	w.before = measure()
}

// Check returns an error that lists what is left. Finalizers and dying processes need some real
// time, so it tries again for a while before it gives up.
func (w *Watch) Check() error {
	const timeout = 10 * time.Second
	err := w.look(timeout)
	for began := time.Now(); err != nil && time.Since(began) < timeout; {
		time.Sleep(10 * time.Millisecond)
		err = w.look(timeout)
	}
	return err
}

// heapSlack is room for the runtime's own caches, such as the structures of ended goroutines.
const heapSlack = 2 << 20

func (w *Watch) look(timeout time.Duration) error {
	if !collect(timeout) {
		return errors.New("finalizers or cleanups are blocked")
	}
	var problems []error
	atMost := func(what string, got, most int) {
		if got > most {
			problems = append(problems, fmt.Errorf("there are %d %s; want at most %d", got, what, most))
		}
	}
	alive := 0
	for _, isAlive := range w.alive {
		if isAlive() {
			alive++
		}
	}
	now := measure()
	atMost("followed objects", alive, 0)
	atMost("bytes on the heap", now.heap, w.before.heap+heapSlack)
	atMost("goroutines", now.goroutines, w.before.goroutines)
	atMost("descriptors", now.descriptors, w.before.descriptors)
	atMost("mapped files", now.mappings, w.before.mappings)
	atMost("child processes", now.children, w.before.children)
	return errors.Join(problems...)
}

// collect collects garbage, and reports whether finalizers and cleanups still run. It takes two
// rounds, because the first may start a finalizer that blocks, or that frees more memory.
func collect(timeout time.Duration) bool {
	for range 2 {
		ran := make(chan bool, 2)
		runtime.SetFinalizer(new(*int), func(**int) { ran <- true })
		runtime.AddCleanup(new(*int), func(int) { ran <- true }, 0)
		runtime.GC()
		for range cap(ran) {
			select {
			case <-ran:
			case <-time.After(timeout):
				return false
			}
		}
	}
	return true
}

type use struct{ heap, goroutines, descriptors, mappings, children int }

func measure() use {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	files, _ := os.ReadDir("/proc/self/fd")
	maps, _ := os.ReadFile("/proc/self/maps")
	return use{
		heap:        int(m.HeapAlloc),
		goroutines:  runtime.NumGoroutine(),
		descriptors: len(files),
		mappings:    strings.Count(string(maps), "memfd:"),
		children:    descendants(),
	}
}

// descendants counts the processes below this one, including those that nobody has waited for.
func descendants() int {
	children := make(map[string][]string)
	files, _ := filepath.Glob("/proc/[0-9]*/status")
	for _, file := range files {
		status, _ := os.ReadFile(file) // the process may have ended
		_, rest, _ := strings.Cut(string(status), "\nPPid:\t")
		parent, _, _ := strings.Cut(rest, "\n")
		children[parent] = append(children[parent], filepath.Base(filepath.Dir(file)))
	}
	family := []string{fmt.Sprint(os.Getpid())}
	for i := 0; i < len(family); i++ {
		family = append(family, children[family[i]]...)
	}
	return len(family) - 1
}
