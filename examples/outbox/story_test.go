package main

import (
	"testing"

	"github.com/terrella-go/terrella/examples/internal/planted"
)

// TestStory: the report follows the order that has no invoice.
func TestStory(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it minimizes and explains a failure")
	}
	planted.Tells(t, planted.Story{
		Test: "TestOutbox", Env: "OUTBOX_BUG=1", Value: `order \d+`, Finding: "lost", Hop: "shop → billing",
	})
}
