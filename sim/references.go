package sim

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/worker"
)

// A world of workload.Serial is compared with references, which are worlds of the same test without
// faults. Those can't run in the middle of it, because they may share the test's variables. So a world
// that lacks a reference ends, and runs again afterwards. Most references are foreseen, and run first.

// references are those of one test.
type references struct {
	spec       *serial.Spec // nil until a world has listed its requests
	scenarios  []worker.Scenario
	comparison *worker.Comparison
	failed     map[string]*failedReference // by the keys of their scripts
	took       time.Duration               // real time that they have taken since the last outcome
	dir        string                      // see worker.Options.References
}

// register notes the requests that a world has listed, and reports whether they were known.
func (r *references) register(listed serial.Workload, start time.Time) (known bool, err error) {
	if r.spec == nil {
		r.spec, r.failed = serial.New(listed, start), make(map[string]*failedReference)
		return false, nil
	}
	if !reflect.DeepEqual(listed, r.spec.Workload) {
		return false, fmt.Errorf("workload: Serial needs the same methods and paths in each world, but has had %v and "+
			"now has %v; take a generated id from an earlier response, as in ${order.id}", r.spec.Workload, listed)
	}
	return true, nil
}

// A failedReference is a world without faults that has failed.
type failedReference struct{ failure }

func (f *failedReference) Error() string { return f.message }

// adopted returns the failure for a world that needs this reference.
func (f *failedReference) adopted() *failure {
	own := f.failure
	own.message += "\nThis has happened in a run without faults, which workload.Serial needs for comparison."
	return &own
}

var errNotRun = errors.New("the reference has not run")

// largestReference limits the file of one, in bytes.
const largestReference = 4 << 30

// known returns the result of a script that has failed here, or that another process has run.
func (r *references) known(script serial.Script) (*serial.Reference, error) {
	if failed := r.failed[script.Key()]; failed != nil {
		return nil, failed
	}
	if r.dir == "" {
		return nil, errNotRun
	}
	result := new(serial.Reference)
	data, err := outside.ReadFile(r.file(script), largestReference)
	if err != nil || json.Unmarshal(data, result) != nil {
		return nil, errNotRun
	}
	return result, nil
}

// share offers a result to the other processes of the test. If that fails, they run the script themselves.
func (r *references) share(script serial.Script, result *serial.Reference) {
	if r.dir == "" || os.MkdirAll(r.dir, 0o700) != nil {
		return
	}
	data, _ := json.Marshal(result) // it is texts and numbers
	_ = wholefile.Write(r.file(script), data)
}

func (r *references) file(script serial.Script) string {
	return filepath.Join(r.dir, fmt.Sprintf("%x.json", sha256.Sum256([]byte(script.Key()))))
}

// runReference returns the result of a script, and runs it if nobody has.
func (p *program) runReference(script serial.Script, images map[string]string) (*serial.Reference, error) {
	r := &p.references
	if result, err := r.known(script); err != errNotRun {
		return result, err
	}
	defer runner.Busy()()
	defer func(began time.Time) { r.took += time.Since(began) }(time.Now())
	defer func(avoided avoidance, audited auditedWorld) { p.avoided, p.audited = avoided, audited }(p.avoided, p.audited)
	p.audited = auditedWorld{} // all scripts of a variation have one case
	seed := prng.Seed(0).Name("reference").Num(uint64(script.Variation)).Uint64()
	o := p.run(plan.Case{Seed: cmp.Or(script.Seed, seed), Given: true, Images: images}, how{script: &script})
	result := o.world.serial.reference
	if result == nil { // a later failure is one of the test's own checks, which other worlds have too
		early := &failure{message: "the world has ended before its requests were done", misuse: true}
		r.failed[script.Key()] = &failedReference{*cmp.Or(o.failure, early)}
		return nil, r.failed[script.Key()]
	}
	mask := o.world.secrets().Mask
	for i := range result.Responses {
		result.Responses[i].Text = mask(result.Responses[i].Text)
	}
	r.share(script, result)
	return result, nil
}

// consult answers a question between two worlds. If a reference fails, the world that asks next learns of it.
func (p *program) consult(c plan.Case, question func(*serial.Spec)) {
	run := func(script serial.Script) (*serial.Reference, error) { return p.runReference(script, c.Images) }
	_ = p.references.spec.Consult(run, question)
}

// prepareSerial chooses the scenario of a world that is about to run, and runs its usual references.
func (p *program) prepareSerial(c plan.Case, h how) serialWorld {
	r := &p.references
	s := serialWorld{references: r, script: h.script}
	if r.spec == nil || h.script != nil {
		return s
	}
	r.dir = cmp.Or(r.dir, h.References)
	p.consult(c, func(spec *serial.Spec) {
		if r.scenarios == nil {
			r.scenarios, r.comparison = spec.Scenarios(), spec.Summary()
		}
		if c.Scenario != nil {
			s.named = c.Scenario
			s.scenario, s.misfit = spec.Resolve(*s.named)
		}
		if s.scenario == nil {
			s.named = &r.scenarios[prng.Seed(c.Seed).Name("scenario").Stream().IntN(len(r.scenarios))].Scenario
			if h.WarmUp {
				s.named = &r.scenarios[0].Scenario
			}
			s.scenario, _ = spec.Resolve(*s.named) // it is one of the test's own
		}
		spec.Prepare(s.scenario)
	})
	return s
}

// prepareKnown is like prepareSerial, but runs no world. The scenario is nil if named is, or if the test has no such
// one. Ready says that its usual references have run.
func (r *references) prepareKnown(named *plan.Scenario) (scenario *serial.Scenario, ready bool) {
	if r.spec == nil || named == nil {
		return nil, false
	}
	err := r.spec.Consult(r.known, func(spec *serial.Spec) {
		if scenario, _ = spec.Resolve(*named); scenario != nil {
			spec.Prepare(scenario)
		}
	})
	return scenario, err != errNotRun
}

// start returns when a world begins. Each variation of a reference begins on another day, at another
// hour and minute.
func (s *serialWorld) start(usual time.Time) time.Time {
	if s.script == nil {
		return usual
	}
	const apart = 25*time.Hour + 7*time.Minute + 11*time.Second
	return cmp.Or(usual, kernel.Epoch).Add(time.Duration(s.script.Variation) * apart)
}
