//go:build linux

package sim_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report/cover"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/sweep"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// A swept is what came of a whole sweep.
type swept struct {
	worlds  []*pool.Outcome
	failing []string // the plan of each world that fails
	summary string
}

// poolOf makes a pool of the function that sim.Worlds returns.
func poolOf(run func(plan.Case, worker.Options) (*pool.Outcome, []string)) pool.Serial {
	return func(t pool.Task) *pool.Outcome {
		o, _ := run(t.Case, t.Options)
		return o
	}
}

// sweepOf sweeps a test's worlds from its first seed.
func sweepOf(t *testing.T, most int, costly bool, fn func(*sim.World)) (all swept) {
	seeds, run := sim.Worlds(t, sim.Config{Runs: 1}, fn)
	s := &sweep.Sweep{Seed: seeds[0], Faults: most, Costly: time.Hour}
	if costly {
		s.Costly = time.Nanosecond
	}
	var covered cover.Set
	for o := range s.Worlds(poolOf(run)) {
		covered.Add(&o.Outcome)
		if all.worlds = append(all.worlds, o); o.Failure != nil {
			all.failing = append(all.failing, strings.Join(faults.Texts(o.Case.Faults), "; "))
		}
	}
	all.summary = s.Summary()
	if lines := covered.Summary(""); lines != nil {
		all.summary += "\n" + lines[0]
	}
	if strings.Contains(all.summary, "did not come") {
		t.Errorf("a fault has missed its call:\n%s", all.summary)
	}
	return all
}

// wantFailing checks that some worlds fail, and that the plan of each has all of some words.
func (s swept) wantFailing(t *testing.T, words ...string) {
	t.Helper()
	for _, plan := range s.failing {
		if slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(plan, word) }) {
			t.Errorf("%q fails; want only plans with %q", plan, words)
		}
	}
	if len(s.failing) == 0 {
		t.Errorf("no world fails; want one with %q\n%s", words, s.summary)
	}
}

func (s swept) wantPassing(t *testing.T) {
	t.Helper()
	if len(s.failing) > 0 {
		t.Errorf("these plans fail: %q", s.failing)
	}
}

func diaryInAStorm(atomic bool) func(*sim.World) {
	return func(w *sim.World) {
		keepDiary(w, atomic)
		w.Inject(sim.Storm{Without: []string{"crash", "move"}})
		w.Run(11 * time.Second)
		w.Heal()
		time.Sleep(time.Second)
	}
}

func TestSweepHitsANarrowWindow(t *testing.T) {
	sweepOf(t, 1, false, diaryInAStorm(false)).wantFailing(t, "kill a at ", "diary.point")
	sweepOf(t, 1, false, diaryInAStorm(true)).wantPassing(t)
}

// pay has a node pay a bank once, and try again until it has an answer. The bank ignores a repeated payment if it is careful.
func pay(w *sim.World, careful bool) (payer *sim.Node, payments *int) {
	payments = new(int)
	w.Node("bank", func(context.Context, *sim.Node) error {
		l, err := net.Listen("tcp", ":1")
		for err == nil {
			var conn net.Conn
			if conn, err = l.Accept(); err != nil {
				break
			}
			go func() {
				defer conn.Close()
				if _, err := bufio.NewReader(conn).ReadString('\n'); err != nil {
					return
				}
				if !careful || *payments == 0 {
					*payments++
				}
				fmt.Fprintln(conn, "ok")
			}()
		}
		return err
	})
	return w.Node("payer", func(ctx context.Context, _ *sim.Node) error {
		for time.Sleep(time.Second); !payOnce(); {
			time.Sleep(time.Second)
		}
		<-ctx.Done()
		return nil
	}), payments
}

func payOnce() bool {
	conn, err := net.Dial("tcp", "bank:1")
	if err != nil {
		return false
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Second))
	fmt.Fprintln(conn, "pay")
	_, err = bufio.NewReader(conn).ReadString('\n')
	return err == nil
}

// The storm has only the payer, but its answer is lost at the bank's call.
func TestSweepLosesTheAnswerToARequest(t *testing.T) {
	for _, kind := range []string{"reset-conns", "forget-conns"} {
		for _, careful := range []bool{false, true} {
			s := sweepOf(t, 1, false, func(w *sim.World) {
				payer, payments := pay(w, careful)
				w.Inject(sim.Storm{Nodes: []*sim.Node{payer}, Kinds: []string{kind}})
				if w.Run(10 * time.Second); *payments != 1 {
					w.Fatalf("%d payments", *payments)
				}
			})
			if careful {
				s.wantPassing(t)
			} else if s.wantFailing(t, kind); !slices.ContainsFunc(s.failing, func(p string) bool { return strings.Contains(p, "answer of bank") }) {
				t.Errorf("%q fail; want a fault at the bank's answer", s.failing)
			}
		}
	}
}

func TestSweepSaysWhatItHasCovered(t *testing.T) {
	for want, storm := range map[string]func(payer []*sim.Node) sim.Storm{
		"the sweep ran 12 worlds\nfaults were injected at 2 of 2 call sites (1 for clocks, 1 to bank); " +
			"call sites tested with an error: 1, a lost response: 1, " +
			"a kill: 1, a stall: 1": func(payer []*sim.Node) sim.Storm {
			return sim.Storm{Nodes: payer}
		},
		"the sweep ran 1 world, and left out 1 site where the storm allows no fault\n" +
			"faults were injected at 0 of 1 call site (1 to bank)": func(payer []*sim.Node) sim.Storm {
			return sim.Storm{Nodes: payer, Kinds: []string{"kill", "pause"}, Tolerate: sim.AtMost(0, payer)}
		},
		"the sweep has tried nothing, because no node used its disk, network or clock during a storm": func(payer []*sim.Node) sim.Storm {
			return sim.Storm{Nodes: payer, Duration: time.Second / 2}
		},
	} {
		s := sweepOf(t, 1, false, func(w *sim.World) {
			payer, _ := pay(w, true)
			w.Inject(storm([]*sim.Node{payer}))
			w.Run(10 * time.Second)
		})
		if diff := cmp.Diff(want, s.summary); diff != "" {
			t.Errorf("the summary (-want +got):\n%s", diff)
		}
	}
}

// writer has a node run a function when the storm has begun.
func writer(w *sim.World, storm sim.Storm, write func(*sim.Node)) {
	w.Node("a", func(ctx context.Context, n *sim.Node) error {
		time.Sleep(time.Second)
		write(n)
		<-ctx.Done()
		return nil
	})
	w.Inject(storm)
}

// Each batch repairs what the one before has left undone, so only a fault at the last one does harm.
func TestSweepStrikesTheLastCallOfABurst(t *testing.T) {
	sweepOf(t, 1, false, func(w *sim.World) {
		var err error
		writer(w, sim.Storm{Kinds: []string{"disk-full"}}, func(*sim.Node) {
			f, _ := os.Create("log")
			for range 100 {
				_, err = f.Write(make([]byte, 8192))
			}
		})
		if w.Run(5 * time.Second); err != nil {
			w.Fatal(err)
		}
	}).wantFailing(t, "disk-full a")
}

func TestSweepTearsAWrite(t *testing.T) {
	sweepOf(t, 1, false, func(w *sim.World) {
		writer(w, sim.Storm{Without: []string{"crash", "move", "kill"}}, func(*sim.Node) {
			f, _ := os.Create("log")
			if n, err := f.Write(make([]byte, 1000)); n > 0 && err != nil {
				w.Fatal("the write is torn")
			}
		})
		w.Run(5 * time.Second)
	}).wantFailing(t, "short-write a")
}

// repair fails if its node is killed again while it recovers.
func repair(w *sim.World) {
	repairing := false
	writer(w, sim.Storm{Kinds: []string{"kill"}}, func(n *sim.Node) {
		if repairing {
			w.Fatal("a repair was cut short")
		}
		if n.Incarnation() > 0 {
			repairing = true
			os.WriteFile("repaired", []byte("x"), 0o600)
			repairing = false
		}
		os.WriteFile("data", []byte("x"), 0o600)
	})
	w.Run(10 * time.Second)
}

// The steps of a series are the same in any order, and only those after its first sweep have two faults.
func TestSeriesOfSweeps(t *testing.T) {
	_, run := sim.Worlds(t, sim.Config{Runs: 1}, repair)
	var inOrder sweep.Series
	var failing []uint64
	for n := range uint64(400) {
		texts := func(s *sweep.Series) (list []string) {
			for _, w := range s.Step(n, poolOf(run)) {
				list = append(list, fmt.Sprint(w.Seed, w.Schedule, faults.Texts(w.Case.Faults)))
				if w.Failure != nil {
					failing = append(failing, n)
				}
			}
			return list
		}
		if diff := cmp.Diff(texts(&inOrder), texts(new(sweep.Series))); diff != "" {
			t.Errorf("step %d (-after the earlier ones +alone):\n%s", n, diff)
		}
	}
	if len(failing) == 0 || failing[0] < 64 {
		t.Errorf("the steps %v fail; want some, and none of the first sweep", failing)
	}
}

func TestSweepGivesRecoveryASecondFault(t *testing.T) {
	one := sweepOf(t, 1, false, repair)
	if one.wantPassing(t); !strings.Contains(one.summary, "2 sites that only a fault leads to (try -sim.sweep=2)") {
		t.Errorf("the summary does not name the sites of the repair:\n%s", one.summary)
	}
	sweepOf(t, 2, false, repair).wantFailing(t, "; kill a")
}

func TestSweepKeepsTheFaultsOfTheTest(t *testing.T) {
	sweepOf(t, 1, false, func(w *sim.World) {
		starts := 0
		writer(w, sim.Storm{Kinds: []string{"kill"}}, func(*sim.Node) {
			starts++
			os.WriteFile("data", []byte("x"), 0o600)
		})
		w.Inject(sim.Plan{"kill a at 5s for 1s"})
		if w.Run(10 * time.Second); starts < 2 {
			w.Fatal("the plan was not injected")
		}
	}).wantPassing(t)
}

// A test that counts on all of its operations must not fail because a sweep has left some out.
func TestSweepLeavesOutOperationsOnlyIfTheTestAllowsIt(t *testing.T) {
	const operations = 200
	for _, needsAll := range []bool{false, true} {
		s := sweepOf(t, 1, true, func(w *sim.World) {
			writer(w, sim.Storm{Kinds: []string{"kill"}}, func(*sim.Node) { os.WriteFile("data", []byte("x"), 0o600) })
			done := 0
			w.Client(func(context.Context, *sim.Node) {
				for ; done < operations; done++ {
					sim.Draw(w, rapid.Bool(), "operation")
					time.Sleep(40 * time.Millisecond)
				}
			})
			if w.Run(10 * time.Second); needsAll && done < operations {
				w.Fatalf("only %d operations", done)
			}
		})
		s.wantPassing(t)
		last := s.worlds[len(s.worlds)-1].Case
		if last.Chosen == needsAll || 2*len(last.Ops) > operations || strings.Contains(s.summary, "operations") == needsAll {
			t.Errorf("needs all %t: the last world is given %d operations\n%s", needsAll, len(last.Ops), s.summary)
		}
	}
}

// The flag leads to a failure file that replays, and other processes give the same worlds.
func TestSweepByItsFlag(t *testing.T) {
	if role := os.Getenv("TERRELLA_ROLE"); role != "" {
		sim.Config{Runs: 1, Sweep: role == "configured"}.Test(t, func(w *sim.World) {
			var err error
			// Storms make a disk full for too short a time, and too rarely, to hit this write.
			writer(w, sim.Storm{Kinds: []string{"disk-full"}, Every: 1000 * time.Hour}, func(*sim.Node) {
				err = os.WriteFile("data", []byte("x"), 0o600)
			})
			if w.Run(2 * time.Second); err != nil {
				w.Fatal(err)
			}
		})
		return
	}
	role := "plain"
	run := func(want string, args ...string) {
		t.Helper()
		if out, _ := again(t, role, args...).CombinedOutput(); !strings.Contains(string(out), want) {
			t.Errorf("with %q, the output lacks %q:\n%s", args, want, out)
		}
	}
	dir, hashes := t.TempDir(), []string{t.TempDir() + "/hashes", t.TempDir() + "/hashes"}
	run("PASS", "-sim.dir="+dir)
	run("-sim.sweep=1", "-sim.dir=", "-sim.sweep", "-sim.parallel=2", "-sim.hashes="+hashes[0])
	run("(2 of 2 in the sweep)", "-sim.dir="+dir, "-sim.sweep", "-sim.hashes="+hashes[1])
	run("no space left on device", "-sim.dir="+dir)
	role = "configured"
	run("(2 of 2 in the sweep)", "-sim.dir=")
	run("PASS", "-sim.dir=", "-sim.sweep=false")
	first, _ := os.ReadFile(hashes[0])
	if second, _ := os.ReadFile(hashes[1]); len(first) == 0 || string(first) != string(second) {
		t.Errorf("the hashes differ:\n%s\n%s", first, second)
	}
}
