package clock

import "time"

// ReadAt returns what the clock shows at a true time, counted from when it was made.
func (s *Skewed) ReadAt(at time.Duration) (wall time.Time, mono time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.read(at)
}
