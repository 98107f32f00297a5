package trial

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

func TestNewSleeps(t *testing.T) {
	sleep := func(place string, shortest, longest time.Duration) faults.Sleep {
		shortest, longest = shortest*time.Millisecond, longest*time.Millisecond
		return faults.Sleep{Place: place, Func: place, Shortest: shortest, Longest: longest, Total: longest}
	}
	loop := sleep("b", 10, 10)
	loop.Total *= 20
	for _, test := range []struct {
		name string
		now  []faults.Sleep
		want string
	}{
		{"unchanged", []faults.Sleep{sleep("a", 1000, 1000)}, ""},
		{"shorter", []faults.Sleep{sleep("a", 500, 500)}, ""},
		{"in a renamed function", []faults.Sleep{sleep("b", 1000, 1000)}, ""},
		{"in place of a timeout that no longer fires", []faults.Sleep{sleep("b", 200, 200)}, "b"},
		{"much longer for one caller", []faults.Sleep{sleep("a", 1000, 5000)}, "a"},
		{"longer", []faults.Sleep{sleep("a", 1200, 1200)}, "a"},
		{"of random length", []faults.Sleep{sleep("a", 600, 1200)}, ""},
		{"added before the old one", []faults.Sleep{sleep("b", 200, 200), sleep("a", 1000, 1000)}, "b"},
		{"added with the same length", []faults.Sleep{sleep("a", 1000, 1000), sleep("b", 1000, 1000)}, "b"},
		{"added but short", []faults.Sleep{sleep("b", 10, 10), sleep("a", 900, 900)}, ""},
		{"short but in a loop", []faults.Sleep{loop, sleep("a", 900, 900)}, "b"},
		{"several short ones", []faults.Sleep{sleep("a", 1000, 1000), sleep("b", 30, 30), sleep("c", 40, 40)}, "cb"},
	} {
		got := ""
		added, _ := compareSleeps([]plan.Sleep{{Func: "a", Longest: plan.Duration(time.Second)}}, test.now)
		for _, s := range added {
			got += s.Place
		}
		if got != test.want {
			t.Errorf("%s: the new sleeps are %q, want %q", test.name, got, test.want)
		}
	}
}

func TestCutSleeps(t *testing.T) {
	before := []plan.Sleep{
		{Func: "save", Longest: plan.Duration(3 * time.Second), Passing: plan.Duration(3 * time.Second)},
		{Func: "retry", Longest: plan.Duration(time.Minute)}, // only the failure has led to it
	}
	for _, test := range []struct {
		name string
		now  []faults.Sleep
		want time.Duration
	}{
		{"renamed", []faults.Sleep{{Func: "store", Longest: 3 * time.Second}}, 0},
		{"shortened", []faults.Sleep{{Func: "save", Longest: time.Second}}, 2 * time.Second},
		{"removed", nil, 3 * time.Second},
	} {
		if _, cut := compareSleeps(before, test.now); cut != test.want {
			t.Errorf("%s: %v was cut, want %v", test.name, cut, test.want)
		}
	}
}
