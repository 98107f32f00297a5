//go:build linux

package sim_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
)

// explained returns a world that must fail, and its report. It also checks that recording leaves the run as it is.
func explained(t *testing.T, fn func(*sim.World)) (*pool.Outcome, string) {
	t.Helper()
	seeds, run := sim.Worlds(t, sim.Config{Runs: 1}, fn)
	plain, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{})
	o, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{Record: true})
	if o.Failure == nil {
		t.Fatal("the world passes")
	}
	if o.Events != plain.Events {
		t.Errorf("the event hash is %#x when the world is recorded, and else %#x", o.Events, plain.Events)
	}
	var known story.Known
	if calm, _ := run(plan.Case{Seed: seeds[0], Given: true}, worker.Options{Record: true}); calm.Passed() {
		known.Passing = calm.Trace(trace.Meta{})
	}
	return o, report.Failure(o, story.Of(o.Trace(trace.Meta{}), known), report.Screen)
}

// echoLines answers each line with itself.
func echoLines(context.Context, *sim.Node) error {
	l, err := net.Listen("tcp", ":7")
	for err == nil {
		var c net.Conn
		if c, err = l.Accept(); err == nil {
			go io.Copy(c, c)
		}
	}
	return err
}

func deliverLine(c net.Conn) error {
	fmt.Fprintln(c, "parcel")
	_, err := bufio.NewReader(c).ReadString('\n')
	return err
}

// parcels sends twenty parcels, one each second, and wants all of them to be done.
func parcels(w *sim.World, fault string, deliver func(net.Conn) error) {
	w.Node("depot", echoLines)
	time.Sleep(time.Second)
	next, done := 0, 0
	w.Node("courier", func(context.Context, *sim.Node) error {
		for next < 20 {
			c, err := net.Dial("tcp", "depot:7")
			if err != nil {
				return err
			}
			for ; err == nil && next < 20; time.Sleep(time.Second) {
				next++
				if err = deliver(c); err != nil {
					c.Close() // and the parcel is forgotten
					continue
				}
				done++
			}
		}
		return nil
	})
	w.Inject(sim.Plan{fault})
	w.Eventually(time.Minute, "all parcels arrive", func() error {
		if done < 20 {
			return errors.New("some are missing")
		}
		return nil
	})
}

func TestReportShowsWhereAnErrorWasDropped(t *testing.T) {
	o, text := explained(t, func(w *sim.World) { parcels(w, "reset-conns depot courier at 5500ms", deliverLine) })
	wantAll(t, text, "1 vs 0",
		"`deliver(c)` fails (connection reset by peer), and is handled by `c.Close(); continue`")
	if o.Failure.Stuck || strings.Contains(text, "Stuck work") {
		t.Errorf("lost work is called stuck:\n%s", text)
	}
}

// A receipt has the error of a delivery too, as the commands of some libraries do.
type receipt struct{ err error }

func deliverOrFail(c net.Conn, r *receipt) error {
	r.err = deliverLine(c)
	if err := r.err; err != nil {
		return err
	}
	return nil
}

func deliverWith(c net.Conn, r *receipt) *receipt {
	_ = deliverOrFail(c, r)
	return r
}

func TestReportShowsACallThatIgnoresErrors(t *testing.T) {
	for want, deliver := range map[string]func(net.Conn, *receipt){
		"`_ = deliverOrFail(c, r)`": func(c net.Conn, r *receipt) {
			_ = deliverOrFail(c, r)
		},
		"`deliverOrFail(c, r)`": func(c net.Conn, r *receipt) {
			deliverOrFail(c, r)
		},
		"": func(c net.Conn, r *receipt) { r.err = deliverWith(c, r).err },
	} {
		_, text := explained(t, func(w *sim.World) {
			last := new(receipt)
			parcels(w, "reset-conns depot courier at 5500ms", func(c net.Conn) error { deliver(c, last); return nil })
			if last.err != nil {
				w.Error("the last parcel is lost")
			}
		})
		if want != "" && !strings.Contains(text, "ignores the error of "+want) || want == "" && strings.Contains(text, "ignores the error of `r.err") {
			t.Errorf("want %q to be the call that ignores errors:\n%s", want, text)
		}
	}
}

// The compiler turns switches and selects into chains of comparisons, which are no branches of the program.
func TestReportShowsTheCaseThatWasTaken(t *testing.T) {
	_, text := explained(t, func(w *sim.World) {
		parcels(w, "reset-conns depot courier at 5500ms", func(c net.Conn) error {
			switch err := deliverLine(c).(type) {
			case nil:
				return nil
			case *net.DNSError:
				return errors.New("no such depot")
			case interface{ Error() string }:
				return errors.New("try again")
			default:
				return err
			}
		})
	})
	wantAll(t, text, "runs `return errors.New(\"try again\")` under `case interface{ Error() string }`")
	if strings.Contains(text, "DNSError") {
		t.Errorf("a case that was not taken is shown:\n%s", text)
	}
}

// The compiler generates functions that hash and compare the keys of a map. How often they run may depend on addresses,
// so a trace that had their branches would differ from one run to the next.
func TestTraceHasNoBranchesOfGeneratedFunctions(t *testing.T) {
	type route struct{ from, to string }
	o, _ := explained(t, func(w *sim.World) {
		open := map[route]bool{{"depot", "courier"}: true}
		if open[route{"depot", "courier"}] {
			w.Error("the route is open")
		}
	})
	branches := o.Trace(trace.Meta{}).Meta.Code.Branches
	if len(branches) == 0 {
		t.Fatal("the trace has no branches")
	}
	for _, b := range branches {
		if !strings.HasPrefix(b.Place, "code_test.go:") {
			t.Errorf("the trace has a branch of %s at %s; want only those of this file", b.Func, b.Place)
		}
	}
}

func TestReportLeavesOutTheCleanupOfAPanic(t *testing.T) {
	_, text := explained(t, func(w *sim.World) {
		parcels(w, "reset-conns depot courier at 5500ms", func(c net.Conn) (err error) {
			defer func() {
				if err != nil {
					c.Close()
				}
			}()
			if err = deliverLine(c); err != nil {
				panic(err)
			}
			return nil
		})
	})
	if wantAll(t, text, "panic in node courier"); strings.Contains(text, "runs `c.Close()`") {
		t.Errorf("a deferred call is shown:\n%s", text)
	}
}

func TestReportFollowsAHangToItsConnection(t *testing.T) {
	const fault = "forget-conns depot courier at 5500ms"
	var mu *sync.Mutex
	for name, c := range map[string]struct {
		deliver func(net.Conn) error
		want    string
	}{
		"a read": {deliverLine, "[IO wait] for depot, since "},
		"a lock": {func(c net.Conn) error {
			mu.Lock()
			go func() {
				defer mu.Unlock()
				_ = deliverLine(c)
			}()
			return nil
		}, "waits for a lock that was taken at code_test.go:"},
	} {
		t.Run(name, func(t *testing.T) {
			o, text := explained(t, func(w *sim.World) {
				mu = new(sync.Mutex)
				parcels(w, fault, c.deliver)
			})
			wantAll(t, text, "Stuck work: ", "courier has waited at code_test.go:", c.want,
				"waits for a response from depot, with no deadline;",
				"the connection is half-open: a firewall has forgotten it")
			if !o.Failure.Stuck {
				t.Error("the failure is not one of stuck work")
			}
		})
	}
}

func TestReportNamesAWaitThatThePassingRunLacks(t *testing.T) {
	o, text := explained(t, func(w *sim.World) {
		parcels(w, "reset-conns depot courier at 5500ms", func(c net.Conn) error {
			done := make(chan struct{})
			if deliverLine(c) != nil {
				<-done
			}
			return nil
		})
	})
	wantAll(t, text, "courier has waited at code_test.go:",
		"Nothing waits there at the end of a similar run that passes.")
	if o.Failure.Stuck {
		t.Error("a wait without a certain reason counts as stuck work")
	}
}

func TestReportShowsTheLastStepsOfAGoroutineThatKeptALock(t *testing.T) {
	_, text := explained(t, func(w *sim.World) {
		mu := new(sync.Mutex)
		parcels(w, "reset-conns depot courier at 5500ms", func(c net.Conn) error {
			done := make(chan struct{})
			go func() {
				defer close(done)
				mu.Lock()
				if deliverLine(c) != nil {
					return // and it is never unlocked
				}
				mu.Unlock()
			}()
			<-done
			return nil
		})
	})
	wantAll(t, text, "by a goroutine that has ended", "runs `return` under `if deliverLine(c) != nil`")
}

func TestReportShowsAGoroutineThatHasGivenUp(t *testing.T) {
	_, text := explained(t, func(w *sim.World) {
		w.Node("depot", echoLines)
		time.Sleep(time.Second)
		done := 0
		w.Node("courier", func(ctx context.Context, n *sim.Node) error {
			c, err := net.Dial("tcp", "depot:7")
			if err != nil {
				return err
			}
			go func() {
				for ; ; done++ {
					if time.Sleep(time.Second); deliverLine(c) != nil {
						return
					}
				}
			}()
			return idle(ctx, n)
		})
		w.Inject(sim.Plan{"reset-conns depot courier at 5500ms"})
		if time.Sleep(30 * time.Second); done < 20 {
			w.Error("the courier has stopped")
		}
	})
	wantAll(t, text, "runs `return` under `if time.Sleep(time.Second); deliverLine(c) != nil`", "1 vs 0",
		"the last goroutine that runs Test")
}

// Package http reads answers in a goroutine of its own, so the program's line waits for a channel.
func TestReportFollowsAHangThroughHTTP(t *testing.T) {
	_, text := explained(t, func(w *sim.World) {
		w.Node("depot", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", http.NotFoundHandler()) })
		polls := 0
		w.Node("courier", func(context.Context, *sim.Node) error {
			for ; ; time.Sleep(time.Second) {
				if answer, err := http.Get("http://depot/"); err == nil {
					_, _ = io.Copy(io.Discard, answer.Body)
					answer.Body.Close()
					polls++
				}
			}
		})
		w.Inject(sim.Plan{"forget-conns depot courier at 5500ms"})
		if time.Sleep(30 * time.Second); polls < 20 {
			w.Error("the courier has stopped polling")
		}
	})
	wantAll(t, text, "Stuck work: ", "courier has waited at code_test.go:", "waits for a response from depot")
}

func TestStuckWorkCanBeAccepted(t *testing.T) {
	for fault, accepted := range map[string]bool{"forget-conns": true, "reset-conns": false} {
		seeds, run := sim.Worlds(t, sim.Config{Runs: 1}, func(w *sim.World) {
			w.Accept("stuck work", "the courier has no deadlines yet")
			parcels(w, fault+" depot courier at 5500ms", deliverLine)
		})
		if o, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{}); o.Halted != accepted || (o.Failure == nil) != accepted {
			t.Errorf("after %s the world has the failure %v, and halted is %v", fault, o.Failure, o.Halted)
		}
	}
}

func TestReportFitsOnAScreen(t *testing.T) {
	o, text := explained(t, func(w *sim.World) {
		w.Node("chatter", func(context.Context, *sim.Node) error {
			for i := range 100 {
				w.Log("nothing to see", i)
			}
			return nil
		})
		time.Sleep(time.Second)
		w.Error("it is wrong" + strings.Repeat("\nin many ways", 100))
	})
	if n := strings.Count(text, "\n"); n > 35 {
		t.Errorf("the failure takes %d lines:\n%s", n, text)
	}
	wantAll(t, text, "it is wrong\n", "(terrella replay shows ")
	if whole := report.Failure(o, nil, report.Whole); strings.Count(whole, "in many ways") != 100 || !strings.Contains(whole, "nothing to see 99") {
		t.Errorf("the whole report lacks something:\n%s", whole)
	}
}

// A handler returns early with its lock held, so all later requests wait for ever.
func TestHandlerThatHangsIsStuckWork(t *testing.T) {
	o, text := explained(t, func(w *sim.World) {
		w.Node("store", func(context.Context, *sim.Node) error {
			var mu sync.Mutex
			return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				mu.Lock()
				w.Header().Set("Connection", "close")
			}))
		})
		time.Sleep(time.Second)
		client := &http.Client{Timeout: time.Second}
		client.Get("http://store/")
		w.Eventually(time.Minute, "the store answers", func() error {
			_, err := client.Get("http://store/")
			return err
		})
	})
	if wantAll(t, text, "Stuck work: ", "store has waited at", "by a goroutine that has ended"); !o.Failure.Stuck {
		t.Error("the failure is not one of stuck work")
	}
}
