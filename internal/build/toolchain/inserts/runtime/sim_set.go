//go:build ignore

package runtime

// A test that plants a fault by app.SetHook(f) or app.Handlers["x"] = f changes its own copy of a variable. The
// nodes begin with theirs, so the fault is not there, and the test proves nothing. This file notices when a
// process uses a variable that a test file has set to something else.

// A simSetOutside is where a test file has last set a variable outside of worlds.
type simSetOutside struct {
	at     uintptr // a return address
	by     uint64  // the goroutine
	counts bool    // the test that runs worlds now has done it, and not another one
}

// A simSetInWorld is the same for the test's function of one world, with what has come of it.
type simSetInWorld struct {
	at       uintptr
	times    uint64 // that others have used the variable since
	setTimes uint64
	repeated bool    // a node sets the variable, too
	used     bool    // the test's function has used it since
	missedAt uintptr // the setting that a process has lacked
	missedBy uint32  // that process
}

func (s *simSetOutside) note(pc uintptr) {
	if pc != 0 {
		s.at, s.by = pc, getg().goid
	}
}

// simMainGoroutine runs init functions and TestMain.
const simMainGoroutine = 1

// hasOtherUse reports whether a setting that a process has lacked may have been meant for somebody else: for the test's
// function, or for the package's other tests.
func (set *simSetInWorld) hasOtherUse(v *simWatched) bool {
	return set.used || set.at == 0 && v.setting.by == simMainGoroutine
}

// findSettings is called by a test before each of its worlds. Its own settings count, and so do those of its
// parent, of TestMain and of init functions.
func (s *simImagesType) findSettings() {
	gp := getg()
	for i := range s.watches {
		set := &s.watches[i].setting
		set.counts = set.at != 0 && (set.by == gp.goid || set.by == gp.parentGoid || set.by == simMainGoroutine)
	}
}

// followSetting is called when a goroutine of the world uses a variable.
func (w *simWorld) followSetting(v *simWatched, how uint8) {
	gp, set, test := getg(), &w.uses[v.number-1].setting, w.groups[0].delta
	at, wanted := set.at, test
	if at == 0 && v.setting.counts {
		at, wanted = v.setting.at, 0
	}
	switch {
	case how&simSetsIt != 0 && gp.simDelta != test:
		set.repeated = true
	case how&simSetsIt != 0:
		if set.at == 0 && simWorthALook(&set.setTimes) {
			set.at = simTestFrame(v)
		}
		set.times, set.used = 0, false
	case at != 0 && gp.simDelta == wanted:
		set.used = true
	case at == 0 || set.missedAt != 0 || !simWorthALook(&set.times):
	case v.print(gp.simDelta) != v.print(wanted):
		set.missedAt, set.missedBy = at, gp.sim.group
	}
}
