//go:build linux

package sim_test

import (
	"context"
	"errors"
	"net"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/sim"
)

// dialTwice has a client connect to a server twice. If the server is not mute, it greets the first connection.
func dialTwice(w *sim.World, mute bool) {
	w.Node("server", func(ctx context.Context, _ *sim.Node) error {
		l, err := net.Listen("tcp", ":80")
		if err != nil {
			return err
		}
		c, err := l.Accept()
		if err == nil && !mute {
			c.Write([]byte("hello"))
			time.Sleep(time.Second)
			c.Write([]byte("again"))
		}
		<-ctx.Done()
		return err
	})
	w.Client(func(context.Context, *sim.Node) {
		for range 2 {
			time.Sleep(time.Second)
			net.Dial("tcp", "server:80")
		}
	})
	w.Run(5 * time.Second)
}

// recorded has operations that fail, return no answer and never return. If good is set, one succeeds.
func recorded(w *sim.World, good bool) {
	var h checker.History[int, int]
	w.Client(func(context.Context, *sim.Node) {
		if good {
			h.Do(0, 0, func() (int, error) { return 0, nil })
		}
		h.Do(0, 0, func() (int, error) { return 0, checker.Failed(errors.New("full")) })
		h.Do(0, 0, func() (int, error) { return 0, errors.New("time-out") })
		h.Do(0, 0, func() (int, error) { select {} })
	})
	w.Run(time.Second)
}

// readsAndWrites has reads that succeed, and writes of which only so many do.
func readsAndWrites(w *sim.World, written int) {
	var h checker.History[checker.Op[int], int]
	for i := range 50 {
		h.Do(0, checker.Op[int]{Kind: checker.Read}, func() (int, error) { return 0, nil })
		h.Do(0, checker.Op[int]{Kind: checker.Write}, func() (_ int, err error) {
			if i >= written {
				err = checker.Failed(errors.New("no such table"))
			}
			return 0, err
		})
	}
}

func TestPassingTestSaysWhatClientsGotDone(t *testing.T) {
	cases := []struct {
		role, want string
		fails      bool
		fn         func(*sim.World)
	}{
		{"history", "3 succeeded, 3 failed, 6 had an unknown outcome", false,
			func(w *sim.World) { recorded(w, true) }},
		{"errors", "no operation got an answer", true, func(w *sim.World) {
			for range 2 {
				recorded(w, false)
			}
		}},
		{"typo", `"write" failed all 150 times in 3 worlds`, true, func(w *sim.World) { readsAndWrites(w, 0) }},
		{"rare", "153 succeeded, 147 failed", false, func(w *sim.World) { readsAndWrites(w, 1) }},
		{"greeted", "clients got data on 3 of 6 connections", false, func(w *sim.World) { dialTwice(w, false) }},
		{"mute", "clients got data on 0 of 6 connections", false, func(w *sim.World) { dialTwice(w, true) }},
		{"hasty", "worlds ended before any client had begun", true, func(w *sim.World) {
			w.Client(func(context.Context, *sim.Node) {})
		}},
	}
	for _, c := range cases {
		switch os.Getenv("TERRELLA_ROLE") {
		case c.role:
			sim.Config{Runs: 3}.Test(t, c.fn)
		case "":
			out, passed := inOther(t, c.role, "-test.v="+strconv.FormatBool(!c.fails))
			if wantAll(t, out, c.want); passed == c.fails {
				t.Errorf("%s: passed: %v\n%s", c.role, passed, out)
			}
		}
	}
}
