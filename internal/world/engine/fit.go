package engine

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A failure file may be older than the program that replays it. What of it the program has no use for any
// more must be told: the failure may still be there, whether the world passes or not.

var (
	rangeOf  = regexp.MustCompile(`^[A-Za-z0-9]+(Range|Min|Max)\((\S+?)(?:, (\S+))?\)$`)
	choiceOf = regexp.MustCompile(`^(?:SampledFrom\(([0-9]+) |Just\()`)
)

// mayDraw reports whether a generator can draw a value. It knows numbers from a range and choices from a
// list, and takes all else to be possible.
func mayDraw(gen api.Generator, value json.RawMessage) bool {
	name := gen.String()
	if m := rangeOf.FindStringSubmatch(name); m != nil {
		x, ok := new(big.Float).SetPrec(200).SetString(string(value))
		a, ok2 := new(big.Float).SetPrec(200).SetString(m[2])
		if !ok || !ok2 {
			return true
		}
		switch m[1] {
		case "Min":
			return x.Cmp(a) >= 0
		case "Max":
			return x.Cmp(a) <= 0
		}
		b, ok := new(big.Float).SetPrec(200).SetString(m[3])
		return !ok || x.Cmp(a) >= 0 && x.Cmp(b) <= 0
	}
	m := choiceOf.FindStringSubmatch(name)
	if m == nil {
		return true
	}
	n, _ := strconv.Atoi(m[1])
	if n > mostChoices {
		return true
	}
	for i := range 50 * max(n, 1) { // that one of them was not among these has a chance of e^-50
		if text, err := json.Marshal(gen.Example(i)); err != nil || bytes.Equal(text, value) {
			return true
		}
	}
	return false
}

// mostChoices limits the lists that are looked through.
const mostChoices = 100

// redrawn notes that a value of the failure file was drawn again, and why.
func (w *World) redrawn(why string) {
	kernel.Unmarked(0, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.redraws = append(w.redraws, why)
	})
}

// mostMet limits the faults for which a failure file has the events that they met.
const mostMet = 16

// tellFit adds to the outcome of a world what its faults have met, and how they go with the test.
func (w *World) tellFit(o *results.Outcome) {
	in := w.injector
	for _, a := range in.Begun() {
		if len(a.Met) > 0 && o.Failure != nil && a.Began <= o.Failure.At {
			o.Met = append(o.Met, plan.MetOf(a.Fault, a.Began, a.Met))
		}
	}
	o.Met = o.Met[max(len(o.Met)-mostMet, 0):]
	if !w.checksInput {
		return
	}
	o.Fit = results.Fit{Scripted: in.Scripted(), Points: in.Points()}
	o.Fit.Exceeded = w.input.Given && in.Exceeded() || w.work.late
	waits := func(f *faults.Fault) bool {
		return f.Kind == faults.Hold || f.When.Nth > 0 && f.When.Event != faults.Visit
	}
	for i := range w.input.Faults {
		if waits(&w.input.Faults[i]) {
			o.Fit.Missed++
		}
	}
	for _, a := range in.Begun() {
		if w.input.Given && waits(&a.Fault) {
			o.Fit.Missed--
		}
	}
}

// unused returns what the world was given and had no use for: faults that strike nobody, operations of
// clients that are not there. The world has ended.
func (w *World) unused() (out []string) {
	names := w.nodes.Names()
	there := func(name string) bool {
		if role, ok := strings.CutPrefix(name, "@"); ok {
			_, ok = w.roles[role]
			return ok
		}
		return name == "*" || slices.Contains(names, name)
	}
	for i := range w.input.Faults {
		f := &w.input.Faults[i]
		if calls := w.injector.Calls(); f.Inject >= calls && f.Kind != faults.Hold {
			out = append(out, fmt.Sprintf("the fault %q is of call %d of Inject, and the test makes %d", f, f.Inject+1, calls))
			continue
		}
		for _, name := range f.Nodes() {
			if !there(name) {
				out = append(out, fmt.Sprintf("the fault %q names %s, and the nodes are %v", f, name, names))
				break
			}
		}
	}
	if err := w.serial.misfit; err != nil {
		out = append(out, err.Error())
	} else if w.input.Scenario != nil && !w.serial.begun {
		out = append(out, "there is a scenario, and the test does not run workload.Serial")
	}
	if why := w.serial.outcome.LeftOut; why != "" {
		out = append(out, "its requests can't overlap, because "+why)
	}
	missing := ""
	for _, op := range w.input.Ops {
		if !there(op.Node) && op.Node != missing {
			missing = op.Node
			out = append(out, fmt.Sprintf("there are operations of the client %s, and the nodes are %v", missing, names))
		}
	}
	for _, err := range w.injector.Misfits() {
		out = append(out, "a fault makes no sense: "+err.Error())
	}
	return append(out, w.work.renamed()...)
}
