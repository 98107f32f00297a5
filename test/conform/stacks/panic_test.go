package stacks

import (
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

var panicsAreCrashes = sim.Config{Runs: 2, AllowLeaks: true, PanicIsCrash: true}

func TestPolicyAppliesToAPanicThatIsACrash(t *testing.T) {
	panicsAreCrashes.Test(t, func(w *sim.World) {
		for _, end := range []string{"exit", "panic", "deferred"} {
			args := []string{"-fails=3", "-end=" + end}
			n := w.Deploy(sim.Deployment{
				Name: end, Program: probe, Args: args, Restart: sim.RestartOnFailure, Health: healthy,
			})[0]
			left := w.Deploy(sim.Deployment{Name: end + "-without-policy", Program: probe, Args: args})[0]
			w.Run(10 * time.Second)
			if starts(n) != 4 || starts(left) != 1 || left.Running() {
				w.Errorf("%s: %d starts with a policy, and %d without; want 4 and 1", end, starts(n), starts(left))
			}
		}
		stack := compose.Up(w, "testdata/panics.yaml", compose.Profiles("recovers"))
		answers(w, "http://recovers/file?/starts", "....")
		w.Eventually(time.Minute, "all are healthy", stack.Healthy)
	})
}

func TestHealthCheckThatPanicsLeavesItsServiceAlone(t *testing.T) {
	panicsAreCrashes.Test(t, func(w *sim.World) {
		stack := compose.Up(w, "testdata/panics.yaml", compose.Profiles("checked"))
		n := stack.Nodes()[0]
		if n.Incarnation() != 0 || !n.Running() || starts(n) < 5 {
			w.Errorf("the service has restarted %d times, and %d processes have run", n.Incarnation(), starts(n))
		}
		n.Disk().Remove("starts")
		if err := stack.Healthy(); err == nil || !strings.Contains(err.Error(), "panic: not yet") {
			w.Errorf("Healthy returns %v; want the panic of the check", err)
		}
	})
}

func TestPanicsCanBeACrashLoop(t *testing.T) {
	failsWith(t, panicsAreCrashes, func(w *sim.World) {
		w.Deploy(sim.Deployment{Name: "a", Program: probe, Args: []string{"-panic"}, Restart: sim.RestartAlways})
		w.Heal()
		w.Run(time.Hour)
	}, "crash loop", "ended by a panic: on purpose", "probe/main.go")
}

func TestUpSaysWhatBecameOfAPanic(t *testing.T) {
	for profile, want := range map[string]string{
		"never": "it keeps ending: its process ended by a panic",
		"once":  "its process does not run, because its process ended by a panic: on purpose",
	} {
		t.Run(profile, func(t *testing.T) {
			failsWith(t, panicsAreCrashes, func(w *sim.World) {
				compose.Up(w, "testdata/panics.yaml", compose.Profiles(profile))
			}, want, "on purpose")
		})
	}
}
