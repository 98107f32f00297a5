package clock

import "time"

// ReadAt returns what the clock shows at a true time, counted from when it was made. ReadAt
// reports false for a time before the last change of the clock.
func (s *Skewed) ReadAt(at time.Duration) (wall time.Time, mono time.Duration, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at < s.changed {
		return wall, mono, false
	}
	wall, mono = s.read(at)
	return wall, mono, true
}
