package detect

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A gap is a common hop that the value did not take.
type gap struct {
	*commonHop
	// due is how long after the previous hop the other values take this one.
	due time.Duration
	// held has the items which show that the hop's sender had the value. If it is empty, the sender can't be blamed.
	held []*flow.Item
}

// overdueGap returns the first hop that is missing although the value had enough time to take it, or nil.
func (s *subject) overdueGap() *gap {
	hops := s.baseline.hops
	g := s.gapIn(hops)
	if g == nil && s.blamed && !s.baseline.fromTwin {
		// Weaker evidence is enough if the failure is about this value.
		hops = hopsOf(s.baseline.paths, (*commonHop).onceCommon)
		g = s.gapIn(hops)
	}
	if g == nil || s.run.End-s.Items[0].At <= g.delay {
		return nil
	}
	g.held = s.heldBefore(g.Hop, hops)
	return g
}

// gapIn returns the first of some hops that is missing, or nil. The reads at the end of a path are often the test's
// own, and list a value whether or not it was processed. So they count only if nothing is missing before them.
func (s *subject) gapIn(hops []*commonHop) *gap {
	route := flow.Filter(hops, (*commonHop).passesOn)
	work := flow.Filter(route, func(h *commonHop) bool { return !h.sample.ForCheck })
	for len(work) > 0 && work[len(work)-1].sample.IsReadResult() {
		work = work[:len(work)-1]
	}
	if g := s.firstGap(work); g != nil {
		return g
	}
	if s.baseline.fromTwin && s.stated != trace.Missing {
		return nil // A single read in the twin is too little to claim a loss that the check does not state.
	}
	return s.firstGap(route)
}

// passesOn reports whether a hop takes a value further, which neither a query for it nor a receipt does. What the test
// does with an alias is a check, even in a protocol whose reads look like writes.
func (h *commonHop) passesOn() bool {
	check := h.From == action.Tester && h.onlyAliases()
	return !check && !h.sample.OnlyReads() && !h.path.IsReceipt(h.sample)
}

func (s *subject) firstGap(route []*commonHop) *gap {
	var previous time.Duration
	reached := make(map[string]bool)
	for i, h := range route {
		sentByReceiver := func(later *commonHop) bool { return later.From == h.To && s.taken[later.Hop] != nil }
		switch {
		case s.taken[h.Hop] != nil:
			reached[h.From], reached[h.To] = true, true
		case !reached[h.To] && slices.ContainsFunc(route[i+1:], sentByReceiver):
			// The receiver has passed the value on, so it must have got it in some other way.
		case s.needs(h, route[len(route)-1]):
			return &gap{commonHop: h, due: max(h.delay-previous, 0)}
		}
		previous = h.delay
	}
	return nil
}

// needs reports whether a skipped hop matters. A value that has taken the last hop may just have gone another way, so
// then the failure has to be about it. For a skipped read, the failure even has to state that the value is lost.
func (s *subject) needs(skipped, last *commonHop) bool {
	suspected := s.stated == trace.Missing || s.blamed && !skipped.IsResponse
	return s.taken[last.Hop] == nil || suspected && skipped.requiredFor(last)
}

// heldBefore returns the items which show that the sender of a missing hop had the value. It returns nil if that
// service has sent the value somewhere else, since that may be what it is meant to do.
func (s *subject) heldBefore(missing flow.Hop, hops []*commonHop) (held []*flow.Item) {
	for _, it := range s.Items {
		sent := action.Service(it.From) == missing.From
		received := action.Service(it.To) == missing.From && it.Arrived()
		switch {
		case it.OnlyReads() || it.ForCheck:
		case sent && it.IsResponse:
		case sent && s.diverts(it, missing, hops):
			return nil
		case sent || received:
			held = append(held, it)
		}
	}
	return held
}

// diverts reports whether an item takes the value along an uncommon hop, or is the missing request to another receiver.
func (s *subject) diverts(it *flow.Item, missing flow.Hop, hops []*commonHop) bool {
	switch {
	case !it.IsMessage() || !it.TookEffect():
		return false
	case it.Decoded != nil && it.Verb == missing.Verb:
		return true
	case s.blamed && s.Alias(it) != "":
		return false // Using the value's id, as in marking a job as failed, does not excuse its loss.
	}
	return !slices.ContainsFunc(hops, func(h *commonHop) bool { return h.Hop == it.Hop() })
}

// outOfSight finds that the messages can't show whether the value took the hop that seems to be missing. A report has
// to say so, because a missing step would send the reader to code that may be right.
func outOfSight(s *subject) *Finding {
	g := s.gap
	if g == nil || s.baseline.fromTwin {
		return nil
	}
	last := cmp.Or(flow.Last(s.Items, func(it *flow.Item) bool {
		incidental := it.OnlyReads() || it.ForCheck || s.IsReceipt(it)
		return it.IsMessage() && it.TookEffect() && !incidental
	}), s.Items[0])
	f := &Finding{OutOfSight: true}
	f.say("The trail of %s ends between %s and %s, so it is not known where it stopped.", s.Name, last.From, last.To)

	sender, alias := s.run.nameOf(g.sample.From), g.path.Alias(g.sample)
	unattributed := func(it *flow.Item) bool { return it.Hop() == g.Hop && !s.Attributed(it) }
	atSender := func(it *flow.Item) bool { return it.Hop().From == g.From || it.Hop().To == g.From }
	switch {
	case g.onlyAliases() && !s.HasAliasLike(g.path, alias) && slices.ContainsFunc(s.run.Items, unattributed):
		f.say("Similar values leave %s under other names, such as %s, and no message links such a name to %s.",
			sender, alias, s.Name)
	case s.blamed && !slices.ContainsFunc(s.Items, atSender) && flow.First(g.path.Items, atSender) == g.sample:
		f.say("Similar values next appear on %s, but no message shows how they get there.", sender)
	default:
		return nil
	}
	return f
}
