package migrate

// rewordings has the first line of each message as releases up to 6243aa2f have stored it, and as
// it is today. A name in braces stands for any text, and {wait} for a duration that is spelled out.
// The first entry that fits is used.
var rewordings = []struct{ stored, today string }{
	// These are from workload.Jobs.
	{
		"{job} was accepted at {at}, and has no result after healing, not even in {wait}; a new job does get one" +
			" ({n} of {all} have none)",
		"{job} was accepted at {at}, but still has no result {wait} after the faults ended, although new jobs " +
			"complete (unfinished jobs: {n} of {all})",
	},
	{
		"{job} was accepted at {at}, and has no result after healing; it is still pending ({n} of {all} have " +
			"none)",
		"{job} was accepted at {at}, but is still pending after the faults ended (unfinished jobs: {n} of {all})",
	},
	{
		"{job} was accepted at {at}, and has no result after healing; it is not pending either ({n} of {all} " +
			"have none)",
		"{job} was accepted at {at}, but is neither done nor pending after the faults ended (unfinished jobs: " +
			"{n} of {all})",
	},
	{
		"{job} was accepted at {at}, and has no result after healing; a goroutine of the system hangs ({n} of " +
			"{all} have none)",
		"{job} was accepted at {at}, but still has no result after the faults ended, and a goroutine of the " +
			"system hangs (unfinished jobs: {n} of {all})",
	},
	{
		"{job} was accepted at {at}, and has no result after healing; a new job gets none either ({n} of {all} " +
			"have none)",
		"{job} was accepted at {at}, but still has no result after the faults ended, and new jobs don't complete" +
			" either (unfinished jobs: {n} of {all})",
	},
	{
		"{job} was accepted at {at}, and has no result after healing, until a new job is submitted ({n} of {all}" +
			" have none)",
		"{job} was accepted at {at}, but stayed stuck after the faults ended, until a new job was submitted " +
			"(unfinished jobs: {n} of {all})",
	},
	{
		"{job} was accepted at {at}, and has no result after healing, until the half-open connections {ends} " +
			"time out; the session of a client that is gone may hold a lock for so long ({n} of {all} have none)",
		"{job} was accepted at {at}, but stayed stuck after the faults ended, until the half-open connections " +
			"{ends} timed out; a dead client's session may hold a lock for that long (unfinished jobs: {n} of {all})",
	},
	{
		"no job has got a result in this world; Results returns only other names than those of jobs, such as " +
			"{name}",
		"no job completed in this world; Results returns only names that belong to no job, such as {name}",
	},
	{
		"{job} times, long after healing; new jobs were doubled in {n} rounds in a row, as when two workers own " +
			"the same jobs, or finished work is not committed",
		"{job} times, long after the faults ended; new jobs were duplicated in {n} rounds in a row, so two " +
			"workers may own the same jobs, or finished work may not be committed",
	},

	// These are from the other workloads.
	{
		"no {operation} has succeeded in this world, not even in {wait} after healing; {errors}",
		"no {operation} succeeded in this world, even {wait} after the faults ended; {errors}",
	},
	{
		"no {operation} has succeeded in this world, not even through {server} in {wait} after healing; {errors}",
		"no {operation} succeeded in this world, and it still fails through {server} {wait} after the faults " +
			"ended; {errors}",
	},
	{
		"{wait} after healing, a final {operation} still fails, although {n} succeeded in this world, the last " +
			"at {rest}",
		"a final {operation} still fails {wait} after the faults ended, although {n} succeeded in this world, " +
			"most recently at {rest}",
	},
	{
		"{value}, and no server has it after healing ({n} of {all} are lost)",
		"{value}, but no server has it after the faults ended (lost writes: {n} of {all})",
	},
	{
		"{value} is read through {a} after healing, but not through {b} (they have {n} and {m})",
		"{a} returns {value} after the faults ended, but {b} does not (they have {n} and {m} values)",
	},
	{
		"{value}, and never delivered ({n} were not; takes of unknown outcome explain {m})",
		"{value}, but never delivered (undelivered values: {n}; calls of Take with an unknown outcome can " +
			"explain {m})",
	},
	{
		"after healing {a} has {these}, and {b} has {those}",
		"after the faults ended, {a} has {these}, but {b} has {those}",
	},
	{
		"account {a} has {n} after healing; its transfers allow {range}",
		"account {a} has {n} after the faults ended, but its transfers only allow {range}",
	},
	{
		"account {a} has {n} after healing; the transfers that succeeded leave {m}, and no choice among the " +
			"{unknown} of unknown outcome makes up the difference",
		"account {a} has {n} after the faults ended, but the successful transfers leave {m}, and no combination " +
			"of the {unknown} with an unknown outcome explains the difference",
	},
	{
		"{lock} has a lease of {lease}, but nobody gets it in {wait} after its holder has died; {errors}",
		"{lock} has a lease of {lease}, but still can't be acquired {wait} after its holder died; {errors}",
	},
	{
		"{record} is returned by {read}, where offset {n} or more is due",
		"{read} returns {record}, but the next offset should be at least {n}",
	},
	{
		"{event} is left out by {watch} which goes on to revision {n} (it misses {m})",
		"{watch} skips {event}, and continues to revision {n} (missed events: {m})",
	},
	{
		"{wait} after healing, watches through {server} get no further than revision {rest}",
		"{wait} after the faults ended, watches through {server} are still stuck at revision {rest}",
	},
	{
		"{watch} is still open, but has delivered nothing after revision {n} for {wait} since healing, although " +
			"there is revision {m} ({hint})",
		"{watch} is still open, but has delivered nothing beyond revision {n} for {wait} after the faults ended," +
			" although revision {m} exists ({hint})",
	},

	// These are from worlds themselves.
	{
		"did not come true within {limit}, and its function has not returned for as long again",
		"did not come true within {limit}, and its function had still not returned after another {limit}",
	},
	{
		"all goroutines wait, and no timer is pending",
		"all goroutines are blocked, and no timer is pending",
	},
	{
		"all goroutines wait, some of them for a channel, timer or WaitGroup that was made outside of the world," +
			" which nobody there has served in {rest}",
		"all goroutines are blocked, some of them on a channel, timer or WaitGroup that was made outside of the " +
			"world, and nothing woke them within {rest}",
	},
	{
		"goroutines wait for each other's locks, while others go on:",
		"some goroutines are waiting for each other's locks, while the rest keep running:",
	},
	{
		"at least {n} scheduling decisions were made, and nobody waited {rest}",
		"goroutines kept running for at least {n} scheduling decisions, without waiting for time to pass {rest}",
	},
	{
		"{spin} (Config.Watchdog; with Config.Preempt it loses its turn instead){rest}",
		"{spin} (Config.Watchdog; set Config.Preempt to preempt it instead){rest}",
	},
	{
		"nothing puts the {first} and the {second} in order",
		"the {first} is not synchronized with the {second}",
	},
}
