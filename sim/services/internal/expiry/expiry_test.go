package expiry

import (
	"strings"
	"testing"
	"time"
)

var start = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// An item's family is the first letter of its name. It ends some time after the start, or never if that is 0.
type item struct {
	name string
	ends time.Duration
}

func (i item) ID() string     { return i.name }
func (i item) Family() string { return i.name[:1] }

func (i item) Deadline() time.Time {
	if i.ends == 0 {
		return time.Time{}
	}
	return start.Add(i.ends)
}

func TestWhichItemsAreCompared(t *testing.T) {
	type reading struct {
		at    time.Duration
		items []item
		want  string
	}
	const h = time.Hour
	for name, readings := range map[string][]reading{
		"only short lives are left out": {{0, []item{{"lock", time.Minute}, {"three", 3 * h}, {"four", 4 * h}, {"ever", 0}}, "ever four"}},
		"a long life stays when its end is near, and after it": {
			{0, []item{{"cart", 4 * h}}, "cart"}, {3 * h, []item{{"cart", 4*h + time.Second}}, "cart"},
			{5 * h, nil, "cart"}, {9 * h, nil, "cart"},
		},
		"a deleted item is gone for good":  {{0, []item{{"cart", 4 * h}}, "cart"}, {h, nil, ""}, {5 * h, nil, ""}},
		"so is one without a deadline":     {{0, []item{{"cart", 0}}, "cart"}, {5 * h, nil, ""}},
		"a lock that has lost its expiry":  {{0, []item{{"lock", h}}, ""}, {time.Minute, []item{{"lock", 0}}, "lock"}},
		"a marker that becomes a result":   {{0, []item{{"key", h}}, ""}, {time.Minute, []item{{"key", 24 * h}}, "key"}},
		"a short expiry deletes a session": {{0, []item{{"s", 4 * h}}, "s"}, {time.Minute, []item{{"s", h}}, ""}, {5 * h, nil, ""}},
		"a session that was renewed in a long wait": {
			{0, []item{{"s", 4 * h}}, "s"}, {3 * h, []item{{"s", 4*h + 5*time.Minute}}, "s"},
		},
		"a heartbeat after a long wait": {{0, nil, ""}, {26 * h, []item{{"beat", 26*h + time.Minute}}, ""}},
		"a heartbeat in the family of a session": {
			{0, []item{{"s", 40 * h}}, "s"}, {time.Minute, []item{{"s", 40 * h}, {"s-beat", 2 * time.Minute}}, "s"},
			{26 * h, []item{{"s", 40 * h}, {"s-beat", 26*h + time.Minute}}, "s"},
		},
	} {
		var m Memory[item]
		for _, r := range readings {
			now := start.Add(r.at)
			var names []string
			lasting, _ := m.Split(r.items, now)
			for _, i := range m.Complete(lasting, now) {
				names = append(names, i.name)
			}
			if got := strings.Join(names, " "); got != r.want {
				t.Errorf("%s: after %v, the reading has %q; want %q", name, r.at, got, r.want)
			}
		}
	}
}
