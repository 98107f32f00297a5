package scenario

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
)

const (
	// lead is how long after the setup the first request is sent. The storm begins within that time.
	lead = 100 * time.Millisecond
	// idleTime is how long a world without faults goes on after the work of its first requests. A sweep
	// learns from that which calls the programs make anyway.
	idleTime = 5 * time.Second
	// retryPause is how long a client waits before it tries again.
	retryPause = 250 * time.Millisecond
)

// A stepper takes the steps of a scenario.
//
// Until a fault begins, a world does the same whatever follows its present step. So one fault-free world shows the
// calls for all scenarios that begin alike.
type stepper struct {
	*run
	scenario *serial.Scenario
	// calls has the calls of each step. The step's sender writes them.
	calls   [][]serial.Call
	senders sync.WaitGroup
	pending atomic.Int64 // senders
	// known is how many faults had begun when the world last skipped ahead.
	known int
	// watching says that the storm is over, and that only the faults of a plan still occur.
	watching, hasIdled bool
}

// takeSteps returns when the work of the steps should be done. Reading the start has taken some delay.
func (c *check) takeSteps(delay time.Duration) {
	steps := c.history.Scenario.Steps
	s := &stepper{run: c.run, scenario: c.history.Scenario, calls: make([][]serial.Call, len(steps))}
	if c.history.Scenario.IsBurst() {
		s.connectBurst()
	}
	if first := steps[0]; first.IsSkip() || !s.Actions[first.Action].Reads {
		s.Clients.Get() // a cache can only be stale if it has been filled
	}
	s.inside.Mark(faults.Storming)
	s.world.Inject(s.storm())
	time.Sleep(max(lead-delay, lead/4))
	s.inside.Mark(faults.Requesting)
	for i := range steps {
		s.take(i)
	}
	s.finish()
	c.history.Calls = slices.Concat(s.calls...)
	// An earlier fault may have put work off until after a skip, and a request that overtakes a job
	// may count as before it.
	if s.known == 0 && steps[len(steps)-1].IsSkip() {
		c.noteSkipped(steps)
	}
}

// storm returns the test's storm with its defaults. A wrong clock makes things expire, which no run
// without faults would explain.
func (r *run) storm() sim.Storm {
	storm := r.Storm
	storm.Versions = nil // no reference explains an upgrade at a random moment
	if storm.Nodes == nil {
		storm.Nodes = api.HandlesOf[*sim.Node](r.inside.Targets())
	}
	if storm.Kinds == nil {
		storm.Without = slices.Concat(faults.WithPowerFailures(storm.Without), []string{"jump", "strobe", "stop-clock"})
	}
	return storm
}

// take begins the step with some index when its time has come.
func (s *stepper) take(i int) {
	steps := s.scenario.Steps
	switch step := steps[i]; {
	case step.Start == plan.Next, step.Start == plan.Retry: // the previous sender sends it
		return
	case i == 0 && !step.IsSkip(), step.Start == plan.Together:
	case step.Start == plan.Overtaking:
		s.awaitWork(i)
		s.inside.Mark(faults.Overtaking)
	default:
		s.awaitWork(i)
		s.senders.Wait()
		if s.hasFault() {
			s.awaitFaultsEnd()
		}
	}
	if !steps[i].IsSkip() {
		s.launch(i)
		return
	}
	s.watch()
	s.inside.Mark(faults.Skipping)
	if !slices.ContainsFunc(steps[i+1:], serial.Step.IsSkip) {
		s.inside.Mark(faults.Working)
	}
	s.known = s.inside.Faults()
	s.skip(steps[i].Skip)
}

// finish waits for the last steps, and ends the storm.
func (s *stepper) finish() {
	steps := s.scenario.Steps
	last := steps[len(steps)-1]
	isRace := last.Start == plan.Overtaking || last.Start == plan.Together
	if !isRace {
		s.awaitWork(len(steps))
	}
	s.senders.Wait()
	if isRace || s.hasFault() {
		s.awaitFaultsEnd()
	}
	s.watch()
	s.inside.Mark(faults.Checking)
}

// awaitWork waits until the steps before some index have done their work, or until a fault begins.
func (s *stepper) awaitWork(next int) {
	if next > 0 && s.scenario.Steps[next-1].IsSkip() {
		s.untilFault(s.jobTime(), nil)
		return
	}
	if next > 0 {
		s.untilFault(s.Duration, func() bool { return s.pending.Load() == 0 })
		s.untilFault(s.settle, nil)
	}
	if !s.hasIdled {
		s.hasIdled = true
		s.inside.Mark(faults.Idling)
		s.untilFault(idleTime, nil)
	}
}

// awaitFaultsEnd waits for the end of the present faults, and then for the work that they have held up.
func (s *stepper) awaitFaultsEnd() {
	lasts := s.inside.Lasting()
	for end := s.world.Elapsed() + s.Duration; s.world.Elapsed() < end && lasts(); {
		time.Sleep(10 * tick)
	}
	time.Sleep(s.settle)
}

// watch heals the world. A plan may still have faults for the jobs and the recovery that follow.
func (s *stepper) watch() {
	if !s.watching {
		s.watching = true
		s.world.Heal()
		s.inside.Watch()
	}
}

func (s *stepper) hasFault() bool { return s.inside.Faults() > s.known }

// untilFault waits for some time, or until a fault has begun, or until done, which may be nil, reports true.
func (s *stepper) untilFault(d time.Duration, done func() bool) {
	pause := tick
	if done != nil && s.inside.HasHold() { // it is over within one tick
		pause = time.Millisecond
	}
	for end := s.world.Elapsed() + d; s.world.Elapsed() < end && !s.hasFault() && (done == nil || !done()); {
		time.Sleep(pause)
	}
}

// launch sends the step with some index, and then the steps that only wait for its response.
func (s *stepper) launch(first int) {
	steps := s.scenario.Steps
	client := 0
	if steps[first].Start != plan.Afterwards {
		client = 1
	}
	s.pending.Add(1)
	s.senders.Go(func() {
		defer s.pending.Add(-1)
		s.sendStep(client, first)
		next := first + 1
		for ; next < len(steps) && steps[next].Start == plan.Next; next++ {
			s.sendStep(client, next)
		}
		s.inside.Mark(faults.Following)
		if next < len(steps) && steps[next].Start == plan.Retry && s.calls[next-1][0].Outcome == serial.Unknown {
			s.retry(client, next)
		}
	})
}

func (s *stepper) sendStep(client, i int) {
	step := s.scenario.Steps[i]
	if step.Copies == 0 {
		client, end := s.route(step.To, client)
		defer end()
		s.calls[i] = []serial.Call{s.call(s.scenario, client, step.Input, i)}
		return
	}
	s.calls[i] = make([]serial.Call, step.Copies)
	var clients sync.WaitGroup
	for client := range step.Copies {
		input := serial.Input{Action: step.Action, Use: serial.InBurst + serial.Use(client)}
		clients.Go(func() { s.calls[i][client] = s.call(s.scenario, client, input, i) })
	}
	clients.Wait()
}

// retry sends a step until it reaches a server.
func (s *stepper) retry(client, i int) {
	for end := s.world.Elapsed() + s.Duration; ; {
		time.Sleep(retryPause)
		s.sendStep(client, i)
		if s.calls[i][0].Outcome != serial.Unsent || s.world.Elapsed() >= end {
			return
		}
	}
}

// connectBurst adds the clients for a burst. One that can't connect, as after a limit on logins, only sends nothing.
func (s *stepper) connectBurst() {
	for _, step := range s.scenario.Steps {
		_ = s.Clients.Connect(step.Copies)
	}
}

func (r *run) call(sc *serial.Scenario, client int, input serial.Input, step int) serial.Call {
	response := r.send(client, input, sc)
	interpreted := sc.Interpret(input.Action, response)
	asked := serial.Question{Topic: serial.Interpretation, Index: input.Action, Response: response}
	r.inside.NoteAnswer(asked, interpreted)
	return serial.Call{Input: input, Step: step, Response: interpreted}
}
