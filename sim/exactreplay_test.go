package sim_test

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
	"github.com/terrella-go/terrella/sim/services"
)

// replayRounds multiplies the seeds of the tests in this file.
func replayRounds() int {
	n, _ := strconv.Atoi(os.Getenv("REPLAY_ROUNDS"))
	return max(n, 1)
}

// observed returns a test whose nodes and clients use the network, the disk, the clock, a fault point
// and drawn values. It always fails at its end, with a hash of all that they have seen, in order.
func observed(weather func(w *sim.World, nodes []*sim.Node)) func(*sim.World) {
	return func(w *sim.World) {
		var mu sync.Mutex
		seen := fnv.New64a()
		see := func(what ...any) {
			mu.Lock()
			defer mu.Unlock()
			fmt.Fprintln(seen, time.Now().UnixNano(), rand.Uint64(), what)
		}
		send := func(to string, b byte) {
			conn, err := net.Dial("udp", to+":7")
			if see(err); err == nil {
				see(conn.Write([]byte{b}))
				conn.Close()
			}
		}
		boot := func(ctx context.Context, n *sim.Node) error {
			conn, err := net.ListenPacket("udp", ":7")
			if err != nil {
				return err
			}
			go func() {
				for b := make([]byte, 1); ; {
					if _, _, err := conn.ReadFrom(b); err != nil {
						return
					}
					runtime.SetFinalizer(new([64]byte), func(*[64]byte) { see("finalizer") })
					see(b, prop.Fault("drop"), os.WriteFile("last", b, 0o600))
				}
			}()
			for ; ctx.Err() == nil; time.Sleep(200*time.Millisecond + rand.N(time.Second)) {
				send([]string{"a", "b", "c"}[rand.N(3)], 0)
				see(prop.Fault("tick"))
				if rand.N(4) == 0 {
					log.Print("a rare line")
					prop.Reachable("a rare place")
				}
			}
			return nil
		}
		w.Version("v2", boot)
		nodes := []*sim.Node{w.Node("a", boot), w.Node("b", boot), w.Node("c", boot), w.Node("d", idle)}
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for ; ctx.Err() == nil; time.Sleep(900 * time.Millisecond) {
				send(sim.Draw(w, rapid.SampledFrom([]string{"a", "b"}), "to"), sim.Draw(w, rapid.Byte(), "byte"))
			}
		})
		weather(w, nodes)
		mu.Lock()
		w.Fatalf("they have seen %x", seen.Sum64())
	}
}

// throughFile returns a case as a reader of its failure file gets it.
func throughFile(t *testing.T, c plan.Case) plan.Case {
	t.Helper()
	data, err := (&plan.File{Test: "TestX", Plan: plan.PlanOf(c)}).Encode()
	if err != nil {
		t.Fatal(err)
	}
	f, err := migrate.DecodeFailure(data)
	if err == nil {
		c, err = f.Plan.Case()
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// A world whose faults and operations are drawn is the same run as the world that is given them.
func TestPlansAreTheRunsThatWereDrawn(t *testing.T) {
	struck, themes := make(map[string]bool), make(map[string]bool)
	check := func(name string, runs int, weather func(*sim.World, []*sim.Node)) {
		if testing.Short() {
			runs = max(runs/6, 2)
		}
		t.Run(name, func(t *testing.T) {
			seeds, run := sim.Worlds(t, sim.Config{Runs: runs * replayRounds()}, observed(weather))
			summary := func(o *pool.Outcome) string {
				return fmt.Sprint(o.Steps, o.Elapsed, o.Schedule, o.Events, " ", o.Failure.Message)
			}
			for i, seed := range seeds {
				drawn, drawnThemes := run(plan.Case{Seed: seed}, worker.Options{})
				for kind := range drawn.Faults {
					struck[kind] = true
				}
				for _, theme := range drawnThemes {
					themes[theme] = true
				}
				c := drawn.Detail().Case
				if i%2 == 0 {
					c.Chosen, c.Ops = false, nil
				}
				how := []worker.Options{{}, {Check: true, RecordTriggers: true}, {Record: true}}[i%3]
				given, _ := run(throughFile(t, c), how)
				if want, got := summary(drawn), summary(given); got != want {
					t.Fatalf("seed %#x, operations given: %t, %+v:\ndrawn: %s\ngiven: %s\nfaults: %q",
						seed, c.Chosen, how, want, got, faults.Texts(c.Faults))
				}
			}
		})
	}
	check("themes", 120, func(w *sim.World, _ []*sim.Node) {
		w.Inject(sim.Storm{})
		w.Run(17 * time.Second)
	})
	check("limits", 24, func(w *sim.World, nodes []*sim.Node) {
		first := sim.Where("first", func(n *sim.Node) bool { return n.Running() && n.Name() != "c" })
		w.Inject(sim.Storm{Tolerate: sim.Minority(nodes), Aim: []sim.Role{first}, Duration: 12 * time.Second})
		w.Run(16 * time.Second)
	})
	check("storms and a plan in one call", 24, func(w *sim.World, nodes []*sim.Node) {
		w.Inject(sim.Storm{Nodes: nodes[:2]}, sim.Storm{Nodes: nodes[1:], Duration: 4 * time.Second},
			sim.Plan{"kill a at 13s for 1s", "fire tick at 2nd visit", "pause b at 2nd write of b plus 1ms for 1s"})
		w.Run(16 * time.Second)
	})
	check("one storm after the other", 36, func(w *sim.World, _ []*sim.Node) {
		for round := range 4 {
			w.Inject(sim.Storm{})
			time.Sleep(4 * time.Second)
			switch round {
			case 0:
				w.Heal()
			case 1:
				w.HealSome()
			}
		}
	})
	for _, k := range faults.Kinds() {
		if k.Name == faults.Hold || k.Layer == faults.Workload { // no storm draws those by itself
			continue
		}
		runs := 3
		if k.Setting || k.Layer == faults.Point { // most worlds have none
			runs = 24
		}
		check(k.Name, runs, func(w *sim.World, nodes []*sim.Node) {
			if f := (faults.Fault{Kind: k.Name}); f.IsOfAPI() {
				services.API(w, "http://pay.example", http.NotFoundHandler())
			} else if k.Layer == faults.Service {
				fake(w, "fake", k.Name, func(string) {})
			} else if k.Layer == faults.Replication {
				control.OfWorld(w).AddReplicated(pair{nodes[0], nodes[1]})
			}
			w.Inject(sim.Storm{
				Kinds: []string{k.Name}, Damage: sim.AtMost(3, nodes), Versions: []string{"v2"},
				Every: 400 * time.Millisecond, Length: 300 * time.Millisecond,
			})
			w.Run(4 * time.Second)
		})
	}
	if t.Failed() || testing.Short() || len(themes) == 0 { // or -run has chosen some
		return
	}
	for _, k := range faults.Kinds() {
		if !struck[k.Name] && k.Name != faults.Hold && k.Layer != faults.Workload {
			t.Errorf("no world had a fault of the kind %s", k.Name)
		}
	}
	for _, theme := range faults.Themes() {
		if !themes[theme] {
			t.Errorf("no storm had the theme %s", theme)
		}
	}
}

// A failure file is the same run in a new process: minimized, not minimized, or minimized in part.
func TestFailureFilesAreTheSameRun(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it minimizes twelve failures")
	}
	const test = "TestSecondStorm"
	ask := func(q worker.Request) *worker.Answer {
		t.Helper()
		a, err := plantedProgram(t).Ask(context.Background(), test, q, nil)
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
	works := []time.Duration{0, 3 * time.Millisecond, 20 * time.Millisecond, 30 * time.Second}
	var ends []string
	for seed, found := uint64(0), 0; found < 3*replayRounds(); seed++ {
		for _, work := range works {
			dir := t.TempDir()
			k := ask(worker.Request{Keep: &worker.Keep{Case: *worker.SeedCase(seed), Dir: dir, Work: work, Brief: true}}).Kept
			if k.File == "" && work == 0 && seed < uint64(100*(found+1)) {
				break // this seed passes
			}
			name := filepath.Join(dir, k.File)
			f := readFile(t, name)
			a := ask(worker.Request{Replay: &worker.Replay{File: name}})
			if a.Verdict != worker.Same || a.Schedule != f.Found.Schedule || a.Events != f.Found.Events || f.Plan.Faults == nil {
				t.Errorf("seed %d, work %v: the replay is another run:\n%s\n%s", seed, work, k.Report, a.Report)
			}
			ends = append(ends, fmt.Sprint(f.Shrunk != nil, cmp.Or(f.Shrunk, new(plan.Shrunk)).Finished))
			if work == 0 {
				found++
			}
		}
	}
	if slices.Sort(ends); len(slices.Compact(ends)) != 3 {
		t.Errorf("minimized and finished: %q; want all three ways", ends)
	}
}

// If a file is not the run that has failed, the report says so, and the file holds what does fail.
func TestFilesThatAreOtherRunsAreTold(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it takes three failures through the pipeline, in other processes")
	}
	for _, tt := range []struct {
		flaw   string
		work   string
		faults bool // the file has a plan
		want   string
	}{
		{"events", "0", true, "The failure file was replayed, and is not the same run: it has the same schedule, but its event hash"},
		{"second run", "0", false, "Replaying the faults from a file gives a different run: it passes"},
		{"values", "100ms", true, "The minimized failure was replayed from its file, and it passes"},
	} {
		dir := t.TempDir()
		out, _ := replayPlanted(t, []string{"CHANGED=" + tt.flaw},
			"-test.run=^TestUnsteady$", "-sim.dir="+dir, "-sim.parallel=1", "-sim.shrinktime="+tt.work)
		wantAll(t, out, tt.want)
		files, _ := filepath.Glob(filepath.Join(dir, "TestUnsteady", "*.json"))
		if len(files) != 1 {
			t.Fatalf("%s: files %q; want one:\n%s", tt.flaw, files, out)
		}
		if f := readFile(t, files[0]); (f.Plan.Faults != nil) != tt.faults || tt.flaw == "values" && f.Shrunk != nil {
			t.Errorf("%s: the file has the plan %+v, and was minimized: %+v", tt.flaw, f.Plan, f.Shrunk)
		}
	}
}

func TestFailureThatDiffersFromItsReplayIsSaved(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it explains and replays two failures")
	}
	for _, work := range []string{"0", "100ms"} {
		dir := t.TempDir()
		out, _ := replayPlanted(t, []string{"CHANGED=first run"},
			"-test.run=^TestUnsteady$", "-sim.dir="+dir, "-sim.parallel=1", "-sim.shrinktime="+work)
		wantAll(t, out, "are based on the replay", "a detour")
		files, _ := filepath.Glob(filepath.Join(dir, "TestUnsteady", "*.json"))
		if len(files) != 1 {
			t.Fatalf("files %q; want one:\n%s", files, out)
		}
		replay := worker.Request{Replay: &worker.Replay{File: files[0]}}
		a, err := plantedProgram(t).Ask(context.Background(), "TestUnsteady", replay, nil)
		if err != nil {
			t.Fatal(err)
		}
		if found := readFile(t, files[0]).Found; a.Schedule != found.Schedule || a.Events != found.Events {
			t.Errorf("the file does not have the hashes of its replay:\n%s", a.Report)
		}
	}
}

func TestReportNamesTheStepAtWhichAReplayParts(t *testing.T) {
	out, _ := replayPlanted(t, []string{"CHANGED=every fourth run"},
		"-test.run=^TestUnsteady$", "-sim.dir="+t.TempDir(), "-sim.parallel=1", "-sim.shrinktime=0")
	wantAll(t, out, "are based on the replay", "The two runs differ first at step")
}

func TestNewProcessesAreComparedWithTheFirstRun(t *testing.T) {
	env := []string{"ONCE_DIR=" + filepath.Join(t.TempDir(), "once")}
	out, _ := replayPlanted(t, env, "-test.run=^TestFailsOnceAnywhere$")
	wantAll(t, out, "the directory is new", "but not with the first run")
}

// Reports ask whether a failure needs a strict disk. That has to work for nodes that run before Inject, too.
func TestModelsOfDisksThatAreUsedBeforeInject(t *testing.T) {
	world := func(lines ...string) func(*sim.World) {
		return func(w *sim.World) {
			a := w.Node("a", idle)
			f, err := a.Disk().OpenFile("kept", os.O_CREATE|os.O_WRONLY, 0o600)
			if err != nil || f.Sync() != nil { // ext4 keeps the name, too
				w.Fatal("the file can't be made")
			}
			w.Inject(sim.Plan(append(lines, "crash a at 1s for 1s")))
			w.Node("b", idle).Disk()
			w.Run(3 * time.Second)
			if _, err := a.Disk().Stat("kept"); err != nil {
				w.Fatal("the file is gone")
			}
		}
	}
	seeds, run := sim.Worlds(t, sim.Config{Runs: 24}, world())
	_, runLate := sim.Worlds(t, sim.Config{}, world("disk-model * fs=ext4-ordered"))
	lost := 0
	for _, seed := range seeds {
		o, _ := run(plan.Case{Seed: seed}, worker.Options{})
		if o.Failure != nil {
			lost++
		}
		c := o.Detail().Case
		c.Faults = faults.OnExt4(c.Faults)
		if o, _ := run(c, worker.Options{}); o.Failure != nil {
			t.Errorf("seed %#x fails on ext4: %s", seed, o.Failure.Message)
		}
		drawn, _ := runLate(plan.Case{Seed: seed}, worker.Options{})
		if given, _ := runLate(drawn.Detail().Case, worker.Options{}); given.Events != drawn.Events {
			t.Errorf("seed %#x: the plan of a late model is another run", seed)
		}
	}
	if lost == 0 {
		t.Error("no strict disk has lost the file")
	}
}
