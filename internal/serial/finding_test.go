package serial

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

func TestHeadlineCountsTheMaskedValuesOfAList(t *testing.T) {
	table := &state.Delta{Table: state.Table{Name: "teams", Key: []string{"name"}}}
	rowWith := func(members int) *compare.Row {
		cells := slices.Repeat(state.Row{{Column: "members.id", Value: compare.Blank}}, members)
		cells = append(cells, state.Cell{Column: "name", Value: "red"})
		return &compare.Row{Table: table, Raw: cells, Masked: cells}
	}
	d := compare.Difference{Got: rowWith(1), Want: rowWith(2), Columns: []string{"members.id"}}
	const want = "teams.members.id has 1 value in the row with name=red, but 2 in any serial order"
	if got := describe(d, "any serial order"); got != want {
		t.Errorf("the headline is %q; want %q", got, want)
	}
}
