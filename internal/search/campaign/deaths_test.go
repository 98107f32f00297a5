package campaign

import (
	"math/rand"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/search/worker"
)

// Workers are killed again and again, and each seed counts once all the same.
func TestKilledWorkers(t *testing.T) {
	if testing.Short() {
		t.Skip("long: starts many workers")
	}
	var mu sync.Mutex
	var alive []int
	leases, kills := 0, 0
	spared := make(map[uint64]bool) // chunks whose worker must live, for two have died on their world
	r := start(t, 400, func(c *Config, r *run) {
		r.started = func(pid int) {
			mu.Lock()
			defer mu.Unlock()
			alive = append(alive, pid)
		}
		random := rand.New(rand.NewSource(1))
		r.tally.leased = func(chunk *Chunk) {
			mu.Lock()
			defer mu.Unlock()
			if chunk.Deaths == MaxDeaths-1 {
				spared[chunk.ID] = true
			}
			if leases++; leases%5 == 0 {
				delay := time.Duration(random.Intn(20)) * time.Millisecond
				time.AfterFunc(delay, func() {
					mu.Lock()
					defer mu.Unlock()
					if len(spared) > 0 {
						return
					}
					for _, pid := range alive {
						if p, err := os.FindProcess(pid); err == nil && p.Kill() == nil {
							kills++
						}
					}
					alive = nil
				})
			}
		}
		r.tally.ended = func(chunk *Chunk) {
			mu.Lock()
			defer mu.Unlock()
			delete(spared, chunk.ID)
		}
	}, "TestPasses", "TestSevens")
	if mu.Lock(); kills == 0 {
		t.Error("no worker was killed")
	}
	mu.Unlock()
	for _, test := range []string{"TestPasses", "TestSevens"} {
		r.tally.want(test, 1, upTo(400)...)
	}
	if s := r.Status(); s.Seeds != 800 {
		t.Errorf("status %+v", s)
	}
}

// A world that its worker never survives is reported, and no other suffers.
func TestDeadlyWorlds(t *testing.T) {
	r := start(t, 30, nil, "TestDies")
	deadly := seedsWhere("TestDies", 30, func(seed uint64) bool { return seed%9 == 0 })
	if len(deadly) == 0 {
		t.Fatalf("%d deadly worlds of 30; the test wants some", len(deadly))
	}
	r.tally.want("TestDies", 1, slices.DeleteFunc(upTo(30), func(n uint64) bool { return slices.Contains(deadly, n) })...)
	s := r.Status()
	if s.Seeds != 30 || s.Failures != uint64(len(deadly)) || s.Deaths != MaxDeaths*len(deadly) {
		t.Errorf("%d deadly worlds; status %+v", len(deadly), s)
	}
	r.wantFound(t, "TestDies crash: the process lives: []")
	if m := r.Found().Buckets()[0].Smallest[0].Message; !strings.Contains(m, "signal: killed") {
		t.Errorf("message %q", m)
	}
}

// A worker that has too much memory is replaced, which no world is blamed for.
func TestMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("long: its workers fill their memory")
	}
	r := start(t, 40, func(c *Config, r *run) { c.Memory, r.stay = 200<<20, time.Hour }, "TestHungry")
	r.tally.want("TestHungry", 1, upTo(40)...)
	r.wantFound(t)
	if s := r.Status(); s.Deaths == 0 {
		t.Error("no worker was replaced: each world takes 40 MiB more, and a worker may have 200")
	}
}

// A world that takes too much memory by itself has ended its worker. A world that found the memory of
// others there has not.
func TestMemoryOfOthers(t *testing.T) {
	for test, want := range map[string]bool{"TestHungry": false, "TestGreedy": true} {
		pkg := of(t, test)[0]
		program := worker.Program{Binary: pkg.Binary, Dir: pkg.Dir, Memory: 200 << 20, Config: worker.Config{Base: 1}}
		p, err := program.Start("^" + test + "$")
		if err != nil {
			t.Fatal(err)
		}
		p.Receive(t.Context(), 0) // it is there
		greedy := uint64(0)
		for seedOf(1, test, greedy)%5 != 0 {
			greedy++
		}
		p.Send(worker.Request{Run: &worker.Run{First: greedy, Stride: 1, Count: 100}})
		for ok := true; ok; {
			_, ok = p.Receive(t.Context(), 0)
		}
		p.Wait()
		if p.Died() != want || !strings.Contains(p.How(), "more than the 200 MiB that a worker may have") {
			t.Errorf("%s: died is %t; want %t: %s", test, p.Died(), want, p.How())
		}
	}
}

func TestHangingWorlds(t *testing.T) {
	if testing.Short() {
		t.Skip("long: waits for the worlds that hang")
	}
	r := start(t, 4, func(c *Config, _ *run) { c.Patience = 2 * time.Second }, "TestHangs")
	hanging := seedsWhere("TestHangs", 4, func(seed uint64) bool { return seed%5 == 0 })
	if len(hanging) != 1 {
		t.Fatalf("%d worlds of 4 hang; the test wants one", len(hanging))
	}
	r.wantFound(t, "TestHangs crash: the process lives: []")
	if m := r.Found().Buckets()[0].Smallest[0].Message; !strings.Contains(m, "it has said nothing for 2s") {
		t.Errorf("message %q", m)
	}
}
