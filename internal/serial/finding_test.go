package serial

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

func TestLostElementIsADifferenceInItsColumns(t *testing.T) {
	team := func(members string) state.Changes {
		return state.Diff(nil, state.Tables("", `{"teams": [{"name": "red", "members": `+members+`}]}`))
	}
	got, want := team(`[{"name": "ann", "age": 7}]`), team(`[{"name": "ann", "age": 7}, {"name": "bob", "age": 7}]`)
	all := compare.Learn(compare.Options{}, nil).Diff(got, want)
	const headline = "teams.members in the row with name=red lacks an element with name=bob, age=7 " +
		"that it has in any serial order"
	if text := describe(all[0], "any serial order"); text != headline {
		t.Errorf("the headline is %q; want %q", text, headline)
	}
	columns := []plan.Difference{
		{How: plan.Column, Where: "teams.members.age"}, {How: plan.Column, Where: "teams.members.name"},
	}
	if stored := differences(all); !slices.Equal(stored, columns) {
		t.Errorf("a baseline gets %v; want %v", stored, columns)
	}
}

func TestRowThatIsAheadDoesNotProlongOneThatLags(t *testing.T) {
	status := func(got, want string) []Finding {
		return []Finding{{marks: []mark{{spot{table: "orders", column: "status"}, got, want}}}}
	}
	lags := status("open", "paid")
	if stillThere(lags, status("paid", "open")) != nil {
		t.Error("the difference lasts, although its opposite has taken its place")
	}
	if stillThere(lags, status("stale", "paid")) == nil {
		t.Error("the difference is gone, although the value is still wrong")
	}
}
