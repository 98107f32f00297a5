package report

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// A Length says how much a report tells.
type Length int

const (
	// Screen is for go test. It shortens messages, stacks, logs and plans to aim at 50 lines.
	Screen Length = iota
	// Whole is for terrella replay, which shows what that has left out.
	Whole
)

// Limits of a report of one screen, in lines.
const (
	screenFailure = 35 // the rest is for the plan and the commands
	screenPlan    = 4
	screenLog     = 10 // a longer log is mostly about other things
	leastOfPart   = 6  // of a message or a stack, however long the timeline is
	mostAnnounced = 2  // after a first line that announces them, and before the timeline
)

// Failure tells what failed and where, what happened, and all else that is known of the failure itself.
func Failure(o *pool.Outcome, timeline *story.Story, length Length) string {
	f, d := o.Failure, o.Detail()
	first, rest, _ := strings.Cut(f.Message, "\n")
	if f.Site.Assertion != "" { // libraries spread one sentence over the lines of a paragraph
		first, rest, _ = strings.Cut(strings.TrimSpace(f.Message), "\n\n")
	}
	if strings.HasSuffix(first, ":") && strings.Count(rest, "\n") < mostAnnounced { // such as the states of two replicas
		first, rest = strings.TrimSuffix(first+"\n"+rest, "\n"), ""
	}
	if f.Property != "" {
		first = f.Property + ": " + first
	}
	text := first + "\n"
	if o.Serial != nil && o.Serial.Advice.Lead != "" {
		lead := o.Serial.Advice.Lead
		text, rest = lead+"\n"+text, strings.TrimPrefix(rest, lead)
	}
	switch {
	case timeline != nil:
		rest = timeline.NameClients(rest)
		if timeline.Tells() {
			text += "\n" + timeline.Timeline()
		}
	case d.Before != "":
		text += "\n" + source.Wrap(d.Before, lineWidth) + "\n"
	}
	rest, stack, log := strings.Trim(rest, "\n"), strings.Trim(d.Stack, "\n"), foldLog(d.Log)
	end, missing := where(o), ""
	if timeline != nil {
		missing = paragraph(timeline.Missing) // takes no room from the log, which may have the program's own complaint
	}
	if length == Whole {
		text += paragraph(rest) + missing
		log = log[max(0, len(log)-maxReported):]
		return outside.Lines(text + end + paragraph(stack) + logged(log, len(d.Log), math.MaxInt))
	}
	room := func(more ...string) int { return screenFailure - strings.Count(text+end+strings.Join(more, ""), "\n") }
	text += paragraph(cut(rest, max(room(paragraph(cut(stack, leastOfPart)))-1, leastOfPart)))
	if room() > 3 || f.Ended != "" { // the stack of a panic matters more than where goroutines wait
		end += paragraph(cut(stack, max(room()-1, leastOfPart)))
	}
	if timeline != nil && timeline.Tells() {
		log = related(log, f.Node, timeline.Events)
	}
	end += logged(log, len(d.Log), room()-3)
	return outside.Lines(text + missing + end)
}

// where says at which step a world failed, and in which line.
func where(o *pool.Outcome) string {
	f := o.Failure
	if f.Step == 0 {
		return ""
	}
	text := fmt.Sprintf("\nat step %d, virtual time %v", f.Step, f.At)
	if f.Node != "" {
		text += ", on node " + f.Node
	}
	if f.Property == "" && f.Site.File != "" {
		text += fmt.Sprintf(", in %s:%d", f.Site.File, f.Site.Line)
	}
	if f.Site.Assertion != "" {
		text += "\n    " + f.Site.Assertion
	}
	if o.Installation.ShowsRealProcessor() {
		text += "\nthis machine can't hide its processor from generated code, so the failure may not replay on another"
	}
	return text + "\n"
}

func paragraph(text string) string {
	if text == "" {
		return ""
	}
	return "\n" + text + "\n"
}

// cut returns the beginning of a text, in at most so many lines.
func cut(text string, most int) string {
	lines := strings.Split(text, "\n")
	if len(lines) <= most {
		return text
	}
	return fmt.Sprintf("%s\n(terrella replay shows %d more lines)", strings.Join(lines[:most-1], "\n"), len(lines)-most+1)
}

// related returns the last lines of a log that the test's function has written, or the node on which the world failed.
// Of a short log it also keeps what other nodes wrote within a second of some events.
func related(log []*logEntry, node string, events []story.Event) []*logEntry {
	short := len(log) <= screenLog
	log = slices.DeleteFunc(slices.Clone(log), func(entry *logEntry) bool {
		words := strings.Fields(entry.text) // the time, the node, and the text
		if len(words) < 2 {
			return true
		}
		at, _ := time.ParseDuration(words[0]) // else it counts as the beginning
		until, _ := time.ParseDuration(entry.until)
		near := slices.ContainsFunc(events, func(e story.Event) bool {
			return at-time.Second <= e.At && e.At <= until+time.Second
		})
		return words[1] != "-:" && words[1] != node+":" && !(short && near)
	})
	return log[max(0, len(log)-screenLog):]
}
