package disk

import (
	"slices"
	"sort"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// An extent is a range of blocks of a file: from one, up to but not including another.
type extent struct{ from, to int64 }

// blocksOf returns the blocks that hold a range of bytes.
func blocksOf(off, end int64) extent { return extent{off / pageSize, (end + pageSize - 1) / pageSize} }

// everything is all blocks of any file.
var everything = blocksOf(0, maxSize)

func (e extent) has(block int64) bool { return e.from <= block && block < e.to }

// isReserved reports whether fallocate has given the file a block.
func (t *table) isReserved(block int64) bool {
	if len(t.reserved) == 0 {
		return false
	}
	i := sort.Search(len(t.reserved), func(i int) bool { return t.reserved[i].to > block })
	return i < len(t.reserved) && t.reserved[i].has(block)
}

// within returns the places in an extent that have pages, in order.
func (t *table) within(e extent) (places []int64) {
	for i := e.from; i < min(e.to, int64(len(t.direct))); i++ {
		if t.direct[i] != nil {
			places = append(places, i)
		}
	}
	for _, i := range sortedKeys(t.sparse) {
		if e.has(i) {
			places = append(places, i)
		}
	}
	return places
}

// taken returns how many blocks of an extent take room.
func (t *table) taken(e extent) (n int64) {
	for _, r := range t.reserved {
		n += max(0, min(r.to, e.to)-max(r.from, e.from))
	}
	for _, i := range t.within(e) {
		if !t.isReserved(i) {
			n++
		}
	}
	return n
}

// reserve marks the blocks of an extent as reserved, or as not reserved.
func (s *state) reserve(n *inode, e extent, on bool) {
	t := &n.pages
	if !on && len(t.reserved) == 0 || e.from >= e.to {
		return
	}
	before, joined := t.taken(e), e
	var list []extent
	for _, r := range t.reserved {
		switch {
		case r.to < e.from || e.to < r.from:
			list = append(list, r)
		case on:
			joined = extent{min(joined.from, r.from), max(joined.to, r.to)}
		default:
			list = append(list, extent{r.from, min(r.to, e.from)}, extent{max(r.from, e.to), r.to})
		}
	}
	if on {
		list = append(list, joined)
	}
	list = slices.DeleteFunc(list, func(r extent) bool { return r.from >= r.to })
	sort.Slice(list, func(i, j int) bool { return list[i].from < list[j].from })
	t.reserved = list
	more := t.taken(e) - before
	t.count += more
	if s.reachable(n) {
		s.used += more * pageSize
	}
}

// setPage puts a page in a place of a file, or none, and counts the room.
func (s *state) setPage(n *inode, i int64, p *page) {
	before := n.pages.count
	n.pages.set(i, p)
	if s.reachable(n) {
		s.used += (n.pages.count - before) * pageSize
	}
}

// room returns how many of size bytes can be written.
func (f *file) room(n *inode, off int64, size int) int {
	s := f.st
	if s.capacity == 0 && len(f.d.faults) == 0 {
		return size
	}
	free, asked := (s.capacity-s.used)/pageSize, false
	for at := off; at < off+int64(size); at = (at/pageSize + 1) * pageSize {
		if n.pages.isReserved(at / pageSize) {
			continue
		}
		has := n.pages.get(at/pageSize) != nil
		if !asked && (!has || s.rules.copies) {
			if asked = true; f.d.full(OpWrite, f.path) {
				return int(at - off)
			}
		}
		if !has && s.capacity > 0 {
			if free <= 0 {
				return int(at - off)
			}
			free--
		}
	}
	return size
}

// Allocate changes the room of a range of bytes, as fallocate(2) does. With zero the range loses its
// data. With reserve it has room afterwards, and else none. With grow the file is made to hold it.
func (f *file) Allocate(off, end int64, zero, reserve, grow bool) error {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	o, err := f.begin(OpTruncate, 0)
	switch {
	case err != nil:
		return err
	case o.err != nil:
		return o.err
	case end > maxSize:
		return syscall.EFBIG
	}
	s, n, blocks := f.st, f.st.own(f.number), blocksOf(off, end)
	if need := blocks.to - blocks.from - n.pages.taken(blocks); reserve && need > 0 {
		if s.capacity > 0 && need > (s.capacity-s.used)/pageSize || f.d.full(OpWrite, f.path) {
			return syscall.ENOSPC
		}
	}
	if zero {
		s.punch(n, off, end)
		n.heal(s.unit, off, min(end, n.size)-off)
		n.written(f.d.now())
		f.d.logSpan(trace.Write, f.path, off, int(end-off))
	}
	if reserve {
		s.reserve(n, blocks, true)
	}
	if grow && end > n.size {
		return f.d.truncate(f.number, f.path, end)
	}
	return nil
}

// punch makes a range of bytes read as zeros, and takes away the blocks that lie inside it.
func (s *state) punch(n *inode, off, end int64) {
	inside := extent{(off + pageSize - 1) / pageSize, end / pageSize}
	head := min(end, inside.from*pageSize)
	for _, edge := range [][2]int64{{off, head}, {max(head, inside.to*pageSize), end}} {
		if from, to := edge[0], min(edge[1], n.size); from < to && n.pages.get(from/pageSize) != nil {
			s.write(n, make([]byte, to-from), from)
		}
	}
	s.reserve(n, inside, false)
	places := n.pages.within(inside)
	if len(places) == 0 {
		return
	}
	h := s.begin(n, contentOp{punch: true, size: n.size})
	for _, i := range places {
		p := n.pages.get(i)
		h.add(undo{kind: undoWhole, page: i, old: p})
		h.bytes += int64(len(p.buf))
		s.setPage(n, i, nil)
	}
	if s.rules.journaled {
		s.record(change{seq: s.seq, kind: changeSize, node: n.number, path: n.path})
	}
}
