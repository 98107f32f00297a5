package sim

// State has digest called whenever all goroutines wait, before time passes. It may read without
// locks, and must not block. With terrella fuzz --guide, a world is varied further if digest
// returns a number that it returned in no earlier world.
//
// Deprecated: Use [Node.Expose] to see a state in recorded runs, and prop.Sometimes to learn whether
// worlds reach it.
func (w *World) State(digest func() uint64) {
	w.mu.Lock()
	w.idle.digests = append(w.idle.digests, digest)
	if w.idle.reached == nil {
		w.idle.reached = make(map[uint64]bool)
	}
	w.mu.Unlock()
	w.watchIdle()
}

// maxStates limits the results of State that one world keeps.
const maxStates = 1 << 14

// sampleState keeps the result of the ith function of State. It does so in every run, so that a
// world is the same with and without a guided campaign.
func (w *World) sampleState(i int, digest func() uint64) {
	w.guard("the function of World.State", func() {
		if state := digest(); len(w.idle.reached) < maxStates {
			w.idle.reached[state+uint64(i)*0x9e3779b97f4a7c15] = true // far apart for different functions
		}
	})
}
