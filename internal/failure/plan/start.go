package plan

import "time"

// DefaultStart is when worlds begin, unless their case or their test names another time. It is recent, because
// programs reject a clock that is behind their own epoch, and fixed, because a seed has to give the same world
// tomorrow.
var DefaultStart = time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)

// impliedStart is the start of a stored plan that names none.
var impliedStart = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

// storedStart returns the Plan.Start for a Case.Start. Each start has one form in either type, so that equal plans have
// equal hashes.
func storedStart(start time.Time) time.Time {
	switch {
	case start.IsZero():
		return DefaultStart
	case start.Equal(impliedStart):
		return time.Time{}
	}
	return start
}

// startOfCase is the inverse of storedStart.
func startOfCase(stored time.Time) time.Time {
	switch {
	case stored.IsZero():
		return impliedStart
	case stored.Equal(DefaultStart):
		return time.Time{}
	}
	return stored.UTC()
}
