package replay

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/world/trace"
)

func TestTraceWithoutMessagesIsDecoded(t *testing.T) {
	run, err := ReadTrace("../../../../internal/report/explain/follow/testdata/outbox.trace", trace.ReadRun)
	if err != nil {
		t.Fatal(err)
	}
	run.Messages, run.Undecoded = nil, "its decoder can't be built"
	story.Of(run, story.Known{Odds: []story.Odds{{Fails: 1, Of: 2}}}).Keep(run)
	const step = "shop → billing POST /invoices"
	if text := story.Kept(run).Timeline(); strings.Contains(text, step) {
		t.Fatalf("the story needs no messages:\n%s", text)
	}
	decodeLate(run)
	if s := story.Kept(run); !strings.Contains(s.Timeline(), step) || s.Undecoded != "" || len(s.Odds) != 1 {
		t.Errorf("the story has the odds %v, and says:\n%s", s.Odds, s.Timeline())
	}
}
