package kernel_test

import (
	"os"
	"os/exec"
	"os/signal"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// The runtime starts some goroutines of its own late, such as the one behind signal.Notify. They
// reuse what goroutines of worlds have left. That happens once in a process, so the test has its own.
func TestGoroutinesOfTheRuntimeInheritNothing(t *testing.T) {
	if os.Getenv("TERRELLA_FIRST_SIGNAL") == "" {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "TERRELLA_FIRST_SIGNAL=1", "GOMAXPROCS=1")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	kernel.Run(kernel.Config{Steered: &kernel.Schedule{}}, func() {
		var all sync.WaitGroup
		for range 10 {
			all.Go(func() { time.Sleep(time.Second) })
		}
		all.Wait()
	})
	began, notified := make(chan struct{}), make(chan struct{})
	go func() {
		<-began
		c := make(chan os.Signal, 1)
		signal.Notify(c, os.Interrupt)
		signal.Stop(c)
		close(notified)
	}()
	kernel.Run(kernel.Config{}, func() { // the runtime looks for marks of worlds only while one runs
		close(began)
		<-notified
	})
}
