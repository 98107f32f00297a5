package stacks

import (
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

// upHalfway starts a service that publishes the ports 80 and 9090.
func upHalfway(w *sim.World, args string, options ...compose.Option) *compose.Stack {
	return compose.Up(w, "testdata/halfway.yaml", append(options, compose.Variable("ARGS", args))...)
}

const (
	metricsFirst = "-first=:9090 -listen=:80 "
	neverOpened  = "node api has not come up: it has never listened on port 80: "
)

func TestServiceThatIsStuckHalfwayFails(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs a stack in many worlds")
	}
	for name, c := range map[string]struct{ awaits, peer string }{
		"unknown name":       {"db:5432", "db"},
		"refused":            {"ledger:5432", "ledger:5432"},
		"refused, over HTTP": {"http://ledger:81", "ledger:81"},
		"no route":           {"10.9.9.9:5432", "10.9.9.9:5432"},
	} {
		t.Run(name, func(t *testing.T) {
			failsWith(t, oneWorld, func(w *sim.World) {
				stack := upHalfway(w, metricsFirst+"-awaits="+c.awaits, compose.Profiles("ledger"))
				w.Eventually(time.Minute, "all are healthy", stack.Healthy)
				get("http://api/host")
			}, neverOpened+"its main goroutine still tries to reach "+c.peer+",", `compose.Ignore("api", "port 80")`)
		})
	}
	t.Run("the test is always refused", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) {
			upHalfway(w, "-first=:9090 -hangs=1")
			for range 10 {
				get("http://api/host")
			}
		}, neverOpened+"the test keeps dialling", "waiting for the ledger")
	})
	t.Run("a deployment", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) {
			args := strings.Fields(metricsFirst + "-awaits=db:5432")
			w.Deploy(sim.Deployment{Name: "api", Program: probe, Args: args, Ports: []int{80, 9090}})
			get("http://api/host")
		}, neverOpened+"its main goroutine", "take port 80 out of Deployment.Ports")
	})
}

func TestHarmlessClosedPortsPass(t *testing.T) {
	const summary = "api (./cmd/probe, never opened port 9090)"
	const worker = "-first=:80 -awaits=db:5432 " // it serves, and its main loop has lost its peer
	twoWorlds, closed := sim.Config{Runs: 2, AllowLeaks: true}, []string{"http://api:9090"}
	for name, c := range map[string]struct {
		args string
		asks []string
	}{
		"nobody needs it":                 {"", nil},
		"the test sees that it is closed": {"", closed},
		"a background task fails":         {"-first=:80 -exporter=http://traces -hangs=1 -listen=:9090", closed},
		"it gives up on a peer":           {worker + "-tries=3 -hangs=1 -listen=:9090", closed},
		"the open port is used":           {worker + "-listen=:9090", []string{"http://api/host"}},
		"nobody asks":                     {worker + "-listen=:9090", nil},
		"a client falls back":             {worker + "-listen=:9090", []string{"http://api:9090", "http://api/host"}},
	} {
		t.Run(name, func(t *testing.T) {
			says(t, twoWorlds, func(w *sim.World) {
				upHalfway(w, c.args)
				for _, url := range c.asks {
					get(url)
				}
			}, summary)
		})
	}
	t.Run("handlers keep failing", func(t *testing.T) {
		says(t, oneWorld, func(w *sim.World) {
			upHalfway(w, "")
			go func() {
				for range time.Tick(30 * time.Second) {
					get("http://api/dial?db:5432")
				}
			}()
			get("http://api:9090")
			w.Run(time.Minute)
		}, summary)
	})
	t.Run("a debugger", func(t *testing.T) {
		says(t, twoWorlds, func(w *sim.World) {
			upHalfway(w, worker+"-listen=:2345", compose.Variable("OTHER", "2345"))
		})
	})
	t.Run("no time to find out", func(t *testing.T) {
		says(t, sim.Config{Runs: 1, MaxTime: time.Minute}, func(w *sim.World) {
			upHalfway(w, metricsFirst+"-awaits=db:5432")
			get("http://api/host")
		}, "never opened port 80")
	})
	t.Run("ignored", func(t *testing.T) {
		says(t, twoWorlds, func(w *sim.World) {
			upHalfway(w, metricsFirst+"-awaits=db:5432", compose.Ignore("api", "port 80"))
		})
	})
	t.Run("its peer is slow", func(t *testing.T) {
		says(t, twoWorlds, func(w *sim.World) {
			upHalfway(w, metricsFirst+"-awaits=ledger:80", compose.Profiles("ledger"), compose.Variable("WAIT", "3m"))
			get("http://api/host")
			w.Inject(sim.Storm{})
			w.Run(5 * time.Second)
		})
	})
}

func TestIgnoredPortLeavesTheOthersChecked(t *testing.T) {
	failsWith(t, sim.Config{Runs: 1, MaxTime: 2 * time.Minute}, func(w *sim.World) {
		upHalfway(w, "-listen=:9090", compose.Ignore("api", "port 9090"))
	}, "node api has not come up: it has never listened on port 80; it listens on 9090 instead")
}

// Docker does not mind if a file names one port while the service and its clients agree on another.
func TestOutdatedPortsPass(t *testing.T) {
	t.Run("published", func(t *testing.T) {
		says(t, oneWorld, func(w *sim.World) {
			stack := upWith(w, "elsewhere")
			answers(w, "http://elsewhere:81/host", "elsewhere")
			w.Eventually(time.Second, "all are healthy", stack.Healthy)
		}, "elsewhere (./cmd/probe, never opened port 80)")
	})
	t.Run("in the Dockerfile", func(t *testing.T) {
		says(t, oneWorld, func(w *sim.World) {
			w.Eventually(time.Second, "all are healthy", upWith(w, "moved").Healthy)
		}, "never opened port 80")
	})
}
