package record

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// After a crash, Redis cuts a torn command off the end of its log.
func TestCommitIsTimedInALogThatWasTruncated(t *testing.T) {
	written := []trace.Attr{trace.Number("offset", 0), trace.Number("bytes", 30)}
	events := []*trace.Event{
		{Kind: trace.Write, Subject: "log", At: time.Second, Detail: written},
		{Kind: trace.Write, Subject: "log", At: time.Minute, Detail: []trace.Attr{trace.Number("size", 20)}},
	}
	commits := []trace.Commit{{File: "log", End: 20}}
	if timeByWrites(commits, events); commits[0].Untimed || commits[0].At != time.Second {
		t.Errorf("got %+v; want the time of the write", commits[0])
	}
}
