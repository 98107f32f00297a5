package sweep

import (
	"slices"
	"testing"
)

func TestMixesTakeEachStepOnce(t *testing.T) {
	for _, c := range []struct {
		name          string
		mix           Mix
		storms, steps uint64
	}{
		{"none", nil, 100, 0},
		{"storms alone", Fixed(0), 100, 0},
		{"two for each", Fixed(2), 100, 200},
		{"the first storms", StormsFirst, 32, 8},
		{"later storms", StormsFirst, 132, 108},
	} {
		var got, want []uint64
		for storm := range c.storms {
			got = slices.AppendSeq(got, c.mix.After(storm))
		}
		for step := range c.steps {
			want = append(want, step)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %d storms have the steps %v; want the first %d", c.name, c.storms, got, c.steps)
		}
	}
}
