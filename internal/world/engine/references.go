package engine

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner"
	"github.com/terrella-go/terrella/internal/search/runner/branches"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/suite"
)

// A world of workload.Serial is compared with references, which are worlds of the same test without
// faults. Those can't run in the middle of it, because they may share the test's variables. So a world
// that lacks a reference ends, and runs again afterwards. Most references are foreseen, and run first.
// If one fails, it runs again in the place of each world that needs it, so that the report shows the run that has failed.

// circumstances are the parts of a case that its references have too.
type circumstances struct {
	start time.Time
	quiet bool
}

// references belong to the worlds of one test that have the same circumstances.
type references struct {
	circumstances
	spec       *serial.Spec // nil until a world has listed its requests
	scenarios  []results.Scenario
	comparison *results.Comparison
	resolved   map[string]*serial.Scenario  // by their steps, as JSON
	failed     map[string]bool              // the keys of scripts
	own        map[string]*serial.Reference // that this process has run
	took       time.Duration                // real time that they have taken since the last outcome
	dir        string                       // see worker.Options.References
	branches   *branches.References         // may be nil

	// These are set instead of spec if the requests come from existing tests.
	suite *suite.Suite
	specs map[serial.Pair]*serial.Spec
}

// specOf returns the specification that judges a scenario. It is nil if there is none yet.
func (r *references) specOf(named *plan.Scenario) *serial.Spec {
	if r.suite == nil {
		return r.spec
	}
	if !named.HasTest() || len(named.Steps) == 1 { // see beginningOf
		return nil
	}
	w := serial.WorkloadOf(*named)
	if r.specs[w.Pair] == nil {
		r.specs[w.Pair] = serial.New(w, r.start, r.lookUp)
	}
	return r.specs[w.Pair]
}

func newReferences(c circumstances, b *branches.References, s *suite.Suite) *references {
	return &references{
		circumstances: c, branches: b, suite: s,
		resolved: make(map[string]*serial.Scenario),
		failed:   make(map[string]bool),
		own:      make(map[string]*serial.Reference),
		specs:    make(map[serial.Pair]*serial.Spec),
	}
}

// selectReferences turns to the references for the world of a case. A saved failure may begin on another date than the
// test's own worlds, and the program's data may depend on that.
func (p *program) selectReferences(c plan.Case) {
	own, last := circumstances{p.config.startOf(c), c.Quiet}, p.references
	if p.allReferences[own] == nil {
		p.allReferences[own] = newReferences(own, last.branches, last.suite)
	}
	r := p.allReferences[own]
	// This saves the world which would list the requests.
	if r.spec == nil && last.spec != nil && r.start == last.start {
		r.spec = serial.New(last.spec.Workload, r.start, r.lookUp)
	}
	r.dir = cmp.Or(r.dir, last.dir)
	p.references = r
}

// register notes the requests that a world has listed, and reports whether they were known.
func (r *references) register(listed serial.Workload) (known bool, err error) {
	if r.spec == nil {
		r.spec = serial.New(listed, r.start, r.lookUp)
		return false, nil
	}
	if !reflect.DeepEqual(listed, r.spec.Workload) {
		return false, fmt.Errorf("workload: Serial needs the same methods and paths in each world, but has had %v and "+
			"now has %v; take a generated id from an earlier response, as in ${order.id}", r.spec.Workload, listed)
	}
	return true, nil
}

// refusal says why a test can't work as it is written, or returns "".
func (r *references) refusal() string {
	const nothingCompared = "workload: Serial would check nothing, because no request changes any data that it compares; " +
		"see that the requests are accepted, or add a GET request or a function State that shows their effects"
	switch c := r.comparison; {
	case c == nil:
	case c.Unsent != nil:
		return "workload: " + strings.Join(slices.Compact(slices.Clone(c.Unsent)), "\n")
	case c.Changed == nil:
		return strings.Join(append([]string{nothingCompared}, c.Warnings...), "\n")
	}
	return ""
}

// A specQuestion asks the specification, and returns the scripts that have to run before its answer counts.
type specQuestion = func(*serial.Spec) (missing []serial.Script)

// maxReferenceBytes limits the file of one reference.
const maxReferenceBytes = 4 << 30

// lookUp returns the result of a script that this process or another has run, or nil.
func (r *references) lookUp(script serial.Script) *serial.Reference {
	if result := r.own[script.Key()]; result != nil || r.dir == "" {
		return result
	}
	result := new(serial.Reference)
	data, err := outside.ReadFile(r.file(script), maxReferenceBytes)
	if err != nil || json.Unmarshal(data, result) != nil {
		return nil
	}
	return result
}

// share offers a result to the other processes of the test. If that fails, they run the script themselves.
func (r *references) share(script serial.Script, result *serial.Reference) {
	if r.dir == "" || os.MkdirAll(r.dir, 0o700) != nil {
		return
	}
	data, _ := json.Marshal(result) // it is texts and numbers
	_ = wholefile.Write(r.file(script), data)
}

// forget drops all references, also the references that other processes have shared.
func (r *references) forget() {
	entries, _ := os.ReadDir(r.dir) // there may be none yet
	for _, entry := range entries {
		if name, ok := strings.CutSuffix(entry.Name(), ".json"); ok && len(name) == 2*sha256.Size {
			os.Remove(filepath.Join(r.dir, entry.Name()))
		}
	}
	dir := r.dir
	*r = *newReferences(r.circumstances, r.branches, r.suite)
	r.dir = dir
}

func (r *references) file(script serial.Script) string {
	key := fmt.Append(nil, r.start.UnixNano(), r.quiet, script.Key())
	return filepath.Join(r.dir, fmt.Sprintf("%x.json", sha256.Sum256(key)))
}

// caseOfScript returns the case of a reference for the world of c.
func caseOfScript(script *serial.Script, c plan.Case) plan.Case {
	if script.Pair.Test != "" {
		return plan.Case{Given: true, Start: c.Start, Images: c.Images, Scenario: beginningOf(script)}
	}
	seed := prng.Seed(0).Name("reference").Num(uint64(script.Variation)).Uint64()
	return plan.Case{
		Seed: cmp.Or(script.Seed, seed), Luck: uint64(script.Twin.Schedule),
		Given: true, Start: c.Start, Images: c.Images, Quiet: c.Quiet,
	}
}

// runReference runs a script unless somebody has, and reports whether it has a result.
func (p *program) runReference(script serial.Script, c plan.Case) bool {
	r := p.references
	if r.failed[script.Key()] || r.lookUp(script) != nil {
		return !r.failed[script.Key()]
	}
	defer runner.Busy()()
	defer func(began time.Time) { r.took += time.Since(began) }(time.Now())
	result := p.recallOrRun(script, c)
	if result == nil {
		r.failed[script.Key()] = true
		return false
	}
	r.own[script.Key()] = result
	r.share(script, result)
	return true
}

// A referenceResult is what a script has led to. Reference is nil if it has failed, and Basis if it can't be kept.
type referenceResult struct {
	Reference *serial.Reference
	Basis     *results.Basis
}

func (o *outcome) referenceWithBasis() referenceResult {
	return referenceResult{o.reference(), o.basis}
}

// resultOf runs a script. Most scripts have the first variation, and so continue from a snapshot. The others run from
// the start, and no alarm is raised without them.
func (p *program) resultOf(script serial.Script, c plan.Case) (result referenceResult) {
	t := pool.Task{Case: caseOfScript(&script, c)}
	t.Reference = []byte(script.Key())
	shared := p.references.branches
	if script.Variation > 0 && script.Pair.Test == "" { // the variations of a pair have one beginning
		shared = nil
	}
	if script.Beginning() != (serial.Twin{}) {
		shared = nil
	}
	if json.Unmarshal(shared.Run(t), &result) == nil {
		return result
	}
	defer func(audited auditedWorld) { p.audited = audited }(p.audited)
	p.audited = auditedWorld{} // all scripts of a variation have one case
	began := time.Now()
	o := p.run(t.Case, how{script: &script})
	if script.Steps != nil || script.IsSurvey() { // one without requests would show little of a branch
		shared.Observe(t, o.report(), time.Since(began))
	}
	return o.referenceWithBasis()
}

// scriptOf returns the script of a task, or nil if it is no reference.
func scriptOf(t pool.Task) (script *serial.Script) {
	_ = json.Unmarshal(t.Reference, &script) // resultOf has made it, unless it is empty
	return script
}

// reference returns the result of a world that has followed a script, or nil. A failure after the script's end does not
// count, since it comes from the test's own checks, which other worlds have too.
func (o *outcome) reference() *serial.Reference {
	result, mask := o.world.serial.reference, o.world.masking.secrets().Mask
	if o.world.config.suite != nil {
		result = o.referenceOfSuite()
	}
	if script := o.world.serial.script; result == nil && script != nil && script.Twin.Schedule > 0 {
		// Some programs need time to pass while they work. The experiment then shows nothing.
		responses := make([]serial.Response, len(script.Steps)+len(script.Later))
		return &serial.Reference{Failure: "it fails if work takes no time", Responses: responses}
	}
	if result == nil {
		return nil
	}
	result.SetupError = mask(result.SetupError)
	for i := range result.Responses {
		result.Responses[i].Text = mask(result.Responses[i].Text)
	}
	return result
}

// consult runs the references that a question needs, between two worlds. If one of them fails, it returns its script.
func (p *program) consult(c plan.Case, spec *serial.Spec, q specQuestion) (failing *serial.Script) {
	for missing := q(spec); missing != nil; missing = q(spec) {
		for _, script := range missing {
			if !p.runReference(script, c) {
				return &script
			}
		}
	}
	return nil
}

// prepareSerial chooses the scenario of a world that is about to run, and runs its usual references.
func (p *program) prepareSerial(c plan.Case, h how) serialWorld {
	p.selectReferences(c)
	r := p.references
	s := serialWorld{references: r, script: cmp.Or(h.script, h.failingScript), standsIn: h.failingScript != nil}
	s.spec = r.spec
	if r.spec == nil && r.suite == nil || s.script != nil {
		return s
	}
	r.dir = cmp.Or(r.dir, h.References)
	if r.suite != nil {
		p.prepareSuite(c, &s)
		return s
	}
	s.script = p.consult(c, r.spec, r.describe)
	if s.script == nil && r.refusal() == "" {
		s.choose(c, h.WarmUp)
		s.script = p.consult(c, r.spec, func(*serial.Spec) (missing []serial.Script) {
			s.scenario, missing = r.resolve(s.named)
			return missing
		})
	}
	s.standsIn = s.script != nil
	return s
}

// describe is the question for what all worlds of a test have in common.
func (r *references) describe(spec *serial.Spec) (missing []serial.Script) {
	if r.comparison != nil {
		return nil
	}
	scenarios, missing := spec.Scenarios()
	if missing != nil {
		return missing
	}
	comparison, missing := spec.Summary()
	if missing == nil {
		r.scenarios, r.comparison = scenarios, comparison
	}
	return missing
}

// choose takes the scenario of a case. If it has none that fits, the seed draws one in which a storm has work to do.
func (s *serialWorld) choose(c plan.Case, warmsUp bool) {
	if c.Scenario != nil {
		s.named = c.Scenario
		if s.misfit = s.references.spec.Check(*c.Scenario); s.misfit == nil {
			return
		}
	}
	list := slices.DeleteFunc(slices.Clone(s.references.scenarios), func(listed results.Scenario) bool {
		return listed.HasJob || listed.Purpose == results.Burst || listed.Rollout != nil
	})
	s.named = &list[prng.Seed(c.Seed).Name("scenario").Stream().IntN(len(list))].Scenario
	if warmsUp {
		s.named = &list[0].Scenario
	}
}

// resolve is [serial.Spec.Resolve] with a cache.
func (r *references) resolve(named *plan.Scenario) (scenario *serial.Scenario, missing []serial.Script) {
	key, _ := json.Marshal(named) // it is texts and numbers
	if scenario = r.resolved[string(key)]; scenario != nil {
		return scenario, nil
	}
	if scenario, missing = r.specOf(named).Resolve(*named); missing == nil {
		r.resolved[string(key)] = scenario
	}
	return scenario, missing
}

// prepareKnown is like prepareSerial, but runs no world. The scenario is nil if named is, or if the test has no such
// one. Ready says that its usual references have run.
func (r *references) prepareKnown(named *plan.Scenario) (scenario *serial.Scenario, ready bool) {
	if spec := r.specOf(named); spec == nil || named == nil || spec.Check(*named) != nil {
		return nil, false
	}
	scenario, missing := r.resolve(named)
	return scenario, missing == nil
}

// explainStandIn completes the failure of a reference that has run in the place of another world. It may be nil.
func (s *serialWorld) explainStandIn(f *failure) *failure {
	own := *cmp.Or(f, &failure{
		Failure: results.Failure{Message: "the world has ended before its requests were done", Misuse: true},
	})
	own.Message += "\nThis has happened in a run without faults, which workload.Serial needs for comparison."
	if s.hasSkipped {
		own.Message += "\nThat run had paused all nodes to skip ahead in time. If only the pause is to blame, add to " +
			`workload.Serial: Storm: sim.Storm{Without: []string{"pause"}}`
	}
	return &own
}
