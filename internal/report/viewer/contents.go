package viewer

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// The contents of a page are all that its first screen needs, which is drawn before the runs are unpacked. The file
// page/contents.js has the same types.
type contents struct {
	// Story is that of the first run. It is nil if that run did not fail, or if two runs are compared.
	Story *story.Story `json:"story,omitempty"`
	// Asked is the trail that the page opens on, if its user has asked for one.
	Asked    *follow.Trail `json:"asked,omitempty"`
	Runs     []summary     `json:"runs"`
	Both     bool          `json:"both,omitempty"`
	Overview string        `json:"overview,omitempty"`
}

// A summary is what all screens show of a run.
type summary struct {
	Name  string `json:"name"`
	Test  string `json:"test,omitempty"`
	Seed  string `json:"seed,omitempty"`
	Again string `json:"again,omitempty"`
	// Headline says what went wrong. It is empty if nothing did.
	Headline string `json:"headline,omitempty"`
	// Count is the number of events, and Span the time of the last.
	Count int           `json:"count"`
	Span  time.Duration `json:"span"`
	// Chain has the faults that began before the failure. In a minimized run, the failure needs each of them.
	// Links is the highest number that one of them has.
	Chain []story.Event `json:"chain,omitempty"`
	Links int           `json:"links,omitempty"`
	Bands []band        `json:"bands,omitempty"`
	// Up has the times in which a process ran on each node.
	Up map[string][][2]time.Duration `json:"up,omitempty"`
}

// maxHeadline is in characters.
const maxHeadline = 300

// summarize returns the summary of a run. Its story may be nil.
func summarize(name string, h *action.History, told *story.Story) summary {
	run := h.Run
	s := summary{
		Name: name, Test: run.Test, Seed: run.Seed, Again: run.Again, Headline: headlineOf(run),
		Count: len(run.Events), Span: h.End, Bands: bandsOf(run), Up: h.Up,
	}
	failed := run.Failed()
	for _, fault := range h.All(action.Fault) {
		if failed == nil || fault.Event < failed.Number {
			s.Chain = append(s.Chain, story.Describe(fault, h.End))
		}
	}
	s.Links = numberLinks(s.Chain, told)
	if told == nil {
		return s
	}
	s.Headline, s.Again = told.Headline, cmp.Or(told.Again, s.Again)
	return s
}

// numberLinks gives faults the numbers that they have in a story, which may be nil. If the story numbers none, it
// counts all faults, unless there is only one. It returns the highest number.
func numberLinks(chain []story.Event, told *story.Story) (highest int) {
	numbers := make(map[uint64]int)
	if told != nil {
		for _, e := range told.Events {
			if e.Kind == story.Fault && e.Link > 0 {
				numbers[e.First] = e.Link
			}
		}
	}
	for i := range chain {
		chain[i].Link = numbers[chain[i].First]
		if len(numbers) == 0 && len(chain) > 1 {
			chain[i].Link = i + 1
		}
		highest = max(highest, chain[i].Link)
	}
	return highest
}

// headlineOf returns the first line of a run's failure, or "" if it has none.
func headlineOf(run *trace.Run) string {
	message := run.Failure
	if failed := run.Failed(); message == "" && failed != nil {
		if message = failed.Attr("message").Text; message != failed.Subject {
			message = failed.Subject + ": " + message
		}
	}
	return source.Shorten(strings.TrimRight(source.FirstLine(message), ": "), maxHeadline, maxHeadline/4)
}

// An index is where the page finds the path of any value in its first run.
type index struct {
	*follow.Index
	// Inspections are the events of the messages that databases exchange with their own nodes. That is how Terrella
	// reads their data, so these messages carry all values and explain none.
	Inspections []uint64 `json:"inspections,omitempty"`
}

func indexOf(run *trace.Run) index {
	all := index{Index: follow.NewIndex(run)}
	for _, m := range run.Messages {
		if m.From == m.To && slices.Contains([]string{"postgres", "mysql", "mongodb", "redis"}, m.Protocol) {
			all.Inspections = append(all.Inspections, m.First)
		}
	}
	return all
}
