package state

import "time"

// A ShortLived is a row that its store will soon delete by itself. No [State] has such a row.
type ShortLived struct {
	Table string
	Row   Row
	// Own has the cells by which a program finds the row, or which it stores by themselves. A member of a set is none of
	// those, and neither is a field of nested JSON.
	Own Row
	// Left is how long it still lives.
	Left time.Duration
}
