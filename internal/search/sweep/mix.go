package sweep

import "iter"

// A Mix shares a search between storms and sweeps. It returns how many steps of a [Series] go with so
// many storms. The nil Mix runs storms alone.
type Mix func(storms uint64) (steps uint64)

// After yields the numbers of the steps that follow the storm with a number.
func (m Mix) After(storm uint64) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		if m == nil {
			return
		}
		for step := m(storm); step < m(storm+1); step++ {
			if !yield(step) {
				return
			}
		}
	}
}

// Fixed returns the mix that takes so many steps after each storm.
func Fixed(steps uint64) Mix {
	return func(storms uint64) uint64 { return storms * steps }
}

// StormsFirst is the mix for a search that is limited by time. A storm has many faults, so it finds most
// bugs sooner than a sweep does. A bug that the first storms have missed probably has a narrow window, so
// from then on both get as many worlds. Package test/finding/firstfailure compares mixes.
func StormsFirst(storms uint64) (steps uint64) {
	const firstStorms, stormsPerStep = 32, 4
	early := min(storms, firstStorms)
	return early/stormsPerStep + storms - early
}
