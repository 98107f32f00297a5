package action

import (
	"testing"

	"github.com/terrella-go/terrella/internal/world/trace"
)

func TestLostDirectoryTakesTheWritesBelowIt(t *testing.T) {
	d := newDisks()
	writes := map[string]bool{"data/db/wal": true, "data/index": true, "database": false}
	actions := make(map[string]*Action)
	for name := range writes {
		f, a := file{"api", name}, &Action{Kind: Write}
		actions[name], d.latest[f], d.unsynced[f] = a, a, []*Action{a}
	}
	lost := &trace.Event{Kind: trace.Lost, Node: "api", Subject: "data", At: 1}
	if !d.lose(lost) {
		t.Error("the loss is not known")
	}
	for name, isBelow := range writes {
		if actions[name].Lost() != isBelow {
			t.Errorf("the write to %s has the result %q", name, actions[name].Result)
		}
	}
}
