package story

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/trace"
)

const (
	most   = 8 // events of a story
	mostOf = 3 // operations that contradict each other, and faults
	fewest = 4 // besides the failure, if there are so many
	often  = 4 // what happens more often is routine

	// Weights.
	telling = 4  // of what is told if there is room
	pinned  = 50 // of what is told in any case
)

// A chooser weighs the deeds of a run: how much each one tells of the failure.
type chooser struct {
	*history
	counts   map[string]int  // of each key in this run
	before   map[string]int  // in the run that passes; empty if there is none
	same     map[string]bool // keys with their times in that run
	places   map[string]bool // lines that tell runs that fail from those that pass
	suspects []uint64        // the calls that contradict each other
	topics   map[string]int
	begun    time.Duration // the first fault
	faults   int
	answered uint64 // the event after which nothing mattered
}

// choose returns the deeds that tell the story, in order: the operations that contradict each
// other, the faults, and of all else what tells most.
func (h *history) choose(passing []*deed, known *Known) []*deed {
	c := &chooser{
		history: h, counts: make(map[string]int), before: make(map[string]int),
		same: make(map[string]bool), places: make(map[string]bool),
		suspects: h.suspects(), begun: h.failed.At, answered: h.failed.Number,
	}
	for _, d := range passing {
		c.before[d.key]++
		c.same[d.key+d.At.String()] = true
	}
	for _, l := range known.Lines {
		c.places[l.Where] = true
	}
	for _, d := range h.deeds {
		c.counts[d.key]++
		if d.Kind == Fault {
			c.begun = min(c.begun, d.At)
			c.faults++
		}
		if len(c.suspects) > 0 && d.First == c.suspects[len(c.suspects)-1] {
			c.answered = d.Last
		}
	}
	c.topics = h.topics(c.suspects, known.Operations)
	h.rate(c.topics)
	seen := make(map[string]int)
	for _, d := range h.deeds {
		seen[d.key]++
		d.weight = c.weigh(d, seen[d.key])
	}
	c.answers()
	c.origins()
	c.faultsAfterOrigin()
	c.follow()
	return c.pick()
}

// weigh returns the weight of a deed, of which seen others with the same key were before, itself included.
func (c *chooser) weigh(d *deed, seen int) int {
	weight := 0
	switch d.Kind {
	case Fault:
		if c.faults > mostOf {
			return telling
		}
		return pinned
	case Operation:
		if slices.Contains(c.suspects, d.First) {
			d.Wrong = d.First == c.suspects[len(c.suspects)-1]
			if d.Result == "done" { // the record holds no value
				d.Result = cmp.Or(c.said(d.Text), d.Result)
			}
			return pinned + 1
		}
		weight = -4
	case Process:
		if c.byFault(d) || d.Result == "" && d.Text == ended { // it has done its work
			return 0
		}
		weight = 6
	case Disk:
		if d.foreign && !d.Wrong {
			return -20 // its messages say what a server keeps
		}
		if weight = 1; d.Result == Synced {
			weight = -3 // as it should be
		}
		if d.odd {
			weight = 3 * telling
		}
	case Log:
		if weight = 1; d.foreign && !trouble.MatchString(d.Text) {
			weight = -3 // a server tells each step of its checkpoints and shutdowns
		}
	}
	if len(c.before) > 0 && seen > c.before[d.key] {
		weight += 3
	}
	if c.same[d.key+d.At.String()] {
		weight -= 2
	}
	if d.Wrong {
		weight += 4
		if seen == c.counts[d.key] {
			weight++ // the last loss stands for those before it
		}
	} else if d.Kind == Request && d.Until == 0 {
		weight -= 3 // it was under way at the end
	}
	if c.places[d.Place] {
		weight += 4
	}
	if d.slow {
		weight += telling
	}
	for w := range topicsOf(d.topics) {
		d.named = d.named || c.isValue(w)
	}
	weight += min(shared(d.topics, c.topics), 6)
	if c.counts[d.key] > often && !d.named {
		weight -= 3 // it is routine, and not about a value that the failure names
		if c.counts[d.key] > 10*often {
			weight -= 3
		}
	}
	if d.First > c.answered {
		weight -= 20
	}
	if d.At < c.begun-time.Second && c.faults > 0 {
		weight -= 2
	}
	return weight
}

// said returns what the message of the failure says an operation has returned: "read() -> 0" names
// a value that holds nothing, too.
func (c *chooser) said(operation string) string {
	_, rest, ok := strings.Cut(c.message, operation+" -> ")
	if !ok {
		return ""
	}
	return strings.TrimRight(rest[:strings.IndexAny(rest+" ", " \n")], ":;,")
}

// answers makes heavier the requests that gave the operations their results. If an operation asked
// several nodes at a time, none of them tells much.
func (c *chooser) answers() {
	var open []*deed // operations
	last, several := make(map[*deed]*deed), make(map[*deed]bool)
	for _, d := range c.deeds {
		switch {
		case d.weight > pinned:
			open = append(open, d)
		case d.Kind == Request && d.Result != "" && !d.Wrong:
			for _, o := range open {
				if o.Node == d.Node && d.First > o.First && d.Last < o.Last {
					several[o] = several[o] || last[o] != nil && d.First < last[o].Last
					last[o] = d
				}
			}
		}
	}
	for o, d := range last {
		if !several[o] {
			d.weight += telling
		}
	}
}

// isValue reports whether a word is a value that the failure names, and that can be followed: few
// deeds have it.
func (c *chooser) isValue(w string) bool {
	return len(w) > 1 && c.topics[w] >= rare && strings.ContainsAny(w, "0123456789")
}

// origins makes heavier where such values come from: the first deed that each of them is in.
func (c *chooser) origins() {
	seen := make(map[string]bool)
	for _, d := range c.deeds {
		first := false
		for w := range topicsOf(d.topics) {
			first = first || c.isValue(w) && !seen[w]
			seen[w] = true
		}
		if first && d.weight < pinned {
			d.weight += telling
		}
	}
}

// faultsAfterOrigin makes heavier the faults that can have met such a value, because they were not over when it
// first appeared. That decides which faults are told if minimizing has left more of them than there is room for.
func (c *chooser) faultsAfterOrigin() {
	first := slices.IndexFunc(c.deeds, func(d *deed) bool { return d.named })
	if first < 0 {
		return
	}
	for _, d := range c.deeds {
		if d.Kind == Fault && d.weight < pinned && max(d.At, d.Until) >= c.deeds[first].At {
			d.weight++
		}
	}
}

// follow makes heavier what is about the same as losses, and as what the program has logged: the
// request that was not answered, say.
func (c *chooser) follow() {
	topics := make(map[string]int)
	for _, d := range c.deeds {
		if (d.Wrong || d.Kind == Log) && d.weight >= telling && d.weight < pinned && c.counts[d.key] <= often {
			for w := range topicsOf(d.topics) {
				if !common[w] {
					topics[w] = 1
				}
			}
		}
	}
	c.rate(topics)
	for w, n := range topics {
		if n == 1 {
			delete(topics, w) // too many are about it
		}
	}
	for _, d := range c.deeds {
		if d.weight < pinned && d.weight > -10 {
			d.weight += min(shared(d.topics, topics), 6)
		}
	}
}

// pick returns the heaviest deeds, in order.
func (c *chooser) pick() []*deed {
	best := slices.Clone(c.deeds)
	slices.SortStableFunc(best, func(a, b *deed) int { return cmp.Compare(b.weight, a.weight) })
	var chosen []*deed
	same := make(map[string]bool)
	for _, d := range best {
		if d.weight <= 0 || d.weight < telling && len(chosen) >= fewest {
			break
		}
		if i := slices.IndexFunc(chosen, d.twin); i >= 0 {
			if t := chosen[i]; d.Node != t.Node && !slices.Contains(t.Also, d.Node) {
				t.Also = append(t.Also, d.Node)
			}
			same[d.key] = true
			continue
		}
		if i := slices.IndexFunc(chosen, d.broadcast); i >= 0 {
			if t := chosen[i]; !slices.Contains(t.Peers, d.Peer) {
				t.Peers = append(t.Peers, d.Peer)
			}
			continue
		}
		// A loss is told once, and what is routine. That something was done twice may be what is wrong.
		once := c.counts[d.key] > often && !d.named || d.Kind == Log || d.Kind == Disk && (d.Wrong || d.odd)
		if len(chosen) == most-1 || once && same[d.key] && d.weight < pinned {
			continue
		}
		same[d.key] = true
		chosen = append(chosen, d)
	}
	slices.SortFunc(chosen, func(a, b *deed) int { return slices.Index(c.deeds, a) - slices.Index(c.deeds, b) })
	return chosen
}

// twin reports whether another node did the same at almost the same time.
func (d *deed) twin(o *deed) bool {
	return d.Kind == o.Kind && d.Kind != Fault && d.Node != o.Node && d.Peer == o.Peer && d.Text == o.Text &&
		d.Result == o.Result && (d.At-o.At).Abs() < 100*together
}

// broadcast reports whether the node sent the same to another one at almost the same time, with the
// same result.
func (d *deed) broadcast(o *deed) bool {
	return d.Kind == Request && o.Kind == Request && d.Node == o.Node && d.Peer != o.Peer &&
		d.topics == o.topics && d.Result == o.Result && (d.At-o.At).Abs() < 100*together
}

// byFault reports whether a process ended, or started, because of a fault, which tells it already.
func (h *history) byFault(d *deed) bool {
	return slices.ContainsFunc(h.deeds, func(f *deed) bool {
		return f.Kind == Fault && f.At <= d.At && d.At <= max(f.Until, f.At) &&
			slices.Contains(strings.Fields(f.key), d.Node)
	})
}

// suspects returns the numbers of the calls that contradict each other: the last ones, if there are many.
func (h *history) suspects() []uint64 {
	var calls []uint64
	for _, a := range h.run.Attachments {
		var finding struct{ Suspects []uint64 }
		if a.Key == trace.AttachedFinding && a.Event <= h.failed.Number && json.Unmarshal(a.Data, &finding) == nil &&
			len(finding.Suspects) > 0 {
			calls = finding.Suspects
		}
	}
	slices.Sort(calls)
	return calls[max(0, len(calls)-mostOf):]
}
