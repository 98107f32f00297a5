package engine

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// recorded runs a world twice, once with all events kept, and returns what the latter left. Recording
// may change nothing.
func recorded(t *testing.T, sameSchedule bool, fn func(*World)) *trace.Run {
	t.Helper()
	p, _ := programOf(t, api.Config{Runs: 1}, fn)
	c := plan.Case{Seed: 5}
	p.run(c, how{})
	plain := p.run(c, how{})
	full := p.run(c, how{Options: worker.Options{Record: true}})
	if sameSchedule && plain.result.Hash != full.result.Hash || plain.result.Steps != full.result.Steps || plain.world.log.Hash() != full.world.log.Hash() {
		t.Errorf("recording changes the run: schedule %x and %x, events %x and %x",
			plain.result.Hash, full.result.Hash, plain.world.log.Hash(), full.world.log.Hash())
	}
	return full.trace(trace.Meta{})
}

// attached returns the texts under a key.
func attached(r *trace.Run, key string) []string {
	var all []string
	for _, a := range r.Attachments {
		if a.Key == key {
			all = append(all, string(a.Data))
		}
	}
	return all
}

func TestRecordsOperations(t *testing.T) {
	r := recorded(t, true, func(w *World) {
		var h checker.History[checker.Op[int], checker.OpResult[int]]
		value := 0
		w.Client(func(ctx context.Context, c api.Node) {
			h.Do(0, checker.Op[int]{Kind: checker.Write, Value: 3}, func() (checker.OpResult[int], error) { return checker.OpResult[int]{}, nil })
			time.Sleep(time.Second)
			h.Do(0, checker.Op[int]{Kind: checker.Read}, func() (checker.OpResult[int], error) { return checker.OpResult[int]{Value: value}, nil })
			h.Do(0, checker.Op[int]{Kind: checker.Read}, func() (checker.OpResult[int], error) {
				return checker.OpResult[int]{}, context.DeadlineExceeded
			})
		})
		w.Run(time.Minute)
		checker.Linearizable(w, checker.Register(0), &h)
	})
	var calls, returns []*trace.Event
	for i := range r.Events {
		switch e := &r.Events[i]; e.Kind {
		case trace.Call:
			calls = append(calls, e)
		case trace.Return:
			returns = append(returns, e)
		}
	}
	if len(calls) != 3 || len(returns) != 3 {
		t.Fatalf("%d calls and %d returns; want 3 each", len(calls), len(returns))
	}
	for i, e := range returns {
		if e.Cause != calls[i].Number || e.Node != "client1" || e.Subject != calls[i].Subject {
			t.Errorf("return %v of call %v", e, calls[i])
		}
	}
	if s := returns[2].String(); !strings.Contains(s, `outcome="unknown"`) {
		t.Errorf("the failed read is %s", s)
	}
	if in, out := attached(r, trace.AttachedInput), attached(r, trace.AttachedOutput); len(in) != 3 || len(out) != 2 || !strings.Contains(in[0], "3") || out[1] != "0" {
		t.Errorf("inputs %q and outputs %q", in, out)
	}
	// The stale read is found, and which operations contradict each other.
	if r.Failed() == nil || !strings.Contains(r.Failure, "lost write") && !strings.Contains(r.Failure, "stale") {
		t.Errorf("the failure is %q", r.Failure)
	}
	if found := attached(r, trace.AttachedFinding); len(found) != 1 || !strings.Contains(found[0], `"suspects":[`) {
		t.Errorf("the finding is %q", found)
	}
}

// TestHistoryOfAnotherWorld checks that a history which several worlds use is no violation of the program's.
func TestHistoryOfAnotherWorld(t *testing.T) {
	var h checker.History[checker.Op[int], checker.OpResult[int]]
	p, _ := programOf(t, api.Config{Runs: 1}, func(w *World) { // which runs a first world
		for _, op := range []checker.Op[int]{{Kind: checker.Read}, {Kind: checker.Write, Value: 1}} {
			h.Do(0, op, func() (checker.OpResult[int], error) { return checker.OpResult[int]{}, nil })
		}
		checker.Linearizable(w, checker.Register(0), &h)
	})
	f := p.run(plan.Case{Seed: 5}, how{}).failure
	if f == nil || !strings.HasPrefix(f.Message, "a checker.History is used that began outside of this world") {
		t.Errorf("%+v", f)
	}
}

// TestLongSearch checks that a search for an order, which takes seconds, comes to its own end.
func TestLongSearch(t *testing.T) {
	account := checker.Sequential("account", 0, func(n, add int) (after, answer int) {
		if add == 0 {
			return n, n
		}
		for i := range 1000 { // which makes a million steps take longer than the watchdog has patience
			after ^= i
		}
		return n + add, after & 0
	})
	c := api.Config{Watchdog: 500 * time.Millisecond}
	p := coldProgram(t, c, func(w *World) {
		var h checker.History[int, int]
		var all sync.WaitGroup
		for client := range 30 { // no two deposit the same
			all.Go(func() {
				h.Do(client, 1<<client, func() (int, error) { time.Sleep(time.Second); return 0, nil })
			})
		}
		all.Wait()
		h.Do(0, 0, func() (int, error) { return 1, nil })
		checker.Check(account, h.Operations(), checker.Config{Steps: 1_000_000}).Require(w)
	})
	if o := p.run(plan.Case{Seed: 5}, how{}); o.failure != nil || o.world.progress.undecided == "" {
		t.Errorf("the undecided history is %q, and the failure %+v", o.world.progress.undecided, o.failure)
	}
}

func TestRecordsPayloadsAndStates(t *testing.T) {
	r := recorded(t, false, func(w *World) {
		w.Decode(func(b []byte) (string, bool) { return "greeting " + string(b), strings.HasPrefix(string(b), "hello") })
		w.Node("b", func(ctx context.Context, n api.Node) error {
			got := map[string]int{}
			n.Expose(func() any { return got })
			l, err := n.Net().Listen("tcp", ":80")
			if err != nil {
				return err
			}
			c, err := l.Accept()
			if err != nil {
				return err
			}
			buf := make([]byte, 100)
			for {
				k, err := c.Read(buf)
				if err != nil {
					return nil
				}
				got[string(buf[:k])]++
			}
		})
		w.Client(func(ctx context.Context, n api.Node) {
			time.Sleep(time.Second)
			c, err := n.Net().Dial("tcp", "b:80")
			if err != nil {
				w.Error(err)
				return
			}
			c.Write([]byte("hello b"))
			time.Sleep(time.Second)
			c.Write([]byte{0, 1, 2})
			time.Sleep(time.Second)
			c.Close()
		})
		w.Run(time.Minute)
	})
	if got := strings.Join(attached(r, trace.AttachedPayload), "|"); got != "hello b|\x00\x01\x02" {
		t.Errorf("payloads %q", got)
	}
	if got := strings.Join(attached(r, trace.AttachedDecoded), "|"); got != "greeting hello b" {
		t.Errorf("decoded %q", got)
	}
	if got := strings.Join(attached(r, trace.AttachedState), "|"); !strings.HasSuffix(got, `{"\u0000\u0001\u0002":1,"hello b":1}`) {
		t.Errorf("states %s", got)
	}
	for _, a := range r.Attachments {
		if a.Key == trace.AttachedState && r.At(a.Event).Node != "b" {
			t.Errorf("a state is attached to %v", r.At(a.Event))
		}
	}
}

type role int

func (r role) String() string { return [...]string{"follower", "leader"}[r] }

// The last state is the one that breaks the invariant, and its constant has its name.
func TestRecordsTheStateThatBreaksAnInvariant(t *testing.T) {
	r := recorded(t, true, func(w *World) {
		var state struct {
			Role role
			Term int
		}
		w.Node("a", func(ctx context.Context, n api.Node) error {
			n.Expose(func() any { return state })
			time.Sleep(time.Second)
			state.Role, state.Term = 1, 2
			w.Log("elected")
			<-ctx.Done()
			return nil
		})
		w.Invariant("nobody leads", func() error {
			if state.Role == 1 {
				return errors.New("a leads")
			}
			return nil
		})
		w.Run(time.Minute)
	})
	const want = `{"Role":"follower","Term":0}|{"Role":"leader","Term":2}`
	if got := strings.Join(attached(r, trace.AttachedState), "|"); got != want || r.Failed() == nil {
		t.Errorf("the states are %s, and the failure is %v; want %s and a failure", got, r.Failed(), want)
	}
}
