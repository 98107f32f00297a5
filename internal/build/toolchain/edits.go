package toolchain

import "slices"

// edits is everything that is changed in the standard library. What the inserted
// names do is written where they are declared, in the folder inserts.
//
// An edit that some releases lack the place for says so by from and to. An insert says it by a
// build constraint, "//go:build ignore && go1.27" in place of "//go:build ignore".
var edits = slices.Concat([]edit{
	// The way in for packages outside of the standard library.
	{file: "runtime/metrics.go", decl: "readMetrics", op: atEntry, text: "if simReadOffers(samplesp, len) { return }"},

	// A test that has to build something can stop its -timeout meanwhile.
	{file: "testing/testing.go", decl: "(*M).startAlarm", op: before, anchor: "return deadline",
		text: "simAlarm = m.timer; "},

	// What a goroutine, a timer and a bubble keep for their world.
	{file: "runtime/runtime2.go", decl: "g", op: addField, text: "sim simG"},
	// Libraries read a goroutine's id from the offset that it usually has, so simID takes that place. The
	// offsets of the other fields are known to the compiler.
	{file: "runtime/runtime2.go", decl: "g", op: before, anchor: "goid         uint64",
		text: "simID uint64; simDelta, simTests uintptr; simWorked bool; simComputed uint64; "},
	{file: "runtime/proc.go", decl: "newproc1", op: after, anchor: "newg.goid = pp.goidcache", text: "; newg.simID = simGoid(newg)"},
	{file: "runtime/proc.go", decl: "oneNewExtraM", op: after, anchor: "gp.goid = sched.goidgen.Add(1)", text: "; gp.simID = gp.goid"},
	{file: "runtime/proc.go", decl: "main", op: before, anchor: "doInit(m.inittasks)", text: "if m == &firstmoduledata { simKeep(m.inittasks) }; "},
	{file: "runtime/proc.go", decl: "doInit1", op: before, anchor: "if t.nfns == 0 {", text: "if t.nfns == 0 { t.state = 2; return }; "},
	{file: "runtime/time.go", decl: "timer", op: addField, text: "sim simTimer"},
	// A pollDesc has three timers, so it has outgrown its slot.
	{file: "runtime/netpoll.go", decl: "(*pollCache).alloc", from: 28, op: before, anchor: "tagAlign - ", text: "2*"},
	{file: "runtime/synctest.go", decl: "synctestBubble", op: addField, text: "sim simWorld"},

	// The scheduler: who becomes runnable joins the world's queue, who gives up its turn
	// has the world pick the next.
	{file: "runtime/proc.go", decl: "ready", op: atEntry, text: "if gp.bubble != nil && simReady(gp, traceskip) { return }"},
	{file: "runtime/proc.go", decl: "newproc1", op: after, anchor: "newg.bubble = callergp.bubble", text: "; if newg.bubble != nil || newg.sim.num != 0 { simInherit(newg, callergp) }"},
	{file: "runtime/proc.go", decl: "newproc1", op: after, anchor: "sched.ngsys.Add(1)", text: "; simDisinherit(newg)"},
	{file: "runtime/proc.go", decl: "newproc", op: before, anchor: "pp := getg().m.p.ptr()", text: "if simSpawned(newg) { return }; "},
	{file: "runtime/proc.go", decl: "newproc", op: atExit, text: "if simOn != 0 { simPoint() }"},
	{file: "runtime/proc.go", decl: "park_m", op: after, anchor: "bubble := gp.bubble", text: "; world := simPark(gp); if simWorldOf(gp) != nil { bubble = nil }"},
	{file: "runtime/proc.go", decl: "park_m", op: before, anchor: "schedule()", text: "if world != nil { simNext(world) }; "},
	{file: "runtime/proc.go", decl: "goschedImpl", op: after, anchor: "dropg()", text: "; if world := simWorldOf(gp); world != nil { simGosched(world, gp, preempted) }"},
	{file: "runtime/proc.go", decl: "goyield_m", op: after, anchor: "dropg()", text: "; if world := simWorldOf(gp); world != nil { gp.sim.givesWay(); simYield(world, gp) }"},
	{file: "runtime/proc.go", decl: "goschedguarded_m", op: replace, anchor: "goschedImpl(gp, false)", text: "goschedImpl(gp, simWorldOf(gp) != nil)"},
	{file: "runtime/mgcmark.go", decl: "gcAssistAlloc", op: after, anchor: "gp.bubble = nil", text: "; simHold(); defer simRelease()"},
	{file: "runtime/mgc.go", decl: "gcStart", op: after, anchor: "gp.bubble = nil", text: "; simHold(); defer simRelease()"},
	{file: "runtime/mgc.go", decl: "GC", op: atEntry, text: "defer simCollected(simCollecting()); simHold(); defer simRelease()"},
	{file: "runtime/proc.go", decl: "preemptPark", op: atEntry, text: "gp.sim.kept = true"},
	{file: "runtime/proc.go", decl: "goexit1", op: after, anchor: "racereleasemergeg(gp, gp.bubble.raceaddr())", text: "; if simWorldOf(gp) != nil { simRaceEnd(gp) }"},
	{file: "runtime/proc.go", decl: "gdestroy", op: atEntry, text: "if gp.bubble != nil { simDropPointers(gp) }"},
	{file: "runtime/proc.go", decl: "goexit0", op: atEntry, text: "world := simExit(gp)"},
	{file: "runtime/proc.go", decl: "goexit0", op: after, anchor: "gdestroy(gp)", text: "; if world != nil { simNext(world) }"},
	{file: "runtime/coro.go", decl: "coroswitch_m", op: after, anchor: "bubble := gp.bubble", text: "; world := simWorldOf(gp); if world != nil { bubble = nil; if exit { simCoroExit(world, gp) } }"},

	// The bubble's own counts of running goroutines are not kept in a world.
	{file: "runtime/proc.go", decl: "casgstatus", op: replace, anchor: "if gp.bubble != nil {", text: "if gp.bubble != nil && !gp.bubble.sim.on {"},
	{file: "runtime/proc.go", decl: "casgstatus", op: before, anchor: "if (oldval == _Grunning || oldval == _Gsyscall) &&", text: "if gp.bubble != nil && gp.bubble.sim.on { return }; "}, // scheduling latencies say nothing here
	{file: "runtime/synctest.go", decl: "(*synctestBubble).changegstatus", op: atEntry, text: "if bubble.sim.on { return }"},
	{file: "runtime/synctest.go", decl: "(*synctestBubble).incActive", op: atEntry, text: "if bubble.sim.on { return }"},
	{file: "runtime/synctest.go", decl: "(*synctestBubble).decActive", op: atEntry, text: "if bubble.sim.on { return }"},
	{file: "runtime/synctest.go", decl: "synctest_isInBubble", op: atEntry, text: "if simWorldOf(getg()) != nil { return false }"},
	{file: "runtime/synctest.go", decl: "synctestRun", op: atEntry, text: `if simWorldOf(getg()) != nil { panic(plainError("terrella: in a world, call synctest.Test in place of synctest.Run")) }`},
	{file: "runtime/synctest.go", decl: "synctestWait", op: atEntry, text: "if simWorldOf(getg()) != nil { simWaitBubble(); return }"},
	{file: "testing/synctest/synctest.go", decl: "Test", op: atEntry, text: "if runtime_simInWorld() { simTest(t, f); return }"},

	// Randomness comes from the world's seed.
	{file: "runtime/rand.go", decl: "rand", op: atEntry, text: "if simOn != 0 || !simMainBegun { if x, ok := simRand(); ok { return x ^ simSalt() } }"},
	{file: "runtime/rand.go", decl: "maps_rand", op: atEntry, text: "if simOn != 0 { return rand() ^ simSalt() }"},
	{file: "runtime/select.go", decl: "selectgo", op: before, anchor: "// lock all the channels involved in the select", text: "if simOn != 0 { simOrderTwins(scases, pollorder, lockorder) } "},
	{file: "runtime/select.go", decl: "selectgo", op: replace, anchor: "cheaprandn(uint32(norder + 1))", text: "simRandn(uint32(norder + 1))"},
	{file: "crypto/internal/sysrand/rand.go", decl: "Read", op: atEntry, text: "if runtime_simFill(b) { return }"},
	{file: "runtime/debug.go", decl: "GOMAXPROCS", op: atEntry, text: "if s := simSettingsNow(); s != nil { return int(s.procs.set(simProcs, int64(n), n > 0)) }"},
	{file: "runtime/debug.go", decl: "NumCPU", op: atEntry, text: "if simWorldOf(getg()) != nil { return simProcs }"},
	{file: "runtime/debug.go", decl: "NumGoroutine", op: atEntry, text: "if w := simWorldOf(getg()); w != nil { simPointLoad(nil); return w.visible() }"},
	{file: "runtime/proc.go", decl: "main", op: before, anchor: "fn := main_main", text: "simMainBegun = true; simBegun(); "},
	{file: "internal/runtime/maps/runtime_alg.go", decl: "AlgInit", op: atEntry, text: "for i := range hashkey { hashkey[i] = simHashKey(i) }; return"},
	{file: "internal/runtime/maps/map.go", decl: "NewEmptyMap", op: replace, anchor: "uintptr(rand())", text: "simSeed()"},
	{file: "internal/runtime/maps/map.go", decl: "NewMap", to: 27, op: replace, anchor: "uintptr(rand())",
		text: "simSeed()"},
	{file: "internal/runtime/maps/map.go", decl: "newMap", from: 28, op: replace, anchor: "uintptr(rand())",
		text: "simSeed()"},
	{file: "internal/runtime/maps/map.go", decl: "(*Map).Delete", op: replace, anchor: "uintptr(rand())", text: "simSeed()"},
	{file: "internal/runtime/maps/map.go", decl: "(*Map).Clear", op: replace, anchor: "uintptr(rand())", text: "simSeed()"},

	// Maps keyed by addresses are walked in an order that does not depend on them.
	{file: "internal/runtime/maps/table.go", decl: "(*Iter).Init", op: atEntry, text: "if simOn != 0 && simInit(it, typ, m) { return }"},
	{file: "internal/runtime/maps/table.go", decl: "(*Iter).Next", op: atEntry, text: "if it.dirIdx == simSorted { it.simNext(); return }"},
	{file: "internal/runtime/maps/runtime.go", decl: "runtime_mapassign", op: atEntry, text: "simNumberKey(typ.Key, key)"},
	{file: "internal/runtime/maps/runtime_fast64.go", decl: "runtime_mapassign_fast64ptr", op: atEntry, text: "simNumber(key)"},
	{file: "internal/runtime/maps/runtime_fast32.go", decl: "runtime_mapassign_fast32ptr", op: atEntry, text: "simNumber(key)"},
	{file: "runtime/mheap.go", decl: "mspan", op: addField, text: "sim, simIDs *simTable"},
	{file: "runtime/mgcsweep.go", decl: "(*sweepLocked).sweep", op: before, anchor: "s.allocBits = s.gcmarkBits", text: "simSweep(s, s.sim); simSweep(s, s.simIDs); "},
	{file: "runtime/mheap.go", decl: "(*mheap).freeSpanLocked", op: atEntry, text: "simTableFreed(&s.sim); simTableFreed(&s.simIDs)"},

	// Time is the world's, and timers belong to the node that set them.
	{file: "runtime/sema.go", decl: "internal_sync_nanotime", op: atEntry, text: "if gp := getg(); simWorldOf(gp) != nil { return gp.bubble.now }"},
	{file: "runtime/proc.go", decl: "internal_sync_runtime_canSpin", op: atEntry, text: "if simWorldOf(getg()) != nil { return false }"},
	{file: "runtime/time.go", decl: "(*timer).maybeAdd", op: replace, anchor: "cheaprand()", text: "simTimerOrder(t)"},
	{file: "runtime/time.go", decl: "(*timers).cleanHead", op: replace, anchor: "if gp.preemptStop {", text: "if gp.preemptStop && simWorldOf(gp) == nil {"}, // else the collector would decide which timers are in the heap
	{file: "runtime/time.go", decl: "(*timer).modify", op: atEntry, text: "if t.isFake { when = simArm(t, when, period) }"},
	{file: "runtime/time.go", decl: "(*timer).modify", op: replace, anchor: "wakeNetPoller(when)", text: "simWakeNetPoller(t, when)"},
	{file: "runtime/time.go", decl: "(*timer).maybeAdd", op: replace, anchor: "wakeNetPoller(when)", text: "simWakeNetPoller(t, when)"},
	{file: "runtime/time.go", decl: "(*timer).unlockAndRun", op: before, anchor: "if t.state&(timerModified|timerZombie) != 0 {", text: "sim := t.sim; dead := simTimerDead(t, bubble); if dead { t.period = 0 }; "},
	{file: "runtime/time.go", decl: "(*timer).unlockAndRun", op: before, anchor: "f(arg, seq, delay)", text: "if dead { f = func(any, uintptr, int64) {} }; if bubble != nil && bubble.sim.on { simFire(&bubble.sim, sim) }; "},
	{file: "runtime/time.go", decl: "(*timer).unlockAndRun", op: after, anchor: "f(arg, seq, delay)", text: "; if bubble != nil && bubble.sim.on { simFired() }"},

	{file: "runtime/time.go", decl: "stopTimer", op: atEntry, text: `if t.isFake && t.sim.bubble != nil && t.sim.bubble != getg().bubble { if simOver(t.sim.bubble) { return false }; simForeign("Stop of", "timer") }; if simOn != 0 { simPointOfTimer(&t.timer) }`},
	{file: "runtime/time.go", decl: "resetTimer", op: atEntry, text: `if t.isFake && t.sim.bubble != nil && t.sim.bubble != getg().bubble { simForeign("Reset of", "timer") }; if simOn != 0 { simPointOfTimer(&t.timer) }`},

	// Package time follows the clock of the node whose goroutine asks.
	{file: "runtime/time.go", decl: "time_runtimeNow", op: atEntry, text: "if gp := getg(); gp.bubble != nil { return simNow(gp) }"},
	{file: "runtime/time.go", decl: "time_runtimeNano", op: replace, anchor: "return gp.bubble.now", text: "return simNano(gp)"},
	{file: "runtime/time.go", decl: "timeSleep", op: replace, anchor: "now = bubble.now", text: "now = simNano(gp)"},
	{file: "runtime/time.go", decl: "(*timer).unlockAndRun", op: replace, anchor: "delay := now - t.when", text: "delay := simLate(t, now)"},
	{file: "runtime/time.go", decl: "(*timer).unlockAndRun", op: replace, anchor: "next = t.when + t.period*(1+delay/t.period)", text: "next = simTick(t, now, delay)"},
	{file: "runtime/time.go", decl: "(*timer).maybeRunChan", op: replace, anchor: "now = getg().bubble.now", text: "now = simPolled(t, getg().bubble)"},
	{file: "runtime/time.go", decl: "(*timer).maybeAdd", op: after, anchor: `t.trace("maybeAdd")`, text: "; if t.isFake { simRefresh(t, getg().bubble) }"},
	{file: "time/time.go", decl: "Since", op: replace, anchor: "Now().Sub(t)", text: "simSince(t)"},
	{file: "time/time.go", decl: "Now", op: replace, anchor: "mono -= startNano", text: "if mono < 0 { mono = ^mono } else { mono -= startNano }"},

	// A goroutine starts with the stack that it will need.
	{file: "runtime/proc.go", decl: "newproc1", op: before, anchor: "totalSize := uintptr(",
		text: "if simWorldOf(callergp) != nil { simFitStack(newg, fn.fn) }; "},

	// Scheduling points.
	{file: "runtime/chan.go", decl: "chansend", op: atEntry, text: "if simOn != 0 { simPointAt(unsafe.Pointer(c), simChange) }"},
	{file: "runtime/chan.go", decl: "chanrecv", op: atEntry, text: "if simOn != 0 { simPointAt(unsafe.Pointer(c), simChange) }"},
	{file: "runtime/chan.go", decl: "closechan", op: atEntry, text: "if simOn != 0 { simPointAt(unsafe.Pointer(c), simChange) }"},
	{file: "runtime/chan.go", decl: "closechan", op: atExit, text: "if simOn != 0 { simPoint() }"}, // what should have been written before is written now
	{file: "runtime/chan.go", decl: "chanlen", op: atEntry, text: "if simOn != 0 { simPointLoad(unsafe.Pointer(c)) }"},
	{file: "runtime/select.go", decl: "selectgo", op: atEntry, text: "if simOn != 0 { simPointAt(unsafe.Pointer(cas0), simAny); simSelects(cas0, nsends+nrecvs) }"},
	{file: "runtime/select.go", decl: "selectgo", op: after, anchor: "pollorder = pollorder[:norder]", text: "; if simOn != 0 { simChoose(scases, pollorder, nsends) }"},
	{file: "runtime/sema.go", decl: "notifyListAdd", op: atEntry, text: "if simOn != 0 { simPointAt(unsafe.Pointer(l), simChange) }"},
	{file: "runtime/sema.go", decl: "notifyListNotifyAll", op: atEntry, text: "if simOn != 0 { simPointAt(unsafe.Pointer(l), simChange) }"},
	{file: "runtime/sema.go", decl: "notifyListNotifyOne", op: atEntry, text: "if simOn != 0 { simPointAt(unsafe.Pointer(l), simChange) }"},
	{file: "internal/sync/mutex.go", decl: "(*Mutex).Lock", op: atEntry, text: "if race.Enabled { runtime_simLock(unsafe.Pointer(m)) }"},
	{file: "internal/sync/mutex.go", decl: "(*Mutex).Lock", op: replace, anchor: "if atomic", text: "if !simSlow() && atomic"},
	{file: "internal/sync/mutex.go", decl: "(*Mutex).Lock", op: replace, anchor: "m.lockSlow()", text: "m.simLock()"},
	{file: "internal/sync/mutex.go", decl: "(*Mutex).Lock", op: before, anchor: "return", text: "if race.Enabled && runtime_simTries != 0 { runtime_simTaken(unsafe.Pointer(m)) }; "},
	{file: "internal/sync/mutex.go", decl: "(*Mutex).TryLock", op: atEntry, text: "if runtime_simOn != 0 { runtime_simTry(unsafe.Pointer(m)) }"},
	{file: "internal/sync/mutex.go", decl: "(*Mutex).TryLock", op: before, anchor: "return true", text: "if runtime_simOn != 0 { runtime_simTried(unsafe.Pointer(m)) }; "},
	{file: "internal/sync/mutex.go", decl: "(*Mutex).Unlock", op: replace, anchor: "if new != 0 {", text: "if new != 0 || runtime_simOn != 0 {"},
	{file: "internal/sync/mutex.go", decl: "(*Mutex).Unlock", op: replace, anchor: "m.unlockSlow(new)", text: "m.simUnlock(new)"},
	{file: "internal/sync/mutex.go", decl: "(*Mutex).unlockSlow", op: before, anchor: "runtime_Semrelease(&m.sema, true, 2)", text: "runtime_simHandOver(unsafe.Pointer(m)); "},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).RLock", op: atEntry, text: "if race.Enabled { runtime_simRLock(unsafe.Pointer(rw)) }"},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).RLock", op: replace, anchor: "if rw.readerCount.Add(1) < 0 {", text: "if slow := simSlow(); slow || rw.readerCount.Add(1) < 0 {"},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).RLock", op: replace, anchor: "runtime_SemacquireRWMutexR(&rw.readerSem, false, 0)", text: "rw.simRLock(slow)"},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).RUnlock", op: replace, anchor: "r < 0 {", text: "r < 0 || simSlow() {"},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).RUnlock", op: replace, anchor: "rw.rUnlockSlow(r)", text: "rw.simRUnlock(r)"},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).RUnlock", op: atExit, text: "if race.Enabled { runtime_simRUnlock(unsafe.Pointer(rw)) }"},
	// The scheduling point that follows decides whether the writer runs at once.
	{file: "sync/rwmutex.go", decl: "(*RWMutex).rUnlockSlow", from: 28, op: replace, anchor: "writerSem, true",
		text: "writerSem, runtime_simOn == 0"},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).TryRLock", op: atEntry, text: "if runtime_simOn != 0 { runtime_simTryR(unsafe.Pointer(rw)) }"},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).RLock", op: atExit, text: "if race.Enabled && runtime_simTries != 0 { runtime_simTaken(unsafe.Pointer(rw)) }"},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).TryRLock", op: before, anchor: "return true", text: "if runtime_simOn != 0 { runtime_simTriedR(unsafe.Pointer(rw)) }; "},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).Lock", op: after, anchor: "rw.w.Lock()", text: "; if runtime_simOn != 0 { runtime_simWriter(unsafe.Pointer(rw), true) }"},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).Lock", op: atExit, text: "if runtime_simOn != 0 { runtime_simWriter(unsafe.Pointer(rw), false) }; if runtime_simTries != 0 { runtime_simTaken(unsafe.Pointer(rw)) }"},
	{file: "sync/rwmutex.go", decl: "(*RWMutex).TryLock", op: before, anchor: "return true", text: "if runtime_simOn != 0 { runtime_simWriter(unsafe.Pointer(rw), false); runtime_simTaken(unsafe.Pointer(rw)) }; "},
	{file: "sync/rwmutex.go", decl: "(*rlocker).Lock", op: after, anchor: "RLock()", text: "; if runtime_simOn != 0 { runtime_simLockedFor() }"},
	{file: "sync/waitgroup.go", decl: "(*WaitGroup).Add", op: atEntry, text: "if runtime_simOn != 0 { runtime_simAdd(&wg.sim, delta) }"},
	{file: "sync/waitgroup.go", decl: "(*WaitGroup).Add", op: atExit, text: "if runtime_simOn != 0 { runtime_simPoint() }"},
	{file: "sync/waitgroup.go", decl: "(*WaitGroup).Wait", op: atEntry, text: "if runtime_simOn != 0 { runtime_simWait(&wg.sim, unsafe.Pointer(&wg.state)) }"},
	{file: "sync/counter.go", decl: "Counter", from: 28, op: addField, text: "sim simCounter"},
	{file: "sync/counter.go", decl: "(*Counter).Add", from: 28, op: atEntry, text: "if c.simAdd(delta) { return }"},
	{file: "sync/counter.go", decl: "(*Counter).Value", from: 28, op: after, anchor: "var sum T",
		text: " = c.simValue()"},
	{file: "sync/once.go", decl: "(*Once).Do", op: replace, anchor: "if !o.done.Load() {", text: "if runtime_simOn != 0 || !o.done.Load() {"},
	{file: "sync/once.go", decl: "(*Once).doSlow", op: atEntry, text: "if o.simPoint() { return }"},
	{file: "sync/once.go", decl: "(*Once).doSlow", op: replace, anchor: "o.m.Lock()", text: "o.simLock()"},
	{file: "sync/once.go", decl: "(*Once).doSlow", op: replace, anchor: "o.m.Unlock()", text: "o.simUnlock()"},

	// Each read and write reaches the race detector through this function. See simRaceHide.
	{file: "runtime/race_amd64.s", decl: "racecalladdr<>", op: before, anchor: "MOVQ\tg_racectx(R14)",
		text: "CMPB (g_sim+simG_unwatched)(R14), $0; JNE ret; "},
	{file: "runtime/race_arm64.s", decl: "racecalladdr<>", op: before, anchor: "MOVD\tg_racectx(g)",
		text: "MOVBU (g_sim+simG_unwatched)(g), R10; CBNZ R10, ret; "},

	// What goes through a channel is progress.
	{file: "runtime/chan.go", decl: "send", op: atEntry, text: "simWorks()"},
	{file: "runtime/chan.go", decl: "recv", op: atEntry, text: "simWorks()"},
	{file: "runtime/chan.go", decl: "chansend", op: after, anchor: "c.qcount++", text: "; simWorks()"},
	{file: "runtime/chan.go", decl: "chanrecv", op: after, anchor: "c.qcount--", text: "; simWorks()"},
	{file: "runtime/select.go", decl: "selectgo", op: after, anchor: "c.qcount++", text: "; simWorks()"},
	{file: "runtime/select.go", decl: "selectgo", op: after, anchor: "c.qcount--", text: "; simWorks()"},

	// What happens once in the life of the test binary must not show in a world's schedule.
	{file: "sync/once.go", decl: "Once", op: addField, text: "sim uint32"},
	{file: "sync/once.go", decl: "(*Once).doSlow", op: before, anchor: "defer o.done.Store(true)", text: "if o.simShared() { defer runtime_simOnceEnd(o.simBegin()) }; "},
	{file: "sync/oncefunc.go", decl: "OnceFunc", op: before, anchor: "return func()", text: "d.once.sim = runtime_simOnceHome(); "},
	{file: "sync/oncefunc.go", decl: "OnceValue", op: before, anchor: "return func()", text: "d.once.sim = runtime_simOnceHome(); "},
	{file: "sync/oncefunc.go", decl: "OnceValues", op: before, anchor: "return func()", text: "d.once.sim = runtime_simOnceHome(); "},
	{file: "runtime/mcleanup.go", decl: "(*cleanupQueue).createGs", op: atEntry, text: "simHold(); defer simRelease()"},
	{file: "internal/godebug/godebug.go", decl: "(*Setting).Value", op: atEntry, text: "runtime_simHold(); defer runtime_simRelease()"},
	{file: "encoding/json/encode.go", decl: "typeEncoder", op: atEntry, text: "defer runtime_simMarked(runtime_simUnmarked(0))"},
	{file: "encoding/json/encode.go", decl: "typeFields", op: atEntry, text: "defer runtime_simMarked(runtime_simUnmarked(0))"},
	{file: "encoding/json/v2/errors.go", decl: "(*SemanticError).Error", op: replace, anchor: "errorModalVerb()",
		text: `"cannot"`}, // each process draws one of two wordings
	{file: "encoding/gob/type.go", decl: "buildTypeInfo", op: atEntry, text: "defer runtime_simMarked(runtime_simUnmarked(0))"},
	{file: "encoding/gob/encode.go", decl: "buildEncEngine", to: 27, op: atEntry,
		text: "defer runtime_simMarked(runtime_simUnmarked(0))"},
	{file: "encoding/gob/encode.go", decl: "getEncEngineOuter", from: 28, op: before, anchor: "encLock.Lock()",
		text: "defer runtime_simMarked(runtime_simUnmarked(0)); "},
	{file: "encoding/gob/type.go", decl: "RegisterName", op: atExit, text: "simRegistered(name, value)"},
	{file: "encoding/gob/encode.go", decl: "(*Encoder).encodeInterface", op: replace, anchor: "concreteTypeToName.Load(", text: "simLookUp(&concreteTypeToName, "},
	{file: "encoding/gob/decode.go", decl: "(*Decoder).decodeInterface", op: replace, anchor: "nameToConcreteType.Load(", text: "simLookUp(&nameToConcreteType, "},
	{file: "encoding/gob/type.go", decl: "registerBasics", op: atExit, text: "simInherit()"},
	{file: "crypto/tls/conn.go", decl: "(*Conn).writeRecordLocked", op: atEntry,
		text: "if simPlain != nil && typ == recordTypeApplicationData { simPlain(c.conn, true, data) }"},
	{file: "crypto/tls/conn.go", decl: "(*Conn).readRecordOrCCS", op: before, anchor: "c.input.Reset(data)",
		text: "if simPlain != nil { simPlain(c.conn, false, data) }; "},
	{file: "crypto/tls/cache.go", decl: "(*weakCertCache).newCert", op: atEntry, text: "defer runtime_simMarked(runtime_simUnmarked(0))"},
	{file: "regexp/regexp.go", decl: "Compile", op: replace, anchor: "compile(expr", text: "simCompile(expr"},
	{file: "regexp/regexp.go", decl: "CompilePOSIX", op: replace, anchor: "compile(expr", text: "simCompile(expr"},
	{file: "reflect/type.go", decl: "FuncOf", op: atEntry, text: "defer runtime_simMarked(runtime_simUnmarked(0))"},
	{file: "reflect/type.go", decl: "StructOf", op: atEntry, text: "defer runtime_simMarked(runtime_simUnmarked(0))"},
	{file: "unique/canonmap.go", decl: "(*canonMap).LoadOrStore", op: atEntry, text: "runtime_simHold(); defer runtime_simRelease()"},
	{file: "unique/canonmap.go", decl: "newCanonMap", op: replace, anchor: "uintptr(runtime_rand())", text: "uintptr(0x9e3779b9)"},
	{file: "internal/testlog/log.go", decl: "Getenv", op: atEntry, text: "runtime_simHold(); defer runtime_simRelease()"},
	{file: "internal/testlog/log.go", decl: "Open", op: atEntry, text: "runtime_simHold(); defer runtime_simRelease()"},
	{file: "internal/testlog/log.go", decl: "Stat", op: atEntry, text: "runtime_simHold(); defer runtime_simRelease()"},
	{file: "internal/sync/hashtriemap.go", decl: "indirect", op: replace, anchor: "mu       Mutex", text: "mu       simQuietMutex"},
	{file: "internal/sync/hashtriemap.go", decl: "HashTrieMap", op: replace, anchor: "initMu   Mutex", text: "initMu   simQuietMutex"},
	{file: "internal/sync/hashtriemap.go", decl: "(*HashTrieMap).Range", op: atEntry, text: "if simRange(ht, yield) { return }"},
	{file: "internal/sync/hashtriemap.go", decl: "newEntryNode", op: atEntry, text: "simSeen(&key)"},
	{file: "internal/sync/hashtriemap.go", decl: "(*HashTrieMap).initSlow", op: replace, anchor: "uintptr(runtime_rand())", text: "runtime_simRealRand()"},
	{file: "sync/pool.go", decl: "(*Pool).Put", op: before, anchor: "if race.Enabled {\n\t\tif runtime_randn(4)", text: "if runtime_simOn != 0 { if world := runtime_simPools(); world != nil { runtime_simPointOfPool(unsafe.Pointer(p)); p.simPut(world, x); return } }; "},
	{file: "sync/pool.go", decl: "(*Pool).Get", op: atEntry, text: "if runtime_simOn != 0 { if world := runtime_simPools(); world != nil { runtime_simPointOfPool(unsafe.Pointer(p)); return p.simGet(world) } }"},

	// Clear words where a world's things are used from outside of it.
	{file: "runtime/chan.go", decl: "chansend", op: after, anchor: "if c.bubble != nil && getg().bubble != c.bubble {", text: ` if c.bubble.sim.on { simForeign("send on", "channel") }`},
	{file: "runtime/chan.go", decl: "chanrecv", op: after, anchor: "if c.bubble != nil && getg().bubble != c.bubble {", text: ` if c.bubble.sim.on { simForeign("receive from", "channel") }`},
	{file: "runtime/chan.go", decl: "closechan", op: replace, anchor: "if c.bubble != nil && getg().bubble != c.bubble {", text: `if c.bubble != nil && getg().bubble != c.bubble && !simOver(c.bubble) { if c.bubble.sim.on { simForeign("close of", "channel") }`},
	{file: "runtime/select.go", decl: "selectgo", op: after, anchor: "if getg().bubble != cas.c.bubble {", text: ` if cas.c.bubble.sim.on { simForeign("select on", "channel") }`},
	{file: "runtime/panic.go", decl: "dopanic_m", op: atEntry, text: "simNote(gp)"},

	// Programs see the collector only when they call it.
	{file: "runtime/mfinal.go", decl: "SetFinalizer", op: atEntry, text: "if finalizer != nil && simFate() == simDropped { return }"},
	{file: "runtime/mfinal.go", decl: "SetFinalizer", op: before, anchor: "createfing()", text: "f.data = simFinalizer(e.data, f.data); "},
	{file: "runtime/mfinal.go", decl: "queuefinalizer", op: atEntry, text: "if simHoldBack(p, fn, nret, fint, ot) { return }"},
	{file: "runtime/mcleanup.go", decl: "AddCleanup", op: atEntry, text: "var sim *simCleanup; switch simFate() { case simDropped: return Cleanup{}; case simTakenUp: sim, cleanup = simBind(cleanup, arg) }"},
	{file: "runtime/mcleanup.go", decl: "AddCleanup", op: before, anchor: "return Cleanup{\n", text: "if sim != nil { sim.added(usptr, id) }; "},
	{file: "runtime/mcleanup.go", decl: "(Cleanup).Stop", op: atEntry, text: "simStopCleanup(c.id)"},
	{file: "runtime/traceback.go", decl: "isSystemGoroutine", op: atEntry, text: "if gp.startpc == simCleanupsEntry { return false }"},
	{file: "runtime/mheap.go", decl: "internal_weak_runtime_registerWeakPointer", op: atEntry, text: "simPin(p)"},

	// A panic that nobody recovers from, and a fatal error, are the world's to report.
	{file: "runtime/panic.go", decl: "gopanic", op: before, anchor: "preprintpanics(&p)\n", text: "simPanicked(p.arg); "},
	{file: "runtime/panic.go", decl: "(*_panic).nextDefer", op: before, anchor: "mcall(recovery)",
		text: "simRecovered(p); "},
	{file: "fmt/print.go", decl: "(*pp).catchPanic", op: before, anchor: "oldFlags :=", text: "simPrintsPanic(); "},
	{file: "runtime/panic.go", decl: "fatal", op: atEntry, text: "simFatal(s)"},
	{file: "runtime/panic.go", decl: "throw", op: atEntry, text: "if simCanFail() { simFatal(s) }"},
	{file: "runtime/signal_unix.go", decl: "sigpanic", op: before, anchor: "switch gp.sig {", text: "simFault(gp); "},
	{file: "runtime/signal_unix.go", decl: "sighandler", op: before, anchor: "if isAbortPC(c.sigpc()) {", text: "if simTraps(sig, gp) { flags |= _SigPanic }; "},
	{file: "runtime/proc.go", decl: "newproc", op: atEntry, text: `if fn == nil { simFatal("go of nil func value") }`},
	{file: "runtime/mfinal.go", decl: "SetFinalizer", op: atEntry, text: "simTwice := false"},
	{file: "runtime/mfinal.go", decl: "SetFinalizer", op: replace, anchor: `throw("runtime.SetFinalizer: finalizer already set")`, text: "simTwice = true"},
	{file: "runtime/mfinal.go", decl: "SetFinalizer", op: atExit, text: `if simTwice { throw("runtime.SetFinalizer: finalizer already set") }`},
	// A node has no threads to tell apart. A real one would be lost each time that its goroutine is killed.
	{file: "runtime/proc.go", decl: "LockOSThread", op: atEntry, text: "if getg().sim.hosted { return }"},
	{file: "runtime/malloc.go", decl: "mallocgcLarge", op: atEntry, text: "simAllocates(size)"},
	{file: "runtime/map.go", decl: "makemap", op: atEntry, text: "if hint > 1<<16 { simMakesMap(hint, t.GroupSize) }"},
	{file: "runtime/stack.go", decl: "newstack", op: replace, anchor: "newsize > maxstacksize || newsize > maxstackceiling",
		text: "!simGrows(gp, newsize) && (newsize > maxstacksize || newsize > maxstackceiling)"},

	// What was made outside of a world stays there, and may be served from there.
	{file: "runtime/time.go", decl: "(*timer).maybeRunChan", op: atEntry, text: "simAsk(c)"},
	{file: "sync/waitgroup.go", decl: "WaitGroup", op: addField, text: "sim uint32"},
	{file: "runtime/sema.go", decl: "notifyListNotifyAll", op: replace, anchor: ".g.bubble != nil &&",
		text: ".g.simInPlainBubble() &&"},
	{file: "runtime/sema.go", decl: "notifyListNotifyOne", op: replace, anchor: ".g.bubble != nil &&",
		text: ".g.simInPlainBubble() &&"},
	{file: "sync/cond.go", decl: "Cond", op: addField, text: "sim uint32"},
	{file: "sync/cond.go", decl: "NewCond", op: replace, anchor: "&Cond{L: l}", text: "&Cond{L: l, sim: runtime_simOutside()}"},
	{file: "sync/cond.go", decl: "(*Cond).Wait", op: before, anchor: "runtime_notifyListWait(&c.notify, t)", text: "runtime_simCond(c.sim); "},
	{file: "sync/cond.go", decl: "(*Cond).Wait", op: after, anchor: "runtime_notifyListWait(&c.notify, t)", text: "; runtime_simCond(0)"},
	{file: "context/context.go", decl: "cancelCtx", op: addField, text: "sim uint64"},
	{file: "context/context.go", decl: "afterFuncCtx", op: addField, text: "simGroup uint32"},
	{file: "context/context.go", decl: "AfterFunc", op: before, anchor: "a.cancelCtx.propagateCancel(ctx, a)", text: "a.simGroup = runtime_simGroup(); "},
	{file: "context/context.go", decl: "(*afterFuncCtx).cancel", op: replace, anchor: "go a.f()", text: "if !runtime_simStart(a.simGroup, a.f) { go a.f() }"},
	{file: "context/context.go", decl: "(*cancelCtx).propagateCancel", op: atEntry, text: "c.sim = simHome()"},
	{file: "context/context.go", decl: "(*cancelCtx).Done", op: before, anchor: "c.mu.Lock()", text: "if c.sim != simHome() { return c.simDone() }; "},
	{file: "context/context.go", decl: "(*cancelCtx).Err", op: atEntry, text: "c.simLook()"},
	{file: "context/context.go", decl: "(*cancelCtx).Done", op: atEntry, text: "c.simMeet(false)"},
	{file: "context/context.go", decl: "(*cancelCtx).cancel", op: before, anchor: "c.err.Store(err)", text: "c.simMeet(true); "},
	{file: "context/context.go", decl: "parentCancelCtx", op: before, anchor: "return p, true", text: "if p.sim != simHome() { return nil, false }; "},

	// Stacks and statistics of a world hold nothing of outside, no addresses and no real time. Its
	// profiles and traces are empty.
	{file: "runtime/mprof.go", decl: "Stack", op: replace, anchor: "tracebackothers(gp)", text: "if !simTraceOthers(gp) { tracebackothers(gp) }"},
	{file: "runtime/mprof.go", decl: "goroutineProfileWithLabels", op: atEntry, text: "if w := simWorldOf(getg()); w != nil { return w.profile(p, labels) }"},
	{file: "runtime/traceback.go", decl: "printArgs", op: before, anchor: "liveInfo := funcdata(f, abi.FUNCDATA_ArgLiveInfo)", text: `if simHidesArgs(p[0]) { return }; `},
	{file: "runtime/traceback.go", decl: "goroutineheader", op: after, anchor: "status = gp.waitreason.String()", text: "; status = simReason(gp, status)"},
	{file: "runtime/traceback.go", decl: "goroutineheader", op: replace, anchor: "if isScan {", text: "if isScan && simWorldOf(gp) == nil {"},
	{file: "runtime/traceback.go", decl: "goroutineheader", op: replace, anchor: "bubble := gp.bubble; bubble != nil &&", text: "bubble := gp.bubble; bubble != nil && !bubble.sim.on &&"},
	{file: "runtime/traceback.go", decl: "goroutineheader", op: replace, anchor: "if waitfor >= 1 {", text: "if waitfor >= 1 && simWorldOf(gp) == nil {"},
	{file: "runtime/mstats.go", decl: "ReadMemStats", op: atEntry, text: "if simWorldOf(getg()) != nil { *m = simMemStats; return }"},
	{file: "runtime/mstats.go", decl: "readGCStats", op: atEntry, text: "if simWorldOf(getg()) != nil { *pauses = append((*pauses)[:0], 0, 0, 0); return }"},
	{file: "runtime/mgcpacer.go", decl: "setGCPercent", op: atEntry, text: "if s := simSettingsNow(); s != nil { return int32(s.gcPercent.set(100, int64(in), true)) }"},
	{file: "runtime/mgcpacer.go", decl: "setMemoryLimit", op: atEntry, text: "if s := simSettingsNow(); s != nil { return s.memoryLimit.set(1<<63-1, in, in >= 0) }"},
	{file: "runtime/rdebug.go", decl: "setMaxStack", op: atEntry, text: "if s := simSettingsNow(); s != nil { return int(s.maxStack.set(int64(maxstacksize), int64(in), true)) }"},
	{file: "runtime/proc.go", decl: "setMaxThreads", op: atEntry, text: "if s := simSettingsNow(); s != nil { return int(s.maxThreads.set(10000, int64(in), true)) }"},
	{file: "runtime/runtime.go", decl: "setCrashFD", op: atEntry, text: "if s := simSettingsNow(); s != nil { return uintptr(s.crashFile.set(-1, int64(fd), true)) }"},
	{file: "runtime/runtime1.go", decl: "setTraceback", op: atEntry, text: "if simWorldOf(getg()) != nil { return }"},
	{file: "runtime/mprof.go", decl: "SetBlockProfileRate", op: atEntry, text: "if simWorldOf(getg()) != nil { return }"},
	{file: "runtime/mprof.go", decl: "SetMutexProfileFraction", op: atEntry, text: "if s := simSettingsNow(); s != nil { return int(s.mutexFraction.set(0, int64(rate), rate >= 0)) }"},
	{file: "runtime/mprof.go", decl: "memProfileInternal", op: atEntry, text: "if simWorldOf(getg()) != nil { return 0, true }"},
	{file: "runtime/mprof.go", decl: "blockProfileInternal", op: atEntry, text: "if simWorldOf(getg()) != nil { return 0, true }"},
	{file: "runtime/mprof.go", decl: "mutexProfileInternal", op: atEntry, text: "if simWorldOf(getg()) != nil { return 0, true }"},
	{file: "runtime/mprof.go", decl: "threadCreateProfileInternal", op: atEntry, text: "if simWorldOf(getg()) != nil { return 0, true }"},
	{file: "runtime/mprof.go", decl: "goroutineLeakProfileWithLabels", op: atEntry, text: "if simWorldOf(getg()) != nil { return 0, true }"},
	{file: "runtime/mgc.go", decl: "goroutineLeakGC", op: atEntry, text: "if simWorldOf(getg()) != nil { return }"},
	{file: "runtime/cpuprof.go", decl: "SetCPUProfileRate", op: atEntry, text: "if simWorldOf(getg()) != nil { return }"},
	{file: "runtime/cpuprof.go", decl: "runtime_pprof_readProfile", op: atEntry, text: "if simWorldOf(getg()) != nil { return simNoSamples() }"},
	{file: "runtime/heapdump.go", decl: "runtime_debug_WriteHeapDump", op: atEntry, text: "if simWorldOf(getg()) != nil { return }"},
	{file: "runtime/trace.go", decl: "traceAdvance", op: atEntry, text: "if simWorldOf(getg()) != nil { return }"},
	{file: "runtime/trace/subscribe.go", decl: "(*traceMultiplexer).subscribeFlightRecorder", op: atEntry, text: "if runtime_simInWorld() { return nil }"},
	{file: "runtime/trace/subscribe.go", decl: "(*traceMultiplexer).unsubscribeFlightRecorder", op: atEntry, text: "if runtime_simInWorld() { return nil }"},
	{file: "runtime/trace/subscribe.go", decl: "(*traceMultiplexer).subscribeTraceStartWriter", op: atEntry, text: "if runtime_simInWorld() { return nil }"},
	{file: "runtime/trace/subscribe.go", decl: "(*traceMultiplexer).unsubscribeTraceStartWriter", op: atEntry, text: "if runtime_simInWorld() { return }"},
	{file: "runtime/metrics.go", decl: "readMetricsLocked", op: after, anchor: "data.compute(&agg, &sample.value)", text: "; if simWorldOf(getg()) != nil { sample.value.simStill() }"},

	// Goroutines are called in stack dumps by their number in the world.
	{file: "runtime/traceback.go", decl: "goroutineheader", op: replace, anchor: `print("goroutine ", gp.goid)`, text: `print("goroutine ", simGoid(gp))`},
	{file: "runtime/traceback.go", decl: "goroutineheader", op: replace, anchor: "bubble := gp.bubble; bubble != nil {", text: "bubble := gp.bubble; bubble != nil && !bubble.sim.on {"},
	{file: "runtime/proc.go", decl: "newproc1", op: replace, anchor: "newg.parentGoid = callergp.goid", text: "newg.parentGoid = simGoid(callergp)"},
}, mapPoints(), tinyEdits(), systemEdits(), testingEdits(), originEdits(), journalEdits())

// tinyEdits keep the small objects of a world from sharing their memory. Otherwise it would depend
// on its neighbours whether an object is collected.
func tinyEdits() (edits []edit) {
	for _, e := range []edit{
		{file: "runtime/malloc.go", decl: "mallocgcTiny"},
		{file: "runtime/malloc_generated.go", decl: "mallocgcTinySC2"},
		{file: "runtime/malloc_generated.go", decl: "mallocgcTinySlowPath"},
	} {
		e.op, e.text = after, " && getg().bubble == nil"
		for _, e.anchor = range []string{"c.tiny != 0", "c.tiny == 0)"} {
			edits = append(edits, e)
		}
	}
	return edits
}
