package stacks

import (
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

var oneWorld = sim.Config{Runs: 1, AllowLeaks: true}

func upWith(w *sim.World, profile string, options ...compose.Option) *compose.Stack {
	return compose.Up(w, "testdata/ports.yaml", append(options, compose.Profiles(profile))...)
}

// unhealthy wants Healthy to return an error with some words.
func unhealthy(w *sim.World, stack *compose.Stack, words ...string) {
	err := stack.Healthy()
	for _, word := range words {
		if err == nil || !strings.Contains(err.Error(), word) {
			w.Fatalf("Healthy returns %v; want %q", err, word)
		}
	}
}

func TestServiceThatNeverListensFails(t *testing.T) {
	for profile, words := range map[string][]string{
		"hangs":     {"never listened on port 80", "waiting for the ledger", `compose.Ignore("hangs", "ports")`},
		"exposed":   {"never listened on any of the ports 80, 81"},
		"datagrams": {"never listened on port 53"},
		"elsewhere": {"port 80; it listens on 81 instead; it has logged nothing"},
		"loopback":  {"only on a loopback address"},
		"exits":     {"port 80; its process exited with code 0"},
		"checked":   {"never listened on port 80"},
	} {
		t.Run(profile, func(t *testing.T) {
			failsWith(t, oneWorld, func(w *sim.World) {
				stack := upWith(w, profile)
				unhealthy(w, stack, words...)
				if stack.Nodes()[0].Running() {
					w.Inject(sim.Storm{}) // a storm that never ends is no excuse
				}
				w.Run(5 * time.Second)
			}, append(words, "node "+profile+" has not come up")...)
		})
	}
}

func TestServicesThatNeedNotListenPass(t *testing.T) {
	says(t, sim.Config{Runs: 3, Parallel: 2, AllowLeaks: true}, func(w *sim.World) {
		stack := upWith(w, "fine", compose.Profiles("hangs", "exits"),
			compose.Ignore("hangs", "ports"), compose.Skip("exits"))
		w.Inject(sim.Storm{})
		w.Run(5 * time.Second)
		w.Heal()
		w.Eventually(3*time.Minute, "all are healthy", stack.Healthy)
	},
		": ran: debugged, hangs, late (./cmd/probe); "+
			"metrics-1, metrics-2 (./cmd/probe, never opened port 9090); "+
			"migrate (./cmd/probe, exited with code 0); names, worker (./cmd/probe)\n",
		": left out: charts (a dashboard); checked (profile checked); ", "exits (compose.Skip)")
}

func TestSlowServiceGetsTimeAfterTheTest(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) { unhealthy(w, upWith(w, "fine"), "node late", "port 80") })
}

func TestExposeOfASharedDockerfile(t *testing.T) {
	const file = "testdata/exposes.yaml"
	for name, options := range map[string][]compose.Option{
		"one listens":      nil,
		"that is left out": {compose.Skip("api")},
	} {
		t.Run(name, func(t *testing.T) {
			oneWorld.Test(t, func(w *sim.World) {
				if err := compose.Up(w, file, options...).Healthy(); err != nil {
					w.Error(err)
				}
			})
		})
	}
	t.Run("none listens", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) { compose.Up(w, file, compose.Variable("API", "-hangs=1")) },
			"node api has not come up: it has never listened on port 80")
	})
}

func TestServiceHasToListenAgain(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		stack := upWith(w, "once")
		if err := stack.Healthy(); err != nil {
			w.Error(err)
		}
		stack.Nodes()[0].Restart()
		w.Run(time.Minute)
		unhealthy(w, stack, "listened on port 80 before", "waiting for the ledger")
		if err := stack.Upgrade(""); err == nil || !strings.Contains(err.Error(), "port 80") {
			w.Errorf("Upgrade returns %v", err)
		}
	})
}

func TestCrashLoopIsNeverHealthy(t *testing.T) {
	t.Run("when asked", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) {
			stack := upWith(w, "loops")
			w.Run(20 * time.Second)
			answers(w, "http://loops/host", "loops")
			unhealthy(w, stack, "keeps ending, the last time after 8s", "worn out")
		}, "the stack is not up: loops")
	})
	t.Run("after a storm", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) {
			stack := upWith(w, "loops")
			w.Inject(sim.Plan{"pause loops at 1s for 1s"})
			w.Run(20 * time.Second)
			w.Heal()
			w.Eventually(time.Minute, "all are healthy", stack.Healthy)
		}, "crash loop", "worn out")
	})
}

func TestOtherStacksThatDoNothing(t *testing.T) {
	t.Run("waits", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) { upWith(w, "waits") }, "still waits", "nc -z ledger 1")
	})
	t.Run("no replicas", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) { upWith(w, "none") }, "these have no replicas: none")
	})
	t.Run("exits at once, again and again", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) { upWith(w, "usage"); w.Run(time.Minute) }, "the stack is not up: usage")
	})
	t.Run("a worker without its queue", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) { upWith(w, "starves"); w.Run(time.Minute) },
			"the stack is not up: starves")
	})
	t.Run("only a job", func(t *testing.T) {
		says(t, oneWorld, func(w *sim.World) { upWith(w, "job") }, "exited with code 0")
	})
}

func TestDeploymentWaitsForItsPort(t *testing.T) {
	deploy := func(w *sim.World, arg string, ports ...int) *sim.Node {
		return w.Deploy(sim.Deployment{Name: "a", Program: probe, Args: []string{arg}, Ports: ports})[0]
	}
	t.Run("opens", func(t *testing.T) {
		oneWorld.Test(t, func(w *sim.World) {
			if err := healthy(deploy(w, "-wait=1m", 80, 9090)); err != nil {
				w.Errorf("Deploy has returned too early: %v", err)
			}
		})
	})
	t.Run("hangs", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) { deploy(w, "-hangs=1", 80) }, "port 80", "waiting for the ledger")
	})
	t.Run("no port", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) { deploy(w, "-job", 65536) }, "want numbers from 1 to 65535")
	})
}
