package engine

import (
	"fmt"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
)

// Turn implements [runner.Program]. If none of the others passes, the surroundings of the tests have decided.
func (p *program) Turn(c plan.Case, others []plan.Case) string {
	fails := &kernel.Record{Room: maxTurns}
	surroundings := p.run(c, how{Options: worker.Options{Steps: fails}}).world.surroundings
	own := turnsOf(fails)
	common, pass := -1, plan.Case{}
	var nearest []ownStep
	for _, other := range others {
		rec := &kernel.Record{Room: maxTurns}
		if o := p.run(other, how{Options: worker.Options{Steps: rec}}); o.failure != nil || o.halted {
			continue
		}
		turns := turnsOf(rec)
		n := 0
		for n < min(len(own), len(turns)) && own[n].goroutine == turns[n].goroutine && own[n].calls == turns[n].calls {
			n++
		}
		if n > common {
			common, pass, nearest = n, other, turns
		}
	}
	switch {
	case common < 0:
		return surroundings
	case common == min(len(own), len(nearest)):
		if text := p.lateAt(c, own[len(own)-1].step); text != "" {
			return text
		}
		return "a random choice: the order of a map, a random number, or the case of a select"
	}
	first, instead := own[common], nearest[common]
	if first.goroutine == instead.goroutine { // it was interrupted before, elsewhere than in the other world
		at := p.placeIn(c, own, common)
		if common == 0 || at == "" {
			return ""
		}
		return fmt.Sprintf("the goroutine at %s was preempted there, and %s ran instead",
			at, another(p.placeIn(c, own, common-1)))
	}
	after := p.run(c, how{maxSteps: first.step + 1}).result.Stacks
	held := node.Goroutine(after, instead.goroutine)
	if at := goesOnAt(held); held.State == late && at != "" {
		for _, t := range own[common:] {
			if t.goroutine == instead.goroutine {
				return fmt.Sprintf("the goroutine at %s was delayed for %v",
					at, (t.at - first.at).Round(time.Microsecond))
			}
		}
		return fmt.Sprintf("the goroutine at %s was delayed by the scheduler", at)
	}
	if text := p.overtaken(c, own); text != "" {
		return text
	}
	ran, other := p.placeIn(c, own, common), p.placeIn(pass, nearest, common)
	switch ran {
	case "":
		return ""
	case other:
		return "the order in which goroutines reach " + ran
	}
	return fmt.Sprintf("the goroutine at %s ran before %s", ran, another(other))
}

// overtaken tells of a goroutine that was still late when a timer ended one of the last pauses among
// the steps. It returns "" if there is none, or if the world also fails when nobody is late.
func (p *program) overtaken(c plan.Case, steps []ownStep) string {
	if p.run(c, how{Options: worker.Options{Exact: true}}).failure != nil {
		return ""
	}
	const pause, most = 500 * time.Microsecond, 4
	for i, tried := len(steps)-1, 0; i > 0 && tried < most; i-- {
		if steps[i].at-steps[i-1].at < pause {
			continue
		}
		if text := p.lateAt(c, steps[i].step); text != "" {
			return text
		}
		tried++
	}
	return ""
}

// lateAt tells which goroutine of the program is late at a step, "" if none is.
func (p *program) lateAt(c plan.Case, step uint64) string {
	for _, s := range p.run(c, how{maxSteps: step}).result.Stacks {
		if at := goesOnAt(s); s.State == late && at != "" {
			return fmt.Sprintf("the goroutine at %s was delayed by the scheduler", at)
		}
	}
	return ""
}

// another names a second goroutine by its place, if that is known.
func another(place string) string {
	if place == "" {
		return "another"
	}
	return "the one at " + place
}

// placeIn returns where the goroutine of a step goes on, or comes to next if it is a new one.
func (p *program) placeIn(c plan.Case, steps []ownStep, i int) string {
	if steps[i].calls != "" && steps[i].place == "" { // the record of a step holds the innermost calls only
		if at := goesOnAt(node.Goroutine(p.run(c, how{maxSteps: steps[i].step}).result.Stacks, steps[i].goroutine)); at != "" {
			return at
		}
	}
	for _, s := range steps[i:] {
		if s.goroutine == steps[i].goroutine && s.place != "" {
			return s.place
		}
	}
	return ""
}

// late is the state of a goroutine that has lost its processor.
const late = "runnable, late"

// maxTurns is how many steps are compared.
const maxTurns = 1 << 16

type ownStep struct {
	goroutine uint64
	step      uint64 // from 1
	at        time.Duration
	place     string // where the goroutine goes on; "" if it is new
	calls     string // that it goes on in
}

func turnsOf(r *kernel.Record) (turns []ownStep) {
	known := make(map[uint64]bool) // goroutines that were seen in the program
	for i := range r.Len() {
		s := r.Stack(i)
		place, calls := goesOnAt(s), ""
		if len(s.Frames) > 0 {
			calls = fmt.Sprint(s.Frames)
		}
		known[s.Goroutine] = known[s.Goroutine] || place != ""
		if calls != "" && !known[s.Goroutine] {
			continue // it is the simulator's, or package testing's
		}
		turns = append(turns, ownStep{s.Goroutine, uint64(i) + 1, r.Time(i), place, calls})
	}
	return turns
}

// goesOnAt returns where in the program a goroutine goes on, "" if it is none of the program's.
func goesOnAt(s kernel.Stack) string {
	for _, f := range s.Frames {
		if source.Blamed(f.Func) && !source.Standard(f.Func, source.TestPackage()) && !strings.HasPrefix(f.Func, "main.") {
			return fmt.Sprintf("%s:%d (%s)", source.ShortFile(f.File), f.Line, f.Func[strings.LastIndexByte(f.Func, '/')+1:])
		}
	}
	return ""
}
