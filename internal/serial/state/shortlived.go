package state

import "time"

// A ShortLived is a row that its store will soon delete by itself. No [State] has such a row.
type ShortLived struct {
	Table string
	Row   Row
	// Left is how long it still lives.
	Left time.Duration
}
