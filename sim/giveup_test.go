//go:build linux

package sim_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"os"
	"sync"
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
		{"after it has written again", sim.Plan{"disk-full a at 1s for 2s"}, 5 * time.Second,
			func(got error) error { os.WriteFile("state", []byte("y"), 0o644); return fatal(got) }, false},
		{"after a rollback on a slow disk", sim.Plan{"disk-full a at 1s for 2600ms", "slow-disk a 500ms at 1s for 60s"}, 0,
			func(got error) error { os.WriteFile("state", []byte("y"), 0o644); return own(got) }, true},
		{"after it has written again, printing the error", sim.Plan{"disk-full a at 1s for 2s"}, 5 * time.Second,
			func(got error) error { os.WriteFile("state", []byte("y"), 0o644); log.Fatal(got); return nil }, true},
		{"after it has written again, printing the error and a hint", sim.Plan{"disk-full a at 1s for 2s"}, 5 * time.Second,
			func(got error) error { os.WriteFile("state", []byte("y"), 0o644); log.Print(got); return fatal(got) }, true},
		{"after it has printed the error, and then written again", sim.Plan{"disk-full a at 1s for 2s"}, 0,
			func(got error) error {
				log.Print(got)
				time.Sleep(5 * time.Second)
				os.WriteFile("state", []byte("y"), 0o644)
				return own(got)
			}, false},
		{"soon after it has printed the error, and then written again", sim.Plan{"disk-full a at 1s for 1200ms"}, 0,
			func(got error) error {
				log.Print(got)
				time.Sleep(500 * time.Millisecond)
				os.WriteFile("state", []byte("y"), 0o644)
				return own(got)
			}, false},
		{"after it has written the error to a file", sim.Plan{"disk-full a at 1s for 2s"}, 5 * time.Second,
			func(got error) error { os.WriteFile("log", []byte(got.Error()), 0o644); return fatal(got) }, true},
		{"after another goroutine has written", sim.Plan{"disk-full a at 1s for 2s"}, 5 * time.Second,
			func(got error) error {
				var other sync.WaitGroup
				other.Go(func() { os.WriteFile("metrics", []byte("y"), 0o644) })
				other.Wait()
				return fatal(got)
			}, true},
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

// Each process meets a fault of its disk, and panics some time later.
func TestWhichPanicsADiskExcuses(t *testing.T) {
	const full, rot = "disk-full a at 1s for 2s", "bit-rot a at 1s for 2s"
	assertion := func(error) { panic("two leaders") }
	for _, c := range []struct {
		name, fault string
		after       time.Duration
		end         func(got error)
		excused     bool
	}{
		{"with the error", full, 0, func(got error) { panic(got) }, true},
		{"much later, quoting the error", full, time.Minute, func(got error) { log.Panicf("flush: %v", got) }, true},
		{"with an error that only wraps it", full, 0, func(got error) { panic(silent{got}) }, true},
		{"with a struct that hides it", full, 0, func(got error) { panic(struct{ cause error }{got}) }, true},
		{"by a structured logger", full, 0, func(got error) {
			slog.Error("can't save", "error", got)
			panic("can't save")
		}, true},
		{"by a logger that escapes its message", full, 0, func(got error) {
			slog.New(slog.NewJSONHandler(os.Stderr, nil)).Error(`can't save "state"`, "error", got)
			panic(`can't save "state"`)
		}, true},
		{"by a logger with colours", full, 0, func(got error) {
			fmt.Fprintf(os.Stderr, "\x1b[31mPNC\x1b[0m \x1b[1mcan't save\x1b[0m \x1b[36merror=\x1b[0m%v\n", got)
			panic("can't save")
		}, true},
		{"by a logger with tabs", full, 0, func(got error) {
			fmt.Fprintf(os.Stderr, "panic\tcan't save\t{\"error\": %q}\n", got)
			panic("can't save")
		}, true},
		{"by a logger, while others log too", full, 0, func(got error) {
			defer log.Print("shutting down")
			slog.Error("can't save", "error", got)
			var other sync.WaitGroup
			other.Go(func() { log.Print("all is well here") })
			other.Wait()
			panic("can't save")
		}, true},
		{"again, in a deferred call", full, 0, func(got error) {
			defer func() { panic(fmt.Sprint("worker: ", recover())) }()
			slog.Error("can't save", "error", got)
			panic("can't save")
		}, true},
		{"at a check of damaged data", rot, 0, func(error) { panic("wrong checksum") }, true},
		{"an assertion at once", full, 0, assertion, false},
		{"an assertion two seconds later", full, 2 * time.Second, assertion, false},
		{"an assertion after the error was logged", full, 0, func(got error) { log.Print(got); assertion(got) }, false},
		{"an assertion whose words were logged earlier", full, 0, func(got error) {
			log.Print("retrying, to avoid two leaders: ", got)
			time.Sleep(8 * time.Second)
			assertion(got)
		}, false},
		{"an assertion whose words end a logged message", full, 0, func(got error) {
			log.Print("retrying, to avoid two leaders: ", got)
			assertion(got)
		}, false},
		{"an assertion whose words begin a logged message", full, 0, func(got error) {
			slog.Error("two leaders are avoided by a retry", "error", got)
			assertion(got)
		}, false},
		{"an assertion without a message", full, 0, func(got error) {
			if got != nil {
				log.Print(got)
				panic("")
			}
		}, false},
		{"an assertion in a deferred call", full, 0, func(got error) { defer assertion(got); panic(got) }, false},
		{"an assertion that is turned into an exit", full, 0, func(got error) {
			defer func() { recover(); os.Exit(2) }()
			assertion(got)
		}, false},
		{"an assertion two seconds after damaged data", rot, 2 * time.Second, assertion, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			config := sim.Config{Runs: 1, ExactTime: true}
			if !c.excused {
				config.Planted, config.Expect = true, "two leaders|node a: *$"
			}
			config.Test(t, func(w *sim.World) {
				ended := false
				n := w.Node("a", func(ctx context.Context, n *sim.Node) error {
					if !ended {
						time.Sleep(2 * time.Second)
						err := os.WriteFile("state", []byte("x"), 0o644)
						os.ReadFile("state")
						time.Sleep(c.after)
						ended = true
						c.end(err)
					}
					return idle(ctx, n)
				})
				w.Inject(sim.Plan{c.fault})
				if time.Sleep(2 * time.Minute); !ended || !n.Running() {
					w.Errorf("the process has ended: %v; another one runs: %v", ended, n.Running())
				}
			})
		})
	}
}

// silent is an error whose text leaves out its cause.
type silent struct{ cause error }

func (silent) Error() string   { return "the store is broken" }
func (s silent) Unwrap() error { return s.cause }

func TestPassingTestSaysWhatItHasExcused(t *testing.T) {
	out, code := replayPlanted(t, nil, "-test.v", "-test.run=^TestGivesUpOnAFullDisk$")
	wantAll(t, out, "excused 3 exits after faults of disks: ", "excused_test.go:18 (3)")
	if code != 0 {
		t.Errorf("exit code %d, of\n%s", code, out)
	}
}

// Both servers log the error, write again, and exit without a word. Only one of them has gone on serving.
func TestGracefulShutdownAfterAnErrorOfTheDisk(t *testing.T) {
	world := func(shutsDown bool) func(*sim.World) {
		return func(w *sim.World) {
			ended := false
			w.Node("a", func(ctx context.Context, n *sim.Node) error {
				l, err := net.Listen("tcp", ":80")
				if err != nil || ended {
					return idle(ctx, n)
				}
				defer l.Close()
				time.Sleep(2 * time.Second)
				log.Print(os.WriteFile("state", []byte("x"), 0o644))
				if shutsDown {
					l.Close()
				}
				time.Sleep(3 * time.Second)
				os.WriteFile("state", []byte("y"), 0o644)
				time.Sleep(time.Millisecond)
				ended = true
				return errors.New("stopped")
			})
			w.Inject(sim.Plan{"disk-full a at 1s for 2s"})
			time.Sleep(time.Minute)
		}
	}
	t.Run("shuts down", func(t *testing.T) { sim.Config{Runs: 1}.Test(t, world(true)) })
	t.Run("goes on", func(t *testing.T) { sim.Config{Runs: 1, Planted: true, Expect: "stopped"}.Test(t, world(false)) })
}
