// Package stairs has a bug that takes many restarts, each at the right time.
package stairs

import "time"

// Top is the number of steps. Each has its own Period, and needs a restart in the first fifth of it.
const (
	Top    = 8
	Period = 2 * time.Second
)

// Climb returns the step after a restart.
func Climb(step int, at time.Duration) int {
	if at/Period == time.Duration(step) && at%Period < Period/5 {
		return step + 1
	}
	return step
}

// Mark runs other code for each step.
func Mark(step int) (name string) {
	switch step {
	case 1:
		name = "one"
	case 2:
		name = "two"
	case 3:
		name = "three"
	case 4:
		name = "four"
	case 5:
		name = "five"
	case 6:
		name = "six"
	case 7:
		name = "seven"
	}
	return name
}
