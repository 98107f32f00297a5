package kernel

import (
	"runtime"
	"strings"
	"time"
)

// A HeldLock is a sync.Mutex or sync.RWMutex that a goroutine has locked, or waits to lock.
type HeldLock struct {
	How   LockMode
	Where Frame // the call that locks it; its Func is empty if that is not known
	// Holders are the numbers of the goroutines for whose unlocking a waiting one waits.
	Holders []uint64
	// Ended says that one of them has ended since. Left is where that one has locked it, if that is known.
	Ended bool
	Left  Frame

	addr uintptr
}

// Same reports whether two are about the same lock.
func (l *HeldLock) Same(other *HeldLock) bool { return l.addr == other.addr }

// A LockMode is a way to lock. Keep in sync with package runtime.
type LockMode uint32

// The ways to lock.
const (
	LockMutex   LockMode = iota // a Mutex
	LockRead                    // an RWMutex, by RLock
	LockWrite                   // an RWMutex, by Lock
	LockPending                 // an RWMutex, by a Lock that waits for readers
)

func (m LockMode) String() string {
	return [...]string{"has locked", "has locked for reading", "has locked for writing", "is about to lock for writing"}[m&3]
}

// lockInfo is declared again in package runtime.
type lockInfo struct {
	num   uint64
	lock  uintptr
	pc    uintptr
	way   LockMode
	waits bool
}

// addLocks enters into the stacks of goroutines what they hold and wait for.
func addLocks(stacks []Stack, locks []lockInfo) {
	byNum := make(map[uint64]*Stack, len(stacks))
	for i := range stacks {
		byNum[stacks[i].Goroutine] = &stacks[i]
	}
	for _, l := range locks {
		s := byNum[l.num]
		if s == nil {
			continue
		}
		h := HeldLock{How: l.way, Where: caller(l.pc), addr: l.lock}
		if !l.waits {
			s.Holds = append(s.Holds, h)
			continue
		}
		for _, o := range locks {
			// A writer that waits has the lock already, but for those who read.
			wanted := (o.way == LockRead) == (l.way == LockPending)
			if !o.waits && o.lock == l.lock && wanted {
				h.Holders = append(h.Holders, o.num)
				if byNum[o.num] == nil {
					h.Ended, h.Left = true, caller(o.pc)
				}
			}
		}
		s.Waits = &h
	}
}

// caller returns the frame of a return address; it is empty for 0.
func caller(pc uintptr) Frame {
	if pc == 0 {
		return Frame{}
	}
	f, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	return Frame{Func: f.Function, File: f.File, Line: f.Line}
}

// testCaller is caller for a return address in a test file, into which other code may have been inlined.
func testCaller(pc uintptr) Frame {
	if pc == 0 {
		return Frame{}
	}
	for frames := runtime.CallersFrames([]uintptr{pc, 0}); ; {
		if f, more := frames.Next(); !more || strings.HasSuffix(f.File, "_test.go") {
			return Frame{Func: f.Function, File: f.File, Line: f.Line}
		}
	}
}

// CircleMayOpen reports whether goroutines wait for each other's locks, of which another goroutine may
// yet unlock one.
func CircleMayOpen() bool {
	_, mayOpen := simCircled()
	return mayOpen
}

// AwaitCircle returns when no goroutines wait for each other's locks. Any goroutine may unlock a mutex, so a
// circle that has just formed may still open. One that lasts ends the world with [LockCycle].
func AwaitCircle() {
	for waited := time.Duration(0); ; {
		if circled, _ := simCircled(); !circled {
			return
		}
		pause := min(max(10*time.Second, waited/4), 30*24*time.Hour)
		Sleep(pause)
		waited += pause
	}
}
