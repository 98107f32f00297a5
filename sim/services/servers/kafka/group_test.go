package main

import "testing"

// The beginnings of scripts, by the state that they lead to. The member a leads, and b follows.
const (
	alone        = "join a -> generation 1 leads 1; sync a -> has a;"
	inPreparing  = alone + "join b -> waits;"
	inCompleting = inPreparing + "join a -> generation 2 leads 2; answer b -> generation 2;"
	inStable     = inCompleting + "sync a -> has a; sync b -> has b;"
	inEmptyGroup = alone + "store a 5; leave a;"
	staticPair   = `join a static=1 -> generation 1 leads 1; join b static=2 -> waits; join a -> generation 2 leads 2
		answer b -> generation 2;`
	stablePair = staticPair + "sync a -> has a; sync b -> has b;"
)

// Each request in each state, as in GroupCoordinator.scala.
func TestTransitionsOfGroups(t *testing.T) {
	const unknown, rebalancing = " -> UNKNOWN_MEMBER_ID", " -> REBALANCE_IN_PROGRESS"
	const preparing, completing = "PreparingRebalance with ", "CompletingRebalance with "
	begin := map[string]string{
		"Dead": "", "Empty": inEmptyGroup, "Preparing": inPreparing, "Completing": inCompleting, "Stable": inStable,
	}
	scripts := make(map[string]string)
	for _, c := range []struct{ from, request, to string }{
		{"Dead", "join a -> generation 1 leads 1", completing + "1"},
		{"Dead", "join a version=4 -> MEMBER_ID_REQUIRED", "Empty with 0"},
		{"Dead", "join a id=old" + unknown, "Dead with 0"},
		{"Dead", "join a group= -> INVALID_GROUP_ID", "Dead with 0"},
		{"Dead", "join a session=5999ms -> INVALID_SESSION_TIMEOUT", "Dead with 0"},
		{"Dead", "join a session=31m -> INVALID_SESSION_TIMEOUT", "Dead with 0"},
		{"Dead", "sync a" + unknown, "Dead with 0"},
		{"Dead", "beat a" + unknown, "Dead with 0"},
		{"Dead", "leave a" + unknown, "Dead with 0"},
		{"Dead", "store a 5", "Empty with 0"},
		{"Dead", "delete-offset -> GROUP_ID_NOT_FOUND", "Dead with 0"},
		{"Dead", "delete-group -> GROUP_ID_NOT_FOUND", "Dead with 0"},

		{"Empty", "join b type=connect -> generation 3 leads 1", completing + "1"},
		{"Empty", "join b type= -> INCONSISTENT_GROUP_PROTOCOL", "Empty with 0"},
		{"Empty", "join a" + unknown, "Empty with 0"},
		{"Empty", "sync a" + unknown, "Empty with 0"},
		{"Empty", "beat a" + unknown, "Empty with 0"},
		{"Empty", "store a 6" + unknown, "Empty with 0"},
		{"Empty", "store outsider 6", "Empty with 0"},
		{"Empty", "delete-offset; offset -> -1", "Empty with 0"},
		{"Empty", "delete-group; restart; offset -> -1; store a 6 -> ILLEGAL_GENERATION", "Dead with 0"},
		{"Empty", "wait 169h", "Dead with 0"},
		{"Empty", "restart; join b -> generation 3 leads 1", completing + "1"},

		{"Preparing", "join a -> generation 2 leads 2", completing + "2"},
		{"Preparing", "join c -> waits", preparing + "3"},
		{"Preparing", "sync a" + rebalancing, preparing + "2"},
		{"Preparing", "beat a 25s" + rebalancing, preparing + "2"},
		{"Preparing", "beat a 30s" + unknown + "; answer b -> generation 2 leads 1", completing + "1"},
		{"Preparing", "wait 10s; answer b -> generation 2 leads 1", completing + "1"},
		{"Preparing", "leave a; answer b -> generation 2 leads 1", completing + "1"},
		{"Preparing", "store a 5", preparing + "2"},
		{"Preparing", "delete-group -> NON_EMPTY_GROUP", preparing + "2"},
		{"Preparing", "restart; beat a", "Stable with 1"},

		{"Completing", "join a -> generation 2 leads 2; join b -> generation 2", completing + "2"},
		{"Completing", "join b topic=u -> waits", preparing + "2"},
		{"Completing", "sync b -> waits; join c -> waits; answer b" + rebalancing, preparing + "3"},
		{"Completing", "sync b -> waits; sync a -> has a; answer b -> has b", "Stable with 2"},
		{"Completing", "sync a protocol=sticky -> INCONSISTENT_GROUP_PROTOCOL", completing + "2"},
		{"Completing", "sync b -> waits; leave b; join a -> generation 3 leads 1", completing + "1"},
		{"Completing", "sync b -> waits; beat a 30s" + unknown + "; answer b" + rebalancing, preparing + "1"},
		{"Completing", "sync a -> has a; beat b 5s; beat a; beat b 5s; beat a; beat b 5s; beat a; beat b 5s; beat a;" +
			"beat b 5s; beat a; beat b 5s" + unknown, preparing + "1"},
		{"Completing", "beat b", completing + "2"},
		{"Completing", "store b 5" + rebalancing, completing + "2"},
		{"Completing", "wait 10s", "Empty with 0"},
		{"Completing", "restart; beat a -> ILLEGAL_GENERATION; beat b" + unknown, "Stable with 1"},

		{"Stable", "join a -> waits", preparing + "2"},
		{"Stable", "join b -> generation 2", "Stable with 2"},
		{"Stable", "join b topic=u -> waits", preparing + "2"},
		{"Stable", "join c -> waits", preparing + "3"},
		{"Stable", "join c protocols=sticky -> INCONSISTENT_GROUP_PROTOCOL", "Stable with 2"},
		{"Stable", "join c type=connect -> INCONSISTENT_GROUP_PROTOCOL", "Stable with 2"},
		{"Stable", "sync b -> has b", "Stable with 2"},
		{"Stable", "beat a 9s", "Stable with 2"},
		{"Stable", "beat a 10s" + rebalancing, preparing + "1"},
		{"Stable", "wait 6s; store a 5; wait 6s", preparing + "1"},
		{"Stable", "leave b", preparing + "1"},
		{"Stable", "leave b; leave a", "Empty with 0"},
		{"Stable", "store outsider 5" + unknown, "Stable with 2"},
		{"Stable", "delete-offset -> GROUP_SUBSCRIBED_TO_TOPIC", "Stable with 2"},
		{"Stable", "delete-group -> NON_EMPTY_GROUP", "Stable with 2"},
		{"Stable", "wait 9s; restart; wait 9s; beat a; sync b -> has b", "Stable with 2"},
		{"Stable", "restart; wait 10s", "Empty with 0"},
	} {
		scripts[c.from+": "+c.request] = begin[c.from] + c.request + "; group -> " + c.to
	}
	runScripts(t, scripts)
}

func TestRebalances(t *testing.T) {
	const delay = "-group.initial.rebalance.delay.ms=3000;"
	runScripts(t, map[string]string{
		"an old generation is refused": inStable + `copy b old; join a -> waits; join b -> generation 3
			beat old -> ILLEGAL_GENERATION; sync old -> ILLEGAL_GENERATION; store old 5 -> ILLEGAL_GENERATION`,
		"the first waits": delay + `join a -> waits; wait 2s; answer a -> waits; wait 1s
			answer a -> generation 1 leads 1`,
		"and longer for a second member": delay + `join a -> waits; wait 2s; join b -> waits; wait 3s; answer a -> waits
			wait 1s; answer a -> generation 1 leads 2`,
		"one waits for a member that has its ID": alone + `join b version=4 -> MEMBER_ID_REQUIRED; join a -> waits
			join b version=4 -> generation 2; answer a -> generation 2 leads 2`,
		"but only for a session": alone + `join b version=4 session=6s -> MEMBER_ID_REQUIRED; join a -> waits; wait 6s
			answer a -> generation 2 leads 1; join b version=4 -> UNKNOWN_MEMBER_ID`,
		"or until it leaves": alone + `join b version=4 -> MEMBER_ID_REQUIRED; join a -> waits; leave b
			answer a -> generation 2 leads 1`,
		"a new member waits for five minutes": `join a rebalance=1h -> generation 1 leads 1; join b -> waits
			beat a 295s -> REBALANCE_IN_PROGRESS; answer b -> waits; wait 5s; answer b -> UNKNOWN_MEMBER_ID`,
		"the members vote": `join a protocols=range,sticky -> generation 1 leads 1
			join b protocols=sticky,range -> waits; join c protocols=other,sticky,range -> waits
			join a protocols=range,sticky -> generation 2 leads 3 by sticky`,
		"a group can be full": "-group.max.size=2;" + inStable + `join c -> GROUP_MAX_SIZE_REACHED
			group -> Stable with 2`,
		"and then the last to join is out": "-group.max.size=2;" + inStable + `join a -> waits; join c -> waits
			join b -> GROUP_MAX_SIZE_REACHED; answer a -> generation 3 leads 2`,
		"sessions have other bounds": `-group.min.session.timeout.ms=1000; -group.max.session.timeout.ms=2000
			join a session=3s -> INVALID_SESSION_TIMEOUT; join a session=1s -> generation 1 leads 1`,
		"a new coordinator keeps the members": threeBrokers + inStable + "move; beat a; sync b -> has b",
		"and forgets a rebalance":             threeBrokers + inPreparing + "move; beat a; answer b -> NOT_COORDINATOR",
	})
}

func TestStaticMembers(t *testing.T) {
	runScripts(t, map[string]string{
		"a follower restarts": stablePair + `join new static=2 -> generation 2; sync new -> has b; beat a
			beat b -> FENCED_INSTANCE_ID; sync b -> FENCED_INSTANCE_ID; join b -> FENCED_INSTANCE_ID
			store b 5 -> FENCED_INSTANCE_ID; leave b -> FENCED_INSTANCE_ID; restart
			beat b -> FENCED_INSTANCE_ID; beat new`,
		"the leader restarts": stablePair + "join new static=1 -> generation 2; sync new -> has a; beat b",
		"with a newer client": stablePair + "join new static=1 version=9 -> generation 2 leads 2 and skips",
		"before it has its part": staticPair + `sync b -> waits; join new static=2 -> waits
			answer b -> FENCED_INSTANCE_ID`,
		"in a rebalance": stablePair + `join a -> waits; join new static=1 -> waits; answer a -> FENCED_INSTANCE_ID
			join b -> generation 3; answer new -> generation 3 leads 2`,
		"with another protocol": `join a static=1 protocols=range,sticky -> generation 1 leads 1; sync a -> has a
			join new static=1 protocols=sticky,range -> generation 2 leads 1 by sticky`,
		"one that misses a rebalance stays, but does not lead": stablePair + `join b topic=u -> waits
			beat a 30s -> ILLEGAL_GENERATION; answer b -> generation 3 leads 2`,
		"a rebalance waits until one has joined": stablePair + `leave b; beat a 100s -> REBALANCE_IN_PROGRESS
			join a -> generation 3 leads 1`,
		"a silent one is removed": stablePair + `beat a 10s -> REBALANCE_IN_PROGRESS
			beat b -> UNKNOWN_MEMBER_ID`,
		"an operator removes one":       stablePair + "leave b id=; beat a -> REBALANCE_IN_PROGRESS",
		"a dynamic one has no instance": alone + "join a static=1 -> UNKNOWN_MEMBER_ID",
	})
}

func TestOffsets(t *testing.T) {
	const offered = inEmpty + "add-group p; offer p 5;"
	const minute = "-offsets.retention.minutes=1; -offsets.retention.check.interval.ms=1000;"
	runScripts(t, map[string]string{
		"wait for their transaction": offered + `restart; offset -> -1; stable-offset -> UNSTABLE_OFFSET_COMMIT
			commit p; stable-offset -> 5; restart; stable-offset -> 5`,
		"are aborted":             offered + "abort p; stable-offset -> -1",
		"time out":                offered + "wait 61s; stable-offset -> -1; restart; stable-offset -> -1",
		"yield to a later commit": offered + "store a 3; commit p; offset -> 3",
		"replace an earlier one":  "store a 9;" + offered + "commit p; offset -> 5",
		"of a member that has lost its partitions": inStable + `init b -> epoch 0; add-group b; offer b 5; leave b
			offer b 6 -> UNKNOWN_MEMBER_ID`,
		"of an old generation": inStable + `init b -> epoch 0; add-group b; copy b old; join a -> waits
			join b -> generation 3; offer old 5 -> ILLEGAL_GENERATION; offer b 5`,
		"of a producer that names no member": inStable + offered,
		"have a short text": `-offset.metadata.max.bytes=3; store a 1 text=äöü
			store a 2 text=four -> OFFSET_METADATA_TOO_LARGE; offset -> 1`,
		"need a topic": "store a 1 topic=missing -> UNKNOWN_TOPIC_OR_PARTITION; offsets -> []",
		"go with their topic": `store a 1; store a 2 topic=u; recreate t; offsets -> [u=2]; restart
			offsets -> [u=2]`,
		"of another topic go": `join a topic=u -> generation 1 leads 1; sync a -> has a; store a 1
			delete-offset; offset -> -1`,
		"expire without a group": minute + `store a 1; wait 59s; offset -> 1; wait 2s; offset -> -1; restart
			offset -> -1`,
		"expire across a restart": minute + "store a 1; wait 50s; restart; wait 11s; offset -> -1",
		"expire when asked to":    minute + "store a 1 keep=5s; wait 6s; offset -> -1",
		"stay while they are consumed": minute + alone + `store a 1; store a 2 topic=u; beat a 5m; offsets -> [t=1]
			leave a; wait 59s; offset -> 1; wait 2s; offset -> -1`,
		"stay for a week": inEmptyGroup + "wait 167h; offset -> 5; wait 2h; offset -> -1",
	})
}
