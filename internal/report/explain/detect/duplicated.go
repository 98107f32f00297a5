package detect

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/phrase"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A repeat is a hop that the value took more often than normal.
type repeat struct {
	flow.Hop
	first, again *flow.Item
	// count is how often the value took the hop, and normal is how often it should have.
	count, normal int
	// agreeing is how many values of the baseline have the normal count.
	agreeing int
}

// duplicate finds that the value was written somewhere more often than similar values were. A consumer often records
// its work only once, however often it has done it, so the first attempt leaves out such bookkeeping.
func duplicate(s *subject) *Finding {
	hops := flow.Filter(s.baseline.hops, func(h *commonHop) bool { return !h.sample.IsAck() })
	work := slices.DeleteFunc(slices.Clone(hops), func(h *commonHop) bool {
		return (h.onlyAliases() || s.stated == trace.Doubled) && h.path.IsBookkeeping(h.sample)
	})
	repeats := s.repeatsUpToLastWrite(work)
	if repeats == nil {
		repeats = s.repeatsUpToLastWrite(hops)
	}
	if repeats == nil {
		return nil
	}
	last := repeats[len(repeats)-1]
	origin := last
	for _, r := range slices.Backward(repeats) {
		if r.To == origin.From && r.again.Event < origin.again.Event && !s.beginsAt(origin) {
			origin = r
		}
	}
	until := origin.again.At
	if wait := origin.wait(); wait > flow.Slow && !s.restarted(origin.first.From, origin) {
		until = min(until, origin.first.At+wait)
	}

	f := &Finding{
		Kind:      Duplicated,
		Tentative: s.stated == "",
		Wrong:     items(origin.again, last.again),
		Related:   items(origin.first, last.first, origin.first.Ending, origin.again.Ending),
		Faults:    s.run.faultsAfter(origin.first, until),
	}
	f.say("%s went from %s to %s %s.",
		s.Name, s.run.nameOf(last.again.From), s.run.nameOf(last.again.To), phrase.Times(last.count))
	if len(s.baseline.paths) > 0 {
		f.say("%s did so %s.", s.others(last.agreeing), phrase.Times(last.normal))
	}
	f.say("%s", s.reasonFor(origin))
	return f
}

// repeatsUpToLastWrite returns the repeated writes and deliveries among some hops. It returns nil unless the last write
// is repeated, because a duplicate does no harm if a later service removes it.
func (s *subject) repeatsUpToLastWrite(hops []*commonHop) (repeats []*repeat) {
	for len(hops) > 0 && !hops[len(hops)-1].sample.Writes() {
		hops = hops[:len(hops)-1]
	}
	if len(hops) == 0 || s.repeatOf(hops[len(hops)-1]) == nil {
		return nil
	}
	for _, h := range hops {
		if r := s.repeatOf(h); r != nil && (h.sample.Writes() || h.sample.Delivers()) {
			repeats = append(repeats, r)
		}
	}
	return repeats
}

// repeatOf returns nil unless the value took a hop more often than normal. Other values may be duplicated too, so the
// normal count is the lowest one that a quarter of them have.
func (s *subject) repeatOf(h *commonHop) *repeat {
	valuesByCount := make(map[int]int)
	for _, taken := range h.takers {
		valuesByCount[taken.count]++
	}
	taken := s.taken[h.Hop]
	for normal := 1; normal < len(taken); normal++ {
		if 4*valuesByCount[normal] < len(h.takers) {
			continue
		}
		r := &repeat{Hop: h.Hop, count: len(taken), normal: normal, agreeing: valuesByCount[normal]}
		r.first, r.again = taken[0], taken[1]
		// If the hop is normally taken several times, the two neighbours that are most alike are the duplicates.
		for i := 2; normal > 1 && i < len(taken); i++ {
			if likeness(taken[i-1].Text, taken[i].Text) > likeness(r.first.Text, r.again.Text) {
				r.first, r.again = taken[i-1], taken[i]
			}
		}
		return r
	}
	return nil
}

// likeness counts the bytes that two texts share at their beginnings and their ends.
func likeness(a, b string) int {
	n, head, tail := min(len(a), len(b)), 0, 0
	for head < n && a[head] == b[head] {
		head++
	}
	for head+tail < n && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}
	return head + tail
}

// beginsAt reports whether a repeat has a cause at its own hop, whatever was repeated before it.
func (s *subject) beginsAt(r *repeat) bool {
	if !r.first.Writes() {
		return s.sameRecord(r) || r.redelivered()
	}
	sameProcess := r.first.From == r.again.From && !s.restarted(r.first.From, r)
	return sameProcess && (r.hadNoResponse() || r.wait() > flow.Slow)
}

// reasonFor returns a sentence on what happened between the first time and the second, or "".
func (s *subject) reasonFor(r *repeat) string {
	from, to := r.first.From, r.first.To
	switch {
	case s.sameRecord(r):
		if ack := s.run.AckOf(r.first, s.PatternIn(r.first)); ack != nil && ack.Event < r.again.Event {
			return fmt.Sprintf("%s received the record again, although its offset was committed.", r.again.To)
		}
		if s.restarted(to, r) {
			return fmt.Sprintf("%s restarted before it had committed the offset, and the record was redelivered.", to)
		}
		return fmt.Sprintf("%s had not committed the offset, and the record was redelivered.", to)
	case r.redelivered():
		return fmt.Sprintf("%s redelivered the message to %s.", r.again.From, r.again.To)
	case !r.first.Writes():
		return ""
	case from != r.again.From:
		return fmt.Sprintf("Both %s and %s sent it to %s.", from, r.again.From, r.again.To)
	case s.restarted(from, r):
		return fmt.Sprintf("%s restarted, and sent it to %s again.", from, r.again.To)
	case r.hadNoResponse():
		return fmt.Sprintf("%s got no response from %s, and sent it again.", from, to)
	case r.wait() > flow.Slow:
		return fmt.Sprintf("The response from %s took %s, and %s sent it again.", to, phrase.Duration(r.wait()), from)
	}
	return ""
}

// sameRecord reports whether a consumer received one record of a log twice.
func (s *subject) sameRecord(r *repeat) bool {
	first, ok := r.first.Position(s.PatternIn(r.first))
	again, _ := r.again.Position(s.PatternIn(r.again))
	samePosition := ok && first.Log == again.Log && first.Offset == again.Offset
	return samePosition && !r.first.Writes()
}

// redelivered reports whether a broker of AMQP says that it has delivered the message before.
func (r *repeat) redelivered() bool {
	return r.again.Speaks("amqp") && r.again.Field("redelivered") != ""
}

func (s *subject) restarted(node string, r *repeat) bool {
	exit := s.run.ExitAfter(r.first.Event, node)
	return exit != nil && exit.Until > 0 && exit.Event < r.again.Event
}

// hadNoResponse reports whether the sender did not know the outcome of the first request when it sent the second.
func (r *repeat) hadNoResponse() bool {
	request := r.first.Final()
	inTime := request.GotResponse() && !request.Response.Unread && request.Response.Arrival <= r.again.Event
	return request.ExpectsResponse() && !inTime
}

// wait returns how long the sender waited for the outcome of the first request. It is 0 if no response arrived.
func (r *repeat) wait() time.Duration {
	request := r.first.Final()
	if !request.GotResponse() {
		return 0
	}
	return request.Response.ArrivedAt - request.At
}
