//go:build ignore

package runtime

// A strategy puts off the turns of goroutines: it preempts them, lets others go first, and makes them
// late. To find out which of these decisions a failure needs, a world can be told to make only some
// of them. Every other turn is prompt. A goroutine then goes on at a scheduling point, and otherwise
// runs in the order of arrival, before all turns that are put off.
//
// A prompt turn is still a turn of its own, so its goroutine draws the same random numbers in it.

// simPreemptions says which turns may be put off. Keep in sync with internal/world/kernel.
type simPreemptions struct {
	turns []uint64 // their ids, sorted
	// While open is set, all turns may be put off. That ends after the turn with the id until.
	open  bool
	until uint64
	focus uint64      // the turn that the journal is to keep
	made  []simPutOff // the turns that were left to the strategy, as far as there is room
}

// A simPutOff is such a turn, and the step in which it became due. Keep in sync with internal/world/kernel.
type simPutOff struct{ id, step uint64 }

// The priorities of prompt turns. Only relieve uses a smaller one.
const (
	simGoesOn = 1 + iota
	simArrives
)

// decideTurn reports whether the next turn of gp is prompt. It may be asked several times.
func (w *simWorld) decideTurn(gp *g) (prompt bool) {
	p, s := w.preemptions, &gp.sim
	if s.decided == s.epoch+1 {
		return s.prompt
	}
	id := simMix(s.key+uint64(s.epoch)*simGolden) | 1
	s.decided, s.prompt = s.epoch+1, !p.open && !p.lists(id)
	if s.prompt {
		return true
	}
	if id == p.until {
		p.open = false
	}
	if n := len(p.made); n < cap(p.made) {
		p.made = p.made[:n+1]
		p.made[n] = simPutOff{id, w.step}
	}
	if id == p.focus && w.journal != nil {
		w.journal.focusOn(gp)
	}
	return false
}

func (p *simPreemptions) lists(id uint64) bool {
	low, high := 0, len(p.turns)
	for low < high {
		if middle := (low + high) / 2; p.turns[middle] < id {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low < len(p.turns) && p.turns[low] == id
}

// givesWay is called when a goroutine yields of its own will. Its turn is never prompt, because it
// may be waiting in a loop for one that is put off.
func (s *simG) givesWay() { s.decided, s.prompt = s.epoch+1, false }

// goOn enters gp into the queue so that it is picked at once.
func (w *simWorld) goOn(gp *g) {
	w.groups[gp.sim.group].ready++
	w.insert(simEntry{prio: simGoesOn, arrival: w.order, gp: gp.guintptr()})
	w.order++
}
