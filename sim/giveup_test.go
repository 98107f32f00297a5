//go:build linux

package sim_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
)

// Each process uses its disk after 2 s, and ends with an error some time later. A world that is
// Planted must fail, and any other must pass.
func TestWhichExitsADiskExcuses(t *testing.T) {
	own := func(error) error { return errors.New("two leaders") }
	fatal := func(error) error { log.Fatal("two leaders"); return nil }
	for _, c := range []struct {
		name    string
		plan    sim.Plan
		after   time.Duration
		end     func(got error) error
		excused bool
	}{
		{"at once", sim.Plan{"disk-full a at 1s for 2s"}, 0, fatal, true},
		{"after cleaning up", sim.Plan{"disk-full a at 1s for 2s"}, 5 * time.Second, own, true},
		{"after a pause", sim.Plan{"disk-full a at 1s for 2s", "pause a at 3s for 60s"}, 5 * time.Second, own, true},
		{"for damaged data", sim.Plan{"bit-rot a at 1s for 2s"}, 0, own, true},
		{"much later, returning the error", sim.Plan{"disk-full a at 1s for 2s"}, time.Minute,
			func(got error) error { return fmt.Errorf("flush: %v", got) }, true},
		{"much later, printing the error", sim.Plan{"io-error a at 1s for 2s"}, time.Minute,
			func(got error) error { log.Fatal(got); return nil }, true},
		{"much later, for something else", sim.Plan{"disk-full a at 1s for 2s"}, time.Minute, fatal, false},
		{"during a fault that it has not met", sim.Plan{"fsync-error a at 1s for 60s"}, 0, fatal, false},
		{"on a slow disk", sim.Plan{"slow-disk a 1ms at 1s for 60s"}, 0, own, false},
		{"during a fault of another node", sim.Plan{"disk-full b at 1s for 60s"}, 0, own, false},
		{"after an error of an earlier process", sim.Plan{"disk-full a at 1s for 1500ms", "kill a at 2500ms for 1ms"},
			time.Second, own, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			config := sim.Config{Runs: 1, ExactTime: true}
			if !c.excused {
				config.Planted = true
				config.Expect = "^node a(: its process ended with exit code 1| returned an error: two leaders)"
			}
			config.Test(t, func(w *sim.World) {
				ended := false
				n := w.Node("a", func(ctx context.Context, n *sim.Node) error {
					if ended {
						return idle(ctx, n)
					}
					time.Sleep(2 * time.Second)
					err := os.WriteFile("state", []byte("x"), 0o644)
					os.ReadFile("state")
					time.Sleep(c.after)
					ended = true
					return c.end(err)
				})
				w.Node("b", idle)
				w.Inject(c.plan)
				time.Sleep(2 * time.Second)
				disk.WriteFile(n.Disk(), "by the test", nil, 0o644)
				disk.SyncDir(n.Disk(), ".") // the test's own errors excuse nothing
				if time.Sleep(2 * time.Minute); c.excused && (!ended || !n.Running()) {
					w.Errorf("the process has ended: %v; another one runs: %v", ended, n.Running())
				}
			})
		})
	}
}
