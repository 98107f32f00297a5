package checker

// UniqueIDs returns the model of a generator of IDs: [NewID] returns one in OpResult.Value, and
// never the same twice. The state is whether one ID has been given out.
func UniqueIDs[V comparable]() Model[bool, Op[V], OpResult[V]] {
	type unseen struct{}
	m := Model[bool, Op[V], OpResult[V]]{
		Name: "unique ids",
		Init: func() bool { return false },
		Step: func(given bool, in Op[V], out *OpResult[V]) (bool, bool) {
			if in.Kind != NewID || out == nil {
				return given, in.Kind == NewID
			}
			return true, !given
		},
		Key: func(_ Op[V], out *OpResult[V]) any {
			if out == nil {
				return unseen{}
			}
			return out.Value
		},
		Reads:    func(_ Op[V], out *OpResult[V]) bool { return out == nil },
		Describe: describeOp[V],
		DescribeState: func(given bool) string {
			if given {
				return "given out"
			}
			return "not given out"
		},
		stuck: &clash{class: ClassDuplicate, text: givenTwice},
	}
	m.shape = &shape[Op[V], OpResult[V]]{
		family: famUnique, kinds: []Kind{NewID}, code: m.code()}
	return m
}

const givenTwice = "the same ID was given out twice"

// givenOnce decides the operations that returned one ID.
func givenOnce(p *part) (order []int32, bad *clash, fits bool) {
	for op, ret := range p.ret {
		if ret != never {
			order = append(order, int32(op))
		}
	}
	if len(order) > 1 {
		return nil, &clash{class: ClassDuplicate, ops: order[:2], text: givenTwice}, true
	}
	return order, nil, true
}
