package scenario

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/sim"
)

const (
	// lead is how long the storm has lasted when the first request is sent.
	lead = 100 * time.Millisecond
	// idleTime is how long a world without faults goes on after the work of its first request. A sweep
	// learns from that which calls the programs make anyway.
	idleTime = 5 * time.Second
	// retryPause is how long a client waits before it tries again.
	retryPause = 250 * time.Millisecond
)

// sendDuringStorm sends the requests of a scenario, and heals the world when their work should be done.
//
// Until a fault begins, the first request takes the same steps whatever follows it. So one baseline
// shows the calls for all scenarios that begin with that request.
func (r *run) sendDuringStorm(s *serial.Scenario) []serial.Call {
	if !r.Requests[s.Steps[0].Request].Reads {
		r.Clients.Get() // a cache can only be stale if it has been filled
	}
	r.world.Inject(r.storm())
	time.Sleep(lead)
	r.inside.Mark(faults.Requesting)
	first := make(chan []serial.Call, 1)
	go func() { first <- r.sendFirst(s) }()

	if s.Timing != plan.Together {
		r.untilFault(r.Duration, func() bool { return len(first) > 0 })
		r.untilFault(r.settle, nil)
		r.inside.Mark(faults.Idling)
		r.untilFault(idleTime, nil)
		r.inside.Mark(faults.Overtaking)
	}
	var calls []serial.Call
	if len(s.Steps) > 1 {
		calls = append(calls, r.call(1, s.Steps[1]))
	}
	calls = append(<-first, calls...)

	if r.inside.Faulted() || len(s.Steps) > 1 {
		r.outlastFaults()
	}
	r.world.Heal()
	r.inside.Mark(faults.Checking)
	return calls
}

// storm returns the test's storm with its defaults. A wrong clock makes things expire, which no run
// without faults would explain.
func (r *run) storm() sim.Storm {
	storm := r.Storm
	if storm.Nodes == nil {
		storm.Nodes = r.inside.Targets()
	}
	if storm.Kinds == nil {
		storm.Without = slices.Concat(storm.Without, []string{"jump", "strobe", "stop-clock"})
	}
	return storm
}

func (r *run) call(client int, step serial.Step) serial.Call {
	return serial.Call{Step: step, Response: r.Clients.Send(client, step)}
}

// sendFirst sends the first request of a scenario, and its retry if it has one.
func (r *run) sendFirst(s *serial.Scenario) []serial.Call {
	first := r.call(0, s.Steps[0])
	r.inside.Mark(faults.Following)
	if s.Timing != plan.Retried || first.Outcome != serial.Unknown {
		return []serial.Call{first}
	}
	for end := r.world.Elapsed() + r.Duration; ; {
		time.Sleep(retryPause)
		retry := r.call(0, first.Step)
		if retry.Outcome != serial.Unsent || r.world.Elapsed() >= end {
			return []serial.Call{first, retry}
		}
	}
}

// untilFault waits for some time, or until a fault has begun, or until done, which may be nil, reports true.
func (r *run) untilFault(d time.Duration, done func() bool) {
	for end := r.world.Elapsed() + d; r.world.Elapsed() < end && !r.inside.Faulted() && (done == nil || !done()); {
		time.Sleep(tick)
	}
}

// outlastFaults waits until the present faults are over, and the work that they have held up is done.
func (r *run) outlastFaults() {
	lasts := r.inside.Lasting()
	for end := r.world.Elapsed() + r.Duration; r.world.Elapsed() < end && lasts(); {
		time.Sleep(10 * tick)
	}
	time.Sleep(r.settle)
}
