//go:build linux

package sim_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
)

// A diary writes a line each 10 ms, and moves its pointer once in five seconds. It does that in two steps, between
// which it has no pointer.
type diary struct{ file *os.File }

func (d *diary) note(text string) error {
	_, err := io.WriteString(d.file, text)
	return err
}

func (d *diary) point(atomic bool) {
	if os.WriteFile("pointer.new", []byte("x"), 0o600) != nil {
		return
	}
	if !atomic {
		os.Remove("pointer")
	}
	os.Rename("pointer.new", "pointer")
}

func keepDiary(w *sim.World, atomic bool) *sim.Node {
	w.SetDisks(disk.Options{Personality: disk.Ext4Ordered})
	pointed := false
	return w.Node("a", func(ctx context.Context, _ *sim.Node) (err error) {
		if _, err := os.Stat("pointer"); pointed && errors.Is(err, os.ErrNotExist) {
			w.Fatal("the pointer is gone")
		}
		var d diary
		if d.file, err = os.OpenFile("diary", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err != nil {
			return err
		}
		for next := w.Elapsed().Truncate(5*time.Second) + 5*time.Second; ctx.Err() == nil; {
			time.Sleep(10 * time.Millisecond)
			if d.note("line\n"); w.Elapsed() > next {
				d.point(atomic)
				_, err := os.Stat("pointer")
				pointed, next = pointed || err == nil, next+5*time.Second
			}
		}
		return nil
	})
}

// The window lasts microseconds, and comes once in 500 writes. Faults at times almost never hit it.
func TestStormsHitNarrowWindows(t *testing.T) {
	for _, atomic := range []bool{false, true} {
		seeds, run := sim.Worlds(t, sim.Config{Runs: 100}, func(w *sim.World) {
			keepDiary(w, atomic)
			w.Inject(sim.Storm{Without: []string{"crash", "move"}})
			w.Run(21 * time.Second)
			w.Heal()
			time.Sleep(time.Second)
		})
		failed := 0
		for _, seed := range seeds {
			if o, _ := run(plan.Case{Seed: seed}, worker.Options{}); o.Failure != nil {
				failed++
			}
		}
		if atomic != (failed == 0) || !atomic && failed < 3 {
			t.Errorf("atomic %t: %d of 100 worlds fail", atomic, failed)
		}
	}
}

func TestFaultsBeginAtTheEdgesOfCalls(t *testing.T) {
	for line, want := range map[string]string{
		"kill a at start of 3rd write of a in diary.note":                  "12",
		"kill a at end of 3rd write of a in note":                          "123",
		"kill a at end of 1st write in sim_test.diary.note after 45ms":     "12345",
		"kill a at end of 2nd write named d?ary":                           "12",
		"kill a at end of 1st write in ote":                                "123456789",
		"kill a at end of 1st write in note from keepDiary":                "123456789",
		"kill a at end of 2nd write of a plus 15ms":                        "123",
		"disk-full a at start of 1st write of a for 25ms":                  "456789",
		"stall a at start of 2nd write of a for 1s":                        "1",
		"stall a at end of 2nd write of a":                                 "12",
		"stall a at 35ms for 1s":                                           "123",
		"stop a at start of 4th write of a plus 1ms":                       "12345",
		"pause a at end of 1st open of a for 1h":                           "",
		"short-write a times=1 at start of 9th write of a after 0s for 1s": "12345678",
	} {
		sim.Config{Runs: 3, ExactTime: true}.Test(t, func(w *sim.World) {
			w.SetDisks(disk.Options{Personality: disk.Ext4Ordered})
			a := w.Node("a", func(ctx context.Context, _ *sim.Node) (err error) {
				time.Sleep(time.Millisecond)
				var d diary
				if d.file, err = os.Create("diary"); err != nil {
					return err
				}
				for i := 1; i <= 9 && ctx.Err() == nil; i++ {
					time.Sleep(10 * time.Millisecond)
					d.note(fmt.Sprint(i))
				}
				return nil
			})
			w.Inject(sim.Plan{line})
			time.Sleep(500 * time.Millisecond)
			if got, _ := disk.ReadFile(a.Disk(), "diary"); string(got) != want {
				w.Errorf("%s: the file holds %q; want %q", line, got, want)
			}
		})
	}
}

// serveTill serves payments, and many more checks of health. It counts the payments.
func serveTill(w *sim.World, name string, paid *int) *sim.Node {
	return w.Node(name, func(ctx context.Context, _ *sim.Node) error {
		s := &http.Server{Addr: ":80", Handler: http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost {
				*paid++
				os.WriteFile("paid", []byte(r.URL.Path), 0o600)
			}
		})}
		context.AfterFunc(ctx, func() { s.Close() })
		return s.ListenAndServe()
	})
}

func askTill(method, url string) error {
	request, _ := http.NewRequest(method, url, nil)
	answer, err := (&http.Client{Timeout: time.Second}).Do(request)
	if err == nil {
		answer.Body.Close()
	}
	return err
}

func TestAnswersAreLostByTheirRequest(t *testing.T) {
	for line, lost := range map[string]func(error) bool{
		`reset-conns till client1 at start of 1st answer of till named "POST /pay/*"`: func(err error) bool {
			return errors.Is(err, syscall.ECONNRESET)
		},
		`forget-conns till client1 at start of 1st answer named "POST /pay/*"`: os.IsTimeout,
		`cut till -> client1 at end of 1st request named "POST /*/18" for 10s`: os.IsTimeout,
	} {
		sim.Config{Runs: 3}.Test(t, func(w *sim.World) {
			paid, done := 0, make(chan error)
			serveTill(w, "till", &paid)
			w.Client(func(context.Context, *sim.Node) {
				time.Sleep(time.Second)
				for range 5 {
					if err := askTill("GET", "http://till/health"); err != nil {
						w.Errorf("%s: %v", line, err)
					}
				}
				done <- askTill("POST", "http://till/pay/18?now")
			})
			w.Inject(sim.Plan{line})
			if err := <-done; !lost(err) || paid != 1 {
				w.Errorf("%s: %d payments, and the error %v", line, paid, err)
			}
		})
	}
}

func TestConnectionsOfNodeNetHaveCalls(t *testing.T) {
	sim.Config{Runs: 3}.Test(t, func(w *sim.World) {
		be := newBench(w)
		w.Inject(sim.Plan{"reset-conns a b at start of 2nd answer of b"})
		done := make(chan int)
		w.Node("asker", func(context.Context, *sim.Node) error {
			time.Sleep(time.Second)
			conn, err := be.a.Net().Dial("tcp", "b:7")
			echoes := -1
			for ; err == nil && echoes < 5; echoes++ {
				conn.Write([]byte{1})
				_, err = conn.Read(make([]byte, 1))
			}
			done <- echoes
			return nil
		})
		if echoes := <-done; echoes != 1 {
			w.Errorf("%d echoes came before the reset; want 1", echoes)
		}
	})
}

// tills returns a test that always fails at its end, with what its clients have seen.
func tills(storm func([]*sim.Node) sim.Storm) func(*sim.World) {
	return func(w *sim.World) {
		paid, errs := [3]int{}, 0
		var nodes []*sim.Node
		for i := range paid {
			nodes = append(nodes, serveTill(w, fmt.Sprint("till", i), &paid[i]))
		}
		w.Node("shop", func(ctx context.Context, _ *sim.Node) error {
			for i := 0; ctx.Err() == nil; i++ {
				time.Sleep(100 * time.Millisecond)
				runtime.SetFinalizer(new([64]byte), func(*[64]byte) { errs += 1000 })
				method := [...]string{"GET", "GET", "POST", "GET"}[i%4]
				if askTill(method, fmt.Sprintf("http://till%d/pay/%d", i%3, i)) != nil {
					errs++
				}
			}
			return nil
		})
		w.Inject(storm(nodes))
		w.Run(12 * time.Second)
		w.Fatalf("%v payments, %d errors", paid, errs)
	}
}

// The faults that a storm aims at calls are the same run as their lines, and they keep within its budget.
func TestAimedFaultsAreTheirPlan(t *testing.T) {
	var sum report.Sum
	for _, storm := range []func([]*sim.Node) sim.Storm{
		func([]*sim.Node) sim.Storm { return sim.Storm{} },
		func(n []*sim.Node) sim.Storm {
			return sim.Storm{Nodes: n, Tolerate: sim.Minority(n), Duration: 9 * time.Second}
		},
	} {
		seeds, run := sim.Worlds(t, sim.Config{Runs: 30 * replayRounds()}, tills(storm))
		summary := func(o *pool.Outcome) string { return fmt.Sprint(o.Steps, o.Schedule, o.Events, o.Failure.Message) }
		for i, seed := range seeds {
			drawn, _ := run(plan.Case{Seed: seed}, worker.Options{})
			sum.Add(drawn)
			c := throughFile(t, drawn.Detail().Case)
			given, _ := run(c, []worker.Options{{EnforceLimits: true}, {Check: true, RecordTriggers: true}}[i%2])
			if summary(drawn) != summary(given) {
				t.Fatalf("seed %#x:\ndrawn: %s\ngiven: %s\n%s", seed, summary(drawn), summary(given),
					strings.Join(faults.Texts(c.Faults), "\n"))
			}
		}
	}
	text := sum.Text("T", 1, 0)
	for _, want := range []string{"faults were injected at ", " crash", " stall", " reset-conns", " collect"} {
		if !strings.Contains(text, want) {
			t.Errorf("the summary lacks %q:\n%s", want, text)
		}
	}
	t.Log(text)
}

// A plan that is being minimized may move a call, and with it a fault, into the time of another fault.
func TestAimedFaultsKeepWithinTheBudgetWhenTheirCallComesLate(t *testing.T) {
	_, run := sim.Worlds(t, sim.Config{Runs: 1}, func(w *sim.World) {
		nodes := []*sim.Node{keepDiary(w, true), w.Node("b", idle), w.Node("c", idle)}
		w.Inject(sim.Storm{Tolerate: sim.Minority(nodes)})
		w.Run(8 * time.Second)
	})
	for other, refused := range map[string]bool{"kill b at 4s for 2s": true, "kill b at 1s for 2s": false} {
		list, err := faults.ParseAll([]string{other, "kill a at end of 1st rename of a after 1s for 1s"})
		if err != nil {
			t.Fatal(err)
		}
		o, _ := run(plan.Case{Given: true, Faults: list}, worker.Options{EnforceLimits: true})
		if (o.Failure != nil) != refused || refused && !strings.Contains(o.Failure.Message, "no storm") {
			t.Errorf("beside %s: %+v", other, o.Failure)
		}
	}
}

func TestSummaryNamesTheSitesThatMetNoFault(t *testing.T) {
	seeds, run := sim.Worlds(t, sim.Config{Runs: 8}, func(w *sim.World) {
		a := keepDiary(w, true)
		w.Inject(sim.Storm{Kinds: []string{"stall"}, Tolerate: sim.AtMost(0, []*sim.Node{a})})
		w.Run(6 * time.Second)
	})
	var sum report.Sum
	for _, seed := range seeds {
		o, _ := run(plan.Case{Seed: seed}, worker.Options{})
		sum.Add(o)
	}
	wantAll(t, sum.Text("T", 1, 0), "sim: T: faults were injected at 0 of ", "sim: T: no fault at: ", "-sim.cover=-")
	var list strings.Builder
	if err := sum.Covered.Write("-", &list); err != nil {
		t.Fatal(err)
	}
	spared := regexp.MustCompile(`(?m)^rename in sim_test.diary.point \(sim/.*: has met no fault$`)
	if !spared.MatchString(list.String()) {
		t.Errorf("the list lacks the rename:\n%s", &list)
	}
}

func TestCollectionsStartFinalizers(t *testing.T) {
	sim.Config{Runs: 3}.Test(t, func(w *sim.World) {
		var ran time.Duration
		w.Node("a", func(ctx context.Context, _ *sim.Node) error {
			runtime.SetFinalizer(new([64]byte), func(*[64]byte) { ran = w.Elapsed() })
			<-ctx.Done()
			return nil
		})
		w.Inject(sim.Plan{"collect a at 3s"})
		if w.Run(5 * time.Second); ran.Truncate(time.Second) != 3*time.Second {
			w.Errorf("the finalizer ran at %v; want 3s", ran)
		}
	})
}
