package engine

import (
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// This file sets the references of workload.Serial apart, as their variations and their serial.Twin ask.

// beginningTwin returns the causes in which a world differs from its variation, from its start on.
func (s *serialWorld) beginningTwin() serial.Twin {
	if s.script == nil {
		return serial.Twin{}
	}
	return s.script.Beginning()
}

// saltOf returns the salt of a twin's random numbers, which is 0 if they stay as they are.
func saltOf(t serial.Twin) uint64 {
	if t.Salt == 0 {
		return 0
	}
	return prng.Seed(uint64(t.Salt)).Name("salt").Uint64()
}

// start returns when a world begins. Each variation of a reference begins on another day, at another
// hour and minute.
func (s *serialWorld) start(usual time.Time) time.Time {
	const apart = 25*time.Hour + 7*time.Minute + 11*time.Second
	shifts := s.beginningTwin().Shift
	if s.script != nil && s.script.Pair.Test == "" {
		shifts += s.script.Variation
	}
	return usual.Add(time.Duration(shifts) * apart)
}

// strategy returns that of the scheduler. The few twins that look for a race each take another one, since two that are
// drawn may well behave alike. An existing test keeps the usual one, with which its requests were listed.
func (s *serialWorld) strategy(usual kernel.Strategy) kernel.Strategy {
	number := s.beginningTwin().Schedule
	if number == 0 || usual != kernel.Random || s.script.Pair.Test != "" {
		return usual
	}
	all := []kernel.Strategy{kernel.POS, kernel.RoundRobin, kernel.FewPreemptions, kernel.RandomWalk}
	return all[(number-1)%len(all)]
}
