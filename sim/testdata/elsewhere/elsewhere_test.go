//go:build linux

// These tests depend on their process, or look as if they did. They have no TestMain, which would keep
// their worlds from being repeated in another one.
package elsewhere_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

func TestTellsOfItsProcess(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		host, _ := os.Hostname()
		self, _ := os.Executable()
		raw, _, _ := syscall.RawSyscall(syscall.SYS_GETPID, 0, 0, 0)
		w.Log(os.Getpid(), os.Getppid(), syscall.Gettid(), raw, host, self, os.Args)
	})
}

// What the test's function is told must still lead to its process.
func TestUsesItsProcess(t *testing.T) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGUSR1)
	defer signal.Stop(signals)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		n := w.Exec("itself", os.Args[0], "-test.run=^$")
		if time.Sleep(time.Minute); n.Running() {
			w.Error("the test's own program has not ended")
		}
		self, _ := os.FindProcess(os.Getpid())
		_, missing := os.Stat(fmt.Sprintf("/proc/%d/stat", os.Getpid()))
		for _, err := range []error{self.Signal(syscall.SIGUSR1), missing, exec.Command(os.Args[0], "-test.run=^$").Run()} {
			if err != nil {
				w.Error(err)
			}
		}
	})
	select {
	case <-signals:
	case <-time.After(time.Minute):
		t.Error("the signal has not come")
	}
}

func TestSetsAVariableForItsNodes(t *testing.T) {
	t.Setenv("REGION", "north")
	sim.Config{Runs: 2, Parallel: 2}.Test(t, func(w *sim.World) {
		w.Node("a", func(context.Context, *sim.Node) error {
			if region := os.Getenv("REGION"); region != "north" {
				w.Errorf("the region is %q", region)
			}
			return nil
		})
		time.Sleep(time.Second)
	})
}

func TestReadsItsRealProcess(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		id, _ := os.Readlink("/proc/self")
		w.Log("my id is", id)
	})
}

func TestKeyFromOutside(t *testing.T) {
	key := rand.Text()
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		os.ReadFile("elsewhere_test.go") // a fixture, which is the same in each process
		w.Log("the key is", key)
	})
}

func TestProgramThatDiffers(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		w.Exec("steady", "sleep", "1")
		w.Exec("fickle", os.Getenv("FICKLE_PROGRAM"))
		time.Sleep(2 * time.Second)
	})
}
