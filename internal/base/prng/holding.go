package prng

// holdingTag is the upper half of every seed that [Holding] returns.
const holdingTag = 0x5ca1ab1e

// Holding returns a seed in whose world the scheduler sometimes holds a goroutine until another one
// has woken up and run. The seed itself carries that choice, so it still decides the whole world,
// and all other seeds keep their worlds. A seed that is holding already is returned unchanged.
func Holding(seed uint64) uint64 {
	if IsHolding(seed) {
		return seed
	}
	return holdingTag<<32 | uint64(uint32(seed^seed>>32))
}

// IsHolding reports whether a seed is one that [Holding] returns.
func IsHolding(seed uint64) bool { return seed>>32 == holdingTag }
