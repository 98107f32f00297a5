package pool

import (
	"context"
	"iter"
	"strings"
	"sync"
	"sync/atomic"
)

// Workers is a [Pool] that runs several worlds at a time. Its members are other processes, or any
// function that runs a world.
type Workers struct {
	processes []*Worker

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
func (w *Workers) Add(run Func) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.members = append(w.members, &member{run: run})
}

// Len returns the number of members.
func (w *Workers) Len() int { return len(w.all()) }

func (w *Workers) all() []*member {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.members
}

// aheadOf is how many worlds a member may run ahead of the one that is waited for.
const aheadOf = 4

// Each yields the outcomes of tasks in their order. While it waits for one, those that follow run
// ahead. When the caller has seen enough, the worlds that run are ended: they were guesses that it
// would not.
func (w *Workers) Each(tasks []Task) iter.Seq[*Outcome] {
	return func(yield func(*Outcome) bool) {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		members := w.all()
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
func (w *Workers) Wait() {
	for _, m := range w.all() {
		m.Lock()
		m.Unlock() //lint:ignore SA2001 it only waits for the holder
	}
}

// Join starts so many workers. Each becomes a member when it has started.
func (w *Workers) Join(test Test, count int) *sync.WaitGroup {
	var started sync.WaitGroup
	for range count {
		if test.Fresh {
			w.Add(test.RunFresh)
			continue
		}
		p := NewWorker(context.Background(), test, nil)
		w.processes = append(w.processes, p)
		started.Go(func() {
			_, _ = p.running() // it is tried again, and reported, when there is a world to run
			w.addTwice(p)
		})
	}
	return &started
}

// AddLazily adds a worker that starts with its first world.
func (w *Workers) AddLazily(test Test) {
	p := NewWorker(context.Background(), test, nil)
	w.processes = append(w.processes, p)
	w.addTwice(p)
}

// addTwice makes two members of a worker, so that it has its next world at hand when one has ended.
func (w *Workers) addTwice(p *Worker) {
	w.Add(p.Run)
	w.Add(p.Run)
}

// Close ends the workers in order, and returns what they have printed.
func (w *Workers) Close() string {
	w.Wait()
	var output strings.Builder
	for _, p := range w.processes {
		if p.session != nil {
			p.session.Finish()
			output.WriteString(withoutFraming(p.session.Said()))
		}
	}
	return output.String()
}

// Kill ends the workers at once, also those that are about to start.
func (w *Workers) Kill() {
	for _, p := range w.processes {
		p.Kill()
	}
}
