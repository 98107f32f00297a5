package engine

import (
	"encoding/binary"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// Fuzz implements [api.Engine].
func (engine) Fuzz(f *testing.F, given api.Config, fn api.Func) {
	f.Helper()
	if fn.Call == nil {
		f.Fatal("sim: Fuzz was called with a nil function")
	}
	if given.Runs != 0 || given.Sweep || given.Planted {
		f.Fatal("sim: Config.Runs, Config.Sweep and Config.Planted have no effect on Fuzz, so take them out")
	}
	c, err := testConfig{Config: given}.validate()
	if err != nil {
		f.Fatalf("sim: %v", err)
	}
	reexec.NoteEngineSource()
	for i := range uint64(fuzzSeeds) {
		f.Add(binary.BigEndian.AppendUint64(nil, prng.Seed(c.Seed).Name("fuzz").Num(i).Uint64()))
	}
	served := false
	f.Fuzz(func(t *testing.T, data []byte) {
		t.Helper()
		defer resetGenerators()()
		p, r := newProgram(t, c, fn)
		p.updatesBaseline = false // only a sweep can do that
		if r.Asked() {
			if !served {
				served = true
				r.Test()
			}
			return
		}
		var seed [8]byte
		changes := data[copy(seed[:], data):]
		input := plan.Case{Seed: binary.BigEndian.Uint64(seed[:])}
		if len(changes) > 0 {
			input.Given, input.Faults = true, changed(p.Run(input, worker.Options{}).Detail().Case.Faults, changes)
		}
		r.Case(input)
	})
}

// fuzzSeeds is how many seeds a fuzzer begins with.
const fuzzSeeds = 8

// changed returns faults, changed by a byte each: 0 leaves a fault as drawn, 1 leaves it out, and the
// others move it by n/128 of its time, later up to 127 and earlier from 128 on.
func changed(all []faults.Fault, changes []byte) []faults.Fault {
	var out []faults.Fault
	for i, f := range all {
		if i < len(changes) {
			switch b := changes[i]; {
			case b == 1:
				continue
			case b > 1 && b < 128:
				f.When.At += f.When.At / 128 * time.Duration(b)
			case b >= 128:
				f.When.At -= f.When.At / 128 * time.Duration(b-128)
			}
		}
		out = append(out, f)
	}
	return out
}
