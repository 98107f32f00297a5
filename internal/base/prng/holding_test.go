package prng

import "testing"

func TestHoldingSeeds(t *testing.T) {
	seen := make(map[uint64]bool)
	for n := range uint64(1000) {
		for _, plain := range []uint64{n, Worlds(1, "test").Num(n).Uint64()} {
			seed := Holding(plain)
			if IsHolding(plain) || !IsHolding(seed) || Holding(seed) != seed || seen[seed] {
				t.Fatalf("Holding(%#x) = %#x; want a new seed that keeps its tag", plain, seed)
			}
			seen[seed] = true
		}
	}
	// Failure files rely on the tag.
	if got := Holding(7); got != 0x5ca1ab1e00000007 {
		t.Errorf("Holding(7) = %#x", got)
	}
}
