//go:build linux

package sim_test

import (
	"context"
	"crypto/tls"
	"errors"
	"mime"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// lookInVain misses things of each kind, among others that a report has to leave out.
func lookInVain() {
	os.Getenv("PLANTED_URL")
	os.Stat("/etc/planted.yaml")
	tls.LoadX509KeyPair("/planted.pem", "/planted.key")
	exec.LookPath("planted-tool")
	net.LookupHost("planted-db")
	net.Dial("tcp", "peer:81")
	net.Dial("tcp", "localhost:5432")

	os.TempDir()
	mime.TypeByExtension(".planted")
	time.LoadLocation("Planted/Zone")

	os.Getenv("LATER")
	os.Setenv("LATER", "set")
	os.Stat("later")
	os.Mkdir("later", 0o755)
	net.Dial("tcp", "peer:80")
	time.Sleep(2 * time.Second)
}

func listenLate(ctx context.Context, n *sim.Node) error {
	time.Sleep(time.Second)
	if _, err := net.Listen("tcp", ":80"); err != nil {
		return err
	}
	return idle(ctx, n)
}

// missingThen returns a program that looks in vain, and then goes on with end.
func missingThen(end func()) func(context.Context, *sim.Node) error {
	return func(context.Context, *sim.Node) error {
		lookInVain()
		end()
		return errors.New("no luck")
	}
}

func TestAFailedStartListsWhatWasMissing(t *testing.T) {
	want := regexp.MustCompile(`
api could not find these \(likeliest cause first\):
    addresses: localhost:5432 and peer:81
(    hosts: planted-db\n|    programs: planted-tool\n){2}` +
		`    files: /planted.pem \(failedstart_test.go:\d+\) and /etc/planted.yaml
    variables: PLANTED_URL \(failedstart_test.go:\d+\)

`)
	exits := missingThen(func() { os.Exit(1) })
	contain := func(w *sim.World, c control.Container, run func(context.Context, *sim.Node) error) {
		c.Name, c.Steps = "api", []control.Step{{Func: func(ctx context.Context) error { return run(ctx, nil) }}}
		control.OfWorld(w).StartContainer(c)
	}
	for name, start := range map[string]func(*sim.World){
		"exit":  func(w *sim.World) { w.Node("api", exits) },
		"error": func(w *sim.World) { w.Node("api", missingThen(func() {})) },
		"panic": func(w *sim.World) { w.Node("api", missingThen(func() { panic("no luck") })) },
		"crash loop": func(w *sim.World) {
			contain(w, control.Container{Restart: api.RestartAlways}, exits)
			w.Heal()
		},
		"crash loop that the test notices": func(w *sim.World) {
			contain(w, control.Container{Restart: api.RestartAlways}, exits)
			w.Run(time.Minute)
			w.Fatal("no response")
		},
		"never listening": func(w *sim.World) {
			var c control.Container
			c.Listen.Ports, c.Listen.Required = []int{80}, true
			contain(w, c, missingThen(func() { time.Sleep(time.Hour) }))
		},
	} {
		t.Run(name, func(t *testing.T) {
			o, text := explained(t, func(w *sim.World) {
				w.Node("peer", listenLate)
				start(w)
				w.Run(5 * time.Minute)
			})
			if !want.MatchString(text) {
				t.Errorf("the report does not match %s\n%s", want, text)
			}
			if strings.Contains(o.Failure.Message+strings.Join(o.Failure.Signature, "\n"), "PLANTED_URL") {
				t.Errorf("the failure itself has the list: %+v", o.Failure)
			}
		})
	}
}

func TestOtherFailuresListNothingAsMissing(t *testing.T) {
	for name, start := range map[string]func(*sim.World){
		"long after the start": func(w *sim.World) {
			w.Node("api", missingThen(func() { time.Sleep(4 * time.Minute) }))
		},
		"after a fault": func(w *sim.World) {
			w.Node("api", missingThen(func() {}))
			w.Inject(sim.Plan{"pause api at 1s for 1ms"})
		},
		"after a request": func(w *sim.World) {
			w.Node("api", missingThen(func() {
				l, _ := net.Listen("tcp", ":80")
				l.Accept()
			}))
			w.Run(time.Minute)
			net.Dial("tcp", "api:80")
		},
		"of the test": func(w *sim.World) {
			w.Node("api", missingThen(func() { time.Sleep(time.Hour) }))
			w.Run(time.Minute)
			w.Fatal("wrong sum")
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, text := explained(t, func(w *sim.World) {
				start(w)
				w.Run(5 * time.Minute)
			})
			if strings.Contains(text, "PLANTED_URL") {
				t.Errorf("the report lists what was missing:\n%s", text)
			}
		})
	}
}
