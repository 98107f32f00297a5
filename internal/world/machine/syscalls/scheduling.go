//go:build linux

package syscalls

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine"
)

// The world decides who runs. So priorities and affinities are accepted, and change no schedule. Policies
// for real time need privileges.

func affinity(p *Task, c *Call) (uintptr, error) {
	to := c.buffer(2, c.Args[1])
	if len(to) < 8 {
		return 0, syscall.EINVAL
	}
	clear(to)
	to[0] = 1<<machine.Processors - 1
	c.put(2, to)
	return 8, nil
}

// realTime reports whether a policy is SCHED_FIFO or SCHED_RR.
func realTime(policy int) bool { return policy == 1 || policy == 2 }

// isPolicy reports whether a number is one, from SCHED_OTHER to SCHED_EXT. No policy has the number 4.
func isPolicy(policy int) bool { return policy >= 0 && policy <= 7 && policy != 4 }

func setPolicy(p *Task, c *Call) (uintptr, error) {
	const resetOnFork = 0x40000000
	switch policy := c.int(1) &^ resetOnFork; {
	case !isPolicy(policy):
		return 0, syscall.EINVAL
	case realTime(policy):
		return 0, syscall.EPERM
	}
	return 0, nil
}

// priorityRange answers sched_get_priority_min and sched_get_priority_max.
func priorityRange(p *Task, c *Call) (uintptr, error) {
	switch {
	case !isPolicy(c.int(0)):
		return 0, syscall.EINVAL
	case !realTime(c.int(0)):
		return 0, nil
	case c.Trap == syscall.SYS_SCHED_GET_PRIORITY_MIN:
		return 1, nil
	}
	return 99, nil
}

func priority(p *Task, c *Call) (uintptr, error) {
	store(c, 1, int32(0))
	return 0, nil
}

// currentCPU answers getcpu: all threads run on the first.
func currentCPU(p *Task, c *Call) (uintptr, error) {
	storeOptional(c, 0, new(uint32))
	storeOptional(c, 1, new(uint32))
	return 0, nil
}
