//go:build linux

package sim_test

import (
	"context"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// startSlowDatabase adds a server that refuses connections for one second, and hangs up on them for another. Afterwards
// it greets its clients.
func startSlowDatabase(w *sim.World) {
	serve := func(context.Context) error {
		time.Sleep(time.Second)
		l, err := net.Listen("tcp", ":5432")
		for ready := time.Now().Add(time.Second); err == nil; {
			var c net.Conn
			if c, err = l.Accept(); err == nil && time.Now().Before(ready) {
				c.Close()
			} else if err == nil {
				io.WriteString(c, "!")
			}
		}
		return err
	}
	control.OfWorld(w).StartContainer(control.Container{Name: "db", Server: true, Steps: []control.Step{{Func: serve}}})
}

func greetDatabase() error {
	c, err := net.Dial("tcp", "db:5432")
	if err == nil {
		_, err = c.Read(make([]byte, 1))
	}
	return err
}

func insistOnDatabase() {
	if err := greetDatabase(); err != nil {
		panic(err)
	}
}

func TestPanicBeforeTheDatabaseIsUp(t *testing.T) {
	const bug = "planted bug"
	once := func(f func()) { // a restart would hide such a bug
		if _, err := os.Stat("has-failed"); err != nil {
			os.WriteFile("has-failed", nil, 0o644)
			f()
		}
	}
	for _, c := range []struct {
		name     string
		main     func()
		noPolicy bool
		failure  string // "" if the world passes
	}{
		{name: "refused, and then dropped", main: insistOnDatabase},
		{name: "turned into an exit", main: func() {
			defer func() {
				if recover() != nil {
					os.Exit(2)
				}
			}()
			insistOnDatabase()
		}},
		{name: "without a policy", main: insistOnDatabase, noPolicy: true, failure: "connection refused"},
		{name: "a bug after the greeting", failure: bug, main: func() {
			insistOnDatabase()
			once(func() { panic(bug) })
		}},
		{name: "a bug after its own close", failure: bug, main: func() {
			time.Sleep(3 * time.Second)
			c, _ := net.Dial("tcp", "db:5432")
			c.Close()
			time.Sleep(time.Second / 2)
			once(func() { panic(bug) })
		}},
		{name: "a bug after a retry", failure: bug, main: func() {
			for greetDatabase() != nil {
				time.Sleep(time.Second / 10)
			}
			once(func() { panic(bug) })
		}},
		{name: "a nil pointer after the refusal", failure: "nil pointer", main: func() {
			c, _ := net.Dial("tcp", "db:5432")
			c.Close()
		}},
		{name: "a bug in the background", failure: bug, main: func() {
			if greetDatabase() != nil {
				go once(func() { panic(bug) })
			}
		}},
		{name: "a bug after a call of an unknown host", failure: bug, main: func() {
			net.Dial("tcp", "traces:4317")
			once(func() { panic(bug) })
		}},
		{name: "a database that is lost later", failure: bug, main: func() {
			for insistOnDatabase(); ; time.Sleep(2 * time.Second) {
				if greetDatabase() != nil {
					once(func() { panic(bug) })
				}
			}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			sim.Config{Runs: 1, Planted: c.failure != "", Expect: c.failure}.Test(t, func(w *sim.World) {
				startSlowDatabase(w)
				isUp := false
				app := control.Container{Name: "api", Restart: api.RestartOnFailure}
				if c.noPolicy {
					app.Restart = api.RestartNever
				}
				app.Steps = []control.Step{{Func: func(ctx context.Context) error {
					c.main()
					isUp = true
					<-ctx.Done()
					return nil
				}}}
				control.OfWorld(w).StartContainer(app)
				w.Inject(sim.Plan{"kill db at 20s for 10s"})
				if w.Run(30 * time.Second); c.failure == "" && !isUp {
					w.Errorf("the program has never come up")
				}
			})
		})
	}
}
