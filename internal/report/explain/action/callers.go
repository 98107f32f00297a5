package action

import (
	"regexp"
	"slices"
	"strings"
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
// who waited for some of them. If one line alone waited for all such requests of a kind, it is the line of that kind.
func findCallers(messages []*Action, waiting map[uint64]string) {
	kind := func(a *Action) [3]string { return [3]string{Service(a.From), Service(a.To), a.Verb} }
	messages = slices.DeleteFunc(slices.Clone(messages), func(a *Action) bool { return a.Decoded == nil || a.Decoded.Answer })
	lines := make(map[[3]string][]string)
	sampled := make(map[[3]string]string) // the place in the library
	for _, a := range messages {
		text, ok := waiting[a.Event]
		if !ok {
			continue
		}
		waiter := waiters[a.Decoded.Protocol]
		if first, _, _ := strings.Cut(a.Verb, " "); waiter == nil {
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
		k := kind(a)
		if before, ok := lines[k]; ok {
			found = slices.DeleteFunc(found, func(place string) bool { return !slices.Contains(before, place) })
		}
		lines[k], sampled[k] = found, a.Place
	}
	for _, a := range messages {
		if k := kind(a); len(lines[k]) == 1 && (a.Place == sampled[k] || a.Place == "") {
			a.Place = lines[k][0]
		}
	}
}
