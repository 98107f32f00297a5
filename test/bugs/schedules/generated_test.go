package schedules

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// shared is what the goroutines of a generated program have in common.
type shared struct {
	number  atomic.Int32
	hidden  interface{ Add(int32) int32 } // number, behind an interface
	plain   int32
	value   atomic.Value
	table   sync.Map
	mu      sync.Mutex
	rw      sync.RWMutex
	guarded [2]int // by mu, and by rw
	once    sync.Once
	first   int
	queues  [2]chan int
	timer   *time.Timer
	ctx     context.Context
	cancel  func()
	files   [2]*os.File
}

// An operation takes effect at one moment, and never waits for good. It returns what it has seen. Its
// argument tells it from all others of the program.
type operation struct {
	name string
	do   func(s *shared, n int) any
}

var addPlain = atomic.AddInt32

// families are the operations, by what they have in common.
var families = [][]operation{
	{
		{"load", func(s *shared, n int) any { return s.number.Load() }},
		{"store", func(s *shared, n int) any { s.number.Store(int32(n)); return nil }},
		{"swap if 0", func(s *shared, n int) any { return s.number.CompareAndSwap(0, int32(n)) }},
		{"add by interface", func(s *shared, n int) any { return s.hidden.Add(int32(n)) }},
	}, {
		{"load plain", func(s *shared, n int) any { return atomic.LoadInt32(&s.plain) }},
		{"add by function value", func(s *shared, n int) any { return addPlain(&s.plain, int32(n)) }},
	}, {
		{"load value", func(s *shared, n int) any { return s.value.Load() }},
		{"store value", func(s *shared, n int) any { s.value.Store(n); return nil }},
	}, {
		{"look up", func(s *shared, n int) any { v, _ := s.table.Load(0); return v }},
		{"enter", func(s *shared, n int) any { v, _ := s.table.LoadOrStore(0, n); return v }},
		{"clear", func(s *shared, n int) any { s.table.Clear(); return nil }},
	}, {
		{"swap under a mutex", func(s *shared, n int) any {
			s.mu.Lock()
			defer s.mu.Unlock()
			n, s.guarded[0] = s.guarded[0], n
			return n
		}},
		{"once", func(s *shared, n int) any {
			s.once.Do(func() { s.first = n })
			return s.first
		}},
	}, {
		{"read under a lock", func(s *shared, n int) any {
			s.rw.RLock()
			defer s.rw.RUnlock()
			return s.guarded[1]
		}},
		{"write under a lock", func(s *shared, n int) any {
			s.rw.Lock()
			defer s.rw.Unlock()
			s.guarded[1] = n
			return nil
		}},
	}, {
		{"offer", func(s *shared, n int) any {
			select {
			case s.queues[n%2] <- n:
				return true
			default:
				return false
			}
		}},
		{"poll", func(s *shared, n int) any {
			select {
			case n = <-s.queues[n%2]:
				return n
			default:
				return nil
			}
		}},
		{"length", func(s *shared, n int) any { return len(s.queues[n%2]) }},
	}, {
		{"stop", func(s *shared, n int) any { return s.timer.Stop() }},
		{"reset", func(s *shared, n int) any { return s.timer.Reset(time.Hour) }},
	}, {
		{"cancel", func(s *shared, n int) any { s.cancel(); return nil }},
		{"ended", func(s *shared, n int) any { return s.ctx.Err() != nil }},
	}, {
		{"append", func(s *shared, n int) any { _, err := s.files[n%2].Write([]byte{byte(n)}); return err }},
		{"first byte", func(s *shared, n int) any { var b [1]byte; s.files[n%2].ReadAt(b[:], 0); return b }},
		{"size", func(s *shared, n int) any { info, _ := os.Stat(s.files[n%2].Name()); return info.Size() }},
		{"truncate", func(s *shared, n int) any { return os.Truncate(s.files[n%2].Name(), 0) }},
	}, {
		{"make a directory", func(s *shared, n int) any { return os.Mkdir("d", 0o700) == nil }},
		{"find it", func(s *shared, n int) any { _, err := os.Stat("d"); return err == nil }},
	},
}

// A program has the operations of each goroutine.
type program [][]operation

// generate draws a program of up to six operations, from two families.
func generate(r *rand.Rand) (p program) {
	choice := slices.Concat(families[r.IntN(len(families))], families[r.IntN(len(families))])
	for _, size := range [][]int{{2, 2}, {3, 2}, {3, 3}, {1, 1, 2}, {2, 2, 1}}[r.IntN(5)] {
		ops := make([]operation, size)
		for i := range ops {
			ops[i] = choice[r.IntN(len(choice))]
		}
		p = append(p, ops)
	}
	return p
}

func (p program) String() string {
	var b strings.Builder
	for g, ops := range p {
		for i, op := range ops {
			fmt.Fprintf(&b, "goroutine %d: %s (%d)\n", g, op.name, argument(g, i))
		}
	}
	return b.String()
}

func argument(goroutine, index int) int { return 1 + 3*goroutine + index }

// outcome has drive call step for each operation, and returns all that they have seen, and what is left.
func (p program) outcome(drive func(step func(goroutine int))) string {
	s := &shared{queues: [2]chan int{make(chan int, 1), make(chan int, 1)}, timer: time.NewTimer(time.Hour)}
	defer s.timer.Stop()
	s.hidden = &s.number
	s.ctx, s.cancel = context.WithCancel(context.Background())
	defer s.cancel()
	os.Remove("d")
	for i := range s.files {
		s.files[i], _ = os.OpenFile(strconv.Itoa(i), os.O_RDWR|os.O_CREATE|os.O_TRUNC|os.O_APPEND, 0o600)
		defer s.files[i].Close()
	}
	seen := make([][]any, len(p))
	drive(func(g int) {
		i := len(seen[g])
		seen[g] = append(seen[g], p[g][i].do(s, argument(g, i)))
	})
	a, _ := os.ReadFile("0")
	b, _ := os.ReadFile("1")
	return fmt.Sprint(seen, s.number.Load(), s.value.Load(), s.guarded, a, b)
}

// orders calls f with each order in which goroutines can do what is left of their operations.
func orders(left, begun []int, f func(order []int)) {
	if !slices.ContainsFunc(left, func(n int) bool { return n > 0 }) {
		f(begun)
	}
	for g := range left {
		if left[g] > 0 {
			left[g]--
			orders(left, append(begun, g), f)
			left[g]++
		}
	}
}

// bruteForce returns the outcomes of all orders. One goroutine runs them, outside of any world.
func (p program) bruteForce() map[string]bool {
	outcomes := make(map[string]bool)
	var sizes []int
	for _, ops := range p {
		sizes = append(sizes, len(ops))
	}
	orders(sizes, nil, func(order []int) {
		outcomes[p.outcome(func(step func(int)) {
			for _, g := range order {
				step(g)
			}
		})] = true
	})
	return outcomes
}

// concurrently runs the program once, in goroutines.
func (p program) concurrently() string {
	return p.outcome(func(step func(int)) {
		var wg sync.WaitGroup
		for g, ops := range p {
			wg.Go(func() {
				for range ops {
					step(g)
				}
			})
		}
		wg.Wait()
	})
}

// TestExhaustiveAgreesWithBruteForce compares the outcomes of generated programs: Exhaustive must
// reach each that some order of the operations has, and no other. TERRELLA_EXHAUSTIVE_PROGRAMS asks
// for more programs.
func TestExhaustiveAgreesWithBruteForce(t *testing.T) {
	programs := 120
	if testing.Short() {
		programs = 40
	}
	if n, err := strconv.Atoi(os.Getenv("TERRELLA_EXHAUSTIVE_PROGRAMS")); err == nil {
		programs = n
	}
	t.Chdir(t.TempDir())
	for seed := range uint64(programs) {
		p := generate(rand.New(rand.NewPCG(seed, 0)))
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			got := make(map[string]bool)
			sim.Exhaustive(t, func(w *sim.World) {
				if seed%4 == 0 { // on the real machine's files
					got[p.concurrently()] = true
					return
				}
				outcome := make(chan string, 1)
				w.Node("a", func(context.Context, *sim.Node) error {
					outcome <- p.concurrently()
					return nil
				})
				got[<-outcome] = true
			})
			if want := p.bruteForce(); !maps.Equal(got, want) {
				t.Errorf("%vExhaustive reaches\n%s\nall orders give\n%s", p, list(got), list(want))
			}
		})
	}
}

func list(set map[string]bool) string { return strings.Join(slices.Sorted(maps.Keys(set)), "\n") }
