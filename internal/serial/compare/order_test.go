package compare

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

func playlist(songs string) string { return `{"t": [{"id": 1, "songs": ` + songs + `}]}` }

func TestEditedListKeepsItsOrder(t *testing.T) {
	const texts, objects = `["a", "b"]`, `[{"s": "a"}, {"s": "b"}]`
	for _, c := range []struct{ name, before, wanted, got, want string }{
		{"the same order", texts, `["x", "a", "b"]`, `["x", "a", "b"]`, ""},
		{"a new element is elsewhere", texts, `["x", "a", "b"]`, `["a", "b", "x"]`, "t.songs"},
		{"a move is lost", texts, `["b", "a"]`, texts, "t.songs"},
		{"an object is elsewhere", objects, `[{"s": "b"}, {"s": "a"}, {"s": "x"}]`,
			`[{"s": "a"}, {"s": "b"}, {"s": "x"}]`, "t.songs.s"},
		{"new elements have come in another order", texts, `["a", "b", "x", "y"]`, `["a", "b", "y", "x"]`, ""},
		{"names that are data have no order", `{"song1111": 1, "song5555": 2}`,
			`{"song1111": 1, "song5555": 2, "$A": 3}`, `{"song1111": 1, "song5555": 2, "z$A": 3}`, ""},
	} {
		if got := differences(playlist(c.before), playlist(c.wanted), playlist(c.got), time.Second); got != c.want {
			t.Errorf("%s: the difference is %q; want %q", c.name, got, c.want)
		}
	}
}

func TestListWhoseOrderVariesHasNone(t *testing.T) {
	run := func(songs string) state.Changes {
		return changed(0, playlist(`["a", "b"]`), playlist(songs), time.Second)
	}
	first := run(`["x", "a", "b"]`)
	m := Learn(Options{Start: start}, []Group{{Runs: []state.Changes{first, run(`["a", "x", "b"]`)}}})
	if got := summary(m.Diff(run(`["b", "a", "x"]`), first)); got != "" {
		t.Errorf("the difference is %q", got)
	}
}
