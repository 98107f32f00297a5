package trial

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
)

func TestNewSleeps(t *testing.T) {
	sleep := func(place string, shortest, longest time.Duration) faults.Sleep {
		return faults.Sleep{Place: place, Shortest: shortest * time.Millisecond, Longest: longest * time.Millisecond}
	}
	for _, test := range []struct {
		name string
		now  []faults.Sleep
		want string
	}{
		{"unchanged", []faults.Sleep{sleep("a", 1000, 1000)}, ""},
		{"shorter", []faults.Sleep{sleep("a", 500, 500)}, ""},
		{"longer", []faults.Sleep{sleep("a", 1200, 1200)}, "a"},
		{"of random length", []faults.Sleep{sleep("a", 600, 1200)}, ""},
		{"added before the old one", []faults.Sleep{sleep("b", 200, 200), sleep("a", 1000, 1000)}, "b"},
		{"added with the same length", []faults.Sleep{sleep("a", 1000, 1000), sleep("b", 1000, 1000)}, "b"},
		{"added but short", []faults.Sleep{sleep("b", 10, 10), sleep("a", 900, 900)}, ""},
	} {
		got := ""
		for _, s := range newSleeps([]plan.Duration{plan.Duration(time.Second)}, test.now) {
			got += s.Place
		}
		if got != test.want {
			t.Errorf("%s: the new sleeps are %q, want %q", test.name, got, test.want)
		}
	}
}
