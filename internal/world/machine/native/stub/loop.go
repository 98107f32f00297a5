//go:build linux && (amd64 || arm64)

package stub

import (
	"bytes"
	"slices"
	"syscall"
)

// A thread may wait for another in a loop without a system call. When the supervisor notices that depends on the real
// machine, so it can't just take the thread's turn away. But if a round of the loop leaves registers and memory as they
// were, nobody can tell how many rounds there have been. So this file steps through a round, and stops the thread at a
// place that depends on the loop alone.

// A Range is writable memory of a process.
type Range struct{ Start, Size, Protection uintptr }

// How many instructions a round may have. Stepping is slow, so the first look tries few, and each later one more.
const firstSteps, maxSteps = 512, 16384

// A state is the general registers, the instruction pointer and the flags.
type state [len(General{}) + 2]uint64

func (t *Thread) state() (s state) {
	general := t.frame.General()
	n := copy(s[:], general[:])
	s[n], s[n+1] = t.frame.IP, t.frame.Flags
	return s
}

// park reports whether the thread is in a loop that changes nothing, and then stops it at the least of the states that
// occur once in a round. Otherwise it has only let the thread run on a little.
func (t *Thread) park(steps int, writable func() []Range) bool {
	if t.round(steps, nil) == nil { // most computations end here, without the cost of protecting memory
		return false
	}
	round := t.stillRound(steps, writable())
	counts := make(map[state]int)
	for _, s := range round {
		counts[s]++
	}
	place := -1
	for i, s := range round {
		if counts[s] == 1 && (place < 0 || slices.Compare(s[:], round[place][:]) < 0) {
			place = i
		}
	}
	for i := 0; i < place; i++ {
		if !t.step(nil) {
			return false
		}
	}
	if place >= 0 {
		t.period = len(round)
	}
	return place >= 0
}

// stillRound is round for a loop that has to leave memory and the vector registers as they were too.
func (t *Thread) stillRound(steps int, writable []Range) []state {
	w := &writes{t: t, ranges: writable, vectors: slices.Clone(t.usedVectors())}
	w.protect(true)
	round := t.round(steps, w)
	if w.protect(false); t.watched != nil {
		t.watched.protect(true)
	}
	return round
}

// ComesBack reports whether a thread that has stopped in a call soon has the same registers and memory again. Next
// lets it Run, and reports whether it has stopped for the same reason.
func (t *Thread) ComesBack(tries int, next func() bool, writable []Range) bool {
	w := &writes{t: t, ranges: writable, vectors: slices.Clone(t.usedVectors())}
	if w.protect(true); t.Gone() {
		return false
	}
	t.watched = w
	defer func() {
		t.watched = nil
		w.protect(false)
	}()
	t.SetResult(0)
	for before := t.state(); tries > 0 && next() && t.enter() && t.watched != nil; tries-- {
		if t.SetResult(0); t.state() == before && w.undone() {
			return true
		}
	}
	return false
}

// round steps until the thread is as it was, and returns the states on the way. It returns nil if that does not happen.
func (t *Thread) round(steps int, w *writes) []state {
	if t.Gone() {
		return nil
	}
	for states := []state{t.state()}; len(states) <= steps && t.step(w); states = append(states, t.state()) {
		if t.state() == states[0] && (w == nil || w.undone()) {
			return states
		}
	}
	return nil
}

// writes finds out what a thread changes. It takes the right to write away, and keeps a copy of each page before it
// gives that back.
type writes struct {
	t       *Thread
	ranges  []Range
	pages   map[uintptr][]byte
	open    []uintptr // the pages that may be written at present
	vectors []byte
}

// protect takes the right to write away, or gives it back. A process that would be left without it is killed.
func (w *writes) protect(on bool) {
	w.open = nil
	for _, r := range w.ranges {
		if on {
			r.Protection = r.Protection&^syscall.PROT_WRITE | syscall.PROT_READ
		}
		if _, err := w.t.Call(syscall.SYS_MPROTECT, r.Start, r.Size, r.Protection); err != nil {
			w.t.Kill()
		}
	}
}

// allow lets the thread write to the page of an address. It reports false if the fault has another reason.
func (w *writes) allow(address uintptr) bool {
	const mostPages = 1024
	if w == w.t.watched && len(w.pages) >= mostPages { // so much work is no wait
		w.protect(false)
		w.t.watched = nil
		return true
	}
	page, before := address&^(pageSize-1), make([]byte, pageSize)
	i := slices.IndexFunc(w.ranges, func(r Range) bool { return page-r.Start < r.Size })
	if i < 0 || slices.Contains(w.open, page) || w.t.Read(uint64(page), before) != nil {
		return false
	}
	if w.pages == nil {
		w.pages = make(map[uintptr][]byte)
	}
	if w.open = append(w.open, page); w.pages[page] == nil {
		w.pages[page] = before
	}
	_, err := w.t.Call(syscall.SYS_MPROTECT, page, pageSize, w.ranges[i].Protection)
	return err == nil
}

// undone reports whether all is as it was at the beginning.
func (w *writes) undone() bool {
	now := make([]byte, pageSize)
	for page, before := range w.pages {
		if w.t.Read(uint64(page), now) != nil || !bytes.Equal(now, before) {
			return false
		}
	}
	return bytes.Equal(w.t.usedVectors(), w.vectors)
}
