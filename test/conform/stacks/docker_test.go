package stacks

import (
	"errors"
	"net"
	"net/http"
	"net/smtp"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

func upDocker(w *sim.World, profile string, options ...compose.Option) *compose.Stack {
	return compose.Up(w, "testdata/docker.yaml", append(options, compose.Profiles(profile))...)
}

func TestUpgradeKeepsOnlyVolumes(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		stack := upDocker(w, "upgrade")
		stack.Nodes()[0].Restart()
		answers(w, "http://layers/file?/starts", "..")
		if err := stack.Upgrade(""); err != nil {
			w.Fatal(err)
		}
		answers(w, "http://layers/file?/data/starts", "...")
		answers(w, "http://layers/file?/starts", ".")
	})
}

func TestHealthChecksKeepDockersTime(t *testing.T) {
	t.Run("the interval begins when a check ends", func(t *testing.T) {
		oneWorld.Test(t, func(w *sim.World) {
			upDocker(w, "loads")
			answers(w, "http://loads/file?/checks", ".....")
		})
	})
	t.Run("a restart policy gives no more time", func(t *testing.T) {
		failsWith(t, oneWorld, func(w *sim.World) { upDocker(w, "slow") }, "node slow is unhealthy after 3s",
			"The stack has not come up", "after-slow waits for slow")
	})
	t.Run("grpc_health_probe", func(t *testing.T) {
		oneWorld.Test(t, func(w *sim.World) {
			if upDocker(w, "grpc"); w.Elapsed() < 5*time.Second {
				w.Errorf("Up has returned after %v, before the service said SERVING", w.Elapsed())
			}
		})
	})
}

func TestPlainDependsOnDoesNotWait(t *testing.T) {
	failsWith(t, oneWorld, func(w *sim.World) { upDocker(w, "order") }, "late was not ready yet", "service_healthy",
		"late runs, but is not ready")
}

func TestNoAdviceOnOrderIfNobodyHasDialled(t *testing.T) {
	if os.Getenv("STACKS_CHILD") != "" {
		oneWorld.Test(t, func(w *sim.World) { upDocker(w, "order", compose.Command("hasty", "sh", "-c", "exit 3")) })
		return
	}
	out, _ := runAgain(t)
	contains(t, out, "node hasty", "exit code 3", "The stack has not come up")
	if strings.Contains(out, "service_healthy") {
		t.Errorf("the report blames the order of the start:\n%s", out)
	}
}

func TestAddressesOfContainers(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		stack := upDocker(w, "names", compose.Program("./cmd/probe", "-listen=localhost:7000", "one"))
		answers(w, "http://asks/fetch?http://172.20.0.9/host", "fixed")
		answers(w, "http://localhost:8000/host", "fixed")
		answers(w, "http://localhost:7000/args", "one")
		answers(w, "http://localhost:7000/fetch?http://localhost:8000/host", "fixed")
		answers(w, "http://asks/fetch?http://localhost:8000/host", "none") // a container has a localhost of its own
		n := stack.Nodes("fixed")[0]
		n.Stop()
		if _, err := net.LookupHost("fixed"); !errors.As(err, new(*net.DNSError)) {
			w.Errorf("the look-up of a stopped container returns %v", err)
		}
		n.Restart()
		answers(w, "http://fixed/host", "fixed")
	})
}

func TestContainersReachDockersHost(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		upDocker(w, "host", compose.Program("./cmd/probe", "-listen=:7000", "one"))
		answers(w, "http://desktop/fetch?http://host.docker.internal:8000/host", "published")
		answers(w, "http://desktop/fetch?http://172.17.0.1:7000/args", "one")
		answers(w, "http://published/fetch?http://gateway:8000/host", "published")
		answers(w, "http://published/fetch?http://gateway:80/host", "none") // that port is the container's own
	})
}

func TestOneLineReplacesAGuess(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		upDocker(w, "answers",
			compose.Package("unknown", "./cmd/probe", "one"), compose.Env("unknown", "A", "b $c"),
			compose.Before("unknown", "-job", "-starts=/data/starts"),
			compose.Before("unknown", "./cmd/probe", "-job", "-starts=/data/starts"),
			compose.Package("broken", "./cmd/probe"), compose.Command("guessed", "probe", "two"))
		answers(w, "http://unknown/args", "one")
		answers(w, "http://unknown/env?A", "b $c")
		answers(w, "http://unknown/file?/data/starts", "..")
		answers(w, "http://guessed/args", "two")
		for _, url := range []string{"http://unknown/file?go.mod", "http://broken/file?/etc/kept"} {
			if text, err := get(url); !strings.Contains(text, "module ") {
				w.Errorf("%s answers %q (%v)", url, text, err)
			}
		}
	})
	for name, c := range map[string]struct {
		option compose.Option
		want   string
	}{
		"no service": {compose.Before("other", "x"), `the option Before names "other", which is not among these`},
		"no package": {compose.Package("layers", "./testdata"), "testdata, which has no main package"},
	} {
		t.Run(name, func(t *testing.T) {
			failsWith(t, oneWorld, func(w *sim.World) { upDocker(w, "upgrade", c.option) }, c.want)
		})
	}
}

func TestSetupRunsBeforeThePrograms(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		stack := upDocker(w, "sides", compose.Setup("./cmd/probe", "-job", "-wait=5m", "-starts=starts"),
			compose.Setup("nc", "-z", "mail", "1025"), compose.Before("web", "false"), compose.Skip("web"))
		var names []string
		for _, n := range stack.Nodes() {
			names = append(names, n.Name())
		}
		want := []string{"setup", "setup-2", "sends"}
		if !reflect.DeepEqual(names, want) || w.Elapsed() < 5*time.Minute {
			w.Errorf("after %v the stack has %q; want %q", w.Elapsed(), names, want)
		}
	})
	t.Run("one that fails", func(t *testing.T) {
		fails := compose.Setup("sh", "-c", "exit 3")
		failsWith(t, oneWorld, func(w *sim.World) { upDocker(w, "upgrade", fails) }, "node setup")
	})
}

func TestJobPreparesAVolume(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		upDocker(w, "volume")
		answers(w, "http://takes/file?/in/starts", ".")
	})
}

func TestSideServices(t *testing.T) {
	says(t, sim.Config{Runs: 2, Parallel: 2, AllowLeaks: true}, func(w *sim.World) {
		stack := upDocker(w, "sides")
		if nodes := stack.Nodes(); len(nodes) != 1 {
			w.Errorf("the stack has %d nodes; want only that of the Go service", len(nodes))
		}
		for url, want := range map[string]int{"http://jaeger:4318/v1/traces": 200, "http://jaeger:9411/api/v2/spans": 202} {
			r, err := http.Post(url, "application/json", strings.NewReader("{}"))
			if err != nil {
				w.Fatal(err)
			}
			if r.Body.Close(); r.StatusCode != want {
				w.Errorf("%s answers %s", url, r.Status)
			}
		}
		login := smtp.CRAMMD5Auth("ann", "secret")
		text := []byte("Subject: x\r\n\r\n.y\r\n")
		if err := smtp.SendMail("mail:1025", login, "a@example.com", []string{"b@example.com"}, text); err != nil {
			w.Fatal(err)
		}
		want := []compose.Mail{{From: "a@example.com", To: []string{"b@example.com"}, Data: "Subject: x\n\n.y\n"}}
		if got := stack.Mail(); !reflect.DeepEqual(got, want) {
			w.Errorf("got %q; want %q", got, want)
		}
	}, "jaeger (a sink stands in for it)", "tests (it only runs tests)", "web (a front end")
}

func TestWorkerInAnotherLanguageIsRefused(t *testing.T) {
	fails(t, func(w *sim.World) { upDocker(w, "workers") }, `compose.Skip("mailer")`, `compose.Skip("poller")`)
}

func TestWorkerInAnotherLanguageCanBeSkipped(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) { upDocker(w, "workers", compose.Skip("mailer", "poller", "queue")) })
}

func TestScriptWithAMissingToolIsRefused(t *testing.T) {
	fails(t, func(w *sim.World) { upDocker(w, "tools") }, "no-such-tool", `compose.Ignore("migrates", "missing tools")`)
}

func TestScriptMayDoWithoutATool(t *testing.T) {
	oneWorld.Test(t, func(w *sim.World) {
		upDocker(w, "tools", compose.Ignore("migrates", "missing tools"))
		answers(w, "http://migrates/file?/starts", ".")
	})
}
