package follow

import (
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/trace"
)

// waiters match the functions in which a caller waits for a request, by its protocol or by the first word of its verb.
var waiters = map[string]*regexp.Regexp{
	"http":    regexp.MustCompile(`(?:persistConn|ClientConn)\)\.roundTrip\b`),
	"grpc":    regexp.MustCompile(`grpc\.\(\*ClientConn\)\.Invoke\b`),
	"produce": regexp.MustCompile(`\)\.(?:ProduceSync|WriteMessages|SendMessages?)\b`),
	"fetch":   regexp.MustCompile(`\)\.(?:PollFetches|PollRecords|FetchMessage)\b`),
	"commit":  regexp.MustCompile(`\)\.Commit`),
	"publish": regexp.MustCompile(`nats\.go\S*\)\.(?:Publish|Request)`),
}

// findCallers gives the program's line to requests that a library has sent from a goroutine of its own. A run knows
// who waited for some of them. If one line alone waited for all such requests of a hop, it is the line of that hop.
func (r *record) findCallers() {
	waiting := make(map[uint64]string)
	for _, a := range r.run.Attachments {
		if a.Key == trace.AttachedCallers {
			waiting[a.Event] = string(a.Data)
		}
	}
	lines := make(map[hop][]string)
	sampled := make(map[hop]string) // the place in the library
	for _, c := range r.carriers {
		text, ok := waiting[c.event]
		if !ok || c.message == nil || c.answer {
			continue
		}
		waiter := waiters[c.message.Protocol]
		if first, _, _ := strings.Cut(c.verb, " "); waiter == nil {
			waiter = waiters[first]
		}
		var found []string
		for line := range strings.Lines(text) {
			place, calls, _ := strings.Cut(line, "\t")
			if waiter != nil && waiter.MatchString(calls) && !slices.Contains(found, place) {
				found = append(found, place)
			}
		}
		if len(found) == 0 {
			continue
		}
		h := c.hop()
		if before, ok := lines[h]; ok {
			found = slices.DeleteFunc(found, func(place string) bool { return !slices.Contains(before, place) })
		}
		lines[h], sampled[h] = found, c.place
	}
	for _, c := range r.carriers {
		if h := c.hop(); len(lines[h]) == 1 && (c.place == sampled[h] || c.place == "") {
			c.place = lines[h][0]
		}
	}
}
