// Package footprint tells what a request reads and writes, so that a sweep overlaps only requests that can conflict.
//
// Two requests whose footprints don't conflict can't affect each other, and every way to overlap them gives the data of
// a serial order. So a footprint may be too large, but never too small. Whatever is not understood touches [Anything].
//
// A [Session] finds the statements in what a client sends to PostgreSQL, and a [Catalog] says which tables those touch.
package footprint

// A Set has the places that some work touches, such as a table or a server.
type Set struct {
	// Places says of each whether it is written.
	Places map[string]bool `json:",omitempty"`
	// IsUnknown says that the work may write to any place.
	IsUnknown bool `json:",omitempty"`
}

// Anything returns the footprint of work that is not understood.
func Anything() Set { return Set{IsUnknown: true} }

// Of returns the footprint of one access.
func Of(place string, writes bool) Set { return Set{Places: map[string]bool{place: writes}} }

// IsEmpty reports whether the work touches nothing.
func (s Set) IsEmpty() bool { return !s.IsUnknown && len(s.Places) == 0 }

// Union returns a new set with the places of some others.
func Union(sets ...Set) (all Set) {
	for _, s := range sets {
		if s.IsUnknown {
			return Anything()
		}
		for place, writes := range s.Places {
			if all.Places == nil {
				all.Places = make(map[string]bool)
			}
			all.Places[place] = all.Places[place] || writes
		}
	}
	return all
}

// Writes returns the set without the places that are only read.
func (s Set) Writes() Set {
	written := Set{IsUnknown: s.IsUnknown, Places: make(map[string]bool)}
	for place, writes := range s.Places {
		if writes {
			written.Places[place] = true
		}
	}
	return written
}

// Conflicts reports whether one of two sets writes a place that the other touches.
func (s Set) Conflicts(other Set) bool {
	if s.IsUnknown || other.IsUnknown {
		return !s.IsEmpty() && !other.IsEmpty()
	}
	for place, writes := range s.Places {
		if otherWrites, isShared := other.Places[place]; isShared && (writes || otherWrites) {
			return true
		}
	}
	return false
}
