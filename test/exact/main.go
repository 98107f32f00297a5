// Command exact shows that a seed means the same in every process: it runs the worlds of real
// programs twice, in two processes that differ in all that must not matter, side by side, and holds
// what came out for each seed against each other. Run it from the module's root:
//
//	go run -C test ./exact            # 3,000 worlds of each program, which takes long
//	go run -C test ./exact -runs 25   # what CI does
//	go run -C test ./exact -only real # 300 worlds of each program of examples/real
//	go run -C test ./exact -alone     # the second time, each world has its own process, so none depends on another
//
// With -known it compares seeds of all examples with what they came to when a list of them was written,
// and replays failure files of that time. A change that is meant to move no schedule is checked so.
// After one that is, -known -update writes the list anew.
//
// One process has one processor and no garbage collection until its memory is a gigabyte; the other
// has eight and collects all the time. A third process, the neighbour, keeps the machine busy. If a
// seed differs it is named, and run again alone, to find the first event that does.
package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/test/measure"
)

// A program is a test whose worlds have to be the same in all processes.
type program struct {
	name string
	dir  string // of the package, from the module's root
	test string
}

var programs = []program{
	{"hashicorp/raft", "examples/hashiraft", "TestHashiRaft"},
	{"net/http", "examples/nethttp", "TestStorms"},
	{"grpc", "examples/grpc", "TestStorms"},
	{"shutdown", "test/exact/worlds", "TestShutdown"},
	{"addresses", "test/exact/worlds", "TestAddresses"},
}

// slow are programs of which a tenth as many worlds are run.
var slow = []program{
	{"real/bolt", "examples/real/bolt", "TestBolt"},
	{"real/etcd", "examples/real/etcd", "TestPuts"},
	{"real/etcdraft", "examples/real/etcdraft", "TestQuorumReads"},
	{"real/gossip", "examples/real/gossip", "TestMembers"},
	{"real/kubernetes", "examples/real/kubernetes", "TestLeaders"},
	{"real/nats", "examples/real/nats", "TestStream"},
	{"real/pogreb", "examples/real/pogreb", "TestPogreb"},
	{"real/raft", "examples/real/raft", "TestRaft"},
	{"real/sqlite", "examples/real/sqlite", "TestSQLite"},
	{"real/web", "examples/real/web", "TestServer"},
}

// A setting is how one of the two processes is run.
type setting struct {
	name string
	env  []string
}

var settings = [2]setting{
	{"one processor, no collections", []string{"GOMAXPROCS=1", "GOGC=off", "GOMEMLIMIT=1GiB"}},
	{"eight processors, many collections", []string{"GOMAXPROCS=8", "GOGC=5"}},
}

func main() {
	runs := flag.Int("runs", 3000, "run `N` worlds of each program")
	only := flag.String("only", "", "check the programs whose name holds this `text`")
	alone := flag.Bool("alone", false, "run each world a second time in a process of its own")
	known := flag.Bool("known", false, "compare worlds with a list of known ones")
	short := flag.Bool("short", false, "with -known: leave out the slowest programs")
	update := flag.Bool("update", false, "with -known: write the list anew")
	neighbour := flag.Bool("neighbour", false, "do nothing but keep the machine busy")
	flag.Parse()
	if *neighbour {
		beBusy()
	}
	check := func() error { return run(*runs, *only, *alone) }
	if *known {
		check = func() error { return compareKnown(*only, *short, *update) }
	}
	err := measure.GoToRoot()
	if err == nil {
		err = check()
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "exact: %v\n", err)
		os.Exit(1)
	}
}

func run(runs int, only string, alone bool) error {
	if runs < 1 {
		return fmt.Errorf("-runs is %d; want the number of worlds of each program, 1 at least", runs)
	}
	var chosen []program
	for _, p := range slices.Concat(programs, slow) {
		// Programs of examples/real take long to build.
		if strings.Contains(p.name, only) && (only != "" || !strings.HasPrefix(p.name, "real/")) {
			chosen = append(chosen, p)
		}
	}
	if len(chosen) == 0 {
		return fmt.Errorf("no program's name holds %q", only)
	}
	work, err := os.MkdirTemp("", "exact-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	stop, err := startNeighbour()
	if err != nil {
		return err
	}
	defer stop()
	for _, p := range chosen {
		began := time.Now()
		b, err := p.build(work)
		if err != nil {
			return err
		}
		fmt.Printf("exact: %s: built in %v\n", p.name, time.Since(began).Round(time.Second))
		began = time.Now()
		n := runs
		if slices.Contains(slow, p) {
			n = max(1, runs/10)
		}
		if err := b.compare(n, alone); err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
		fmt.Printf("exact: %s: %d worlds: no difference, in %v\n", p.name, n, time.Since(began).Round(time.Second))
	}
	return nil
}

// A binary is a program's test binary on the patched runtime.
type binary struct {
	program
	path string
	work string // folder for what its processes write
}

func (p program) build(work string) (*binary, error) {
	work, err := os.MkdirTemp(work, "program-")
	if err != nil {
		return nil, err
	}
	b := &binary{program: p, path: filepath.Join(work, "worlds.test"), work: work}
	_, err = measure.Package{Dir: p.dir, Env: []string{measure.NoCgo}}.Build(b.path)
	return b, err
}

func (b *binary) command(s setting, args ...string) *exec.Cmd {
	cmd := exec.Command(b.path, append([]string{"-test.timeout=0", "-test.run=^" + b.test + "$", "-sim.dir=none", "-sim.shrinktime=0s"}, args...)...)
	cmd.Dir = b.dir
	ours := func(v string) bool { return strings.HasPrefix(v, "TERRELLA_") }
	cmd.Env = append(slices.DeleteFunc(os.Environ(), ours), s.env...)
	if s.name == settings[1].name && slices.Contains(slow, b.program) {
		cmd.Env = append(cmd.Env, "GOGC=25") // they keep so much memory that they would do little else than collect
	}
	return cmd
}

// startNeighbour starts a process that keeps the machine busy, and returns what ends it.
func startNeighbour() (stop func(), err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(self, "-neighbour")
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start the neighbour: %w", err)
	}
	return func() {
		cmd.Process.Kill()
		cmd.Wait()
	}, nil
}

// beBusy computes and allocates in bursts, on all processors, for ever.
func beBusy() {
	work := func(burst time.Duration) {
		var garbage [64][]byte
		for i := 0; ; {
			for began := time.Now(); time.Since(began) < burst; i++ {
				garbage[i%len(garbage)] = make([]byte, 1<<16)
			}
			time.Sleep(burst)
		}
	}
	go work(3 * time.Millisecond)
	work(7 * time.Millisecond)
}
