package engine

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/suite"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// This file has what the search for races in existing tests needs of one world. Package overlap takes the world through
// its test and its requests, and package suite chooses both.
//
// A test sends the same bytes only in the same world. So all worlds of a test, and their references, are one run until
// that test stands still. The seed of a case decides only what follows.

// suiteWorld is a world's part in that.
type suiteWorld struct {
	w *World

	seed  uint64 // of its case's schedule
	start func(test string, flags ...string) *Node
	begin func(survey *serial.Script)
	calls func(api.Node, *site.Path)

	// These say what the world has used of its case.
	test          string
	passed        []string // the IDs of the requests that the test has sent
	first         string   // the ID of the request before which it stands still
	usedVariation bool

	// complaint is the first failure of the test itself.
	complaint string
}

// runSuite implements [control.Races].
func runSuite(
	t *testing.T, given api.Config, tests []string, begin func(any) control.Servers, run func(any, control.Suite),
) {
	t.Helper()
	c := testConfig{Config: given}
	c.Sweep, c.AllowLeaks, c.servers = true, true, true
	c.suite = &suite.Suite{Tests: tests}
	c.testExisting(t, begin, func(w *World, start func(string, ...string) *Node) {
		w.suite.start = start
		run(w.handle, suiteControl{w})
	})
}

// caseOfWorld returns the case that the world of a given one runs.
func (c *testConfig) caseOfWorld(given plan.Case) plan.Case {
	if c.suite != nil {
		given.Seed, given.Luck, given.Given = 0, 0, true
	}
	return given
}

// suiteControl implements [control.Suite].
type suiteControl struct{ w *World }

// beginning returns the step that runs the world's test.
func (s *serialWorld) beginning() plan.Step {
	if s.script != nil {
		return beginningOf(s.script).Steps[0]
	}
	return s.named.Steps[0]
}

// beginningOf returns the scenario for the case of a reference, which has only that step.
func beginningOf(script *serial.Script) *plan.Scenario {
	return &plan.Scenario{Steps: []plan.Step{{Start: plan.Setup, Test: script.Pair.Test, Sent: script.Pair.First}}}
}

func (c suiteControl) Start(begin func(survey *serial.Script)) (exited <-chan struct{}) {
	w, s := c.w, &c.w.serial
	s.begun = true
	if s.script == nil && s.named == nil {
		c.LeaveOut("there is no request")
	}
	w.stores.watchFiles()
	w.suite.begin = begin
	// With one subtest at a time, no other is in the middle of its work when the test stands still.
	return w.suite.start("Test.*", "-test.parallel=1").node.Process().Exited
}

// chooseTest is called when TestMain has done its work, which all tests can therefore share.
func (s *suiteWorld) chooseTest() string {
	kernel.Aside(func() {
		s.w.branch.offer()
		s.test = s.w.serial.beginning().Test
		if script := s.w.serial.script; script != nil && script.IsSurvey() {
			s.begin(script)
		} else {
			s.begin(nil)
		}
	})
	return s.test
}

func (c suiteControl) WatchCalls(f func(api.Node, *site.Path)) { c.w.suite.calls = f }

// noteSuiteCall is called for each call of the world's disks and sockets.
func (s *suiteWorld) noteSuiteCall(call *site.Call) {
	if s.calls == nil || !slices.Contains([]string{site.Request, site.Write, site.Sync}, call.Kind) {
		return
	}
	kernel.Aside(func() {
		_, path := site.Here(call.Kind)
		s.calls(worldControl{s.w}.CurrentNode(), path)
	})
}

func (c suiteControl) IsProgram(on api.Node) bool {
	n, ok := on.(*Node)
	return ok && !n.node.Server && !n.node.IsExternal() && !c.w.stores.storageOf(n.node).Outside
}

func (c suiteControl) StopsAt(id string) (stops bool) {
	w := c.w
	kernel.Aside(func() {
		if w.branch != nil && w.serial.beginning().Sent == id {
			w.branch.offerUnless(func(other plan.Case) bool { return other.Scenario.Steps[0].Sent != id })
		}
		if stops = w.serial.beginning().Sent == id; stops {
			w.suite.first = id
			kernel.StopTests()
		} else {
			w.suite.passed = append(w.suite.passed, id)
		}
	})
	return stops
}

// canAdopt reports whether the test has done only what it would also do for another scenario, or for the script of a
// reference. Own and other are nil for the worlds that are none.
func (s *suiteWorld) canAdopt(named *plan.Scenario, own, other *serial.Script) bool {
	if !named.HasTest() {
		return false
	}
	step := named.Steps[0]
	switch {
	case s.test == "":
		return true
	case step.Test != s.test, step.Sent == "", slices.Contains(s.passed, step.Sent):
		return false
	case s.first != "" && step.Sent != s.first:
		return false
	}
	return !s.usedVariation || own == nil || other == nil || own.Variation == other.Variation && own.Twin == other.Twin
}

func (c suiteControl) Variation() (sequences int, draw uint64) {
	w := c.w
	w.suite.usedVariation = true
	if script := w.serial.script; script != nil {
		if !script.Twin.Anew {
			kernel.SetSalt(saltOf(script.Twin))
		}
		return script.Sequences(), uint64(script.Variation + script.Twin.Schedule)
	}
	return 0, prng.Seed(w.suite.seed).Uint64()
}

func (c suiteControl) Pair() serial.Workload {
	if s := &c.w.serial; s.script == nil {
		return s.spec.Workload
	}
	return serial.Workload{Pair: c.w.serial.script.Pair}
}

func (c suiteControl) Other() (other *serial.Request) {
	s, pair := &c.w.serial, c.Pair().Pair
	if pair.Other == "" {
		return nil
	}
	kernel.Outside(func() { other = s.references.otherRequest(pair, s.script) })
	if other == nil {
		c.LeaveOut(pair.Test + " does not send " + pair.Other)
	}
	return other
}

// otherRequest returns the second request of a pair, as its test sends it. It returns nil if there is none. The script
// is nil unless a reference asks.
func (r *references) otherRequest(pair serial.Pair, script *serial.Script) *serial.Request {
	if pair.Other == "" {
		return nil
	}
	ofListing := serial.ListingOf(pair.Test)
	if script != nil {
		ofListing = script.Listing()
	}
	listing := cmp.Or(r.lookUp(ofListing), new(serial.Reference))
	if i := slices.IndexFunc(listing.Requests, func(r serial.Request) bool { return r.ID == pair.Other }); i >= 0 {
		return &listing.Requests[i]
	}
	return nil
}

func (c suiteControl) Go(n api.Node, draw uint64, f func()) {
	n.(*Node).node.Process().Group.Go(prng.Seed(draw).Name("overlap"), f)
}

// overtaxesTest reports whether a failure may only be due to an existing test, which has no restarts and was not
// written for faults. The world has ended.
func (s *serialWorld) overtaxesTest(f *failure) bool {
	switch {
	case f == nil, s.script != nil, !s.named.HasTest():
		return false
	case len(s.named.Requests()) == 1: // a write has failed, which a handler has to notice, and to survive
		return f.Anomalies == nil && f.Property != recoveredPanic
	}
	return s.scenario != nil && s.interruptions() > 0
}

// leaveOutUnfitPair leaves out the pair of an ended world if it does not even work serially, and reports whether it
// did. Such a world sends neither request. If it has failed, as by a panic in the background, then no race is to blame.
func (s *serialWorld) leaveOutUnfitPair() bool {
	if s.script != nil || s.scenario == nil || s.scenario.LeftOut == "" {
		return false
	}
	s.outcome.LeftOut = s.scenario.LeftOut
	return true
}

func (c suiteControl) LeaveOut(why string) {
	c.w.serial.outcome.LeftOut = why
	c.w.endEarly()
}

// endEarly ends a world that has not failed, although its function has not returned.
func (w *World) endEarly() {
	w.mu.Lock()
	w.leftOut = true
	w.mu.Unlock()
	kernel.Stop()
}

// adaptToSuite changes some hooks, so that the world chooses its test, and the failures of that test fail nothing.
func (s *suiteWorld) adaptToSuite(h *testHooks) {
	h.choose = s.chooseTest
	h.failed = func() bool { return false }
	h.fail = func(message string, _ runtime.Frame) { s.complaint = cmp.Or(s.complaint, message) }
	h.end = func() {}
}

// referenceOfSuite returns what a world has delivered, together with any failure. One that fails only keeps its own pair
// from being checked.
func (o *outcome) referenceOfSuite() *serial.Reference {
	w := o.world
	script, r := w.serial.script, cmp.Or(w.serial.reference, new(serial.Reference))
	failure := w.serial.outcome.LeftOut
	switch {
	case script.IsSurvey() && w.suite.complaint != "":
		failure = w.suite.complaint
	case o.failure != nil:
		failure = o.failure.Message
	case w.skipped:
		failure = "it is skipped: " + o.skipReason()
	}
	r.Failure = source.Shorten(strings.Join(strings.Fields(w.masking.secrets().Mask(failure)), " "), 300, 0)
	if script.IsSurvey() {
		noted := w.integration.serversNoted()
		r.Unset, r.Unreached = noted.Unset, noted.Unreached
		// A library may read the test's settings. But libraries look for dozens, and do well without most.
		if r.Unset == nil && r.Failure != "" && len(r.Requests) == 0 {
			r.Unset = noted.UnsetForLibraries
		}
	}
	if r.Responses == nil {
		r.Responses = make([]serial.Response, len(script.Steps))
	}
	return r
}

// prepareSuite is prepareSerial for a world that is no reference.
func (p *program) prepareSuite(c plan.Case, s *serialWorld) {
	r := p.references
	s.named = c.Scenario
	if !s.named.HasTest() {
		if r.comparison == nil {
			p.survey(c)
		}
		s.named = nil
		if r.scenarios == nil {
			return
		}
		s.named = &r.scenarios[0].Scenario
	}
	s.spec = r.specOf(s.named)
	p.consult(c, s.spec, func(*serial.Spec) (missing []serial.Script) {
		s.scenario, missing = r.resolve(s.named)
		return missing
	})
}

// survey runs each test, and chooses the scenarios.
func (p *program) survey(c plan.Case) {
	r := p.references
	r.suite.LookUp = r.lookUp
	const signOfLife = 10 * time.Second
	var told time.Time
	p.consult(c, nil, func(*serial.Spec) []serial.Script {
		missing := r.suite.Survey()
		if missing != nil && time.Since(told) > signOfLife {
			told = time.Now()
			p.warn(fmt.Sprintf("listing the requests of %s (%d of %d)",
				missing[0].Pair.Test, r.suite.Progress()+1, len(r.suite.Tests)))
		}
		return missing
	})
	r.scenarios, r.comparison = r.suite.Scenarios(), r.suite.Summary()
}
