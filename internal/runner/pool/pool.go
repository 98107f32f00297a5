// Package pool runs worlds several at a time: a [Task] goes in, and an [Outcome] comes out.
// [Workers] are a pool whose members are other processes, or any function that runs a world.
package pool

import (
	"context"
	"iter"
	"sync"
	"sync/atomic"
)

// A pool runs worlds several at a time.
type pool struct {
	mu      sync.Mutex
	members []*member
}

// A Func runs a world. When the context is done nobody wants to know what comes of it.
type Func func(ctx context.Context, t Task) *Outcome

// A member of a pool runs one world after the other: in this process, or in another.
type member struct {
	sync.Mutex
	run Func
}

// Add adds a member.
func (p *pool) Add(run Func) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.members = append(p.members, &member{run: run})
}

// Len returns the number of members.
func (p *pool) Len() int { return len(p.all()) }

func (p *pool) all() []*member {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.members
}

// aheadOf is how many worlds a member may run ahead of the one that is waited for.
const aheadOf = 4

// Each yields the outcomes of tasks in their order. While it waits for one, those that follow run
// ahead. When the caller has seen enough, the worlds that run are ended: they were guesses that it
// would not.
func (p *pool) Each(tasks []Task) iter.Seq[*Outcome] {
	return func(yield func(*Outcome) bool) {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		members := p.all()
		ahead := make(chan struct{}, aheadOf*len(members))
		results := make([]chan *Outcome, len(tasks))
		for i := range results {
			results[i] = make(chan *Outcome, 1)
		}
		var next atomic.Int64
		for _, m := range members {
			go func() {
				m.Lock() // it may still be at work for the call before
				defer m.Unlock()
				for {
					select {
					case <-ctx.Done():
						return
					case ahead <- struct{}{}:
					}
					i := int(next.Add(1)) - 1
					if i >= len(tasks) || ctx.Err() != nil {
						return
					}
					results[i] <- m.run(ctx, tasks[i])
				}
			}()
		}
		for i := range tasks {
			o := <-results[i]
			<-ahead
			if !yield(o) {
				return
			}
		}
	}
}

// Wait returns when no member is at work any more.
func (p *pool) Wait() {
	for _, m := range p.all() {
		m.Lock()
		m.Unlock()
	}
}
