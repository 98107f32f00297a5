package faults

import "slices"

// A Phase says how far a world of workload.Serial has come.
type Phase int

const (
	Storming   Phase = 1 + iota // the storm is about to begin
	Requesting                  // the first request is on its way
	Following                   // it has its response, and may have work left
	Idling                      // that work is done
	Skipping                    // time is skipped, up to a scheduled job
	Working                     // the last skip begins, after which that job runs
	Overtaking                  // a further request may be sent
	Checking                    // the steps are done
	Resuming                    // the final request is on its way
	Retrying                    // a failed request is sent again, after the last check
)

// Enter notes that a phase begins, unless a later one has. The caller is inside kernel.Aside.
func (sv *Surveyor) Enter(p Phase) {
	sv.in.sites.mu.Lock()
	defer sv.in.sites.mu.Unlock()
	if sv.survey == nil || p <= sv.survey.phase {
		return
	}
	sv.survey.phase = p
	sv.survey.hasJob = sv.survey.hasJob || p == Working
	if p == Storming && sv.surveysLocks {
		sv.requestLocks = &requestLocks{visits: make(map[string]int), taken: make(map[takenLock]bool)}
	}
	sv.in.setHooks()
}

// Watch begins the storms of the first call of Inject again, but they draw no fault. So only a plan can have faults from
// now on, and a sweep can plan them. OnFault is called whenever one begins. The caller is inside kernel.Unmarked.
func (in *Injector) Watch(onFault func()) error {
	storms, calm := slices.Clone(in.feeds[0].storms), in.calm
	for i := range storms {
		storms[i].silent = true
	}
	err := in.Inject(nil, storms)
	in.mu.Lock()
	defer in.mu.Unlock()
	in.calm, in.onFault = calm, onFault
	return err
}

// Count returns how many faults have begun.
func (in *Injector) Count() int {
	in.mu.Lock()
	defer in.mu.Unlock()
	return len(in.begun)
}

// WithPowerFailures returns some kinds of faults. If a crash is among them, it adds the other kinds that cut the power,
// such as a move.
func WithPowerFailures(names []string) []string {
	all := slices.Clone(names)
	for _, k := range kinds {
		if k.Weaker == "crash" && slices.Contains(names, k.Weaker) {
			all = append(all, k.Name)
		}
	}
	return all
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
