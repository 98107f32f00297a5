package kernel

import (
	"testing"
	"time"
)

func TestGoroutinesKeepEachOthersReadings(t *testing.T) {
	var r readings
	now := int64(time.Hour)
	first, second := visit{goroutine: 1, now: now}, visit{goroutine: 1 + uint64(len(r)), now: now}

	r.add(first)
	r.remove(second)
	if !r.recent(first) || r.recent(second) {
		t.Error("a reading does not stay with its goroutine when another one sets a timeout")
	}
	r.add(second)
	r.remove(second)
	if !r.recent(first) {
		t.Error("a reading is lost when another goroutine reads the clock")
	}
	first.now += trailPause
	if r.recent(first) {
		t.Error("an old reading still counts")
	}
}
