package disk

import "maps"

// A write with O_DIRECT has reached the drive when it returns. So it is durable at once if the drive's cache is
// protected, and otherwise as soon as a sync of any file flushes that cache. Databases rely on this: InnoDB does not sync
// its doublewrite file. It holds only for data whose blocks are durable, and POSIX promises none of it.

// wroteDirect notes that the latest write to a file went past the page cache.
func (s *state) wroteDirect(n *inode, blocks extent, drive Drive) {
	h := n.unsynced
	if !s.rules.journaled || len(h.ops) == 0 || h.layout != 0 || n.damage.any() {
		return
	}
	if drive == ProtectedCache {
		h.synced = h.withLatest(h.synced, n.pages.within(blocks))
		return
	}
	h.inDrive, s.anyInDrive = h.withLatest(h.inDrive, n.pages.within(blocks)), true
}

// flushDrive makes durable what direct writes have left in the drive's cache.
func (s *state) flushDrive() {
	if !s.anyInDrive {
		return
	}
	s.anyInDrive = false
	for _, number := range sortedKeys(s.dirty) {
		if len(s.node(number).unsynced.inDrive) == 0 {
			continue
		}
		h := s.own(number).unsynced
		maps.DeleteFunc(h.inDrive, func(page int64, op int32) bool { return op < h.synced[page] })
		if h.synced == nil {
			h.synced = make(map[int64]int32)
		}
		maps.Copy(h.synced, h.inDrive)
		h.inDrive = nil
	}
}
