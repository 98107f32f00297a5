//go:build linux

package leftovers

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"
)

func TestPlantedLeftoversAreSeen(t *testing.T) {
	var w Watch
	w.Begin()
	object := new([2 * heapSlack]byte)
	Follow(&w, object)
	done := make(chan bool)
	go func() { <-done }()
	f, err := os.Open(".")
	if err != nil {
		t.Fatal(err)
	}
	child := exec.Command("true")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	err = w.look(time.Minute)
	for _, want := range []string{"followed objects", "heap", "goroutines", "descriptors", "child processes"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v; want a complaint about %s", err, want)
		}
	}
	runtime.SetFinalizer(object, func(any) { <-done })
	if collect(100 * time.Millisecond) {
		t.Error("a blocked finalizer is not noticed")
	}
	close(done)
	f.Close()
	child.Wait()
}
