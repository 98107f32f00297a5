package variables

import (
	"context"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/test/conform/variables/testinghooks"
)

func handle() { Handle(make(chan string, 1)) }

func TestSettingsThatReachNoNodeFail(t *testing.T) {
	says := []string{"sets the variable " + self + ".hook at variables/settings_test.go:", "but node a uses it",
		".Handlers at", ".Options at", ".failing at"}
	told(t, true, says, func(t *testing.T) {
		few.Test(t, func(w *sim.World) {
			SetHook(func() {})
			StartFailing()
			Handlers["get"] = func() string { return "planted" }
			Options.Retries = 1
			do(w, "a", handle)
		})
	})
}

func TestSettingBeforeTheWorldsFails(t *testing.T) {
	told(t, true, []string{".hook at", "but the test's function uses it"}, func(t *testing.T) {
		SetHook(func() {})
		few.Test(t, func(w *sim.World) { handle() })
	})
}

func TestSettingsThatDoNoHarmPass(t *testing.T) {
	told(t, false, []string{"!sets the variable"}, func(t *testing.T) {
		t.Run("another test's", func(*testing.T) { StartFailing() })
		t.Run("worlds", func(t *testing.T) {
			few.Test(t, func(w *sim.World) {
				Options = &struct{ Retries int }{} // only tests assign to it, so nodes get it
				Options.Retries = 2
				SetHook(func() {}) // for the test's own use, and the node has another
				handle()
				do(w, "a", func() { SetHook(func() { time.Sleep(time.Second) }); handle() })
				Handlers["put"] = nil // no node uses it any more
				do(w, "b", Serve)
			})
		})
	})
}

func TestFaultInAHelperThatReachesNoNode(t *testing.T) {
	test := func(w *sim.World) {
		testinghooks.SetDropsAll(true)
		if on(w, "a", testinghooks.DropsAll) {
			w.Error("the fault has its effect")
		}
	}
	t.Run("fails", func(t *testing.T) {
		says := []string{"unshared variable", "sets the variable " + self + "/testinghooks.dropsAll"}
		told(t, true, says, func(t *testing.T) { few.Test(t, test) })
	})
	t.Run("with the remedy", func(t *testing.T) {
		told(t, true, []string{"the fault has its effect", "!unshared variable"}, func(t *testing.T) {
			t.Setenv("TERRELLA_SHARED", self+"/testinghooks")
			few.Test(t, test)
		})
	})
}

func TestReadByAClientFails(t *testing.T) {
	told(t, true, []string{"reads the variable " + self + ".outcomes at", "such as a", "!.requests"}, func(t *testing.T) {
		few.Test(t, func(w *sim.World) {
			do(w, "a", func() { Lose(); Serve() })
			w.Client(func(context.Context, *sim.Node) {
				Serve() // it counts its own
				if Lost() > 0 || Requests() != 1 {
					w.Error("the client has the variables of a server")
				}
			})
			time.Sleep(time.Second)
		})
	})
}
