//go:build ignore

package testlog

import (
	"runtime"
	"sync/atomic"
	_ "unsafe" // for linkname
)

// The process notes what it reads of its surroundings from its very start, whether or not the go command has asked for
// a log. It takes no lock for that, since a copy of the process would never see one released.

//go:linkname runtime_simAddOffer runtime.simAddOffer
func runtime_simAddOffer(name string, value any)

func init() {
	runtime_simAddOffer("testlog.simNote", simNote)
	runtime_simAddOffer("testlog.simNotes", simNotes)
}

// simLogger notes each call, and passes it on to the go command's logger.
type simLogger struct{}

func (simLogger) Getenv(name string) { simLog("getenv", name, Interface.Getenv) }
func (simLogger) Stat(name string)   { simLog("stat", name, Interface.Stat) }
func (simLogger) Open(name string)   { simLog("open", name, Interface.Open) }
func (simLogger) Chdir(name string)  { simLog("chdir", name, Interface.Chdir) }

func simLog(kind, name string, pass func(Interface, string)) {
	simNote(kind, name)
	if log := SimLoggerOfGo(); log != nil {
		pass(log, name)
	}
}

// SimEnviron notes the function that has called os.Environ.
func SimEnviron() {
	if runtime_simHosted() {
		return
	}
	pc, _, _, _ := runtime.Caller(2)
	simNote("environ", runtime.FuncForPC(pc).Name())
}

// SimLoggerOfGo returns the go command's logger, or nil.
func SimLoggerOfGo() Interface {
	if log := logger.Load(); log != nil {
		return *log
	}
	return nil
}

type simEntry struct {
	kind, text string
	next       *simEntry
}

const simMaxEntries = 50_000

var (
	simBuckets [4096]atomic.Pointer[simEntry]
	simEntries atomic.Int32
)

// simNote adds a note, unless the process has it already.
func simNote(kind, text string) {
	runtime_simHold()
	defer runtime_simRelease()
	hash := uint32(2166136261) // FNV-1a
	for i := range len(text) {
		hash = (hash ^ uint32(text[i])) * 16777619
	}
	for bucket := &simBuckets[hash%uint32(len(simBuckets))]; simEntries.Load() < simMaxEntries; {
		first := bucket.Load()
		for e := first; e != nil; e = e.next {
			if e.kind == kind && e.text == text {
				return
			}
		}
		own := string(append([]byte(nil), text...)) // the text may be a part of a world's memory
		if !bucket.CompareAndSwap(first, &simEntry{kind, own, first}) {
			continue
		}
		if simEntries.Add(1) == simMaxEntries { // a part of the notes is of no use
			for i := range simBuckets {
				simBuckets[i].Store(nil)
			}
		}
		return
	}
}

// simNotes calls a function for each note, in no order. It reports false if there have been too many to keep.
func simNotes(f func(kind, text string)) (isWhole bool) {
	for i := range simBuckets {
		for e := simBuckets[i].Load(); e != nil; e = e.next {
			f(e.kind, e.text)
		}
	}
	return simEntries.Load() < simMaxEntries
}
