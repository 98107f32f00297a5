//go:build ignore && linux

package runtime

import "internal/abi"

// A child of fork has all memory of its parent, but only the thread that has made the call. So this file forks at
// a moment when no other thread is in the middle of anything, and has the child's scheduler forget those threads.

// simLostThread is the procid of an M whose thread has stayed behind in a parent.
const simLostThread = ^uint64(0)

// simFork stops all goroutines and calls fork, which makes the system call and returns its result. It reports
// false if the process was too busy. A child that was made all the same must then be killed.
//
// If alone is set, all other goroutines must be waiting, and no timer or descriptor wakes them in the child.
// Otherwise they go on in both processes.
func simFork(alone bool, fork func() int) (pid int, ok bool) {
	stw := stopTheWorldGC(stwUnknown)
	if alone && !simOthersWait() || !simLockAtRest(alone) {
		startTheWorldGC(stw)
		return 0, false
	}
	pid = fork()
	if pid == 0 {
		simForgetThreads()
	}
	// A thread may have returned from a system call meanwhile. It can't have got past sched.lock.
	ok = simThreadsRest(alone)
	unlock(&sched.lock)
	unlock(&sched.sysmonlock)
	if pid == 0 {
		if alone {
			simStopTimers()
			simMarkOthers()
		}
		simRenewPoller()
		systemstack(func() { newm(sysmon, nil, -1) })
	}
	startTheWorldGC(stw)
	return pid, ok
}

// simOthersWait reports whether each other goroutine of the program waits of its own accord.
func simOthersWait() bool {
	self, all := getg(), true
	forEachGRace(func(gp *g) {
		if gp == self {
			return
		}
		busy := false
		switch why := gp.waitreason; readgstatus(gp) &^ _Gscan {
		case _Grunnable, _Grunning, _Gpreempted:
			busy = true
		case _Gwaiting:
			busy = !simGivesUpTurn[why] && why != waitReasonIOWait && why != waitReasonCoroutine
		}
		if busy && !isSystemGoroutine(gp, false) {
			all = false
		}
	})
	return all
}

// simSinceFork is the waitsince of a goroutine that has not run since a fork. The scheduler resets that field when it
// runs a goroutine, and the collector sets it only if it is 0.
const simSinceFork = -1

// simSleepers is how many goroutines simMarkOthers has marked.
var simSleepers int

// simMarkOthers marks all other goroutines of the program, which are waiting.
func simMarkOthers() {
	self := getg()
	forEachGRace(func(gp *g) {
		if gp != self && readgstatus(gp)&^_Gscan == _Gwaiting && !isSystemGoroutine(gp, false) {
			gp.waitsince = simSinceFork
			simSleepers++
		}
	})
}

// simOthersWoke reports whether any marked goroutine has been woken, whether or not it has run yet.
func simOthersWoke() bool {
	stw := stopTheWorldGC(stwUnknown) // the collector changes the status of a goroutine while it moves its stack
	asleep := 0
	forEachGRace(func(gp *g) {
		if gp.waitsince == simSinceFork && readgstatus(gp)&^_Gscan == _Gwaiting {
			asleep++
		}
	})
	startTheWorldGC(stw)
	return asleep != simSleepers
}

// simLockAtRest waits a little for simThreadsRest. If it reports true, it has taken the two locks that keep
// the threads at rest.
func simLockAtRest(inCalls bool) bool {
	const tries, microseconds = 200, 20
	for range tries {
		lock(&sched.sysmonlock)
		lock(&sched.lock)
		if simThreadsRest(inCalls) {
			return true
		}
		unlock(&sched.lock)
		unlock(&sched.sysmonlock)
		if netpollinited() && sched.lastpoll.Load() == 0 {
			netpollBreak() // the thread that polls finds no P, and parks
		}
		usleep(microseconds)
	}
	return false
}

// simThreadsRest reports whether all other threads are parked without a lock. If inCalls is set, they may be in
// system calls too.
func simThreadsRest(inCalls bool) bool {
	for mp := allm; mp != nil; mp = mp.alllink {
		switch {
		case mp == getg().m, mp.procid == simLostThread:
		case mp.mstartfn != nil && abi.FuncPCABIInternal(mp.mstartfn) == abi.FuncPCABIInternal(sysmon):
			if mp.procid == 0 { // once it has started, it needs one of the two locks for all that it does
				return false
			}
		case mp.isextra: // it serves the threads of C
			if !mp.isExtraInC && mp.procid != 0 {
				return false
			}
		case mp.locks != 0, mp.incgo:
			return false
		default:
			gp := mp.curg
			parked := gp == nil && mp.blocked
			inCall := gp != nil && readgstatus(gp) == _Gsyscall
			if !parked && !(inCalls && inCall) {
				return false
			}
		}
	}
	return true
}

// simForgetThreads is called in a child, with the locks of simLockAtRest.
func simForgetThreads() {
	sched.lock.key = mutexLocked // without its waiters
	sched.sysmonlock.key = mutexLocked
	for mget() != nil {
	}
	self := getg().m
	for mp := allm; mp != nil; mp = mp.alllink {
		if mp == self || mp.isextra {
			continue
		}
		mp.procid = simLostThread
		if gp := mp.lockedg.ptr(); gp != nil { // a world can't tell on which thread it runs
			gp.lockedm = 0
			mp.lockedg = 0
		}
	}
	self.procid = uint64(gettid())
	self.signalPending.Store(0)
	sched.sysmonwait.Store(false)
	noteclear(&sched.sysmonnote)
	newmHandoff.haveTemplateThread = 0
	newmHandoff.waiting = false
}

// simStopTimers stops all timers outside of worlds.
func simStopTimers() {
	for _, pp := range allp {
		for _, entry := range pp.timers.heap {
			entry.timer.stop()
		}
	}
}

// simRenewPoller keeps a child from taking the events of its parent.
func simRenewPoller() {
	if netpollinited() {
		closefd(epfd)
		closefd(int32(netpollEventFd))
		netpollWakeSig.Store(0)
		netpollinit()
	}
}
