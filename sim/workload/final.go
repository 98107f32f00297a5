package workload

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
)

// The pause between two rounds of final operations doubles from firstPause to longestPause.
const firstPause, longestPause = 100 * time.Millisecond, 10 * time.Second

// A reader is a client that makes final operations. It draws nothing, so minimizing leaves it alone.
type reader[C any] struct {
	tasks   chan func(*client[C])
	timeout time.Duration
}

// through runs f on a client of a server, and waits for it. The time-out of its operations doubles whenever
// one runs out, since a long read may need it.
func (r *run[C]) through(server string, f func(*client[C]) error) error {
	rd := r.readers[server]
	if rd == nil {
		rd = &reader[C]{make(chan func(*client[C]), 1), 5 * r.Timeout}
		r.readers[server] = rd
		r.newClient(server, func(_ context.Context, c *client[C]) {
			for {
				select {
				case task := <-rd.tasks:
					task(c)
				case <-r.over.Done():
					return
				}
			}
		})
	}
	began, timeout, done := r.w.Elapsed(), rd.timeout, make(chan error, 1)
	rd.tasks <- func(c *client[C]) {
		c.timeout = timeout
		done <- f(c)
	}
	limit := time.NewTimer(r.Recovery + 2*timeout)
	defer limit.Stop()
	select {
	case err := <-done:
		if err != nil && r.w.Elapsed()-began >= timeout {
			rd.timeout = max(timeout, min(2*timeout, r.Recovery/4))
		}
		return err
	case <-limit.C:
		delete(r.readers, server)
		return fmt.Errorf("no answer within %v: does the function heed its context?", r.Recovery+2*timeout)
	}
}

// settle calls read through each server, in rounds, until all succeed and settled is true, or System.Recovery
// is over. Servers that lag and operations that take effect late thus raise no alarm. It returns the results
// of the last round in the order of System.Servers, or nil if a server did not answer then. An error of read counts
// as one of the kind k, unless it is a stepError.
func settle[C, T any](r *run[C], k kind, read func(*client[C]) (T, error), settled func([]T) bool) []T {
	enough := r.w.Elapsed() + control.OfWorld(r.w).Shorten(r.Recovery)
	return settleWithin(r, k, func() time.Duration { return r.Recovery }, read, func(results []T) bool {
		return settled == nil || settled(results) || r.w.Elapsed() >= enough
	})
}

// settleWithin is settle for results that may take longer than System.Recovery to settle. Errors still must not
// last longer than that.
func settleWithin[C, T any](
	r *run[C], k kind, patience func() time.Duration, read func(*client[C]) (T, error), settled func([]T) bool,
) []T {
	began := r.w.Elapsed()
	var all []setback
	for pause, answered := firstPause, began; ; {
		now := r.w.Elapsed()
		results, setbacks := round(r, k, read)
		all = append(all, setbacks...)
		deadline := began + patience()
		switch {
		case len(setbacks) == 0 && (now >= deadline || settled == nil || settled(results)):
			return results
		case len(setbacks) == 0:
			answered = r.w.Elapsed() + pause
		case now >= min(deadline, answered+r.Recovery):
			first := setbacks[0]
			r.verdict.giveUpOn(first.server, first.kind, r.Recovery, first.errorsAmong(all))
			return nil
		}
		time.Sleep(min(pause, deadline-r.w.Elapsed()))
		pause = min(2*pause, max(longestPause, (now-began-r.Recovery)/8))
	}
}

// A setback is a final operation that has failed.
type setback struct {
	stepError
	server string
}

// errorsAmong counts the errors of the setbacks that have this one's kind and server.
func (s setback) errorsAmong(all []setback) (errs errorCounts) {
	for _, other := range all {
		if other.server == s.server && other.kind.name == s.kind.name {
			errs.add(other.server, other.Error())
		}
	}
	return errs
}

// round calls read once through each server.
func round[C, T any](r *run[C], k kind, read func(*client[C]) (T, error)) (results []T, setbacks []setback) {
	results = make([]T, len(r.Servers))
	for i, server := range r.Servers {
		err := r.through(server, func(c *client[C]) (err error) {
			results[i], err = read(c)
			return err
		})
		if err != nil {
			step := stepError{err, k}
			errors.As(err, &step)
			setbacks = append(setbacks, setback{step, server})
		}
	}
	return results, setbacks
}
