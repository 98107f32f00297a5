package kernel

import (
	"sync"
	"time"
	"unsafe"
)

// A Sample says what a world was doing at one moment of real time. One goroutine runs at a time,
// and keeps its turn while a real program runs for it. So samples show where a world's CPU goes.
type Sample struct {
	// Elapsed is the virtual time that has passed.
	Elapsed time.Duration
	// Running says that a goroutine has the turn. Group and Label are those of that goroutine.
	Running bool
	Group   Group
	Label   string
	// Frames are its calls, the innermost first. They are nil unless the world has made hardly any step
	// since the last sample, because reading them stops the process for a moment.
	Frames []Frame
}

// SampleEvery is the real time between two samples.
const SampleEvery = 10 * time.Millisecond

// fewSteps is the most steps between two samples of a world that mainly computes. It is above 0, because
// a computation may be spread over goroutines, as argon2 is.
const fewSteps = 16

// Label sets the label of the current goroutine in samples, and returns the one before. Nil is no
// label. The text must not change afterwards. The call leaves no mark in the schedule.
func Label(text *string) (before *string) { return simLabel(text) }

// sample calls take with samples of a world that began at start, until end is called.
func sample(world unsafe.Pointer, start int64, take func(Sample)) (end func()) {
	if take == nil {
		return func() {}
	}
	var mu sync.Mutex
	var timer *time.Timer // nil after the end
	progress := simProgress(world)
	mu.Lock()
	defer mu.Unlock()
	timer = time.AfterFunc(SampleEvery, func() {
		awaitResume()
		mu.Lock()
		defer mu.Unlock()
		if timer != nil {
			now, group, label, running := simSample(world)
			s := Sample{Elapsed: time.Duration(now - start), Running: running, Group: Group(group), Label: label}
			before := progress
			progress = simProgress(world)
			if running && progress-before <= fewSteps {
				s.Frames = runningFrames(world)
			}
			take(s)
			timer.Reset(SampleEvery)
		}
	})
	return func() {
		mu.Lock()
		defer mu.Unlock()
		timer.Stop()
		timer = nil
	}
}

// runningFrames returns the calls of the goroutine that is running in a world, or nil.
func runningFrames(world unsafe.Pointer) []Frame {
	buf := make([]byte, 1<<15)
	stacks := parseStacks(buf[:simTurnOf(world, buf)])
	if len(stacks) == 0 {
		return nil
	}
	return stacks[0].Frames
}
