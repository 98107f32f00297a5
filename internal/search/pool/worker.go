package pool

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/terrella-go/terrella/internal/search/worker"
)

// A Worker runs worlds in another process, which it replaces when that ends.
type Worker struct {
	test    Test
	wanted  context.Context // once it is done, the process is ended and no other one starts
	dismiss context.CancelFunc

	mu      sync.Mutex
	session *session
}

// NewWorker returns a worker that lasts as long as a context. Its first process may be given, and must
// then have come to the test.
func NewWorker(ctx context.Context, test Test, first *worker.Process) *Worker {
	w := &Worker{test: test}
	w.wanted, w.dismiss = context.WithCancel(ctx)
	if first != nil {
		w.session = &session{Process: first}
	}
	return w
}

// Run is a [Func]. Several goroutines may call it, and their worlds run one after the other.
func (w *Worker) Run(ctx context.Context, t Task) *Outcome {
	a, err := w.Ask(ctx, w.test.request(t), nil)
	if err != nil {
		return Dead(t, err.Error())
	}
	return Received(t, a)
}

// Ask makes a request that has one answer. If the process dies on it, others get the request, as
// often as the test allows. The error then says how the last one has ended. Progress may be nil.
func (w *Worker) Ask(ctx context.Context, q worker.Request, progress func(worker.Progress)) (*worker.Answer, error) {
	for retries := w.test.Retries; ctx.Err() == nil && w.wanted.Err() == nil; {
		a, err := w.askOnce(ctx, q, progress)
		switch {
		case err == nil:
			return a, nil
		case err == errSessionOver:
		case retries == 0:
			return nil, err
		default:
			retries--
		}
	}
	return nil, context.Canceled
}

// errSessionOver says that a process has ended for another reason than the present request.
var errSessionOver = errors.New("the worker takes no more requests")

func (w *Worker) askOnce(ctx context.Context, q worker.Request, progress func(worker.Progress)) (*worker.Answer, error) {
	s, err := w.running()
	if err != nil {
		return nil, err
	}
	done := s.send(ctx, q)
	defer done()
	for !s.over.Load() {
		a, ok := s.Receive(w.wanted, w.test.Timeout)
		switch {
		case !ok:
			s.Wait()
			s.over.Store(true)
			if w.test.OnDeath != nil && w.wanted.Err() == nil {
				w.test.OnDeath()
			}
			return nil, fmt.Errorf("%s: %s\n%s", endedEarly, s.How(), withoutFraming(s.Said()))
		case a.Progress == nil:
			s.over.Store(a.Spent)
			return a, nil
		case progress != nil:
			progress(*a.Progress)
		}
	}
	return nil, errSessionOver
}

// running returns the present session, or a new one if that is over.
func (w *Worker) running() (*session, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if s := w.session; s != nil {
		if !s.over.Load() && !s.Ended() {
			return s, nil
		}
		s.Kill("another takes its place")
	}
	p, err := w.test.start(w.wanted)
	if err != nil {
		return nil, err
	}
	w.session = &session{Process: p}
	return w.session, nil
}

// Kill ends the worker at once. It waits for the process, since the system adds its CPU time to that
// of its parent only then.
func (w *Worker) Kill() { w.Release(nil) }

// Release is like Kill, but spares the first process if that can go on. It reports whether it can.
func (w *Worker) Release(first *worker.Process) (alive bool) {
	w.dismiss()
	w.mu.Lock()
	defer w.mu.Unlock()
	s := w.session
	alive = s != nil && s.Process == first && !s.over.Load()
	if s != nil && !alive {
		s.Kill("it is not needed any more")
	}
	return alive
}

// A session has the requests to one process, which answers them in order.
type session struct {
	*worker.Process
	over atomic.Bool // the process takes no more requests

	mu     sync.Mutex
	sent   uint64
	latest chan struct{} // is closed when the latest request has got its answer
}

// send makes a request, and returns when the next answers are for it. The caller receives them, and
// then calls done. If the context ends before that, the process is told to cut the world short.
func (s *session) send(ctx context.Context, q worker.Request) (done func()) {
	s.mu.Lock()
	earlier, own := s.latest, make(chan struct{})
	s.latest = own
	s.sent++
	skip := worker.Request{Skip: s.sent}
	s.Send(q)
	s.mu.Unlock()

	stop := context.AfterFunc(ctx, func() { s.Send(skip) })
	if earlier != nil {
		<-earlier
	}
	return func() {
		stop()
		close(own)
	}
}
