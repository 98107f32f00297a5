package sim_test

import (
	"context"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// pollQueue has a worker ask a queue for a job each second, and gives the queue one job in the middle. The queue
// forgets the job when it hands it out, unless it is careful. No branch of the queue or of the worker depends on
// the response, so only the responses and the function work can tell the polls apart.
func pollQueue(w *sim.World, idle, job string, careful bool, work func(response string)) {
	pending, got := idle, make(map[string]bool)
	w.Node("queue", func(context.Context, *sim.Node) error {
		l, err := net.Listen("tcp", ":1")
		if err != nil {
			return err
		}
		for {
			conn, err := l.Accept()
			if err != nil {
				return err
			}
			conn.Read(make([]byte, 1))
			response := pending
			if !careful {
				pending = idle
			}
			conn.Write([]byte(response))
			conn.Close()
		}
	}).MarkExternal()
	w.Node("worker", func(context.Context, *sim.Node) error {
		for {
			time.Sleep(time.Second)
			if conn, err := net.Dial("tcp", "queue:1"); err == nil {
				conn.Write([]byte("?"))
				response, _ := io.ReadAll(conn)
				conn.Close()
				got[string(response)] = true
				work(string(response))
			}
		}
	})
	w.Inject(sim.Storm{Kinds: []string{"reset-conns"}})
	time.Sleep(9500 * time.Millisecond)
	pending = job
	time.Sleep(10 * time.Second)
	if !got[job] {
		w.Error("the job is lost")
	}
}

func TestSweepFindsThePollWithWork(t *testing.T) {
	save := func(response string) {
		for range strings.Count(response, "1") { // a loop is no branch
			os.WriteFile("job", nil, 0o600)
		}
	}
	branch := func(response string) {
		if response == "1" {
			time.Sleep(time.Millisecond)
		}
	}
	for name, c := range map[string]struct {
		idle, job string
		work      func(string)
	}{
		"a longer response":  {"0", "job 1", func(string) {}},
		"a shorter response": {"there is no job", "1", func(string) {}},
		"another next call":  {"0", "1", save},
		"a new branch":       {"0", "1", branch},
	} {
		t.Run(name, func(t *testing.T) {
			sweep := func(careful bool) swept {
				return sweepOf(t, 1, false, func(w *sim.World) { pollQueue(w, c.idle, c.job, careful, c.work) })
			}
			sweep(false).wantFailing(t, "reset-conns", "after 10")
			sweep(true).wantPassing(t)
		})
	}
}
