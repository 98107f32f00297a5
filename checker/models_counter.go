package checker

// Counter returns the model of counters that begin with 0: [Add] adds Op.Value, which may be
// negative, and [Read] returns the sum. Op.Key tells several counters apart.
func Counter() Model[int, Op[int], OpResult[int]] {
	m := Model[int, Op[int], OpResult[int]]{
		Name: "counter",
		Init: func() int { return 0 },
		Step: func(sum int, in Op[int], out *OpResult[int]) (int, bool) {
			if in.Kind == Add {
				return sum + in.Value, true
			}
			return sum, in.Kind == Read && (out == nil || out.Value == sum)
		},
		Key:   keyOfOp[int],
		Reads: func(in Op[int], _ *OpResult[int]) bool { return in.Kind == Read || in.Value == 0 },
		Answer: func(sum int, in Op[int]) OpResult[int] {
			if in.Kind == Add {
				return OpResult[int]{}
			}
			return OpResult[int]{Value: sum}
		},
		Describe: func(in Op[int], out *OpResult[int]) string {
			if in.Kind == Add {
				return in.String()
			}
			return describeOp(in, out)
		},
	}
	m.shape = &shape[Op[int], OpResult[int]]{
		family: famSum, kinds: []Kind{Add, Read}, code: m.code(), decide: decideCounter}
	return m
}

func decideCounter(p *part, ops []*Operation[Op[int], OpResult[int]]) ([]int32, *clash, bool) {
	amount, sum, isRead := make([]int, p.len()), make([]int, p.len()), make([]bool, p.len())
	for i, op := range p.ops {
		if o := ops[op]; o.In.Kind == Add {
			amount[i] = o.In.Value
		} else {
			sum[i], isRead[i] = o.Out.Value, true
		}
	}
	return counter(p, amount, sum, isRead)
}
