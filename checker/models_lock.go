package checker

// Lock returns the model of locks: [Acquire] and [Release] of the lock Op.Key by the holder
// Op.Value. Only a free lock can be acquired, and only its holder can release it. Locks are not
// reentrant.
func Lock() Model[string, Op[string], OpResult[string]] {
	m := Model[string, Op[string], OpResult[string]]{
		Name: "lock",
		Init: func() string { return "" },
		Step: func(holder string, in Op[string], out *OpResult[string]) (string, bool) {
			next, answer := stepLock(holder, in)
			return next, (in.Kind == Acquire || in.Kind == Release) && (out == nil || out.OK == answer.OK)
		},
		Key:   func(in Op[string], _ *OpResult[string]) any { return in.Key },
		Reads: func(_ Op[string], out *OpResult[string]) bool { return out != nil && !out.OK },
		Answer: func(holder string, in Op[string]) OpResult[string] {
			_, answer := stepLock(holder, in)
			return answer
		},
		Describe: describeOp[string],
		DescribeState: func(holder string) string {
			if holder == "" {
				return "free"
			}
			return "held by " + holder
		},
		stuck: &clash{class: ClassMutex, text: "another held it"},
	}
	m.shape = &shape[Op[string], OpResult[string]]{
		family: famLock, kinds: []Kind{Acquire, Release},
		code: m.code(), reader: lockReader}
	return m
}

func lockReader() func(in *Op[string], out *OpResult[string]) act {
	holders := interner[string]{}
	return func(in *Op[string], out *OpResult[string]) act {
		switch {
		case out != nil && !out.OK:
			return act{verb: vSwapFail} // it says that another held the lock
		case in.Kind == Acquire:
			return act{verb: vPut, a: holders.id(in.Value)}
		}
		return act{verb: vTake, a: holders.id(in.Value)}
	}
}

// stepLock returns the holder after an operation, and the answer.
func stepLock(holder string, in Op[string]) (string, OpResult[string]) {
	switch {
	case in.Kind == Acquire && holder == "":
		return in.Value, OpResult[string]{OK: true}
	case in.Kind == Release && holder == in.Value && holder != "":
		return "", OpResult[string]{OK: true}
	}
	return holder, OpResult[string]{}
}
