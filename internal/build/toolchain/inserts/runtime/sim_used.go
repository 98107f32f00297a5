//go:build ignore

package runtime

import (
	"internal/runtime/sys"
	"internal/stringslite"
	"unsafe"
)

// A test that checks a variable which only nodes have changed checks nothing, since each process has
// its own. This file finds that out. The compiler calls simUsed where a test may be looking at a
// variable, and fingerprints tell which processes have changed it. For a helper of tests the answer is
// to run the world again with the package shared; for other packages it is a message. sim_set.go
// does the same for the other direction.

// What code may be doing with a variable, as bits. Keep in sync with the compiler.
const (
	simLooksAt = 2 // it may read it for a test
	simSetsIt  = 4 // it may set it for a test
)

// A simWatch is the compiler's record of such a variable. Keep in sync with its simWatch.
type simWatch struct {
	addr    uintptr
	typ     *_type
	name    string // with the path of its package
	sharing *uintptr
	number  uintptr // in simImages.watches, from 1
}

// A simWatched is a watched variable, with what is known of it beyond single worlds.
type simWatched struct {
	*simWatch
	pkg     *simPackage
	looked  bool // some code may read it for a test
	outside bool // code outside of worlds has used it
	setting simSetOutside

	missed bool    // a world has changed it in a way that the test does not see
	readAt uintptr // where the test has used it since, outside of worlds
	was    uint64  // its fingerprint then
}

// A simUse says what the processes of one world have done with a watched variable.
type simUse struct {
	times    uint64  // that the test's function has used it
	readAt   uintptr // where in a test file it last did so
	readStep uint64
	byTest   bool   // the test's function has changed it
	byNode   uint32 // a group that has changed it; 0 if there is none
	unseenBy uint32 // the same, for a group that had begun when the test's function looked
	onNode   bool   // a node has used it
	handed   bool   // a node has begun with the value that the test had given it

	// A client looks for the test, too, but has variables of its own.
	clientTimes uint64
	clientAt    uintptr // where in a test file a client has used it
	byClient    bool    // a client has changed it
	byServer    uint32  // a group of another node that has

	setting simSetInWorld
}

// A simUnshared is a variable that a test has read or set in vain. Keep in sync with internal/world/kernel.
type simUnshared struct {
	name   string
	pc     uintptr // return address, in a test file
	group  uint32  // that has changed it; 0 if the test has read it after its worlds
	helper bool    // its package is named like a helper
	set    bool    // the test has set it, and group has used another value
	useful bool    // see simSetInWorld.hasOtherUse
}

// findWatches collects the records, which follow the list of what tests assign to.
func (s *simImagesType) findWatches() {
	type entry struct{ addr, more uintptr }
	md := &firstmoduledata
	for _, t := range s.tasks {
		assigned := t.assigned()
		e := (*entry)(add(unsafe.Pointer(unsafe.SliceData(assigned)), uintptr(len(assigned)+1)*unsafe.Sizeof(simAssigned{})))
		for ; e.more != 0; e = (*entry)(add(unsafe.Pointer(e), unsafe.Sizeof(*e))) {
			if e.addr < min(md.data, md.noptrdata) { // the linker has left it out
				continue
			}
			v := (*simWatch)(unsafe.Pointer(e.addr))
			for _, of := range s.tasks {
				if v.number == 0 && of.pkg().sharing == v.sharing {
					s.watches = append(s.watches, simWatched{simWatch: v, pkg: of.pkg()})
					v.number = uintptr(len(s.watches))
				}
			}
			if v.number != 0 && e.more&simLooksAt != 0 {
				s.watches[v.number-1].looked = true
			}
		}
	}
}

// simUsed is called before the program uses a watched variable.
func simUsed(record *simWatch, how uint8) {
	if record.number == 0 || *record.sharing != 0 {
		return
	}
	gp, v := getg(), &simImages.watches[record.number-1]
	w := simWorldOf(gp)
	switch {
	case w == nil:
		v.usedOutside(how)
	case w.uses == nil || gp.sim.initializes:
	case v.pkg.helper == simHelper && (v.outside || gp.simDelta != w.groups[0].delta):
		w.meet(v)
	default:
		u, ofTest := &w.uses[record.number-1], gp.simDelta == w.groups[0].delta
		u.onNode = u.onNode || !ofTest
		w.followSetting(v, how)
		switch {
		case how&simLooksAt == 0:
		case ofTest:
			w.usedByTest(v)
		case w.groups[gp.sim.group].client && u.clientAt == 0 && simWorthALook(&u.clientTimes):
			u.clientAt = simTestFrame(v)
		}
	}
}

func (v *simWatched) usedOutside(how uint8) {
	if how&simSetsIt != 0 {
		v.setting.note(simTestFrame(v))
	}
	if how&simLooksAt == 0 {
		return
	}
	v.outside = v.outside || simMainBegun || simTestFrame(v) != 0
	if v.missed && v.readAt == 0 {
		v.readAt, v.was = simTestFrame(v), v.print(0)
	} else if v.missed && v.print(0) != v.was { // the first use was a write
		v.missed, v.readAt = false, 0
	}
}

// simIsClient notes that the current process is a client of the test.
func simIsClient() { simMustWorld("IsClient").groups[getg().sim.group].client = true }

// meet ends the world, which has to run again with a helper shared.
func (w *simWorld) meet(v *simWatched) {
	if w.helper == "" {
		w.helper = v.pkg.path
		w.interrupt.Store(uint32(simDone))
	}
}

// simWorthALook counts a use of a variable, and reports whether to examine it. The first ones are all
// examined, and of later ones only a few, since an invariant may use it millions of times.
func simWorthALook(times *uint64) bool {
	*times++
	return *times <= 64 || *times&(*times-1) == 0
}

func (w *simWorld) usedByTest(v *simWatched) {
	u := &w.uses[v.number-1]
	if u.byTest || !simWorthALook(&u.times) {
		return
	}
	u.byTest = v.changedIn(&w.groups[0])
	if pc := simTestFrame(v); pc != 0 {
		u.readAt, u.readStep = pc, w.step
		u.unseenBy = max(u.unseenBy, u.byNode) // of a process that has ended
	}
}

// simTestFrame returns the place in a test file that has led to the use of a variable, or 0 if that
// use is the program's own business. A getter or a check may lie between, or any functions of a helper.
func simTestFrame(v *simWatched) (pc uintptr) {
	gp, sp, at := getg(), sys.GetCallerSP(), sys.GetCallerPC()
	systemstack(func() {
		var u unwinder
		frames := 0
		for u.initAt(at, sp, 0, gp, unwindSilentErrors); u.valid(); u.next() {
			f := u.frame.fn
			name := funcname(f)
			if simPackageOf(name) == "runtime" {
				continue
			}
			if file, _ := funcline1(f, f.entry(), false); stringslite.HasSuffix(file, "_test.go") {
				pc = u.frame.pc
				return
			}
			if frames++; frames > 1 && (v.pkg.helper == simNoHelper || simPackageOf(name) != v.pkg.path) {
				return
			}
		}
	})
	return pc
}

func (v *simWatched) print(delta uintptr) uint64 { return simFingerprint(v.typ, v.addr+delta) }

// changedIn reports whether a process has changed the variable since it was initialized.
func (v *simWatched) changedIn(grp *simGroup) bool {
	return grp.prints != nil && v.looked && !v.pkg.shared() && v.print(grp.delta) != grp.prints[v.number-1]
}

// initialized is called when gp has run the init functions of its process.
func (w *simWorld) initialized(gp *g) {
	gp.sim.initializes = false
	all, grp := simImages.watches, &w.groups[gp.sim.group]
	if gp.sim.group == 0 {
		w.uses = make([]simUse, len(all))
	}
	if len(w.uses) == 0 {
		return
	}
	grp.prints, grp.began = make([]uint64, len(all)), w.step
	for i := range all {
		v, test := &all[i], &w.groups[0]
		if !v.looked {
			continue
		}
		grp.prints[i] = v.print(grp.delta)
		if v.pkg.helper == simMaybeHelper && v.changedIn(test) && grp.prints[i] == v.print(test.delta) {
			w.uses[i].handed = true
		}
	}
}

// noteChanges notes what a node's process has changed. It is called before its variables are given up.
func (w *simWorld) noteChanges(group uint32) {
	grp := &w.groups[group]
	for i := range grp.prints {
		if u := &w.uses[i]; simImages.watches[i].changedIn(grp) {
			u.byNode = group
			if u.byClient = u.byClient || grp.client; !grp.client {
				u.byServer = group
			}
			if u.unseenBy == 0 && u.readAt != 0 && u.readStep >= grp.began {
				u.unseenBy = group
			}
		}
	}
	grp.prints = nil
}

// judgeUses is called when the world has ended. It decides whether a helper has to be shared, and lists
// what else the test has read or set in vain.
func (w *simWorld) judgeUses() (unshared []simUnshared) {
	for group := 1; group < len(w.groups); group++ {
		w.noteChanges(uint32(group))
	}
	for i := range w.uses {
		v, u := &simImages.watches[i], &w.uses[i]
		u.byTest = u.byTest || v.changedIn(&w.groups[0])
		vain := simUnshared{name: v.name, helper: v.pkg.helper != simNoHelper}
		switch set := &u.setting; {
		case u.unseenBy != 0 && !u.byTest:
			vain.pc, vain.group = u.readAt, u.unseenBy
		case u.clientAt != 0 && u.byServer != 0 && !u.byClient:
			vain.pc, vain.group = u.clientAt, u.byServer
		case set.missedAt != 0 && !set.repeated:
			vain.pc, vain.group, vain.set = set.missedAt, set.missedBy, true
			vain.useful = set.hasOtherUse(v)
		}
		switch {
		case v.pkg.helper == simMaybeHelper && (vain.pc != 0 || u.byTest && u.onNode && u.byNode == 0 && !u.handed):
			w.meet(v)
		case vain.pc != 0:
			unshared = append(unshared, vain)
		case u.byNode != 0 && !u.byTest, u.byTest && v.pkg.helper == simHelper:
			v.missed = true
		}
	}
	return unshared
}

// simReadAfterWorlds returns the variables that worlds have changed, and that the test has then read
// outside of them. It forgets those worlds.
func simReadAfterWorlds() (unshared []simUnshared) {
	for i := range simImages.watches {
		v := &simImages.watches[i]
		if v.readAt != 0 && v.print(0) == v.was {
			unshared = append(unshared, simUnshared{name: v.name, pc: v.readAt, helper: v.pkg.helper != simNoHelper})
		}
		v.missed, v.readAt = false, 0
	}
	return unshared
}
