package checker

import "fmt"

// A LockOp is the input of [FencedLock] and [Lease]: [Acquire], [Release] or, of a lease, [Renew].
type LockOp struct {
	Kind   Kind   `json:"kind"`
	Name   string `json:"name,omitempty"` // of the lock; each is checked on its own
	Holder string `json:"holder"`         // who asks; not empty
}

func (o *LockOp) kind() Kind { return o.Kind }

// String returns the operation as a call, such as "acquire(jobs, a)".
func (o LockOp) String() string {
	if o.Name == "" {
		return fmt.Sprintf("%s(%s)", o.Kind, o.Holder)
	}
	return fmt.Sprintf("%s(%s, %s)", o.Kind, o.Name, o.Holder)
}

// A LockResult is the output of [FencedLock].
type LockResult struct {
	OK    bool   `json:"ok"`              // the lock was acquired or released
	Token uint64 `json:"token,omitempty"` // the fencing token of an acquisition; 0 if there is none
}

// A LockState is the state of one lock of [FencedLock].
type LockState struct {
	Holder string // empty if the lock is free
	Token  uint64 // the highest that was given out
}

// FencedLock returns the model of locks with fencing tokens. An acquisition succeeds exactly if the
// lock is free, and its token is higher than all before. Only the holder can release the lock. Locks
// are not reentrant.
func FencedLock() Model[LockState, LockOp, LockResult] {
	m := Model[LockState, LockOp, LockResult]{
		Name:  "lock",
		Init:  func() LockState { return LockState{} },
		Step:  stepFencedLock,
		Hash:  func(s LockState) uint64 { return hashString(s.Holder) ^ mix(s.Token) },
		Key:   func(in LockOp, _ *LockResult) any { return in.Name },
		Reads: func(_ LockOp, out *LockResult) bool { return out != nil && !out.OK },
		Answer: func(s LockState, in LockOp) LockResult {
			_, answer := stepLock(s.Holder, in.plain())
			if answer.OK && in.Kind == Acquire {
				return LockResult{OK: true, Token: s.Token + 1}
			}
			return LockResult{OK: answer.OK}
		},
		Describe: func(in LockOp, out *LockResult) string {
			switch {
			case out == nil:
				return in.String() + " -> ?"
			case out.OK && out.Token != 0:
				return fmt.Sprintf("%v -> token %d", in, out.Token)
			}
			return fmt.Sprintf("%v -> %v", in, out.OK)
		},
		DescribeState: func(s LockState) string {
			if s.Holder == "" {
				return fmt.Sprintf("free, last token %d", s.Token)
			}
			return fmt.Sprintf("held by %s, token %d", s.Holder, s.Token)
		},
		stuck: &clash{class: ClassMutex, text: "the holder or the last token does not allow it"},
	}
	reader := func() func(*LockOp, *LockResult) act {
		read := lockReader()
		return func(in *LockOp, out *LockResult) act {
			plain := in.plain()
			return read(&plain, &OpResult[string]{OK: out == nil || out.OK})
		}
	}
	m.shape = &shape[LockOp, LockResult]{
		family: famLock, kinds: []Kind{Acquire, Release}, code: m.code(), reader: reader}
	return m
}

// plain returns the operation as one of [Lock].
func (o LockOp) plain() Op[string] { return Op[string]{Kind: o.Kind, Key: o.Name, Value: o.Holder} }

func stepFencedLock(s LockState, in LockOp, out *LockResult) (LockState, bool) {
	holder, answer := stepLock(s.Holder, in.plain())
	switch {
	case in.Kind != Acquire && in.Kind != Release, out != nil && out.OK != answer.OK:
		return s, false
	case in.Kind == Acquire && answer.OK && out != nil && out.Token != 0:
		return LockState{holder, out.Token}, out.Token > s.Token
	}
	return LockState{holder, s.Token}, true
}
