package scenario

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// referenceLeaps take each variation from minutes to hours. A periodic job runs once after each leap,
// so their number varies too.
var referenceLeaps = [][]time.Duration{fewLeaps[1:], {time.Hour, 115 * time.Minute}, manyLeaps[1:]}

// follow runs a script. Its variations differ in all that should not matter: the client that sends a
// request, the moment at which pollers see it, and how often the state is read.
func (r *run) follow(script *serial.Script) *serial.Reference {
	const phase = 1370 * time.Millisecond
	ref, v := new(serial.Reference), script.Variation
	send := func(steps []serial.Step, hurried bool) {
		for i, step := range steps {
			if i > 0 && !hurried {
				time.Sleep(r.settle)
			}
			ref.Responses = append(ref.Responses, r.Clients.Send((i+v)%2, step))
		}
		time.Sleep(r.settle)
	}
	time.Sleep(lead + time.Duration(v)*phase)
	send(script.Steps, script.Hurried)
	began := r.world.Elapsed()
	ref.States[serial.AfterSteps] = r.whole()

	if script.Ending != serial.Patient {
		send(script.Later, false)
		ref.States[serial.AfterFinal] = r.whole()
		r.passAll(fewLeaps, brief)
	}
	if script.Ending != serial.Brief {
		r.pass(staleAfter, patient)
		ref.States[serial.AfterMinutes] = r.whole()
		if v > 0 {
			ref.Again = r.whole()
		}
		r.passAll(referenceLeaps[v], brief)
		time.Sleep(patient.after)
	}
	ref.States[serial.AfterHours] = r.whole()
	ref.Unread, ref.Waited = r.inside.Unread(), r.world.Elapsed()-began
	return ref
}

func (r *run) passAll(leaps []time.Duration, e effort) {
	for _, leap := range leaps {
		r.pass(leap, e)
	}
}

// whole reads all of the state. The GET requests come first, since they have been sent before in any
// other world too, and may have left traces.
func (r *run) whole() state.State {
	results := r.results()
	var stored state.State
	var err error
	readable := r.repeat(func() bool {
		stored, err = r.stored()
		return err == nil
	})
	if !readable {
		r.refuse("even without faults, %v", err)
	}
	return slices.Concat(stored, results)
}
