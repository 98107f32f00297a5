package follow

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/terrella-go/terrella/internal/trace/action"
)

var (
	// count matches a number that stands alone.
	count = regexp.MustCompile(`(?:^|\s)(\d+)\b`)
	// numbered matches a word with a number, such as job7, order-7 or "north 7".
	numbered = regexp.MustCompile(`\b[A-Za-z][\w-]*?[A-Za-z][ -]?\d+(?:-\d+)*\b`)
)

// mostCounted limits the values that are followed for a count, times the carriers of the run.
const mostCounted = 2_000_000

// counted finds the value for a failure that only has counts, such as "40 came, and 39 were counted". One count has to
// be the number of values that were sent in one kind of request. The other has to differ from it by just as many as
// were lost, or doubled. It returns the inquiry into the first of these, or nil.
func (r *record) counted(message string) *inquiry {
	var counts []int
	for _, m := range count.FindAllStringSubmatch(message, -1) {
		if n, err := strconv.Atoi(m[1]); err == nil {
			counts = append(counts, n)
		}
	}
	if len(counts) < 2 {
		return nil
	}
	left := mostCounted
	for _, values := range r.series() {
		if !slices.Contains(counts, len(values)) || len(values) < 3 {
			continue
		}
		if left -= len(values) * len(r.carriers); left < 0 {
			return nil
		}
		found := make(map[Finding][]*inquiry)
		for _, value := range values {
			q := r.inquire(value, pattern{value: value}, "")
			found[q.finding] = append(found[q.finding], q)
		}
		lost, doubled := found[Lost], found[Doubled]
		switch {
		case len(lost) > 0 && slices.Contains(counts, len(values)-len(lost)):
			return lost[0]
		case len(doubled) > 0 && slices.Contains(counts, len(values)+len(doubled)):
			return doubled[0]
		}
	}
	return nil
}

// series returns the values that were sent in each kind of request. A request counts with its first numbered word.
func (r *record) series() (all [][]string) {
	type kind struct{ to, verb string }
	numbers, known := make(map[kind]int), make(map[string]bool)
	for _, c := range r.carriers {
		value := ""
		for _, f := range c.Fields {
			if value == "" && c.writes() && holdsNumbers(c, f) {
				value = numbered.FindString(searched(f))
			}
		}
		if value == "" || known[value] {
			continue
		}
		k := kind{action.Service(c.To), c.Verb}
		if _, ok := numbers[k]; !ok {
			numbers[k], all = len(all), append(all, nil)
		}
		known[value], all[numbers[k]] = true, append(all[numbers[k]], value)
	}
	return all
}
