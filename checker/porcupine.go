package checker

import (
	"context"
	"reflect"
	"slices"

	"github.com/anishathalye/porcupine"
)

// CheckOperations is porcupine.CheckOperations, but its result says why a history is illegal.
//
// Operations are numbered by their places in the history. If the model has a Partition, they are
// numbered by their places in what it returned, one partition after the other.
func CheckOperations(m porcupine.Model, history []porcupine.Operation) Result {
	var keys []int // by operation: its partition
	if m.Partition != nil {
		partitions := m.Partition(slices.Clone(history))
		history = slices.Concat(partitions...)
		for key, partition := range partitions {
			keys = append(keys, slices.Repeat([]int{key}, len(partition))...)
		}
	}
	values := make([]Operation[any, any], len(history))
	first := int64(0) // time stamps may be negative
	for i := range history {
		first = min(first, history[i].Call, history[i].Return)
	}
	for i := range history {
		o := &history[i]
		values[i] = Operation[any, any]{ID: i, Client: o.ClientId, In: o.Input, Out: o.Output,
			Call: Stamp{Order: uint64(o.Call - first)}, Return: Stamp{Order: uint64(o.Return - first)}}
	}
	ops := refsTo(values)
	if err := validateEach(ops); err != nil {
		return malformed(porcupineName, LinearizableLevel, len(ops), err)
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	model := fromPorcupine(m, &ctx)
	j, err := newJob(model, ops, Config{})
	if err != nil {
		return malformed(porcupineName, LinearizableLevel, len(ops), err)
	}
	if m.Partition != nil {
		j.partition(func(i int) any { return keys[i] })
	}
	if m.StepContext != nil {
		j.stop = stop
	}
	j.anyClients = true
	r := j.run()
	ctx = context.Background() // for the explanation
	return r
}

const porcupineName = "porcupine model"

// fromPorcupine returns m as a [Model], without its partition function. StepContext is given *ctx.
// An unknown answer is a nil output.
func fromPorcupine(m porcupine.Model, ctx *context.Context) Model[any, any, any] {
	step := m.Step
	if m.StepContext != nil {
		step = func(s, in, out any) (bool, any) { return m.StepContext(*ctx, s, in, out) }
	}
	model := Model[any, any, any]{Name: porcupineName, Init: m.Init, Equal: m.Equal, Hash: m.Hash,
		DescribeState: m.DescribeState}
	if step != nil {
		model.Step = func(s, in any, out *any) (any, bool) {
			ok, next := step(s, in, orNil(out))
			return next, ok
		}
	}
	if model.Equal == nil {
		model.Equal = func(a, b any) bool {
			if t := reflect.TypeOf(a); t != nil && !t.Comparable() {
				return reflect.DeepEqual(a, b)
			}
			return a == b
		}
		if model.Hash == nil {
			model.Hash = hashOf[any]
		}
	}
	if describe := m.DescribeOperation; describe != nil {
		model.Describe = func(in any, out *any) string { return describe(in, orNil(out)) }
	}
	return model
}

func orNil(out *any) any {
	if out == nil {
		return nil
	}
	return *out
}

// toPorcupine returns a filled model as one of porcupine's, without its keys. Outputs are *Out.
func toPorcupine[S, In, Out any](m Model[S, In, Out]) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return m.Init() },
		Step: func(s, in, out any) (bool, any) {
			next, ok := m.Step(as[S](s), as[In](in), as[*Out](out))
			if !ok && as[*Out](out) == nil {
				return true, s // it never happened
			}
			return ok, next
		},
		Equal:             func(a, b any) bool { return m.Equal(as[S](a), as[S](b)) },
		Hash:              func(s any) uint64 { return m.Hash(as[S](s)) },
		DescribeOperation: func(in, out any) string { return m.Describe(as[In](in), as[*Out](out)) },
		DescribeState:     func(s any) string { return m.DescribeState(as[S](s)) },
	}
}

// as is v.(V), but also takes the nil of an interface.
func as[V any](v any) (value V) {
	if v == nil {
		return value
	}
	return v.(V)
}

// searchByPorcupine decides a part by porcupine's search. Beyond the bounds each step is refused,
// which ends the search.
func (j *job[S, In, Out]) searchByPorcupine(p *part, c Config, pr *PartResult) {
	m, spent := toPorcupine(j.m), false
	step := m.Step
	m.Step = func(s, in, out any) (bool, any) {
		if spent = pr.Steps >= c.Steps || pr.Bytes > c.Bytes; spent {
			return false, s
		}
		pr.Steps++
		ok, next := step(s, in, out)
		if ok {
			pr.Bytes += int64(64 + p.len()/8) // it is remembered, with a bit for each operation
		}
		return ok, next
	}
	history := make([]porcupine.Operation, p.len())
	for i, op := range p.ops {
		o := j.ops[op]
		history[i] = porcupine.Operation{ClientId: o.Client, Input: o.In, Output: o.known(),
			Call: int64(p.call[i]), Return: int64(p.ret[i]), Metadata: int32(i)}
	}
	result, info := porcupine.CheckOperationsVerbose(m, history, 0)
	pr.Algorithm, pr.Verdict = ByPorcupine, Illegal
	switch {
	case spent:
		pr.Verdict = Unknown
	case result == porcupine.Ok:
		var order []int32 // without the operations that never happened
		state := j.m.Init()
		for _, o := range info.PartialLinearizationsOperations()[0][0] {
			if next, ok := j.m.Step(state, as[In](o.Input), as[*Out](o.Output)); ok {
				state, order = next, append(order, o.Metadata.(int32))
			}
		}
		j.mustAccept(p, order, pr)
	}
}
