package follow

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/trace"
)

// Limits of what a report follows by itself.
const (
	mostTried = 6  // values of one message
	fewSteps  = 10 // of a trail with a finding, unless the finding rests on more
	mostSteps = 14 // of any trail
	fewOthers = 3  // similar values; fewer may all have met the same trouble
)

// named matches a quoted string, a word before a number, or a token such as order-18.
var named = regexp.MustCompile(`"([^"\\]*)"|\b([A-Za-z_]{3,}) #?(\d+)(?:[^\w.:-]|[.:](?:\s|$)|$)|\w+(?:-\w+)*`)

// candidates returns the values that a message may name, in its order.
func candidates(message string) (values []string) {
	for _, m := range named.FindAllStringSubmatch(message, -1) {
		switch token := m[0]; {
		case len(m[1]) >= 3 && strings.Trim(m[1], "0123456789") != "":
			values = append(values, m[1])
		case m[2] != "":
			values = append(values, m[2]+" "+m[3], m[2]+"-"+m[3])
		case letter(token[0]) && strings.ContainsAny(token, "0123456789") || randomID.MatchString(token):
			values = append(values, token)
		}
	}
	return values
}

// Named follows the first value in a failure's message that the run has carried. Later values are often those that
// were found instead. If the message has only counts, it follows a value that explains them. It returns nil unless the
// trail tells something. The trail is short enough for a report.
func Named(run *trace.Run, message string) *Trail { return NamedBeside(run, nil, message) }

// NamedBeside is Named with a run that is almost the same, and passes. It may be nil.
func NamedBeside(run, passing *trace.Run, message string) *Trail {
	checked := func(a trace.Attachment) bool { return a.Key == trace.AttachedFinding }
	if slices.ContainsFunc(run.Attachments, checked) { // a checker knows better which operations matter
		return nil
	}
	if len(candidates(message)) == 0 && !count.MatchString(message) && len(run.Messages) == 0 {
		return nil
	}
	r := read(run)
	r.headline, _, _ = strings.Cut(message, "\n")
	if t := r.named(passing, message); t != nil {
		return t
	}
	if q := r.overwrittenByWord(); q != nil {
		t := q.trail()
		t.shorten()
		return t
	}
	return nil
}

// named follows the values and the counts of a message.
func (r *record) named(passing *trace.Run, message string) *Trail {
	values := slices.DeleteFunc(candidates(message), func(v string) bool { return r.nodes[v] })
	for _, value := range values[:min(len(values), mostTried)] {
		q := r.follow(value)
		if len(q.path) == 0 {
			continue
		}
		if q.summary == "" && len(q.sure) > 0 && len(q.others) < fewOthers && passing != nil {
			q.against(read(passing))
		}
		if q.doubledAlone(); !q.tells() {
			return nil
		}
		if q.summary == "" {
			q.troublesOnTheWay()
		}
		q.allTroubles()
		t := q.trail()
		if whole := t.shorten(); whole || q.summary != "" {
			return t
		}
		return nil
	}
	if q := r.counted(message); q != nil {
		t := q.trail()
		t.shorten()
		return t
	}
	return nil
}

// tells reports whether a trail is worth more than the general story of a failure. A number may stand for much, so it
// needs a finding and several similar values. A name without a finding has to pass between services as similar ones do.
func (q *inquiry) tells() bool {
	switch {
	case q.finding == Overwritten || q.altered != nil:
		return true
	case q.pattern.number:
		return q.summary != "" && len(q.others) >= 2
	case q.summary != "":
		return true
	}
	links := make(map[[2]string]bool)
	for _, c := range q.sure {
		if h := c.hop(); c.message != nil && h.from != h.to && !c.asks() {
			links[[2]string{min(h.from, h.to), max(h.from, h.to)}] = true
		}
		if len(links) >= 3 {
			return len(q.others) > 0
		}
	}
	return false
}

// shorten leaves out what servers write to their own files. Then it leaves out steps until the trail is short: those of
// a low rank, and far from what is wrong. It reports whether all messages that change something are left.
func (t *Trail) shorten() (whole bool) {
	wrong := max(0, slices.IndexFunc(t.Steps, func(s Step) bool { return s.Wrong }))
	order := make([]int, len(t.Steps))
	for i := range order {
		order[i] = i
	}
	distance := func(i int) int { return max(i-wrong, wrong-i) }
	essential := func(i int) int { // the origin, and what is wrong
		if i == 0 || t.Steps[i].Wrong {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Or(t.Steps[b].rank-t.Steps[a].rank, essential(b)-essential(a), distance(a)-distance(b))
	})
	order = slices.DeleteFunc(order, func(i int) bool { return t.Steps[i].rank == inside })
	n := min(len(order), mostSteps)
	if t.Finding != "" {
		n = min(n, fewSteps)
	}
	for n < min(len(order), mostSteps) && t.Steps[order[n]].rank == decisive {
		n++
	}
	whole = n == len(order) || t.Steps[order[n]].rank < passing
	var steps []Step
	for _, i := range slices.Sorted(slices.Values(order[:n])) {
		steps = append(steps, t.Steps[i])
	}
	t.Steps, t.Omitted = steps, len(t.Steps)-n
	return whole
}
