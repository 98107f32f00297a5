//go:build ignore

package runtime

import (
	"internal/abi"
	"internal/goarch"
	"unsafe"
)

// Each process of a node has package-level variables of its own, and so has the test's function of
// each world. The compiler adds g.simDelta to the address of each variable that is not shared. It
// is 0 outside of worlds, and leads into an image elsewhere: an object of the heap that is laid out
// as the program's data, and holds what the variables hold before any init function has run.
//
// The variables of tests are there to observe all processes: their distance is g.simTests, which is
// 0 but in a process that runs tests itself.

// simImages is what images are made from.
var simImages simImagesType

type simImagesType struct {
	tasks []*initTask    // of packages that have such variables, in the order in which they begin
	noted int            // the variables of so many are in begun
	base  uintptr        // where images begin, among the program's variables
	typ   *_type         // of an image; nil if there are none
	first unsafe.Pointer // an image as it is before init functions run
	begun unsafe.Pointer // what they have made of the program's variables, before any test has changed them
	parts [2]simParts    // of images without the variables of tests, and with them
	set   []simAssigned  // variables with simSet

	byPath  map[string]*initTask // nil unless the binary holds programs
	dormant map[*initTask]bool

	watches []simWatched // see simUsed
	shared  simParts     // only its bits: the variables of packages that simShare has named
}

// simParts are the parts of an image that are in use.
type simParts struct {
	runs  []simExtent // where variables are that do not begin as zeros
	moved []uintptr   // where there are pointers to such variables
	own   []byte      // a bit for each byte of an image that belongs to such a variable
}

// partsOf returns the parts of an image that are in use, with the variables of tests or without.
func (s *simImagesType) partsOf(tests bool) *simParts {
	if tests {
		return &s.parts[1]
	}
	return &s.parts[0]
}

// A simExtent is a part of an image.
type simExtent struct{ at, size uintptr }

// simImageAlign is a multiple of what large objects of the heap are aligned to.
const simImageAlign = 1 << 13

// States of an initTask before it has run. Keep in sync with the compiler's edits.
const (
	simListed = 16 // a list of variables follows its functions
	simWorlds = 17 // it is that of the package that runs worlds
)

// A simVariable is an entry of that list. Keep in sync with the compiler's simTable.
type simVariable struct {
	addr uintptr
	is   uintptr // size<<2 | tuning, simSet, simError and simPulled
}

func (v *simVariable) size() uintptr { return v.is &^ (simSet | simError | simPulled) >> 2 }

func (v *simVariable) tuning() int { return int(v.is & 3) }

// Values of the low bits of simVariable.is, which say how a test may tune a variable.
const (
	simUntuned = iota // the program's own code changes it
	simTunable        // the test's value counts if the test has changed it
	simMachine        // a standard stream, or an argument: the test's function has the program's, a node its own
	simOfTests        // it is one of the tests, which only processes that run tests have
)

// simSet is set in simVariable.is if a test assigns something to the variable, and the program's
// own code does, too.
const simSet = 1 << (goarch.PtrSize*8 - 1)

// simError is set in simVariable.is if the variable holds an error that its package never changes.
// All processes have the same error there, so that they can compare it.
const simError = simSet >> 1

// simPulled is set in simVariable.is if a go:linkname directive gives the variable a name of another
// package, which may list it too.
const simPulled = simSet >> 2

// A simPackage stands before the list. Keep in sync with the compiler's simTable.
type simPackage struct {
	path string
	code uintptr // a simCode

	sharing *uintptr // see simShare; nil unless the package is the program's
	helper  uintptr  // simNoHelper or one of the constants that follow it
	imports string   // those that are named like helpers, between newlines; what test files import is left out

	keptLocks string // see simKeptAt
}

// pkg returns what is known of the package that a task initializes.
func (t *initTask) pkg() *simPackage {
	return *(**simPackage)(add(unsafe.Pointer(t), 8+uintptr(t.nfns)*goarch.PtrSize))
}

// copied reports whether the package is initialized once. Processes begin with a copy of its
// exported variables, and share the others.
func (t *initTask) copied() bool {
	p := t.pkg()
	return simCode(p.code) == simStdShared && p.path != "testing"
}

// simSeesAtomics reports whether the toolchain's own compiler has built the program.
func simSeesAtomics() bool { return len(simImages.tasks) > 0 }

// simSameError is called when an init function has assigned to a variable with simError. It puts
// the error there that the program's own variable has, unless that is another kind of error.
func simSameError(variable unsafe.Pointer, isInterface bool) {
	first := add(variable, -getg().simDelta)
	if !isInterface {
		if p := (*unsafe.Pointer)(variable); *p != nil && *(*unsafe.Pointer)(first) != nil {
			*p = *(*unsafe.Pointer)(first)
		}
		return
	}
	own, same := (*iface)(variable), (*iface)(first)
	if own.tab == nil || own.tab != same.tab || own.data == same.data {
		return
	}
	if simMessage(own) == simMessage(same) && !simComparesItself(own) {
		own.data = same.data
	}
}

// simComparesItself reports whether an error, or one that it wraps, has a method Is and points to
// further data. Package errors compares it without its address. What it points to may change unseen:
// a message of protobuf notes the tables of the first process that looks at it.
func simComparesItself(e *iface) (found bool) {
	defer func() { recover() }()
	var v any
	*efaceOf(&v) = eface{e.tab.Type, e.data}
	for range 100 {
		if _, ok := v.(interface{ Is(error) bool }); ok {
			t := efaceOf(&v)._type
			if t.Kind() == abi.Pointer {
				t = t.Elem()
			}
			for i := 0; t.Kind() == abi.Struct && i < len(t.StructType().Fields); i++ {
				if t.StructType().Fields[i].Typ.Kind() == abi.Pointer {
					return true
				}
			}
		}
		wrapper, ok := v.(interface{ Unwrap() error })
		if !ok {
			break
		}
		v = wrapper.Unwrap()
	}
	return false
}

// simMessage returns the text of an error; nothing if its method panics.
func simMessage(e *iface) (text string) {
	defer func() { recover() }()
	var v any
	*efaceOf(&v) = eface{e.tab.Type, e.data}
	return v.(error).Error()
}

// A simAssigned is an entry of the list of variables that tests assign something to, which follows
// that of a package's own variables.
type simAssigned struct {
	addr uintptr
	name string
}

// simFirst reports whether init functions run for the program itself, not for a world. The compiler
// calls it before what makes variables that all processes share.
func simFirst() bool { return getg().simDelta == 0 }

// simFirstOfTests is simFirst for variables of tests.
func simFirstOfTests() bool { return simFirst() || getg().simTests != 0 }

// simFirstInit is simFirstOfTests for the functions called init. They may change variables, as tests do.
func simFirstInit() bool {
	if simFirst() {
		simImages.note()
	}
	return simFirstOfTests()
}

// variables returns the list that follows a package's initTask.
func (t *initTask) variables() []simVariable {
	list := (*simVariable)(add(unsafe.Pointer(t.pkg()), unsafe.Sizeof(simPackage{})))
	n := 0
	for v := list; v.is != 0; v = (*simVariable)(add(unsafe.Pointer(v), unsafe.Sizeof(*v))) {
		n++
	}
	return unsafe.Slice(list, n)
}

// assigned returns the list that follows that of variables, of which there are n.
func (t *initTask) assigned() []simAssigned {
	list := t.variables()
	n := 0
	first := (*simAssigned)(add(unsafe.Pointer(unsafe.SliceData(list)), uintptr(len(list)+1)*unsafe.Sizeof(simVariable{})))
	for a := first; a.name != ""; a = (*simAssigned)(add(unsafe.Pointer(a), unsafe.Sizeof(*a))) {
		n++
	}
	return unsafe.Slice(first, n)
}

// findSet marks the variables that both tests and the program change. A process begins without what
// a test has made of them.
func (s *simImagesType) findSet() {
	for _, t := range s.tasks {
		for _, a := range t.assigned() {
			for _, of := range s.tasks {
				list := of.variables()
				for i := range list {
					if v := &list[i]; v.addr != 0 && v.addr == a.addr && v.tuning() == simUntuned {
						v.is |= simSet
						s.set = append(s.set, a)
					}
				}
			}
		}
	}
}

// simKeep notes what the program's variables hold before the packages are initialized. Programs
// without worlds need none of it.
func simKeep(tasks []*initTask) {
	s, md := &simImages, &firstmoduledata
	lo, hi, worlds := ^uintptr(0), uintptr(0), false
	for _, t := range tasks {
		worlds = worlds || t.state == simWorlds
		if t.state != simListed {
			continue
		}
		s.tasks = append(s.tasks, t)
		list := t.variables()
		for i := range list {
			v := &list[i]
			if v.addr < min(md.data, md.noptrdata) {
				v.addr = 0 // the linker puts a function's address there if it has left the variable out
			}
			if v.is&simPulled != 0 && simListedElsewhere(tasks, v) {
				v.addr = 0
			}
			if v.addr != 0 {
				lo, hi = min(lo, v.addr), max(hi, v.addr+v.size())
			}
		}
	}
	s.findDormant()
	if hi == 0 || !worlds {
		return
	}
	s.findSet()
	s.findHelpers()
	s.findWatches()
	s.base = lo &^ (simImageAlign - 1)
	words := (hi - s.base + goarch.PtrSize - 1) / goarch.PtrSize
	for i := range s.parts {
		s.parts[i].own = make([]byte, words)
	}
	pointers := (*[1 << 30]byte)(persistentalloc((words+7)/8, goarch.PtrSize, &memstats.other_sys))
	last := uintptr(0)
	errors := make(map[uintptr]bool) // where those lie that the linker has made
	for _, t := range s.tasks {
		for _, v := range t.variables() {
			if v.addr == 0 {
				continue
			}
			if v.is&simError != 0 {
				errors[*(*uintptr)(unsafe.Pointer(v.addr + v.size() - goarch.PtrSize))] = true
			}
			parts := s.parts[:]
			if v.tuning() == simOfTests {
				parts = s.parts[1:]
			}
			for i := range parts {
				if v.addr >= md.data && v.addr < md.edata || v.addr >= md.noptrdata && v.addr < md.enoptrdata {
					parts[i].runs = append(parts[i].runs, simExtent{v.addr - s.base, v.size()})
				}
				parts[i].add(v.addr-s.base, v.size())
			}
			for a := v.addr - s.base; a < v.addr-s.base+v.size(); a++ {
				if w := a / goarch.PtrSize; a%goarch.PtrSize == 0 && simIsPointer(md, s.base+a) {
					pointers[w/8] |= 1 << (w % 8)
					last = max(last, w+1)
				}
			}
		}
	}
	typ := (*_type)(persistentalloc(unsafe.Sizeof(_type{}), goarch.PtrSize, &memstats.other_sys))
	typ.Size_ = max(words*goarch.PtrSize, 1<<16) // a large object, for its alignment
	typ.PtrBytes, typ.Align_, typ.FieldAlign_, typ.Kind_ = last*goarch.PtrSize, goarch.PtrSize, goarch.PtrSize, abi.Struct
	typ.GCData = &pointers[0]
	s.typ, s.first, s.begun = typ, mallocgc(typ.Size_, typ, true), mallocgc(typ.Size_, typ, true)
	for i := range s.parts {
		p := &s.parts[i]
		for _, r := range p.runs {
			memmove(add(s.first, r.at), unsafe.Pointer(s.base+r.at), r.size)
			for at := alignUp(r.at, goarch.PtrSize); at < r.at+r.size; at += goarch.PtrSize {
				if to := *(*uintptr)(add(s.first, at)); s.isPointer(at) && p.has(to-s.base) && !errors[to] {
					p.moved = append(p.moved, at)
				}
			}
		}
	}
}

// simListedElsewhere reports whether another entry has the address of v.
func simListedElsewhere(tasks []*initTask, v *simVariable) bool {
	for _, t := range tasks {
		if t.state != simListed {
			continue
		}
		list := t.variables()
		for i := range list {
			if other := &list[i]; other != v && other.addr == v.addr {
				return true
			}
		}
	}
	return false
}

// add marks a part of an image as belonging to a variable.
func (p *simParts) add(at, size uintptr) {
	for a := at; a < at+size; a++ {
		p.own[a/8] |= 1 << (a % 8)
	}
}

// has reports whether a place of an image belongs to a variable.
func (p *simParts) has(at uintptr) bool {
	return at/8 < uintptr(len(p.own)) && p.own[at/8]&(1<<(at%8)) != 0
}

// isPointer reports whether there is a pointer at a place of an image.
func (s *simImagesType) isPointer(at uintptr) bool {
	w := at / goarch.PtrSize
	return at < s.typ.PtrBytes && *addb(s.typ.GCData, w/8)&(1<<(w%8)) != 0
}

// simIsPointer reports whether the collector takes what lies at an address of the program's data
// for a pointer.
func simIsPointer(md *moduledata, a uintptr) bool {
	var mask *uint8
	var i uintptr
	switch {
	case a >= md.data && a < md.edata:
		mask, i = md.gcdatamask.bytedata, (a-md.data)/goarch.PtrSize
	case a >= md.bss && a < md.ebss:
		mask, i = md.gcbssmask.bytedata, (a-md.bss)/goarch.PtrSize
	default:
		return false
	}
	return *addb(mask, i/8)>>(i%8)&1 != 0
}

// simBegun notes what the program's variables hold when it has been initialized.
func simBegun() { simImages.note() }

// note notes what the variables of packages hold that have been initialized, or are about to be as
// the latest.
func (s *simImagesType) note() {
	if s.typ == nil {
		return
	}
	for s.noted < len(s.tasks) && s.tasks[s.noted].state != simListed {
		s.tasks[s.noted].snapshot(s.begun, 0)
		s.noted++
	}
}

// snapshot copies the variables of a package that a test may tune to an image.
func (t *initTask) snapshot(image unsafe.Pointer, delta uintptr) {
	t.each(func(v *simVariable) {
		memmove(add(image, v.addr-simImages.base), unsafe.Pointer(v.addr+delta), v.size())
	})
}

// each calls f for the variables that a test may tune, or tries to.
func (t *initTask) each(f func(v *simVariable)) {
	list := t.variables()
	for i := range list {
		if v := &list[i]; v.addr != 0 && (v.tuning() != simUntuned || v.is&simSet != 0) && v.tuning() != simOfTests {
			f(v)
		}
	}
}

// simNewVariables gives a group variables of its own. They hold zeros, or what the linker has put
// there, until the group's first goroutine calls simInitialize. The group has no goroutines yet but
// for the current one. Its os.Args will be args, if there are any. A group that runs tests has its
// own variables of these, too.
func simNewVariables(group uint32, args []string, tests bool) {
	w, s := simMustWorld("NewVariables"), &simImages
	grp := &w.groups[group]
	grp.args = args
	if s.typ == nil {
		return
	}
	image := mallocgc(s.typ.Size_, s.typ, true)
	parts := s.partsOf(tests)
	for _, r := range parts.runs {
		memmove(add(image, r.at), add(s.first, r.at), r.size)
	}
	delta := uintptr(image) - s.base
	for _, at := range parts.moved {
		if p := (*uintptr)(add(image, at)); !s.shared.has(*p - s.base) {
			*p += delta
		}
	}
	for _, t := range s.tasks {
		if t.copied() {
			t.each(func(v *simVariable) { s.copy(v, delta, uintptr(s.begun)-s.base) })
		}
	}
	grp.image, grp.delta, grp.tests = image, delta, 0
	if tests {
		grp.tests = delta
	}
	if gp := getg(); gp.sim.group == group {
		gp.simDelta = delta
	}
}

// simArgs returns the arguments of the current goroutine's program, if it has its own.
func simArgs() []string {
	gp := getg()
	if w := simWorldOf(gp); w != nil {
		return append([]string(nil), w.groups[gp.sim.group].args...)
	}
	return nil
}

// simInitialize runs the init functions of packages that have variables of their own, in the
// current goroutine: those of a program, or with nil those of the test. Then it gives the variables that the test has changed the values that they
// have for the test's function, or outside of the world if it is that function which begins. None
// of this leaves a mark in the world's schedule. It returns the names of variables that the test
// has changed, but that begin anew.
func simInitialize(packages []string) (anew []string) {
	gp := getg()
	if gp.simDelta == 0 {
		return nil
	}
	defer simMarked(simUnmarked(simMix(gp.sim.key)))
	w, s := simWorldOf(gp), &simImages
	gp.sim.initializes = true
	defer w.initialized(gp)
	if gp.sim.group != 0 {
		s.initialize(packages)
		begun := w.begun
		if begun == nil { // the test's function has the program's own variables
			begun = s.begun
		}
		return s.tune(gp.simDelta, w.groups[0].delta, begun, false)
	}
	// What init functions start for the test's function, and never end, is not the function's own.
	gp.sim.group = simNewGroup()
	w.inits = gp.sim.group
	grp := &w.groups[gp.sim.group]
	grp.image, grp.delta = w.groups[0].image, w.groups[0].delta
	w.beginning = true
	s.initialize(nil)
	w.beginning = false
	gp.sim.group, gp.sim.measures = 0, false
	w.begun = mallocgc(s.typ.Size_, s.typ, true)
	for _, t := range s.tasks {
		t.snapshot(w.begun, gp.simDelta)
	}
	return s.tune(gp.simDelta, 0, s.begun, true)
}

// again runs the init functions of a package for the current process.
func (t *initTask) again() {
	if t.copied() || t.pkg().shared() {
		return
	}
	first := add(unsafe.Pointer(t), 8)
	for i := range uintptr(t.nfns) {
		p := add(first, i*goarch.PtrSize)
		(*(*func())(unsafe.Pointer(&p)))()
	}
}

// tune copies to the variables at delta what a test has made of those at test, which were as in
// begun before. It returns the names of those that it leaves alone, since the program's own code
// changes them, too. Those of the machine are copied for the test's function only.
func (s *simImagesType) tune(delta, test uintptr, begun unsafe.Pointer, machine bool) (left []string) {
	for _, t := range s.tasks {
		if t.pkg().shared() {
			continue
		}
		t.each(func(v *simVariable) {
			switch same := memequal(unsafe.Pointer(v.addr+test), add(begun, v.addr-s.base), v.size()); {
			case v.tuning() == simMachine && !machine, v.tuning() != simMachine && same:
			case v.tuning() == simUntuned:
				for _, a := range s.set {
					if a.addr == v.addr {
						left = append(left, a.name)
						break
					}
				}
			default:
				s.copy(v, delta, test)
			}
		})
	}
	return left
}

// copy copies a variable. Pointers to other variables lead to those of the image that it comes to.
func (s *simImagesType) copy(v *simVariable, delta, test uintptr) {
	own := s.partsOf(getg().simTests != 0)
	at, size := v.addr, v.size()
	for size >= goarch.PtrSize && at%goarch.PtrSize == 0 {
		if s.isPointer(at - s.base) {
			p := *(*uintptr)(unsafe.Pointer(at + test))
			if to := p - test - s.base; own.has(to) && !s.shared.has(to) {
				p += delta - test
			}
			*(*unsafe.Pointer)(unsafe.Pointer(at + delta)) = unsafe.Pointer(p)
		} else {
			*(*uintptr)(unsafe.Pointer(at + delta)) = *(*uintptr)(unsafe.Pointer(at + test))
		}
		at, size = at+goarch.PtrSize, size-goarch.PtrSize
	}
	memmove(unsafe.Pointer(at+delta), unsafe.Pointer(at+test), size)
}

// simActForTest gives the current goroutine the variables of the test's function.
func simActForTest() { getg().simDelta = simMustWorld("ActForTest").groups[0].delta }

// simMain runs the program's main function.
func simMain() {
	fn := main_main // an indirect call, for the linker does not know yet where it is
	fn()
}

// simRunsTests reports whether the current goroutine belongs to a process that runs tests itself.
//
//go:linkname simRunsTests
func simRunsTests() bool { return getg().simTests != 0 }
