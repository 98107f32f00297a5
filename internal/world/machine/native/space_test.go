//go:build linux

package native

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// A space has to agree with a table of pages.
func TestSpace(t *testing.T) {
	type page struct {
		mapped     bool
		offset     uint64
		protection uintptr
	}
	address := func(i int) uint64 { return lowest + uint64(i)*pageSize }
	for seed := range uint64(100) {
		r, s, model := rand.New(rand.NewPCG(seed, 0)), newSpace(), make([]page, 40)
		free := func(from, n int) bool {
			return !slices.ContainsFunc(model[from:from+n], func(p page) bool { return p.mapped })
		}
		for range 100 {
			n, protection := 1+r.IntN(6), uintptr(r.IntN(8))
			from := r.IntN(len(model) - n + 1)
			part, start, end := model[from:from+n], address(from), address(from+n)
			var highest uint64
			for i := range len(model) - n + 1 {
				if free(i, n) {
					highest = address(i)
				}
			}
			if s.place(end-start, address(len(model))) != highest || s.free(start, end-start) != free(from, n) ||
				s.mapped(start, end) == slices.Contains(part, page{}) {
				t.Fatalf("seed %d: a wrong answer about %#x to %#x in\n%s", seed, start, end, s)
			}
			switch r.IntN(3) {
			case 0:
				s.replace(start, end)
				clear(part)
			case 1:
				s.replace(start, end, area{start: start, end: end, protection: protection})
				for i := range part {
					part[i] = page{true, uint64(i) * pageSize, protection}
				}
			default:
				s.protect(start, end, protection)
				for i := range part {
					if part[i].mapped {
						part[i].protection = protection
					}
				}
			}
			for i, want := range model {
				var got page
				if a := s.at(address(i)); a != nil {
					got = page{true, a.offset + address(i) - a.start, a.protection}
				}
				if got != want {
					t.Fatalf("seed %d: page %d is %v; want %v", seed, i, got, want)
				}
			}
		}
	}
}
