package variables

import (
	"context"
	"encoding/gob"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/test/conform/variables/backtest"
	"github.com/terrella-go/terrella/test/conform/variables/fakes"
	"github.com/terrella-go/terrella/test/conform/variables/testhelpers"
	"github.com/terrella-go/terrella/test/conform/variables/testinghooks"
	"github.com/terrella-go/terrella/test/conform/variables/testutil"
	"github.com/terrella-go/terrella/test/conform/variables/votetest"
)

const self = "github.com/terrella-go/terrella/test/conform/variables"

// do runs f in a new process.
func do(w *sim.World, node string, f func()) { on(w, node, func() bool { f(); return true }) }

// told runs a test in a process of its own, and checks whether it fails and what it prints. A part that
// begins with "!" must be missing.
func told(t *testing.T, fails bool, parts []string, test func(t *testing.T)) {
	t.Helper()
	if os.Getenv("TOLD") != "" {
		test(t)
		return
	}
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-sim.shrinktime=0", "-sim.dir=none")
	cmd.Env = append(os.Environ(), "TOLD=1")
	out, err := cmd.CombinedOutput()
	if fails != (err != nil) {
		t.Errorf("it ended with %v:\n%s", err, out)
	}
	for _, part := range parts {
		if text, missing := strings.CutPrefix(part, "!"); strings.Contains(string(out), text) == missing {
			t.Errorf("want %q in:\n%s", part, out)
		}
	}
}

func TestHelperIsSharedWithNodes(t *testing.T) {
	few.Test(t, func(w *sim.World) {
		do(w, "a", func() { testutil.Note("a") })
		do(w, "b", func() { testutil.Note("b") })
		if got := fmt.Sprint(testutil.Take()); got != "[a b]" {
			w.Errorf("the record has %s", got)
		}
	})
}

func TestHelperIsReadAfterItsWorlds(t *testing.T) {
	few.Test(t, func(w *sim.World) { do(w, "a", func() { testutil.Note("a") }) })
	if got := testutil.Take(); len(got) < few.Runs {
		t.Errorf("the record has %s", got)
	}
}

func TestHelperThatNodesDoNotUseBeginsAnewInEachWorld(t *testing.T) {
	few.Test(t, func(w *sim.World) {
		do(w, "a", func() { testutil.Note("a") })
		testutil.Take()
		if id := testhelpers.NextID(); id != 1 {
			w.Errorf("the first id is %d", id)
		}
	})
}

func TestDoubtfulHelperIsSharedWhenTheTestReadsIt(t *testing.T) {
	few.Test(t, func(w *sim.World) {
		votetest.Clear()
		do(w, "a", func() { votetest.Vote("a") })
		if !votetest.Voted("a") {
			w.Error("the vote is not seen")
		}
		if runs := on(w, "b", backtest.Run) + on(w, "c", backtest.Run); runs != 2 {
			w.Error("a part of the program is shared too")
		}
	})
}

func TestDoubtfulHelperIsSharedWhenNodesReadIt(t *testing.T) {
	defer votetest.SetFaulty(false)
	few.Test(t, func(w *sim.World) {
		votetest.SetFaulty(true)
		if !on(w, "a", votetest.Faulty) {
			w.Error("the node does not see the setting")
		}
	})
}

func dropsAKey(w *sim.World) {
	do(w, "a", func() { Drop("x") })
	testinghooks.Check(w)
}

func TestReadOfAHelperThatTheProgramImports(t *testing.T) {
	says := []string{"unshared variable", self + "/testinghooks.dropped at variables/helpers_test.go:", "such as a", "TERRELLA_SHARED"}
	told(t, true, says, func(t *testing.T) { few.Test(t, dropsAKey) })
}

func TestReadOfAHelperThatTheProgramImportsAfterACrash(t *testing.T) {
	told(t, true, []string{"testinghooks.dropped"}, func(t *testing.T) {
		few.Test(t, func(w *sim.World) {
			n := w.Node("a", func(context.Context, *sim.Node) error { Drop("x"); select {} })
			time.Sleep(time.Second)
			n.Crash()
			w.Invariant("nothing is dropped", func() error { testinghooks.Check(w); return nil })
		})
	})
}

func TestReadOfAHelperThatTheProgramImportsAfterItsWorlds(t *testing.T) {
	told(t, true, []string{"testinghooks.dropped", "changed only inside of worlds"}, func(t *testing.T) {
		few.Test(t, func(w *sim.World) { do(w, "a", func() { Drop("x") }) })
		testinghooks.Check(t)
	})
}

func TestRemedyGivesTheTrueVerdict(t *testing.T) {
	told(t, true, []string{"the key x was dropped", "!unshared variable"}, func(t *testing.T) {
		t.Setenv("TERRELLA_SHARED", self+"/testinghooks")
		few.Test(t, dropsAKey)
	})
}

func TestRemedyLeavesExhaustiveComplete(t *testing.T) {
	t.Setenv("TERRELLA_SHARED", self+"/backtest")
	firsts := make(map[string]bool)
	sim.Exhaustive(t, func(w *sim.World) {
		var both sync.WaitGroup
		for _, name := range []string{"a", "b"} {
			both.Go(func() { testutil.Note(name) })
		}
		both.Wait()
		firsts[testutil.Take()[0]] = true
	})
	if len(firsts) != 2 {
		t.Errorf("the goroutines that came first are %v", firsts)
	}
}

func TestReadOfAVariableOfTheProgramFails(t *testing.T) {
	told(t, true, []string{self + ".requests at", self + ".Starts at", "!.Verbose", "!.Limit"}, func(t *testing.T) {
		few.Test(t, func(w *sim.World) {
			limit := Limit // before any node has begun
			time.Sleep(time.Second)
			do(w, "a", func() { Serve(); Start(); Raise(); Verbose = true })
			if Requests() > limit || Starts > limit || Send(nil) != nil {
				w.Error("too many")
			}
		})
	})
}

func TestCheckInAPackageOfAnotherNameFails(t *testing.T) {
	told(t, true, []string{"fakes.lost at", "fakes.doubled at"}, func(t *testing.T) {
		few.Test(t, func(w *sim.World) {
			do(w, "a", fakes.Misbehave)
			fakes.NoneLost(w.T())
			fakes.NoneDoubled(w.T())
		})
	})
}

func TestInvariantsHaveTheVariablesOfTheTestsFunction(t *testing.T) {
	few.Test(t, func(w *sim.World) {
		Serve()
		w.Invariant("the request is seen", func() error {
			if Requests() != 1 {
				return fmt.Errorf("%d requests", Requests())
			}
			return nil
		})
	})
}

type (
	ofTheFunction struct{ N int }
	ofAHelper     struct{ N int }
)

func TestNodesFindTheGobTypesOfTheTestsFunction(t *testing.T) {
	few.Test(t, func(w *sim.World) {
		if on(w, "before", func() bool { return encodes(ofTheFunction{}) }) {
			w.Error("a type has outlived its world")
		}
		gob.Register(ofTheFunction{})
		testutil.Register(ofAHelper{})
		wire := new(strings.Builder)
		if err := gob.NewEncoder(wire).Encode(anyMessage{ofTheFunction{}}); err != nil {
			w.Fatal(err)
		}
		decode := func() error { return gob.NewDecoder(strings.NewReader(wire.String())).Decode(new(anyMessage)) }
		if err := on(w, "a", decode); err != nil || !on(w, "b", func() bool { return encodes(ofAHelper{}) }) {
			w.Errorf("a node lacks a type: %v", err)
		}
	})
}

func TestGobTypeThatOnlyAClientRegisters(t *testing.T) {
	told(t, true, []string{"node a needs the type " + self + ".Request", "gob.Register"}, func(t *testing.T) {
		few.Test(t, func(w *sim.World) {
			NewClient()
			do(w, "a", func() { encodes(Request{}) }) // the program drops the error
		})
	})
}
