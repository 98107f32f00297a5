// Package expiry decides which items with a deadline workload.Serial compares, such as the keys of Redis.
//
// An item that was given a short life is left out, as locks, rate limits and most caches are. Any
// other item stays in all readings until a program deletes it, even when its end is near or has
// come. So the passing of time changes nothing that is compared, and an expiry never looks like a
// lost row, or like the work of a scheduled job.
package expiry

import (
	"maps"
	"slices"
	"time"
)

// MaxShortLife is the longest life of an item that is left out. A check takes a little over three hours. No usual
// lifetime is close to this limit, so it does not matter how soon an item is first read.
const MaxShortLife = 3*time.Hour + 10*time.Minute

// rounding is how far two readings of one deadline may differ, since a server may give whole seconds.
const rounding = 2 * time.Second

// An Item is something that a server may delete by itself.
type Item interface {
	// ID is the same for an item in all readings, and Family is the same for the items of one table.
	ID() string
	Family() string
	// Deadline is when the item expires by the server's clock, or zero if it never does.
	Deadline() time.Time
}

// A Memory has what the earlier readings of one server have found. Its zero value is ready for the first reading.
type Memory[T Item] struct {
	// kept has the items of the previous reading that have a deadline, and readAt is the time of that reading.
	kept   map[string]T
	readAt time.Time
	// hasLong and hasShort have the families in which an item certainly had a long life, or a short one.
	hasLong, hasShort map[string]bool
}

// Split sets the items apart that were given at most MaxShortLife. It needs no values of the items.
func (m *Memory[T]) Split(items []T, now time.Time) (lasting, shortLived []T) {
	if m.hasLong == nil {
		m.hasLong = make(map[string]bool)
		m.hasShort = make(map[string]bool)
	}
	for _, item := range items {
		if m.isShortLived(item, now) {
			shortLived = append(shortLived, item)
		} else {
			lasting = append(lasting, item)
		}
	}
	return lasting, shortLived
}

// isShortLived has to infer the life that an item was given, since a server only says when it ends.
func (m *Memory[T]) isShortLived(item T, now time.Time) bool {
	deadline := item.Deadline()
	if deadline.IsZero() {
		return false
	}
	if known, ok := m.kept[item.ID()]; ok && known.Deadline().Sub(deadline).Abs() <= rounding {
		return false // it had a long life, and has only grown older
	}
	family := item.Family()
	if deadline.Sub(now) > MaxShortLife {
		m.hasLong[family] = true
		return false
	}
	if m.readAt.IsZero() {
		return true // it is older than the check, and ends within it
	}
	if deadline.Sub(m.readAt) <= MaxShortLife { // it has got its deadline since the previous reading
		m.hasShort[family] = true
		return true
	}
	// It was written at some time during a long wait. A session of four hours may have only one hour left by now.
	return m.hasShort[family] || !m.hasLong[family]
}

// Complete ends a reading. It adds the items of the previous reading that have expired, as they were then, and returns
// all items in the order of their IDs.
func (m *Memory[T]) Complete(items []T, now time.Time) []T {
	all := make(map[string]T)
	for id, item := range m.kept {
		if item.Deadline().Sub(now) <= rounding {
			all[id] = item
		}
	}
	for _, item := range items {
		all[item.ID()] = item
	}
	items = nil
	for _, id := range slices.Sorted(maps.Keys(all)) {
		items = append(items, all[id])
	}
	maps.DeleteFunc(all, func(_ string, item T) bool { return item.Deadline().IsZero() })
	m.kept = all
	m.readAt = now
	return items
}
