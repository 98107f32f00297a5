package branches

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/snapshot"
)

// A stack is a snapshot.Stack, with what the pool knows of it.
type stack struct {
	*snapshot.Stack
	pool  *Pool
	state any    // of the program, when the base was forked
	fixed string // the fixedPart of its latest task
	err   error  // why it has ended
}

// minKept is how many stacks a pool keeps even for one core. A campaign takes turns between two seeds.
const minKept = 2

// acquire returns count stacks for tasks like t.
func (p *Pool) acquire(t pool.Task, count int) (list []*stack, _ error) {
	p.Host.Lock()
	defer p.Host.Unlock()
	state, fixed := p.Program.State(), fixedPart(t)
	p.closeIdle(func(s *stack) bool { return s.state != state })
	for len(list) < count {
		i := slices.IndexFunc(p.idle, func(s *stack) bool { return s.fixed == fixed })
		if i < 0 && len(p.idle)+len(list) >= max(count, minKept) {
			i = 0 // it has been idle for the longest time
		}
		if i >= 0 {
			list = append(list, p.idle[i])
			p.idle = slices.Delete(p.idle, i, i+1)
			continue
		}
		started, err := p.start(state)
		if err != nil {
			p.release(list)
			return nil, err
		}
		list = append(list, started)
	}
	return list, nil
}

// start forks the base of a new stack. The caller holds the lock of the host.
func (p *Pool) start(state any) (*stack, error) {
	p.Host.BeforeFork()
	started, err := snapshot.Start(p.MaxMemory, func() {
		p.Host.EnterCopy()
		serve(p.Program)
	})
	if err != nil {
		return nil, err
	}
	return &stack{Stack: started, pool: p, state: state}, nil
}

func (p *Pool) release(list []*stack) {
	p.idle = append(p.idle, list...)
	p.closeIdle(func(s *stack) bool { return s.err != nil })
}

func (p *Pool) closeIdle(unwanted func(*stack) bool) {
	p.idle = slices.DeleteFunc(p.idle, func(s *stack) bool {
		if !unwanted(s) {
			return false
		}
		s.Close()
		return true
	})
}

// Close ends all snapshots. The pool takes new ones when it needs them.
func (p *Pool) Close() { p.closeIdle(func(*stack) bool { return true }) }

// run runs a task in a branch. If the task is to be verified, it runs in two.
func (s *stack) run(ctx context.Context, t pool.Task) *attempt {
	defer s.pool.Host.Busy()()
	a := &attempt{reused: s.fixed == fixedPart(t)}
	a.result = s.ask(ctx, t)
	if t.Verify && a.Unsound == "" && a.Outcome.Failure == nil {
		second := s.ask(ctx, t)
		a.varies = pool.Compare(a.outcome(t), second.outcome(t)) != pool.Identical
	}
	return a
}

func (s *stack) ask(ctx context.Context, t pool.Task) result {
	const maxTries = 8 // a verdict of workload.Serial has fewer stages that need references
	s.fixed = fixedPart(t)
	respond := func(request []byte) []byte { return s.pool.references.runFor(s, request) }
	for range maxTries {
		var r result
		var reply []byte
		if s.err == nil {
			reply, s.err = s.Ask(ctx, encodeTask(t), s.pool.timeout(), respond)
		}
		if s.err == nil {
			s.err = json.Unmarshal(reply, &r)
		}
		if s.err != nil {
			return result{Unsound: s.err.Error()}
		}
		if !r.Again {
			return r
		}
	}
	return result{Unsound: "branches can't share the references of workload.Serial"}
}

func (r *result) outcome(t pool.Task) *pool.Outcome {
	o := pool.Received(t, &worker.Answer{Outcome: r.Outcome})
	o.Asked = r.Asked
	return o
}
