//go:build linux

package sim_test

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// breakOutput makes standard output a pipe that nobody reads, and writes to it.
func breakOutput() error {
	var ends [2]int
	if err := errors.Join(syscall.Pipe(ends[:]), syscall.Dup3(ends[1], 1, 0), syscall.Close(ends[0])); err != nil {
		return err
	}
	_, err := os.Stdout.WriteString("anybody there?\n")
	return err
}

// A broken standard output sends SIGPIPE to the node's process, and not to the test binary.
func TestBrokenStandardOutput(t *testing.T) {
	sim.Config{Runs: 2, PanicIsCrash: true}.Test(t, func(w *sim.World) {
		wentOn := false
		w.Node("unaware", func(context.Context, *sim.Node) error {
			err := breakOutput()
			wentOn = true
			return err
		})
		var err error
		signals := make(chan os.Signal, 1)
		w.Node("aware", func(context.Context, *sim.Node) error {
			signal.Notify(signals, syscall.SIGPIPE)
			err = breakOutput()
			return nil
		})
		time.Sleep(500 * time.Millisecond)
		if wentOn {
			w.Error("a process without a handler has outlived SIGPIPE")
		}
		if !errors.Is(err, syscall.EPIPE) || len(signals) != 1 {
			w.Errorf("a process with a handler gets the error %v and %d signals", err, len(signals))
		}
	})
}

// A collection closes the descriptor of a file that the program has dropped.
func TestFinalizerOfAFile(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		results := make(chan error, 2)
		w.Node("a", func(context.Context, *sim.Node) error {
			f, err := os.Create("file")
			if err != nil {
				return err
			}
			fd := int(f.Fd())
			time.Sleep(time.Minute)
			results <- syscall.Fsync(fd)
			runtime.GC()
			time.Sleep(time.Second)
			results <- syscall.Fsync(fd)
			return nil
		})
		if before, after := <-results, <-results; before != nil || after != syscall.EBADF {
			w.Errorf("the descriptor gives %v before the collection, and %v after it", before, after)
		}
	})
}
