package snapshots

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/user"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/snapshot"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

var (
	subject = flag.String("subject", "", "the `name` of the worlds that TestSubject runs")
	program = flag.String("program", "", "the `file` of the real program that the subject runs")
	tables  = flag.Int("tables", 0, "how many tables the subject with migrations creates")
)

// TestSubject is what the other tests run. Most subjects add something to the end of a journal's world.
func TestSubject(t *testing.T) {
	if *subject == "" {
		t.Skip("the other tests run this one in processes of their own")
	}
	config := sim.Config{Runs: 1}
	ending := func(*sim.World) {}
	world := func(w *sim.World) {
		startSlowly()
		journal(w, 1)
		ending(w)
	}
	switch *subject {
	case "plain":
	case "ledger":
		world = func(w *sim.World) { ledger(w) }
	case "cheap":
		world = func(w *sim.World) { journal(w, 1) }
	case "real":
		world = stateful
	case "servers":
		world = servers
	case "migrations":
		world = migrations
	case "serial", "forgetful":
		world = notes
	case "lossy":
		world = lossy
	case "captured":
		var counts struct{ byName map[string]*int }
		counts.byName = map[string]*int{"worlds": new(int)}
		ending = func(*sim.World) { *counts.byName["worlds"]++ }
		defer func() { t.Log("counted", *counts.byName["worlds"]) }()
	case "global":
		ending = func(*sim.World) { globalCounts[1]++ }
		defer func() { t.Log("counted", globalCounts[1]) }()
	case "flag":
		restarted := false
		world = func(w *sim.World) {
			restarted = ledger(w) > 1 || restarted
		}
		defer func() { t.Log("restarted", restarted) }()
	case "tempdir":
		ending = func(w *sim.World) { w.T().TempDir() }
	case "mapping":
		_, err := syscall.Mmap(-1, 0, 1, syscall.PROT_WRITE, syscall.MAP_SHARED|syscall.MAP_ANON)
		must(t, err)
	case "cgo":
		ending = func(*sim.World) { kernel.Outside(func() { user.LookupGroupId("0") }) }
	case "background":
		go appendNumbers(filepath.Join(filepath.Dir(os.TempDir()), fmt.Sprint("numbers", os.Getpid())))
	case "hidden":
		world = func(w *sim.World) { hidden(w, 0) }
	case "edited":
		world = func(w *sim.World) { hidden(w, 1) }
	case "random":
		world = func(w *sim.World) {
			if ledger(w) > 1 { // so the worlds before the sweep's second are deterministic
				var text string
				kernel.Outside(func() { text = rand.Text() })
				w.Log(text)
			}
		}
	case "file", "pipe":
		out, written := realOutput(t, *subject)
		world = func(w *sim.World) {
			if ledger(w) > 1 { // so the worlds before the first branch write nothing
				now, _ := kernel.Now()
				fmt.Fprintln(out, now.Step, w.Elapsed())
			}
		}
		defer func() { t.Log("counted", written()) }()
	case "channel":
		restarts, sum := make(chan int), make(chan int)
		go func() {
			n := 0
			for more := range restarts {
				n += more
			}
			sum <- n
		}()
		world = func(w *sim.World) {
			if starts := ledger(w); starts > 1 {
				restarts <- starts - 1
			}
		}
		defer func() {
			close(restarts)
			t.Log("counted", <-sum)
		}()
	case "prints":
		ending = func(*sim.World) { fmt.Println("the world has ended") }
	case "reads":
		ending = func(*sim.World) {
			for range 1000 { // that fills the buffer of the test's log
				os.Stat("doc.go")
			}
		}
	case "imagined":
		ending = inBranch(func(w *sim.World) { w.Error("only a branch fails") })
	default:
		config.Watchdog, config.MaxMemory = time.Second, 64<<20
		mishap := inBranch(func(w *sim.World) {
			kernel.Outside(func() { os.WriteFile(mishapFile(*program, *subject), nil, 0o600) })
			mishaps[*subject](w)
		})
		world = func(w *sim.World) {
			stateful(w)
			mishap(w)
		}
	}
	config.Test(t, world)
}

var globalCounts = []int{0, 0}

// realOutput returns a file or a pipe of the real machine, and a function that closes it and counts its distinct lines.
func realOutput(t *testing.T, kind string) (out *os.File, written func() int) {
	name := filepath.Join(t.TempDir(), "out")
	out, err := os.Create(name)
	must(t, err)
	in, err := os.Open(name)
	if kind == "pipe" {
		in, out, err = os.Pipe()
		out.Fd() // that makes it blocking, so that a world can write to it
	}
	must(t, err)
	return out, func() int {
		out.Close()
		all, _ := io.ReadAll(in)
		return len(slices.Compact(slices.Sorted(strings.Lines(string(all))))) // some worlds run twice
	}
}

func inBranch(f func(*sim.World)) func(*sim.World) {
	return func(w *sim.World) {
		if snapshot.InCopy() {
			f(w)
		}
	}
}

// mishaps end a branch while its real programs are running.
var mishaps = map[string]func(*sim.World){
	"none":   func(*sim.World) {}, // only its file shows that a branch has run
	"exits":  func(*sim.World) { kernel.Outside(func() { syscall.Exit(0) }) },
	"panics": func(*sim.World) { kernel.Outside(func() { panic("planted") }) },
	"killed": func(*sim.World) { kernel.Outside(func() { syscall.Kill(os.Getpid(), syscall.SIGKILL) }) },
	"orphaned": func(*sim.World) {
		kernel.Outside(func() {
			syscall.Kill(os.Getppid(), syscall.SIGKILL)
			time.Sleep(time.Hour)
		})
	},
	"spins": func(*sim.World) {
		for i := 1; i != 0; i += 2 {
		}
	},
	"grows": func(*sim.World) {
		var all [][]byte
		for len(all) < 2000 {
			all = append(all, bytes.Repeat([]byte{1}, 1<<20))
		}
	},
	"hangs": func(*sim.World) { kernel.Outside(func() { time.Sleep(time.Hour) }) },
}

// mishapFile is made just before a mishap.
func mishapFile(program, subject string) string { return program + "." + subject }

// appendNumbers counts in a real file for ever.
func appendNumbers(name string) {
	for i := 0; ; i++ {
		if f, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600); err == nil {
			fmt.Fprintln(f, i)
			f.Close()
		}
		time.Sleep(2 * time.Millisecond)
	}
}

// startSlowly takes enough steps for a snapshot to pay off on any machine.
func startSlowly() { takeSteps(40_000) }

func takeSteps(count int) {
	for range count {
		time.Sleep(time.Microsecond)
	}
}

// amounts outlives the worlds, which only read it.
var amounts = rapid.IntRange(1, 9)

// ledger has a server that adds numbers in a mapped file, and a client whose operations a sweep thins out. The test's
// function reads a real file all the while. It returns how often the server has started.
func ledger(w *sim.World) (starts int) {
	startSlowly()
	w.Node("ledger", func(context.Context, *sim.Node) error {
		starts++
		return serveLedger()
	})
	source, err := os.Open("doc.go")
	must(w, err)
	defer source.Close()
	w.Client(func(ctx context.Context, _ *sim.Node) {
		for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
			w.Log(add(byte(sim.Draw(w, amounts, "amount"))))
		}
	})
	w.Inject(sim.Storm{Kinds: []string{"kill", "crash", "reset-conns", "stall", "jump"}})
	for range 4 {
		part := make([]byte, 8)
		source.Read(part)
		w.Logf("%q", part)
		takeSteps(10_000)
		time.Sleep(time.Second)
	}
	w.Run(time.Second)
	w.Heal()
	w.Run(time.Second)
	return starts
}

func serveLedger() error {
	const size, page = 1 << 20, 4096
	runtime.LockOSThread()
	f, err := os.OpenFile("sum", os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	f.Truncate(size)
	sums, err := syscall.Mmap(int(f.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", ":1")
	if err != nil {
		return err
	}
	for b := make([]byte, 1); ; {
		conn, err := l.Accept()
		if err != nil {
			return err
		}
		conn.SetDeadline(time.Now().Add(time.Second))
		if _, err := conn.Read(b); err == nil {
			at := int64(b[0]) * page
			sums[at] += b[0]
			f.Sync()
			f.ReadAt(b, at)
			conn.Write(b)
		}
		conn.Close()
	}
}

func add(amount byte) ([]byte, error) {
	conn, err := net.DialTimeout("tcp", "ledger:1", time.Second)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Second))
	conn.Write([]byte{amount})
	return io.ReadAll(conn)
}

// journal has a node that writes a line each second, and syncs none. It reports whether any was lost.
func journal(w *sim.World, lines int) (lost bool) {
	written := 0
	node := w.Node("journal", func(ctx context.Context, _ *sim.Node) error {
		text, _ := os.ReadFile("lines")
		lost = lost || len(text) < written
		for ; written < lines; time.Sleep(time.Second) {
			text = append(text, '\n')
			if os.WriteFile("lines", text, 0o600) == nil {
				written++
			}
		}
		<-ctx.Done()
		return nil
	})
	w.Inject(sim.Storm{Nodes: []*sim.Node{node}, Kinds: []string{"crash", "pause"}, Every: time.Second})
	w.Run(time.Duration(lines) * time.Second)
	w.Heal()
	w.Run(time.Second)
	return lost
}

func lossy(w *sim.World) {
	startSlowly()
	if journal(w, 20) {
		w.Error("a line is lost")
	}
}

// hidden fails only in the first world of its sweep, which kills the node after its first call. All of its branches
// go wrong, and pass. Its second version makes another kind of call there.
func hidden(w *sim.World, version int) {
	startSlowly()
	calling, failed := false, false
	node := w.Node("node", func(ctx context.Context, _ *sim.Node) error {
		os.Create("old")
		time.Sleep(time.Second)
		failed = failed || calling
		calling = true
		if version == 0 {
			os.Open("old")
		} else {
			os.Remove("old")
		}
		calling = false
		os.WriteFile("file", []byte("text"), 0o600)
		<-ctx.Done()
		return nil
	})
	time.Sleep(time.Second / 2)
	w.Inject(sim.Storm{Kinds: []string{"kill"}})
	w.Run(time.Minute)
	if snapshot.InCopy() {
		w.Log("this is a branch")
	} else if failed && node.Incarnation() == 1 { // a storm kills it more often
		w.Error("the planted failure")
	}
}

func stateful(w *sim.World) {
	w.Exec("real", *program)
	time.Sleep(time.Second)
	startSlowly()
	w.Inject(sim.Storm{Kinds: []string{"crash", "fsync-error"}})
	time.Sleep(500 * time.Millisecond)
	startSlowly()
	w.Run(time.Second)
}

// servers has the power of PostgreSQL fail while its own client writes to it.
func servers(w *sim.World) {
	db := services.Postgres(w, "db")
	w.Inject(sim.Storm{Kinds: []string{"crash"}})
	const script = `for i in 1 2; do "$0" -qc 'CREATE TABLE IF NOT EXISTS t (n serial); INSERT INTO t DEFAULT VALUES; TABLE t' "$1"; sleep 2; done`
	w.Exec("client", "sh", "-c", script, *program, db.URL())
	w.Run(3 * time.Second)
}

// migrations has a job create tables in PostgreSQL, and gives faults only to the client that comes after it.
func migrations(w *sim.World) {
	db := services.Postgres(w, "db")
	const script = `for i in $(seq "$2"); do echo "CREATE TABLE t$i (id serial PRIMARY KEY, name text UNIQUE);"; done | "$0" -q "$1"`
	job := w.Exec("migrate", "sh", "-c", script, *program, db.URL(), strconv.Itoa(*tables))
	for time.Sleep(time.Second); job.Running(); {
		time.Sleep(time.Second)
	}
	const insert = `for i in 1 2 3; do "$0" -qc 'INSERT INTO t1 DEFAULT VALUES' "$1"; sleep 1; done`
	client := w.Exec("client", "sh", "-c", insert, *program, db.URL())
	w.Inject(sim.Storm{Nodes: []*sim.Node{client}, Kinds: []string{"kill", "reset-conns"}})
	w.Run(5 * time.Second)
}

// notes has workload.Serial test a correct server. One of its requests needs the response to the other.
func notes(w *sim.World) {
	w.Node("api", func(context.Context, *sim.Node) error {
		var mux http.ServeMux
		mux.HandleFunc("PUT /notes/{id}", func(out http.ResponseWriter, r *http.Request) {
			takeSteps(2_000)
			if *subject != "forgetful" || !snapshot.InCopy() {
				os.MkdirAll("/notes/"+r.PathValue("id"), 0o700)
			}
			fmt.Fprintf(out, `{"id":%q}`, r.PathValue("id"))
		})
		mux.HandleFunc("DELETE /notes/{id}", func(_ http.ResponseWriter, r *http.Request) {
			os.Remove("/notes/" + r.PathValue("id"))
		})
		mux.HandleFunc("GET /notes", func(out http.ResponseWriter, _ *http.Request) {
			names, _ := filepath.Glob("/notes/*")
			json.NewEncoder(out).Encode(names)
		})
		return http.ListenAndServe(":80", &mux)
	})
	startSlowly()
	workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
		workload.Serial[*workload.HTTP]{
			Requests: []string{"note = PUT /notes/$value", "DELETE /notes/${note.id}", "GET /notes"},
			Storm:    sim.Storm{Kinds: []string{"kill", "reset-conns", "stall"}},
		})
}

func must(t interface{ Fatal(...any) }, err error) {
	if err != nil {
		t.Fatal(err)
	}
}
