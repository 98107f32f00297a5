//go:build ignore

package runtime

import "unsafe"

// A simOffer is a function, or a value, of the patched standard library that packages outside of it
// use. They can't name it: a program that does would not link on any other toolchain.
type simOffer struct {
	name  string
	value any
}

// simOffers holds all offers. Packages above this one add theirs by simAddOffer.
var simOffers = []simOffer{
	{"version", simVersion},

	{"runtime.simNew", simNew},
	{"runtime.simRun", simRun},
	{"runtime.simEnd", simEnd},
	{"runtime.simStop", simStop},
	{"runtime.simValue", simValue},
	{"runtime.simCurrent", simCurrent},
	{"runtime.simStatus", simStatus},
	{"runtime.simSetSalt", simSetSalt},
	{"runtime.simWaitIdle", simWaitIdle},
	{"runtime.simUnmarked", simUnmarked},
	{"runtime.simMarked", simMarked},
	{"runtime.simBeginAside", simBeginAside},
	{"runtime.simEndAside", simEndAside},
	{"runtime.simGoOutside", simGoOutside},

	{"runtime.semacquire", semacquire},
	{"runtime.semrelease", semrelease},
	{"runtime.simFork", simFork},
	{"runtime.simOthersWoke", simOthersWoke},
	{"runtime.simEachVariable", simEachVariable},
	{"runtime.simEachPointer", simEachPointer},
	{"runtime.simObjectAt", simObjectAt},
	{"runtime.simMissedChanges", simMissedChanges},

	{"runtime.simLockInTurn", simLockInTurn},
	{"runtime.simUnlockInTurn", simUnlockInTurn},
	{"runtime.simApart", simApart},
	{"runtime.simTogether", simTogether},

	{"runtime.simNewGroup", simNewGroup},
	{"runtime.simGo", simGo},
	{"runtime.simKill", simKill},
	{"runtime.simFreeze", simFreeze},
	{"runtime.simThaw", simThaw},
	{"runtime.simGroupSize", simGroupSize},
	{"runtime.simHide", simHide},
	{"runtime.simNoticesCollections", simNoticesCollections},
	{"runtime.simNewVariables", simNewVariables},
	{"runtime.simInitialize", simInitialize},
	{"runtime.simActForTest", simActForTest},
	{"runtime.simIsClient", simIsClient},
	{"runtime.simShare", simShare},
	{"runtime.simReadAfterWorlds", simReadAfterWorlds},
	{"runtime.simMain", simMain},
	{"runtime.simLinked", simLinked},
	{"runtime.simWatchRequests", simWatchRequests},
	{"runtime.simStopTests", simStopTests},

	{"runtime.simObserve", simObserve},
	{"runtime.simLimitHold", simLimitHold},
	{"runtime.simDeadline", simDeadline},
	{"runtime.simProgramCall", simProgramCall},

	{"runtime.simSetClock", simSetClock},
	{"runtime.simSpan", simSpan},
	{"runtime.simWorldTime", simWorldTime},

	{"runtime.simStacks", simStacks},
	{"runtime.simStackHash", simStackHash},
	{"runtime.simExpand", fpunwindExpand},
	{"runtime.simPanics", simPanics},
	{"runtime.simLocks", simLocks},
	{"runtime.simCircled", simCircled},
	{"runtime.simProgress", simProgress},
	{"runtime.simInterrupt", simInterrupt},
	{"runtime.simTurnOf", simTurnOf},
	{"runtime.simSample", simSample},
	{"runtime.simLabel", simLabel},
	{"runtime.simRaces", simRaces},

	{"runtime.simSetOwnCode", simSetOwnCode},
	{"runtime.simStartedAt", simStartedAt},
	{"runtime.simWorksFor", simWorksFor},
	{"runtime.simForgetOrigin", simForgetOrigin},
	{"runtime.simRecentCalls", simRecentCalls},
	{"runtime.simPathPCs", simPathPCs},

	{"runtime.simAnswer", &simAnswer},
	{"runtime.simOwn", &simOwn},
	{"runtime.simSetProcess", simSetProcess},
	{"runtime.simProcess", simProcess},
	{"runtime.simAsThread", simAsThread},
	{"runtime.simThread", simThread},
	{"runtime.simReal", simReal},
	{"runtime.simPoint", simPoint},
	{"runtime.simPointOfDevice", simPointOfDevice},
	{"runtime.simWorks", simWorks},
	{"runtime.simSteers", simSteers},
	{"runtime.simOnlyFile", simOnlyFile},
	{"runtime.simSeesAtomics", simSeesAtomics},
	{"runtime.simIsStatic", simIsStatic},
	{"runtime.simEntries", simEntries},
	{"runtime.simBypasses", &simBypasses},
	{"runtime.simCodeTable", &simCodeTable},
	{"runtime.simEnvironment", syscall_runtime_envs},
}

// simAddOffer adds an offer. Init functions of the standard library's packages call it.
//
//go:linkname simAddOffer
func simAddOffer(name string, value any) {
	simOffers = append(simOffers, simOffer{name, value})
}

// simOfferMetric is the name of the metric whose value is simOffers. Package runtime/metrics is a
// way into the runtime that every toolchain has: those without the patch know no such metric.
const simOfferMetric = "/terrella/offers"

// simReadOffers answers a read of simOfferMetric alone. It reports whether it was one.
func simReadOffers(samples unsafe.Pointer, n int) bool {
	if n != 1 {
		return false
	}
	sample := (*metricSample)(samples)
	if sample.name != simOfferMetric {
		return false
	}
	sample.value.kind = metricKindFloat64Histogram // the kind whose value is a pointer
	sample.value.pointer = unsafe.Pointer(&simOffers)
	return true
}
