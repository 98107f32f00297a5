package faults

import "slices"

// A Phase says how far a world of workload.Serial has come.
type Phase int

const (
	Requesting Phase = 1 + iota // the first request is on its way
	Following                   // it has its response, and may have work left
	Idling                      // that work is done
	Overtaking                  // the second request may be sent
	Checking                    // the world is healed
	Resuming                    // the final request is on its way
)

// Enter notes that a phase begins, unless a later one has.
func (in *Injector) Enter(p Phase) {
	in.sites.mu.Lock()
	defer in.sites.mu.Unlock()
	if in.survey != nil {
		in.survey.phase = max(in.survey.phase, p)
	}
}

// Faulted reports whether any fault has begun.
func (in *Injector) Faulted() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return len(in.begun) > 0
}

// Lasting returns a function that reports whether any of the faults that are active now still is.
func (in *Injector) Lasting() func() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	present := slices.Clone(in.active)
	return func() bool {
		in.mu.Lock()
		defer in.mu.Unlock()
		return slices.ContainsFunc(present, func(a *Active) bool { return a.Ended == 0 })
	}
}
