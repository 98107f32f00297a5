package kernel_test

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

func TestAsideKeepsTheOrderOfMaps(t *testing.T) {
	var older []*thing
	kernel.Run(kernel.Config{}, func() {
		for th := range things() {
			older = append(older, th)
		}
	})
	// walk shows each key to an observer before it uses the key itself, both with and without marks.
	walk := func(observe func(func())) (names []int) {
		fill := func() {
			keys := slices.Clone(older)
			for i := range 20 {
				keys = append(keys, &thing{name: 100 + i})
			}
			seen := make(map[*thing]int)
			own := make(map[*thing]int)
			for _, key := range keys {
				observe(func() {
					seen[key]++
					order(things())
				})
				own[key]++
			}
			names = append(names, order(own)...)
		}
		kernel.Run(kernel.Config{Seed: 1}, func() {
			fill()
			kernel.Unmarked(0, fill)
		})
		return names
	}
	want := walk(func(func()) {})
	if got := walk(kernel.Aside); !slices.Equal(got, want) {
		t.Errorf("with an observer the order is\n%v\nand without one it is\n%v", got, want)
	}
}
