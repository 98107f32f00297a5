package sim_test

import (
	"context"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/pipeline"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/sim"
)

// A quietHost runs the worlds of a pipeline in this process, and prints nothing.
type quietHost func(pool.Task) *pool.Outcome

func (h quietHost) Run(t pool.Task) *pool.Outcome                         { return h(t) }
func (h quietHost) RunUntil(_ context.Context, t pool.Task) *pool.Outcome { return h(t) }
func (quietHost) Simplify(plan.Case, func(plan.Case) bool)                {}
func (quietHost) Turn(plan.Case, []plan.Case) string                      { return "" }
func (quietHost) Late() bool                                              { return false }
func (quietHost) Interrupted() bool                                       { return false }
func (quietHost) Confirmed(*pool.Outcome)                                 {}
func (quietHost) Saved(string)                                            {}
func (quietHost) Stage(string)                                            {}
func (quietHost) Step(string)                                             {}
func (quietHost) Progress(worker.Progress)                                {}

func (h quietHost) Compare(first, second pool.Task) (a, b *pool.Outcome, parting string) {
	return h.Run(first), h.Run(second), ""
}

// investigateFailures takes the first few failures of a test to their reports.
func investigateFailures(t *testing.T, count int, fn func(*sim.World)) (all []*pipeline.Result) {
	t.Helper()
	seeds, run := sim.Worlds(t, sim.Config{Runs: 2000}, fn)
	host := quietHost(func(task pool.Task) *pool.Outcome {
		o, _ := run(task.Case, task.Options)
		return o
	})
	p := pipeline.Pipeline{Test: pool.Test{Name: t.Name()}, Host: host, Observer: host}
	p.Command = func(uint64, string) string { return "" }
	for _, seed := range seeds {
		if o := host.Run(pool.Task{Case: plan.Case{Seed: seed}}); o.Failure != nil {
			all = append(all, p.Investigate(pipeline.Request{First: o, Budget: options.ShrinkTime, Workers: 1}))
		}
		if len(all) == count {
			return all
		}
	}
	t.Fatalf("only %d worlds fail", len(all))
	return nil
}

func wantInThisOrder(t *testing.T, report string, parts ...string) {
	t.Helper()
	rest := strings.Join(strings.Fields(report), " ")
	for _, part := range parts {
		var found bool
		_, rest, found = strings.Cut(rest, part)
		if !found {
			t.Errorf("%q is missing, or comes too early:\n%s", part, report)
			return
		}
	}
}

type mailboxes struct {
	mu    sync.Mutex
	boxes map[string]chan int
}

func (m *mailboxes) tell(name string, n int) {
	m.mu.Lock()
	box := m.boxes[name]
	m.mu.Unlock()
	if box != nil {
		box <- n
	}
}

func (m *mailboxes) leave(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	close(m.boxes[name])
	delete(m.boxes, name)
}

func sendToLeaver(*sim.World) {
	m := &mailboxes{boxes: map[string]chan int{"ann": make(chan int, 10)}}
	var wg sync.WaitGroup
	wg.Go(func() {
		for n := range 10 {
			m.tell("ann", n)
		}
	})
	wg.Go(func() { m.leave("ann") })
	wg.Wait()
}

func depositTwice(w *sim.World) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	balance := 0
	for range 2 {
		wg.Go(func() {
			mu.Lock()
			read := balance
			mu.Unlock()
			mu.Lock()
			balance = read + 1
			mu.Unlock()
		})
	}
	wg.Wait()
	if balance != 2 {
		w.Error("a deposit is lost")
	}
}

func signalTooEarly(*sim.World) {
	var ready atomic.Bool
	wake := make(chan struct{})
	go func() {
		ready.Store(true)
		select {
		case wake <- struct{}{}:
		default:
		}
	}()
	if !ready.Load() {
		<-wake
	}
}

func lockInTwoOrders(*sim.World) {
	var left, right sync.Mutex
	var wg sync.WaitGroup
	wg.Go(func() {
		left.Lock()
		defer left.Unlock()
		right.Lock()
		defer right.Unlock()
	})
	wg.Go(func() {
		right.Lock()
		defer right.Unlock()
		left.Lock()
		defer left.Unlock()
	})
	wg.Wait()
}

func TestReportShowsBothSidesOfARace(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it minimizes and explains several races")
	}
	for name, c := range map[string]struct {
		world func(*sim.World)
		want  []string
	}{
		"panic":       {sendToLeaver, []string{"box := m.boxes[name]", "close(m.boxes[name])", "box <- n → panics"}},
		"lost update": {depositTwice, []string{"read := balance", "read := balance", "read + 1", "read + 1"}},
		"lost signal": {signalTooEarly, []string{"if !ready.Load() → true", "sends nothing", "<-wake → still waits"}},
		"lock order":  {lockInTwoOrders, []string{"never released", "never released", "still waits", "still waits"}},
	} {
		t.Run(name, func(t *testing.T) {
			for _, r := range investigateFailures(t, 5, c.world) {
				wantInThisOrder(t, r.Text(), append([]string{"This is a race."}, c.want...)...)
				if p := r.Saved.File.Plan.Preemptions; p == nil || p.Earlier || len(p.Turns) > 5 || r.Doubts() != "" {
					t.Errorf("the file has the preemptions %+v; want at most five, and the same run:\n%s", p, r.Text())
				}
			}
		})
	}
}

// A preemption changes the numbers that goroutines draw, so this failure goes away without some of them.
func TestBadLuckIsNoRace(t *testing.T) {
	for _, r := range investigateFailures(t, 10, func(w *sim.World) {
		var mu sync.Mutex
		var wg sync.WaitGroup
		var sum atomic.Int64
		for range 3 {
			wg.Go(func() {
				for range 5 {
					mu.Lock()
					sum.Add(rand.Int64N(1000))
					mu.Unlock()
				}
			})
		}
		wg.Wait()
		if sum.Load()%5 == 0 {
			w.Error("the sum is unlucky")
		}
	}) {
		if strings.Contains(r.Text(), "This is a race") {
			t.Errorf("the order of the goroutines does not matter, but the report says:\n%s", r.Text())
		}
	}
}

func TestPanicShowsWhoHasClosedThatChannel(t *testing.T) {
	_, report := explained(t, func(*sim.World) {
		jobs, other := make(chan int, 1), make(chan int, 1)
		go func() {
			close(jobs)
			close(other)
		}()
		time.Sleep(time.Second)
		jobs <- 1
	})
	wantInThisOrder(t, report, "close(jobs)", "jobs <- 1 → panics")
	if strings.Contains(report, "close(other)") {
		t.Errorf("the report shows another channel:\n%s", report)
	}
}

func TestAllPreemptionsGiveTheSameRun(t *testing.T) {
	seeds, run := sim.Worlds(t, sim.Config{Runs: 40}, sendToLeaver)
	for _, seed := range seeds {
		c := plan.Case{Seed: seed}
		plain, _ := run(c, worker.Options{})
		listed, _ := run(c.WithPreemptions(plan.Preemptions{Earlier: true}), worker.Options{ListTurns: 1000})
		var each plan.Preemptions
		for _, turn := range listed.Turns {
			each.Turns = append(each.Turns, turn.ID)
		}
		given, _ := run(c.WithPreemptions(each), worker.Options{Record: true})
		if listed.Schedule != plain.Schedule || given.Schedule != plain.Schedule {
			t.Errorf("seed %#x has the hashes %#x, %#x and %#x", seed, plain.Schedule, listed.Schedule, given.Schedule)
		}
		if none, _ := run(c.WithPreemptions(plan.Preemptions{}), worker.Options{}); none.Failure != nil {
			t.Errorf("seed %#x fails without any preemption: %s", seed, none.Failure.Message)
		}
	}
}

func TestWaitIsFollowedToTheStageThatHasEnded(t *testing.T) {
	_, report := explained(t, func(*sim.World) {
		parsed, sorted := make(chan int), make(chan int)
		go func() {
			<-sorted
		}()
		go func() {
			for n := range parsed {
				sorted <- n
			}
		}()
		for n := range 3 {
			time.Sleep(time.Second)
			parsed <- n
		}
	})
	wantInThisOrder(t, report, "<-sorted", "the goroutine ends", "sorted <- n → still waits", "parsed <- n → still")
}

// A stockroom takes its lock in one place. Its callbacks call nothing, and have the only uses of its data.
type stockroom struct {
	mu    sync.Mutex
	boxes int
}

func (s *stockroom) with(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *stockroom) deliver() {
	var counted int
	s.with(func() { counted = s.boxes })
	s.with(func() { s.boxes = counted + 1 })
}

func TestReportShowsBothSidesOfARaceInCallbacks(t *testing.T) {
	for _, result := range investigateFailures(t, 3, func(w *sim.World) {
		var s stockroom
		var drivers sync.WaitGroup
		drivers.Go(s.deliver)
		drivers.Go(s.deliver)
		drivers.Wait()
		if s.boxes != 2 {
			w.Error("a box is not counted")
		}
	}) {
		wantInThisOrder(t, result.Text(), "This is a race", "counted = s.boxes",
			"s.boxes = counted + 1", "s.boxes = counted + 1")
	}
}
