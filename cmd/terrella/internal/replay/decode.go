package replay

import (
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/report/decode/traffic"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// decodeLate reads the messages of a trace that was recorded without the decoder, and that still has its bytes. If that
// works, it tells the story again.
func decodeLate(run *trace.Run) {
	if run.Undecoded == "" {
		return
	}
	if _, err := reexec.Tool(traffic.Decoder); err != nil {
		return // the trace stays as it was stored
	}
	before := story.Kept(run)
	if traffic.Decode(run, reexec.Tool); run.Undecoded == "" && before != nil {
		after := story.Of(run, story.Known{Odds: before.Odds})
		after.Code, after.Stuck, after.Twin = before.Code, before.Stuck, before.Twin
		after.Keep(run)
	}
}
