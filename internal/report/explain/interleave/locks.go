package interleave

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// isLocking reports whether a step takes or releases a lock, which may be a sync.Locker of the program's own.
func (s *step) isLocking() bool {
	isMethod := func(name string) bool { return strings.HasSuffix(name, "Lock") || strings.HasSuffix(name, "Unlock") }
	return s.Op == trace.OpLock || s.Op == trace.OpUnlock ||
		slices.ContainsFunc([]string{s.Inside, s.Func, strings.TrimSuffix(s.Text, "()")}, isMethod)
}

// takesLock reports whether a step asks for a mutex of package sync.
func (s *step) takesLock() bool {
	return s.Object != 0 && (s.Op == trace.OpLock || s.Op == trace.OpRead && strings.HasSuffix(s.Inside, ".RLock"))
}

// followLocks finds the guard of each step, and who holds each lock at the end. A goroutine has got the lock that it
// has asked for once it does anything else.
func (j *journal) followLocks() {
	j.holders = make(map[uint64][]*step)
	asked, guards := make(map[uint64]*step), make(map[uint64][]*step) // by goroutine
	for _, s := range j.steps {
		g := s.Goroutine
		if lock := asked[g]; lock != nil && s.Op != trace.OpFocus && (s.runs() || s.Place != lock.Place) {
			j.holders[lock.Object], guards[g] = append(j.holders[lock.Object], lock), append(guards[g], lock)
			delete(asked, g)
		}
		switch holders := j.holders[s.Object]; {
		case s.takesLock():
			asked[g] = s
		case s.Op == trace.OpUnlock && len(holders) > 0: // any goroutine may release it
			i := max(0, slices.IndexFunc(holders, func(h *step) bool { return h.Goroutine == g }))
			lock := holders[i]
			j.holders[s.Object] = slices.Delete(holders, i, i+1)
			guards[lock.Goroutine] = slices.DeleteFunc(guards[lock.Goroutine], func(h *step) bool { return h == lock })
		case len(guards[g]) > 0:
			s.guard = guards[g][len(guards[g])-1]
		}
	}
}

// inOtherStruct reports whether two steps that use the same field do so in two structs. That shows if their guards
// are different mutexes with the same name.
func (s *step) inOtherStruct(other *step) bool {
	a, b := s.guard, other.guard
	name := func(lock *step) string { return lock.Text[:max(0, strings.LastIndexByte(lock.Text, '.'))] }
	return a != nil && b != nil && a.Object != b.Object && name(a) == name(b)
}

// holdsOwnLock reports whether a step is guarded by a lock that its own package has taken.
func (s *step) holdsOwnLock() bool { return s.guard != nil && s.guard.Package() == s.Package() }
