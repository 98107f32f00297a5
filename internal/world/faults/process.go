package faults

import (
	"slices"
	"time"
)

var processKinds = []Kind{
	{Name: "crash", Victims: Nodes, Ending: true, Harm: Downs, Weaker: "kill", Params: []string{losesAll.Key},
		Example: "crash b at 3s for 1s",
		Does: "the power fails: memory is lost, and data that was not synced may be lost. " +
			"With `unsynced=lost`, all of it is, except the name of a new file that was synced",
		Begins: "the power fails on %s", Ends: "the power returns on %s",
		Apply: crash},
	{Name: "kill", Victims: Nodes, Ending: true, Harm: Downs, Weaker: "stop",
		Example: "kill b at 3s for 1s",
		Does:    "the process gets SIGKILL: memory is lost, but files keep all that was written",
		Begins:  "%s {gets|get} SIGKILL", Ends: "%s {restarts|restart}",
		Apply: down(Killed)},
	{Name: "stop", Victims: Nodes, Ending: true, Harm: Downs, Gradual: true,
		Example: "stop b at 3s for 1s",
		Does:    "the process gets SIGTERM, and the context of the boot function ends",
		Begins:  "%s {gets|get} SIGTERM", Ends: "%s {restarts|restart}",
		Apply: down(Stopped)},
	{Name: "pause", Victims: Nodes, Harm: Downs,
		Example: "pause b at 3s for 1s",
		Does:    "no goroutine of the node runs, as after SIGSTOP, but its clocks go on",
		Begins:  "%s {is|are} paused", Ends: "%s {resumes|resume}",
		Apply: each(func(c Cluster, _ *Active, machine string) (func(), error) {
			return c.Freeze(machine), nil
		})},
	{Name: suspend, Victims: Nodes, Harm: Downs, Weaker: "pause",
		Example: "suspend b at 3s for 1s",
		Does:    "the machine sleeps: its monotonic clock and its timers are paused too",
		Begins:  "%s {is|are} suspended", Ends: "%s {resumes|resume}",
		Apply: eachOnMachine(func(c Cluster, _ *Active, machine string) (func(), error) {
			thaw, wake := c.Freeze(machine), c.Sleep(machine)
			return inTurn([]func(){thaw, wake}), nil
		})},
	{Name: "slow", Victims: Nodes, Amount: factor,
		Example: "slow b 10x at 3s for 1s",
		Does:    "the node runs for 20 ms, then is paused, so that it takes 10 times as long",
		Begins:  "%s {runs|run} %a slower", Ends: "%s {returns|return} to normal speed",
		Apply: each(slow)},
	{Name: "wipe", Victims: Nodes, Ending: true, Harm: Damages, Weaker: "crash",
		Example: "wipe b at 3s for 1s", Does: "the node crashes, and returns with an empty disk",
		Begins: "%s {loses|lose} power and all data on disk",
		Ends:   "%s {restarts with an empty disk|restart with empty disks}",
		Apply: func(c Cluster, a *Active) (func(), error) {
			up, err := down(PowerFailure)(c, a)
			for _, machine := range a.Victims() {
				c.SwapDisk(machine, nil)
			}
			return up, err
		}},
	{Name: swapDisks, Victims: Pair, Ending: true, Harm: Damages, Storm: Usage{Machines: 2},
		Example: "swap-disks a b at 3s for 1s",
		Does:    "both nodes crash, and each returns with the other's disk",
		Begins:  "the power fails on %s, and their disks are swapped", Ends: "%s restart with each other's disks",
		Apply: func(c Cluster, a *Active) (func(), error) {
			up, err := down(PowerFailure)(c, a)
			x, y := a.Groups[0][0], a.Groups[0][1]
			c.SwapDisk(x, c.SwapDisk(y, c.SwapDisk(x, nil)))
			return up, err
		}},
	{Name: "move", Victims: Nodes, Ending: true, Harm: Downs, Weaker: "crash",
		Example: "move b at 3s for 1s", Does: "the node crashes, and returns at a new address",
		Begins: "%s {goes|go} down for a change of address",
		Ends:   "{%s is back at a new address|%s are back at new addresses}",
		Apply:  down(Moved)},
	{Name: "upgrade", Victims: Nodes, Amount: Amount{Unit: Version}, Harm: Downs, Instant: true, Gradual: true,
		Ending: true, Storm: Usage{All: true},
		Example: "upgrade a b v2 at 3s",
		Does: "one after the other, the nodes restart with the function that `World.Version` named v2; " +
			"to roll back, upgrade to the old version",
		Begins: "%s {is|are} upgraded to %a",
		Apply:  upgrade},
	{Name: stall, Victims: Nodes, Harm: Downs, Storm: Usage{AtCalls: true},
		Example: "stall b at start of 1st sync of b for 1s",
		Does: "one goroutine hangs in [a call](#faults-at-calls) while the others go on; " +
			"if the line gives a time, that is the next call after it",
		Begins: "a goroutine of %s stalls", Ends: "the stalled goroutine of %s resumes",
		Apply: each(stallNext)},
	{Name: collect, Victims: Nodes, Instant: true, Storm: Usage{AtCalls: true},
		Example: "collect b at 3s",
		Does:    "the garbage collector runs: finalizers and cleanups start, and weak pointers lose their values",
		Begins:  "the garbage collector runs on %s",
		Apply: each(func(c Cluster, _ *Active, machine string) (func(), error) {
			c.Collect(machine)
			return nil, nil
		})},
}

const (
	stall     = "stall"
	collect   = "collect"
	suspend   = "suspend"
	swapDisks = "swap-disks"
)

// losesAll is the parameter of a crash that leaves nothing to chance.
var losesAll = Param{"unsynced", "lost"}

func crash(c Cluster, a *Active) (func(), error) {
	if slices.Contains(a.Fault.Params, losesAll) {
		return down(WorstPowerFailure)(c, a)
	}
	return down(PowerFailure)(c, a)
}

func down(how Outage) effect {
	return each(func(c Cluster, _ *Active, machine string) (func(), error) {
		return c.Down(machine, how), nil
	})
}

// slowQuantum is how long a slow node runs before it stands still for the rest.
const slowQuantum = 20 * time.Millisecond

// slow lets a node run for a part of the time only.
func slow(c Cluster, a *Active, machine string) (func(), error) {
	over := make(chan struct{})
	c.Go(a.key.Name(machine), func() {
		for {
			thaw := c.Freeze(machine)
			more := Wait(slowQuantum*time.Duration(a.Fault.Amount-1), over)
			thaw()
			if !more || !Wait(slowQuantum, over) {
				return
			}
		}
	})
	return func() { close(over) }, nil
}

// rollPause is the time between the upgrades of two nodes.
const rollPause = 500 * time.Millisecond

// upgrade boots another version on one node after the other.
func upgrade(c Cluster, a *Active) (func(), error) {
	boot := c.Version(a.Fault.Param("to"))
	if boot == nil {
		return nil, unknownVersion(a.Fault.Param("to"))
	}
	for i, machine := range a.Victims() {
		if i > 0 && !Wait(rollPause, a.healed) {
			break
		}
		boot(machine)
	}
	return nil, nil
}
