//go:build linux

package sim_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
)

// serveRows starts a server that numbers rows when they are inserted, and tells of each commit. Like a database, it
// has many more call sites than its clients.
func serveRows(w *sim.World, committed func(row int)) {
	rows := 0
	session := func(conn net.Conn) {
		defer conn.Close()
		for row, lines := 0, bufio.NewScanner(conn); lines.Scan(); fmt.Fprintln(conn, "ok") {
			switch lines.Text() {
			case "insert":
				rows++
				row = rows
			case "commit":
				os.WriteFile(fmt.Sprintf("table-%c", 'a'+row%26), []byte("row"), 0o600)
				committed(row)
			}
		}
	}
	serve := func(ctx context.Context) error {
		l, err := net.Listen("tcp", ":1")
		if err != nil {
			return err
		}
		context.AfterFunc(ctx, func() { l.Close() })
		for {
			conn, err := l.Accept()
			if err != nil {
				return nil
			}
			go session(conn)
		}
	}
	control.OfWorld(w).StartContainer(control.Container{Name: "db", Server: true, Steps: []control.Step{{Func: serve}}})
}

func insertRow() {
	conn, err := net.DialTimeout("tcp", "db:1", time.Second)
	if err != nil {
		return
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(5 * time.Second))
	answers := bufio.NewScanner(conn)
	ask := func(request string) bool {
		fmt.Fprintln(conn, request)
		return answers.Scan()
	}
	_ = ask("begin") && ask("select") && ask("insert") && ask("commit")
}

// overtaking fails if a row is committed half a second after a later one, so that a reader which polls for higher
// numbers would miss it.
func overtaking(w *sim.World) {
	commits := make(map[int]time.Duration)
	serveRows(w, func(row int) {
		if at, ok := commits[row+1]; ok && w.Elapsed()-at > 500*time.Millisecond {
			w.Fatalf("row %d is overtaken", row)
		}
		commits[row] = w.Elapsed()
	})
	for _, name := range []string{"shop1", "shop2"} {
		w.Node(name, func(ctx context.Context, _ *sim.Node) error {
			for r := w.Rand(name); ctx.Err() == nil; insertRow() {
				time.Sleep(time.Duration(r.IntN(1000)) * time.Millisecond)
			}
			return nil
		})
	}
	w.Inject(sim.Storm{})
	w.Run(15 * time.Second)
}

func TestStormsFavourTheUsersCode(t *testing.T) {
	if testing.Short() {
		t.Skip("long: counts over hundreds of storms")
	}
	const worlds = 200
	seeds, run := sim.Worlds(t, sim.Config{Runs: worlds}, overtaking)
	var sum report.Sum
	overtaken, own, servers, serverStruck := 0, 0, 0, make(map[string]int)
	for i, seed := range seeds {
		drawn, _ := run(plan.Case{Seed: seed}, worker.Options{})
		sum.Add(drawn)
		if drawn.Failure != nil && strings.Contains(drawn.Failure.Message, "overtaken") {
			overtaken++
		} else if drawn.Failure != nil {
			t.Fatalf("seed %#x: %s", seed, drawn.Failure.Message)
		}
		c := drawn.Detail().Case
		for _, f := range c.Faults {
			if f.When.Edge != 0 && f.When.Of == "db" {
				servers++
			} else if f.When.Edge != 0 {
				own++
			}
			if slices.Contains(f.Victims(), "db") {
				serverStruck[f.Kind]++
			}
		}
		if i%4 != 0 {
			continue
		}
		given, _ := run(throughFile(t, c), worker.Options{EnforceLimits: true})
		if drawn.Schedule != given.Schedule || drawn.Events != given.Events {
			t.Fatalf("seed %#x is not the same run as its plan:\n%s", seed, strings.Join(faults.Texts(c.Faults), "\n"))
		}
	}
	t.Logf("%d worlds overtake; %d faults at the shops' calls, %d at the server's", overtaken, own, servers)
	if overtaken < worlds/50 {
		t.Errorf("a commit is overtaken in %d of %d worlds; want one in fifty at least", overtaken, worlds)
	}
	if own < 3*servers {
		t.Errorf("%d faults begin at the shops' calls, and %d at the server's; want far more of the first", own, servers)
	}
	for _, kind := range []string{"crash", "kill", "stop", "isolate", "disk-full"} {
		if serverStruck[kind] == 0 {
			t.Errorf("the server never gets a fault of the kind %s", kind)
		}
	}
	if text := sum.Text("T", worlds, 0); strings.Contains(text, "serveRows") || !strings.Contains(text, "call sites") {
		t.Errorf("the summary should have the sites of the shops alone:\n%s", text)
	}
}

// halfRead has a client take whatever has arrived of a long answer for the whole, if the connection breaks.
func halfRead(w *sim.World) {
	const parts, part = 4, 2000
	serve := func(ctx context.Context) error {
		l, err := net.Listen("tcp", ":1")
		if err != nil {
			return err
		}
		context.AfterFunc(ctx, func() { l.Close() })
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go func() {
				defer conn.Close()
				if bufio.NewScanner(conn).Scan() {
					for range parts {
						conn.Write(make([]byte, part))
					}
				}
			}()
		}
		return nil
	}
	control.OfWorld(w).StartContainer(control.Container{Name: "db", Server: true, Steps: []control.Step{{Func: serve}}})
	w.Node("shop", func(ctx context.Context, _ *sim.Node) error {
		for ; ctx.Err() == nil; time.Sleep(time.Second) {
			for c := 'a'; c <= 'z'; c++ { // other call sites, which compete for the faults
				os.WriteFile("page-"+string(c), nil, 0o600)
			}
			conn, err := net.DialTimeout("tcp", "db:1", time.Second)
			if err != nil {
				continue
			}
			conn.SetDeadline(time.Now().Add(5 * time.Second))
			fmt.Fprintln(conn, "select")
			rows, _ := io.ReadAll(conn)
			if conn.Close(); len(rows) > 0 && len(rows) < parts*part {
				w.Fatal("half an answer is taken for the whole")
			}
		}
		return nil
	})
	w.Inject(sim.Storm{})
	w.Run(15 * time.Second)
}

// A storm that treated the middle of an answer like any other call would break one in about 8 % of these worlds.
func TestStormsBreakLongAnswersMidway(t *testing.T) {
	if testing.Short() {
		t.Skip("long: counts over hundreds of storms")
	}
	const worlds = 400
	seeds, run := sim.Worlds(t, sim.Config{Runs: worlds}, halfRead)
	broken := 0
	for _, seed := range seeds {
		drawn, _ := run(plan.Case{Seed: seed}, worker.Options{})
		if drawn.Failure != nil && !strings.Contains(drawn.Failure.Message, "half an answer") {
			t.Fatalf("seed %#x: %s", seed, drawn.Failure.Message)
		} else if drawn.Failure != nil {
			broken++
		}
	}
	if broken < worlds/8 {
		t.Errorf("an answer is broken in %d of %d worlds; want one in eight at least", broken, worlds)
	}
}
