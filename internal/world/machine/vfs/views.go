//go:build linux

package vfs

// This file finds what programs have stored in a twin. A comparison with what is known has the last word. Trackers
// and holes only tell where there is no need for one, so a run is the same on a machine that has no trackers.

import (
	"bytes"
	"cmp"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
)

// A span is a range of a file.
type span struct{ from, to int64 }

// A View is memory through which a process can change a span of a twin.
type View struct {
	span
	twin    *Twin
	start   uintptr
	tracker *memory.Tracker // nil if the process has none
	watched int64           // how much of its beginning the tracker watches
	epoch   int             // of the tracker, when it began to do so
}

// LeastTracked is the size of a view below which to compare costs about as much as to ask a tracker.
const LeastTracked = 128 << 10

// A tracker looks at each page that it watches, even in a hole, and databases map gigabytes before they write the first
// byte. So it watches a view only up to its last data, in steps, and up to a limit.
const watchStep, maxWatched = 2 << 20, 1 << 30

// NewView tells the twin of some memory that shows it from an offset on.
func (t *Twin) NewView(start, size uintptr, offset int64, tracker *memory.Tracker) *View {
	if size < LeastTracked {
		tracker = nil
	}
	v := &View{span: span{offset, offset + int64(size)}, twin: t, start: start, tracker: tracker}
	t.views = append(t.views, v)
	return v
}

// Close is called when the memory is gone, or some of it.
func (v *View) Close() {
	if v == nil {
		return
	}
	t := v.twin
	t.views = slices.DeleteFunc(t.views, func(o *View) bool { return o == v })
	t.suspect(v.span)
}

// Distrust is called when Linux may have forgotten what was written through the view.
func (v *View) Distrust() {
	if v != nil {
		v.watched = 0
	}
}

// Punched is called when a program has made holes in the twin.
func (t *Twin) Punched() { t.punched = true }

// suspect has the next comparison look at a span.
func (t *Twin) suspect(s span) {
	switch last := len(t.suspects) - 1; {
	case !t.writable:
	case last >= 0 && s.from <= t.suspects[last].to && t.suspects[last].from <= s.to:
		t.suspects[last] = span{min(s.from, t.suspects[last].from), max(s.to, t.suspects[last].to)}
	default:
		t.suspects = append(t.suspects, s)
	}
}

// touched appends the spans that may have been written since it was last called.
func (v *View) touched(spans []span) []span {
	written := func(start, end uintptr) {
		spans = append(spans, span{v.from + int64(start-v.start), v.from + int64(end-v.start)})
	}
	if epoch := v.tracker.Renew(); epoch != v.epoch {
		v.epoch = epoch
		v.Distrust()
	}
	if v.watched > 0 && !v.tracker.Written(v.start, uintptr(v.watched), written) {
		v.tracker, v.watched = nil, 0
	}
	for data := range v.twin.data(span{v.from + v.watched, v.to}) {
		spans = append(spans, data)
		end := min((data.to-v.from+watchStep-1)/watchStep*watchStep, v.to-v.from, maxWatched)
		if v.tracker == nil || end <= v.watched || data.from-v.from >= maxWatched {
			continue
		}
		if v.tracker.Watch(v.start+uintptr(v.watched), uintptr(end-v.watched)) {
			v.watched = end
		}
	}
	return spans
}

// data yields the parts of a span that are no holes. It must be used on the real machine.
func (t *Twin) data(s span) func(func(span) bool) {
	const data, hole = 3, 4 // SEEK_DATA, SEEK_HOLE
	return func(yield func(span) bool) {
		for at, end := s.from, min(s.to, t.size); at < end; {
			from, err := syscall.Seek(t.Memory.FD, at, data)
			if err == syscall.ENXIO || err == nil && from >= end {
				return
			}
			to := end
			if err != nil {
				from = at
			} else if end-from > LeastTracked { // the search for a hole goes on to the end of the file
				if next, err := syscall.Seek(t.Memory.FD, from, hole); err == nil && next > from {
					to = min(next, end)
				}
			}
			if at = to; !yield(span{from, to}) {
				return
			}
		}
	}
}

// changes calls f for each block of the memory that differs from what is known, in order. F has to learn it.
func (t *Twin) changes(f func(off int64, b []byte)) {
	var spans []span
	kernel.OnRealMachine(func() {
		for _, s := range t.suspects {
			spans = slices.AppendSeq(spans, t.data(s))
		}
		for _, v := range t.views {
			spans = v.touched(spans)
		}
	})
	if t.punched {
		for _, block := range t.blocks {
			spans = append(spans, span{block * BlockSize, (block + 1) * BlockSize})
		}
	}
	t.suspects, t.punched = nil, false
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	at := int64(0)
	for _, s := range spans {
		for at = max(at, s.from); at < min(s.to, t.size); {
			at += t.compare(at, min(s.to, t.size)-at, f)
		}
	}
}

// zeros is what a hole reads as.
var zeros [BlockSize]byte

// compare looks at the beginning of some blocks, and returns how far it has got.
func (t *Twin) compare(at, size int64, f func(off int64, b []byte)) int64 {
	const most = 256 << 10 // fits into the processor's cache
	size = min(size, most)
	t.buffer = slices.Grow(t.buffer[:0], int(size))
	n := 0
	kernel.OnRealMachine(func() { n, _ = syscall.Pread(t.Memory.FD, t.buffer[:size], at) })
	for b := range slices.Chunk(t.buffer[:max(n, 0)], BlockSize) {
		before := t.known[at/BlockSize]
		if before == nil {
			before = zeros[:]
		}
		if !bytes.Equal(b, before[:len(b)]) {
			f(at, b)
		}
		at += BlockSize
	}
	return size
}
