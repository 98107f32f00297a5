package queue

import (
	"testing"

	"github.com/terrella-go/terrella/examples/internal/planted"
)

// TestStory: the report shows both requests for the job that is counted twice, though its protocol is not decoded.
func TestStory(t *testing.T) {
	planted.Tells(t, planted.Story{
		Test: "TestQueue", Env: "QUEUE_BUG=1", Value: `job\d+`, Hop: `worker\d → till`,
	})
}
