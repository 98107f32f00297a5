package fuzz

import (
	"strings"
	"testing"
)

func TestGuideWithNats(t *testing.T) {
	var notes strings.Builder
	f := fuzz{guide: true, nats: "embedded"}
	if err := f.prepareGuide(&notes); err != nil || !strings.Contains(notes.String(), "guides by itself") {
		t.Errorf("with --nats: %v, %q; want a note that the corpus is not shared", err, &notes)
	}
}
