package console

import "testing"

func TestWeight(t *testing.T) {
	order := []int{ExitClean, ExitFailed, ExitNondeterministic, ExitEnvironment, ExitUsage, 130}
	for i := range order[1:] {
		if Weight(order[i]) >= Weight(order[i+1]) {
			t.Errorf("%d weighs %d, %d weighs %d", order[i], Weight(order[i]), order[i+1], Weight(order[i+1]))
		}
	}
}
