package provider

import (
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/serial/state"
)

func TestWhichPOSTsAreOverwritten(t *testing.T) {
	const gold, free = ` {"plan": "gold"}`, ` {"plan": "free"}`
	for _, c := range []struct {
		name, paths string
		want        []int // the indexes of the overwritten calls
	}{
		{"two actions", "/plans/7/pause; /plans/7/resume {}", []int{0}},
		{"custom methods", "/plans/7:pause; /plans/7:resume; /plans/7:pause", []int{1}},
		{"one action twice", "/plans/7/pause; /plans/7/pause", nil},
		{"two resources", "/plans/7/pause; /plans/8/resume", nil},
		{"no resource", "/plans/pause; /plans/resume", nil},
		{"members", "/lists/7/ann1; /lists/7/bob2", nil},
		{"bodies", "/users/7/notes" + gold + "; /users/7/charges" + free, nil},
		{"queries", "/users/7/notes?a; /users/7/charges?b", nil},
		{"updates of what the provider has made", "/users/cus_1" + gold + "; /users/cus_1" + free, []int{0}},
		{"other fields of that", "/users/cus_1" + gold + `; /users/cus_1 {"name": "ann"}`, nil},
		{"messages to a channel", "/hooks/B7" + gold + "; /hooks/B7" + free, nil},
	} {
		created := callOf(Rules{}, "POST /users")
		created.ids = state.Row{}.With("(response).id", "cus_1")
		calls := []*Call{created}
		for path := range strings.SplitSeq(c.paths, "; ") {
			calls = append(calls, callOf(Rules{}, "POST "+path))
		}
		overwritten := overwrittenAmong(calls)
		var got []int
		for i, call := range calls[1:] {
			if overwritten[call] {
				got = append(got, i)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the calls %v are overwritten; want %v", c.name, got, c.want)
		}
	}
}
