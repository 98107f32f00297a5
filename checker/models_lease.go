package checker

import (
	"fmt"
	"time"
)

// A LeaseResult is the output of [Lease].
type LeaseResult struct {
	OK bool `json:"ok"` // the lease was granted, renewed or released
	// From and Until bound the time for which it was granted, on the clock of the service.
	From  time.Duration `json:"from,omitempty"`
	Until time.Duration `json:"until,omitempty"`
}

// A LeaseState is the state of one lease.
type LeaseState struct {
	Holder string        // empty if nobody holds it
	Until  time.Duration // when the last grant ends, on the clock of the service

	// expired is the end of a grant that one of unknown outcome has replaced. No later grant may
	// begin before it. Otherwise an acquisition that timed out would excuse any overlap.
	expired time.Duration
}

// Lease returns the model of leases, which are locks that end by themselves. A grant to a new holder
// may not begin before the last one has ended or was released. Only the holder can renew or release
// a lease, and a renewal never shortens it. The service may refuse any operation.
func Lease() Model[LeaseState, LockOp, LeaseResult] {
	return Model[LeaseState, LockOp, LeaseResult]{
		Name: "lease",
		Init: func() LeaseState { return LeaseState{} },
		Step: stepLease,
		Key:  func(in LockOp, _ *LeaseResult) any { return in.Name },
		Hash: func(s LeaseState) uint64 {
			return hashString(s.Holder) ^ mix(uint64(s.Until)^mix(uint64(s.expired)))
		},
		Reads: func(_ LockOp, out *LeaseResult) bool { return out != nil && !out.OK },
		Describe: func(in LockOp, out *LeaseResult) string {
			switch {
			case out == nil:
				return in.String() + " -> ?"
			case out.OK && in.Kind != Release:
				return fmt.Sprintf("%v -> from %v until %v", in, out.From, out.Until)
			}
			return fmt.Sprintf("%v -> %v", in, out.OK)
		},
		DescribeState: func(s LeaseState) string {
			if s.Holder == "" {
				return "free"
			}
			return fmt.Sprintf("held by %s until %v", s.Holder, s.Until)
		},
		stuck: &clash{class: ClassMutex, text: "the grants before it do not allow it"},
	}.only(Acquire, Renew, Release)
}

func stepLease(s LeaseState, in LockOp, out *LeaseResult) (LeaseState, bool) {
	holds := s.Holder == in.Holder
	switch {
	case out != nil && !out.OK:
		return s, true
	case in.Kind == Release && holds:
		return LeaseState{expired: s.expired}, true
	case in.Kind != Acquire && in.Kind != Renew:
		return s, out == nil
	case out == nil:
		// Nobody knows the time of this grant, so nobody relies on it. Its holder may renew it.
		if in.Kind == Acquire && !holds {
			s.Holder, s.expired = in.Holder, max(s.expired, s.Until)
		}
		return s, true
	case out.Until < out.From, s.expired != 0 && out.From < s.expired:
		return s, false
	case holds:
		next := LeaseState{in.Holder, max(s.Until, out.Until), s.expired}
		return next, in.Kind == Acquire || out.Until >= s.Until
	}
	next := LeaseState{in.Holder, out.Until, s.expired}
	return next, in.Kind == Acquire && (s.Holder == "" || out.From >= s.Until)
}
