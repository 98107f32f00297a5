package compare

import (
	"fmt"
	"testing"

	"github.com/terrella-go/terrella/internal/serial/state"
)

func TestMemoComparesTwoRunsOnce(t *testing.T) {
	m, calls := new(memo), 0
	diff := func(_, _ state.Changes) []Difference {
		calls++
		return []Difference{{}}
	}
	one, other := inRun(0, `{"t": [1]}`), inRun(0, `{"t": [2]}`)
	m.diffOf(one, other, diff)[0].Moved = true
	if again := m.diffOf(one, other, diff); calls != 1 || again[0].Moved {
		t.Errorf("after %d comparisons, the second result is %+v", calls, again)
	}
	if m.diffOf(other, one, diff); calls != 2 {
		t.Error("the reverse comparison has got the same result")
	}
}

func TestVerdictsStayRightWhenTheMemoIsFull(t *testing.T) {
	order := func(lines int) string { return fmt.Sprintf(`{"t": [{"id": 1, "lines": [%d]}]}`, lines) }
	m, wanted := learnFrom(order(0)), inRun(0, order(0))
	for n := range 3 * generation {
		if all := m.Diff(inRun(0, order(n%2)), wanted); len(all) != n%2 {
			t.Fatalf("comparison %d has %d differences", n, len(all))
		}
	}
}

func TestRecentForgetsOnlyWhatIsNotAskedFor(t *testing.T) {
	var squares Recent[int, int]
	computed := make(map[int]int)
	get := func(n int) {
		square := func() int {
			computed[n]++
			return n * n
		}
		if got := squares.Get(n, square); got != n*n {
			t.Fatalf("the value for %d is %d", n, got)
		}
	}
	for n := range 3 * generation {
		get(n)
		get(0)
	}
	if get(1); computed[0] != 1 || computed[1] != 2 {
		t.Errorf("the frequent value was computed %d times, and the rare one %d times", computed[0], computed[1])
	}
}
