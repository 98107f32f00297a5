package stacks

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"testing"
	"testing/fstest"
	"time"

	"example.com/stacks/internal/plugins"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

const probe = "./cmd/probe"

func TestEachProcessInitializesItsOwnImports(t *testing.T) {
	worlds(t, func(w *sim.World) {
		w.Main("a", probe)
		w.Main("b", "./cmd/other", "-listen=:81")
		check := func() {
			answers(w, "http://a/plugins", "[cards]")
			answers(w, "http://b:81/plugins", "[audit]")
			answers(w, "http://a/type", "main.answer")
			answers(w, "http://a/debug/pprof/cmdline", "404 page not found\n")
			answers(w, "http://b:81/debug/pprof/cmdline", "b\x00-listen=:81")
		}
		check()
		w.Inject(sim.Storm{})
		w.Run(10 * time.Second)
		w.Heal()
		check()
		if len(plugins.Names) > 0 {
			w.Errorf("the test's function has the plug-ins %v", plugins.Names)
		}
	})
	_, route := http.DefaultServeMux.Handler(httptest.NewRequest("GET", "/debug/pprof/", nil))
	if route != "" || len(plugins.Names) > 0 {
		t.Errorf("the test has the route %q and the plug-ins %v", route, plugins.Names)
	}
}

func healthy(n *sim.Node) error {
	_, err := get("http://" + n.Name() + "/host")
	return err
}

func TestDeploymentHasItsSurroundings(t *testing.T) {
	worlds(t, func(w *sim.World) {
		w.Deploy(sim.Deployment{
			Name: "a", Program: probe, Args: []string{"-wait=5s"}, Env: []string{"COLOUR=red", "HOME=/srv"}, Dir: "/srv/a",
			Files: fstest.MapFS{"srv/a/motto": {Data: []byte("onward")}}, Health: healthy,
		})
		if err := healthy(w.Deploy(sim.Deployment{Name: "b", Program: probe, Dir: "/new", Health: healthy})[0]); err != nil {
			w.Errorf("Deploy has returned too early: %v", err)
		}
		w.Inject(sim.Plan{fmt.Sprint("wipe a at ", w.Elapsed(), " for 1s")})
		w.Run(2 * time.Second)
		for question, want := range map[string]string{
			"a/env?COLOUR": "red", "a/env?HOME": "/srv", "a/dir": "/srv/a", "a/file?motto": "onward",
			"b/env?COLOUR": "", "b/dir": "/new", "b/file?/srv/a/motto": "none",
		} {
			answers(w, "http://"+question, want)
		}
	})
}

func TestDeploymentCanBeAwaited(t *testing.T) {
	worlds(t, func(w *sim.World) {
		n := w.Deploy(sim.Deployment{Name: "a", Program: probe, Args: []string{"-wait=500ms"}, Await: true})[0]
		if err := healthy(n); err != nil {
			w.Errorf("Deploy has returned too early: %v", err)
		}
		began := w.Elapsed()
		w.Deploy(sim.Deployment{Name: "worker", Program: probe, Args: []string{"-wait=1h"}, Await: true})
		if waited := w.Elapsed() - began; waited < time.Second || waited > 5*time.Second {
			w.Errorf("Deploy has waited %v for a program that does not listen", waited)
		}
	})
}

func TestUnclosedClientIsNoLeak(t *testing.T) {
	world := func(leak func()) func(*sim.World) {
		return func(w *sim.World) {
			w.Deploy(sim.Deployment{Name: "a", Program: probe, Await: true})
			if r, err := (&http.Client{Transport: new(http.Transport)}).Get("http://a/host"); err == nil {
				io.Copy(io.Discard, r.Body) // the connection stays open
			}
			leak()
		}
	}
	sim.Config{Runs: 1}.Test(t, world(func() {}))
	sim.Config{Runs: 1, Planted: true, Expect: "^goroutine leak"}.Test(t, world(func() { go func() { select {} }() }))
}

func TestReplicasShareAName(t *testing.T) {
	worlds(t, func(w *sim.World) {
		nodes := w.Deploy(sim.Deployment{Name: "web", Program: probe, Replicas: 3, Health: healthy})
		reaches := func(want string) {
			seen := make(map[string]int)
			for range 6 {
				host, _ := get("http://web/host")
				seen[host]++
			}
			if fmt.Sprint(seen) != want {
				w.Errorf("the name leads to %v, want %s", seen, want)
			}
		}
		reaches("map[web-1:2 web-2:2 web-3:2]")
		nodes[1].Crash()
		reaches("map[web-1:3 web-3:3]")
	})
}

func starts(n *sim.Node) int {
	text, _ := disk.ReadFile(n.Disk(), "starts")
	return len(text)
}

func TestRestartsBackOff(t *testing.T) {
	sim.Config{Runs: 2, ExactTime: true}.Test(t, func(w *sim.World) {
		n := w.Deploy(sim.Deployment{Name: "a", Program: probe, Args: []string{"-fails=100"}, Restart: sim.RestartOnFailure})[0]
		w.Run(5 * time.Second) // starts at 0, 0.1, 0.3, 0.7, 1.5 and 3.1 seconds
		if starts(n) != 6 {
			w.Errorf("%d starts, want 6", starts(n))
		}
	})
}

func TestPoliciesAfterSuccess(t *testing.T) {
	worlds(t, func(w *sim.World) {
		args := []string{"-job", "-wait=15s"}
		always := w.Deploy(sim.Deployment{Name: "always", Program: probe, Args: args, Restart: sim.RestartAlways})[0]
		job := w.Deploy(sim.Deployment{Name: "job", Program: probe, Args: args, Restart: sim.RestartOnFailure, Job: true})[0]
		w.Inject(sim.Plan{fmt.Sprint("kill job at ", w.Elapsed(), " for 1s")})
		w.Run(5 * time.Second)
		job.Kill()
		w.Heal()
		w.Run(2 * time.Minute)
		if starts(job) != 1 || starts(always) < 8 {
			w.Errorf("the job has started %d times, and the other %d times", starts(job), starts(always))
		}
	})
}

func TestWaitingForAnotherNodeIsNoCrashLoop(t *testing.T) {
	worlds(t, func(w *sim.World) {
		w.Main("store", probe, "-wait=20s")
		w.Deploy(sim.Deployment{Name: "a", Program: probe, Args: []string{"-needs=http://store/host"}, Restart: sim.RestartAlways})
		w.Inject(sim.Storm{})
		w.Run(3 * time.Minute)
		w.Heal()
		answers(w, "http://a/host", "a")
	})
}

func TestFailures(t *testing.T) {
	deploy := func(policy sim.RestartPolicy, arg string, afterHealing time.Duration) func(*sim.World) {
		return func(w *sim.World) {
			w.Deploy(sim.Deployment{Name: "a", Program: probe, Args: []string{arg}, Restart: policy})
			w.Heal()
			w.Run(afterHealing)
		}
	}
	for name, c := range map[string]struct {
		world func(*sim.World)
		words []string
	}{
		"exit":            {deploy(sim.RestartNever, "-fails=1", time.Second), []string{"no restart policy", "not yet", "probe/main.go"}},
		"panic":           {deploy(sim.RestartAlways, "-panic", time.Second), []string{"panic in node a: on purpose", "probe/main.go"}},
		"loop":            {deploy(sim.RestartAlways, "-fails=100", time.Hour), []string{"crash loop", "not yet", "probe/main.go"}},
		"loop at the end": {deploy(sim.RestartAlways, "-fails=100", 5*time.Second), []string{"crash loop"}},
		"no directory":    {func(w *sim.World) { w.Main("a", "./cmd/gone") }, []string{"./cmd/gone", "no directory"}},
		"no main":         {func(w *sim.World) { w.Main("a", "./internal/plugins") }, []string{"it is package plugins"}},
		"no revision":     {func(w *sim.World) { w.Main("a", probe+"@no-such") }, []string{"no revision no-such"}},
		"moving version":  {func(w *sim.World) { w.Main("a", "example.com/tool@latest") }, []string{"name one such as"}},
		"variable": {
			func(w *sim.World) { w.Deploy(sim.Deployment{Name: "a", Program: probe, Env: []string{"X"}}) },
			[]string{`want "NAME=value"`},
		},
		"address": {func(w *sim.World) { services.API(w, "https://a/v1", http.NotFoundHandler()) }, []string{"want one such as"}},
	} {
		t.Run(name, func(t *testing.T) { fails(t, c.world, c.words...) })
	}
}

func TestOutsideAPIIsTrustedAndOpenToFaults(t *testing.T) {
	const url = "https://api.payments.example"
	worlds(t, func(w *sim.World) {
		w.Main("a", probe)
		api := services.API(w, url, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Host) }))
		answers(w, url, "api.payments.example")
		answers(w, "http://a/fetch?"+url, "api.payments.example")
		w.Inject(sim.Plan{fmt.Sprint("crash api.payments.example at ", w.Elapsed())})
		answers(w, "http://a/fetch?"+url, "none")
		w.Heal()
		answers(w, "http://a/fetch?"+url, "api.payments.example")
		if api.Incarnation() != 1 {
			w.Errorf("the API has started again %d times", api.Incarnation())
		}
	})
}

func TestRealProgramTrustsAnOutsideAPI(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("curl is not installed")
	}
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		services.API(w, "https://api.example", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "paid") }))
		n := w.Exec("a", "curl", "-sS", "-o", "/answer", "https://api.example")
		w.Run(time.Minute)
		if got, err := disk.ReadFile(n.Disk(), "answer"); string(got) != "paid" {
			w.Errorf("curl got %q, %v", got, err)
		}
	})
}
