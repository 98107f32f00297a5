package compare

import (
	"fmt"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

func TestSkipToAJobIsNoDelay(t *testing.T) {
	const day = 24 * time.Hour
	// run has skipped 14 days, and has read its row some time after that.
	run := func(number int, until, skipped, delay time.Duration) state.Changes {
		tracker := state.NewTracker(nil, beginning(number))
		tracker.Skipped = skipped
		row := fmt.Sprintf(`{"t": [{"id": 1, "until": "$time(%v)"}]}`, until)
		return tracker.Changes(tablesIn(number, row), beginning(number).Add(14*day+delay))
	}
	wanted := run(0, 17*day, 14*day, time.Second)
	m := Learn(Options{Start: start}, []Group{{
		Runs: []state.Changes{wanted}, Twins: []state.Changes{run(1, 17*day, 14*day, time.Second)},
	}})
	for _, c := range []struct {
		name                  string
		until, skipped, delay time.Duration
		want                  string
	}{
		{"the same time", 17 * day, 14 * day, time.Minute, ""},
		{"three days are added twice", 20 * day, 14 * day, time.Minute, "t.until"},
		{"the job is three days late", 20 * day, 14 * day, 3 * day, ""},
		{"a fault may have moved the work across the skip", 20 * day, 0, time.Minute, ""},
	} {
		if got := summary(m.Diff(run(2, c.until, c.skipped, c.delay), wanted)); got != c.want {
			t.Errorf("%s: the difference is %q; want %q", c.name, got, c.want)
		}
	}
}

func TestUnixTimeKeepsItsUnit(t *testing.T) {
	link := func(expires int64) string { return fmt.Sprintf(`{"t": [{"id": 1, "expires": %d}]}`, expires) }
	at := beginning(2)
	wanted := map[int64]string{at.UnixMilli(): "", at.Unix(): "t.expires", at.UnixMicro(): "t.expires"}
	for number, want := range wanted {
		if got := differences("{}", `{"t": [{"id": 1, "expires": $unix}]}`, link(number), time.Second); got != want {
			t.Errorf("%d in the place of milliseconds has the difference %q; want %q", number, got, want)
		}
	}
}

func TestExtensionIsExact(t *testing.T) {
	// run has moved the end of an auction by some time.
	run := func(number int, end, by, delay time.Duration) state.Changes {
		auction := func(end time.Duration) string { return fmt.Sprintf(`{"t": [{"id": 1, "end": "$time(%v)"}]}`, end) }
		return changed(number, auction(end), auction(end+by), delay)
	}
	const s = time.Second
	for name, c := range map[string]struct {
		end, inVariation, got time.Duration
		want                  string
	}{
		"once":                            {time.Hour, 10 * s, 10 * s, ""},
		"twice":                           {time.Hour, 10 * s, 20 * s, "t.end"},
		"a later request gets further":    {time.Hour, 11 * s, 20 * s, ""},
		"a lower bound follows the clock": {time.Hour, 10 * s, 41 * s, ""},
		"the old end has passed":          {30 * s, 10 * s, 20 * s, ""},
	} {
		wanted := run(0, c.end, 10*s, s)
		m := Learn(Options{Start: start}, []Group{{
			Runs:  []state.Changes{wanted, run(1, c.end, c.inVariation, s)},
			Twins: []state.Changes{run(3, c.end, 10*s, s)},
		}})
		if got := summary(m.Diff(run(2, c.end, c.got, time.Minute), wanted)); got != c.want {
			t.Errorf("%s: the difference is %q; want %q", name, got, c.want)
		}
	}
}

func TestResultShowsNoReplacedTime(t *testing.T) {
	run := func(number int, shown string) state.Changes {
		const auction = `{"t": [{"id": 1, "end": "$time(%s)"}]}`
		page := changed(number, "{}", fmt.Sprintf(`{"page": [{"end": "$time(%s)"}]}`, shown), time.Minute)
		for _, d := range page {
			d.Name, d.Origin = "GET /"+d.Name, state.Read
		}
		return append(changed(number, fmt.Sprintf(auction, "1h"), fmt.Sprintf(auction, "1h10s"), time.Minute), page...)
	}
	wanted := run(0, "1h10s")
	m := Learn(Options{Start: start}, []Group{{Runs: []state.Changes{wanted}, Twins: []state.Changes{run(1, "1h10s")}}})
	for shown, want := range map[string]string{"1h10s": "", "1h": "GET /page.end"} {
		if got := summary(m.Diff(run(2, shown), wanted)); got != want {
			t.Errorf("if the page shows %s, the difference is %q; want %q", shown, got, want)
		}
	}
}
