package browsertest

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/terrella-go/terrella/internal/report/viewer"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// BenchmarkHistory opens a history of 5,000 operations in the viewer and in porcupine's own page, in
// turns.
func BenchmarkHistory(b *testing.B) {
	ops, dir := history(5000), b.TempDir()
	ours, err := WritePage(dir, "history.html", viewer.Named{Name: "history", Run: asRun(ops)})
	must(b, err)
	theirs := filepath.Join(dir, "porcupine.html")
	_, info := porcupine.CheckOperationsVerbose(counters, ops, time.Minute)
	must(b, porcupine.VisualizePath(counters, info, theirs))
	var here, there float64
	for b.Loop() {
		p, err := browser.Open(ours)
		must(b, err)
		ms, err := Eval[float64](p, `window.terrellaDrawn`)
		must(b, err)
		here += ms
		p.Close()
		other, err := browser.Tab()
		must(b, err)
		began := time.Now()
		must(b, other.Load("file://"+filepath.ToSlash(theirs)))
		there += time.Since(began).Seconds() * 1000
		other.Close()
	}
	b.ReportMetric(here/float64(b.N), "ms-here")
	b.ReportMetric(there/float64(b.N), "ms-porcupine")
	b.ReportMetric(0, "ns/op")
}

type input struct {
	key   int
	write bool
	value int
}

// counters are 50 registers.
var counters = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		parts := make([][]porcupine.Operation, 50)
		for _, op := range history {
			k := op.Input.(input).key
			parts[k] = append(parts[k], op)
		}
		return parts
	},
	Init: func() any { return 0 },
	Step: func(state, in, out any) (bool, any) {
		if i := in.(input); i.write {
			return true, i.value
		}
		return out.(int) == state.(int), state
	},
	DescribeOperation: func(in, out any) string { return fmt.Sprintf("%v -> %v", in, out) },
}

// history makes operations of ten clients, in an order that works.
func history(n int) []porcupine.Operation {
	r := rand.New(rand.NewPCG(5, 5))
	values := make([]int, 50)
	free := make([]int64, 10)
	var ops []porcupine.Operation
	for i := range n {
		in := input{key: r.IntN(50), write: r.IntN(2) == 0, value: i + 1}
		if in.write {
			values[in.key] = in.value
		}
		c, at := r.IntN(10), int64(100*i)
		call := max(free[c]+1, at-r.Int64N(400))
		ret := max(call, at) + 1 + r.Int64N(60)
		free[c] = ret
		ops = append(ops, porcupine.Operation{ClientId: c, Input: in, Call: call, Output: values[in.key], Return: ret})
	}
	return ops
}

// asRun makes the events of a history.
func asRun(ops []porcupine.Operation) *trace.Run {
	type moment struct {
		at  int64
		op  int
		end bool
	}
	var all []moment
	for i, op := range ops {
		all = append(all, moment{op.Call, i, false}, moment{op.Return, i, true})
	}
	slices.SortFunc(all, func(a, b moment) int { return cmp.Compare(a.at, b.at) })
	l := trace.NewLog(trace.KeepAll, nil)
	calls := make(map[int]uint64)
	for _, m := range all {
		op := ops[m.op]
		e := trace.Event{At: time.Duration(m.at) * time.Microsecond, Node: fmt.Sprintf("client%d", op.ClientId), Kind: trace.Call, Subject: fmt.Sprintf("operation %d", m.op), Cause: trace.None}
		if m.end {
			e.Kind, e.Cause = trace.Return, calls[m.op]
			l.Attach(l.Append(e), trace.AttachedOutput, fmt.Append(nil, op.Output))
			continue
		}
		calls[m.op] = l.Append(e)
		l.Attach(calls[m.op], trace.AttachedInput, fmt.Append(nil, op.Input))
	}
	return l.Run(trace.Meta{Test: "history"})
}
