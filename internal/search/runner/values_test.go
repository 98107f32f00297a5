package runner

import (
	"testing"

	"github.com/terrella-go/terrella/internal/failure/results"
)

func TestMarginGrowsWithChance(t *testing.T) {
	const worlds = 100
	for _, c := range []struct {
		name                       string
		failing, least, most, want int
	}{
		{"each world has the same number", 100, 3, 3, 3},
		{"the number varies", 100, 2, 4, 6},
		{"few worlds fail", 10, 1, 1, 2},
		{"the failure names no value", 100, 0, 0, 0},
	} {
		bug := results.AcceptedCount{Worlds: c.failing, Values: results.Range{Min: c.least, Max: c.most}}
		if got := withMargin(c.most, bug, worlds); got != c.want {
			t.Errorf("if %s, the limit is %d; want %d", c.name, got, c.want)
		}
	}
}
