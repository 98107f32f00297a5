package compare

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Masked times would hide a subscription that has lost a year. A program computes a time from its clock, plus some
// constant, or from an earlier time in its data. So two runs have the same time if one constant fits both.

// A stamp is a time in a cell.
type stamp struct {
	at time.Time
	// began and seen enclose the moment at which the program has read its clock for it.
	began, seen time.Time
	// rowSeen is when the latest value of its row was first read.
	rowSeen time.Time
	// moved is how much later it is than the time that it has replaced, or 0.
	moved time.Duration
	// skipped is state.Delta.Skipped.
	skipped time.Duration
	// perSecond is the unit of a Unix time, or 0.
	perSecond float64
	// lacksDate says that the cell has only a time of day. The stamp is then on the day on which its run began.
	lacksDate bool
}

// clockMargin allows for times that are rounded to seconds, and for clocks that were read just before a scenario.
const clockMargin = 2 * time.Second

// explains reports whether the delays of two runs explain the difference between their stamps.
func (s stamp) explains(other stamp) bool {
	if s.lacksDate {
		s.lacksDate = false
		return slices.ContainsFunc([]int{0, -1, 1, -2, 2}, func(days int) bool {
			onDay := s
			onDay.at = s.at.AddDate(0, 0, days)
			return onDay.explains(other)
		})
	}
	if s.at.Equal(other.at) || s.isAsOldAs(other) {
		return true
	}
	// Time that both runs have skipped is no delay. Both have read their clocks on the same side of it.
	skipped := min(s.skipped, other.skipped)
	if min(s.seen.Sub(s.began), other.seen.Sub(other.began)) < skipped { // one of the times is from before the steps
		skipped = 0
	}
	return s.before(skipped).sharesConstant(other.before(skipped)) ||
		s.after(skipped).sharesConstant(other.after(skipped))
}

// before and after narrow the moment at which a program has read its clock to one side of a skip.
func (s stamp) before(skip time.Duration) stamp {
	s.seen = s.seen.Add(-skip)
	return s
}

func (s stamp) after(skip time.Duration) stamp {
	s.began = s.began.Add(skip)
	return s
}

// sharesConstant reports whether both runs may have added the same to their clocks.
func (s stamp) sharesConstant(other stamp) bool {
	for _, unit := range []time.Duration{0, time.Minute, time.Hour, 24 * time.Hour} {
		if !s.isRoundedTo(unit) || !other.isRoundedTo(unit) {
			break
		}
		low, high := s.constants(unit)
		otherLow, otherHigh := other.constants(unit)
		if low <= otherHigh && otherLow <= high {
			return true
		}
	}
	return false
}

// isAsOldAs reports whether two times may both have been copied from what their runs had stored before their scenarios.
func (s stamp) isAsOldAs(other stamp) bool {
	const setupMargin = 10 * time.Minute // by which the setups of two runs may differ
	age, otherAge := s.began.Sub(s.at), other.began.Sub(other.at)
	return age > 0 && otherAge > 0 && (age-otherAge).Abs() <= setupMargin
}

// months returns by how many whole months a time has moved, or 0 if it has moved by anything else.
func (s stamp) months() int {
	const shortestMonth = 28
	was := s.at.Add(-s.moved)
	if was.Day() != s.at.Day() && was.Day() <= shortestMonth { // a later day may be cut, or spill into the next month
		return 0
	}
	return int(math.Round(s.moved.Hours() / (24 * 365.25 / 12)))
}

// movedAsFarAs reports whether two runs have added the same to an earlier time. Months have different lengths.
func (s stamp) movedAsFarAs(other stamp) bool {
	if other.moved == 0 {
		return false
	}
	return (s.moved-other.moved).Abs() <= clockMargin || other.months() != 0 && s.months() == other.months()
}

// constants returns the least and the most that a program may have added to its clock, if it has first truncated the
// clock to some unit. The delay counts twice, since the pause before a retry grows with the time that has passed.
func (s stamp) constants(unit time.Duration) (low, high time.Duration) {
	delay := s.seen.Sub(s.began)
	earliest, latest := s.began.Add(-clockMargin), s.seen.Add(clockMargin)
	if unit > 0 {
		earliest = s.began
	}
	low = s.at.Sub(s.truncate(latest.Add(delay), unit))
	high = s.at.Sub(s.truncate(earliest, unit))
	if unit > 0 && delay > time.Hour { // a date may be in another time zone than it seems
		low -= unit
	}
	return low, high
}

// truncate rounds a time down, in the time zone of the stamp.
func (s stamp) truncate(t time.Time, unit time.Duration) time.Time {
	_, seconds := s.at.Zone()
	zone := time.Duration(seconds) * time.Second
	return t.Add(zone).Truncate(unit).Add(-zone)
}

func (s stamp) isRoundedTo(unit time.Duration) bool { return s.truncate(s.at, unit).Equal(s.at) }

// isPresent reports whether a stamp may just say when its row was written.
func (s stamp) isPresent() bool {
	return !s.at.Before(s.began.Add(-clockMargin)) && !s.at.After(s.seen.Add(clockMargin))
}

// stamps returns the times in a column of a row, the earliest first.
func (r *Row) stamps(column string, start time.Time) []stamp {
	all, known := r.parsed[column]
	if known {
		return all
	}
	for _, i := range r.indexesOf(column) {
		c, first := r.Raw[i], len(all)
		s := stamp{began: r.Table.Began, seen: r.Table.Began, skipped: r.Table.Skipped}
		if r.isWritten(c) {
			s.seen = s.began.Add(r.seen[i])
			s.rowSeen = s.began.Add(r.lastSeen)
		}
		for _, word := range words(c.Value) {
			if at, ok := parseTime(word, start); ok {
				number, _ := strconv.ParseFloat(word, 64)
				s.at, s.lacksDate, s.perSecond = at, false, unitsPerSecond(number, start)
				all = append(all, s)
			} else if at, ok := parseTimeOfDay(word, s.began); ok {
				s.at, s.lacksDate, s.perSecond = at, true, 0
				all = append(all, s)
			}
		}
		if replaced := Times(r.value(c).was, start); len(replaced) == 1 && len(all) == first+1 {
			all[first].moved = all[first].at.Sub(replaced[0])
		}
	}
	slices.SortFunc(all, func(a, b stamp) int { return a.at.Compare(b.at) })
	if r.parsed == nil {
		r.parsed = make(map[string][]stamp)
	}
	r.parsed[column] = all
	return all
}

var timeLayouts = []string{
	"2006-01-02 15:04:05Z07:00", "2006-01-02 15:04:05Z07", "2006-01-02 15:04:05 -0700", "2006-01-02 15:04:05",
	"2006-01-02 15:04", time.DateOnly, "Mon, 02 Jan 2006", "2 Jan 2006", "2 January 2006", "Jan 2, 2006", "January 2, 2006",
}

// parseTime returns the time that a word stands for. A time of day without a date is none.
func parseTime(word string, start time.Time) (_ time.Time, ok bool) {
	if !isTime(word, start) || isZeroTime(word) {
		return time.Time{}, false
	}
	if n, err := strconv.ParseFloat(word, 64); err == nil {
		seconds, fraction := math.Modf(n / unitsPerSecond(n, start))
		return time.Unix(int64(seconds), int64(fraction*1e9)).UTC(), true
	}
	word, _, _ = strings.Cut(word, " m=")
	word = strings.TrimSuffix(word, " UTC")
	if date := len(time.DateOnly); len(word) > date && word[date] == 'T' {
		word = word[:date] + " " + word[date+1:]
	}
	for _, layout := range timeLayouts {
		if t, err := time.ParseInLocation(layout, word, time.UTC); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

// parseTimeOfDay returns the time that a word such as 14:30 stands for on some day.
func parseTimeOfDay(word string, day time.Time) (_ time.Time, ok bool) {
	if !strings.Contains(word, ":") {
		return time.Time{}, false
	}
	for _, layout := range []string{time.TimeOnly, "15:04"} {
		if t, err := time.Parse(layout, word); err == nil {
			year, month, date := day.UTC().Date()
			return time.Date(year, month, date, t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), time.UTC), true
		}
	}
	return time.Time{}, false
}

// behindMasks returns how two rows that agree differ in their masked values, or nil.
func (m *Model) behindMasks(got, want *Row) (all []Difference) {
	id := want.Table.ID()
	for _, name := range state.Columns(want.Masked) {
		r := m.rules[column{id, name}]
		if masked, _ := want.Value(name); r == nil || !strings.Contains(masked, Blank) {
			continue
		}
		d := Difference{Got: got, Want: want, Columns: []string{name}}
		switch gotIsNew, wantIsNew := got.hasWritten(name), want.hasWritten(name); {
		case wantIsNew && !gotIsNew:
			// Without a key, an insert may look like the update of a deleted row, and may happen to have its values.
			d.Unchanged = !r.optional && (want.IsEarlier() || got.IsUntouched())
		case gotIsNew && r.level == patterned && !r.anyTime:
			d.Later = m.unexplained(r, got.stamps(name, m.Start), want.stamps(name, m.Start), wantIsNew)
		}
		if d.Unchanged || d.Later != 0 {
			all = append(all, d)
		}
	}
	return all
}

// unexplained returns by how much some time is later than wanted, or 0 if the delays explain all of them.
func (m *Model) unexplained(r *rule, got, want []stamp, wantIsNew bool) time.Duration {
	for i := range min(len(got), len(want)) {
		g, w := got[i], want[i]
		later := g.at.Sub(g.began) - w.at.Sub(w.began)
		// A request without any other effect may touch a row, or renew a session for as long as time has passed.
		isRefreshed := !wantIsNew && (g.isPresent() || later > 0 && later <= g.seen.Sub(m.Start))
		// Work that failed may have been put off to a time that has come since, while the wanted run did it at once.
		wasAwaited := w.isPresent() && later > 0 && !g.at.After(g.rowSeen)
		switch {
		case g.perSecond > w.perSecond && w.perSecond > 0: // as when milliseconds stand for seconds
			return math.MaxInt64
		case g.perSecond < w.perSecond && g.perSecond > 0:
			return time.Unix(0, 0).Sub(w.at)
		case r.isOffByExtension(g, w):
			return g.moved - w.moved
		case g.explains(w), g.movedAsFarAs(w), isRefreshed, wasAwaited:
		case g.moved != 0 && w.moved != 0: // the earlier times may have been random
			return g.moved - w.moved
		default:
			return later
		}
	}
	return 0
}

// diffMasked compares the masked values of the rows that agree in two views.
func (m *Model) diffMasked(got, want view) (all []Difference) {
	for _, id := range tablesOf(got, want) {
		own := groupByText(got[id].now(want[id], fullTextOf))
		wanted := groupByText(want[id].now(got[id], fullTextOf))
		for _, text := range slices.Sorted(maps.Keys(own)) {
			if len(own[text]) == len(wanted[text]) {
				all = append(all, m.unmatched(own[text], wanted[text])...)
			}
		}
	}
	return all
}

func groupByText(rows []*Row) map[string][]*Row {
	groups := make(map[string][]*Row)
	for _, row := range rows {
		text := fullTextOf(row)
		groups[text] = append(groups[text], row)
	}
	return groups
}

// unmatched pairs rows that look alike so that as few as possible differ behind their masks, and returns the
// differences of the others. Got and want have the same length.
func (m *Model) unmatched(got, want []*Row) (all []Difference) {
	partners := make([]*Row, len(want))
	visited, search := make([]int, len(want)), 0 // the latest search that has come to each row
	var place func(row *Row, from int) bool
	place = func(row *Row, from int) bool { // a search for an augmenting path, which tries free rows first
		for _, free := range []bool{true, false} {
			for n := range want {
				i := (from + n) % len(want)
				if (partners[i] == nil) != free || visited[i] == search || m.behindMasks(row, want[i]) != nil {
					continue
				}
				visited[i] = search
				if free || place(partners[i], i) {
					partners[i] = row
					return true
				}
			}
		}
		return false
	}
	var left []*Row
	for i, row := range got {
		search++
		if !place(row, i) {
			left = append(left, row)
		}
		if len(left) == maxPaired {
			break
		}
	}
	for _, row := range left {
		i := slices.Index(partners, nil)
		partners[i] = row
		all = append(all, m.behindMasks(row, want[i])...)
	}
	return all
}

// learnTimes stops looking behind the masks of the columns that differ there within a group. The same holds for
// those that an idle system keeps writing, such as a heartbeat.
func (m *Model) learnTimes(g Group) {
	if g.Idle && !g.HasWork {
		m.learnHeartbeats(g)
	}
	first := g.Runs[0]
	for _, other := range g.all()[1:] {
		a, b := m.view(first, other), m.view(other, first)
		for _, d := range append(m.diffMasked(a, b), m.diffMasked(b, a)...) {
			r := m.rules[column{d.Table().ID(), d.Columns[0]}]
			r.optional = r.optional || d.Unchanged
			r.anyTime = r.anyTime || d.Later != 0
		}
		for _, d := range m.diffLists(a, b, diffRows(a, b)) {
			m.anyOrder[d.Table().ListID()] = m.anyOrder[d.Table().ListID()] || d.Reordered || d.Moved
		}
		for _, d := range reorderings(a, b) {
			m.anyOrder[listOf(d.Got)] = true
		}
	}
}

func (m *Model) learnHeartbeats(g Group) {
	for _, d := range slices.Concat(m.allSplit(g.all())...).Only(state.Stored) {
		if d.List != "" && (d.Changes != nil || d.Orders != nil) {
			m.anyOrder[d.ListID()] = true
		}
		for _, row := range rawRows(d).written {
			for _, c := range row.Raw {
				if row.before != nil && row.isWritten(c) {
					r := m.rules[column{d.ID(), c.Column}]
					r.optional, r.anyTime = true, true
				}
			}
		}
	}
}
