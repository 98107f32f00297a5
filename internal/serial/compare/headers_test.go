package compare

import (
	"testing"

	"github.com/terrella-go/terrella/internal/serial/state"
)

func TestHeaderCountsIfAllReferencesAgreeOnIt(t *testing.T) {
	charge := func(headers state.Headers) state.Changes {
		row := state.Row{}.With("amount", "30")
		table := &state.Table{
			Name: "POST /charges", Sent: true,
			Rows: []state.Row{row}, Headers: map[string]state.Headers{row.Digest(): headers},
		}
		return state.NewTracker(nil, start).Changes(state.State{table}, start)
	}
	wanted := charge(state.Headers{"Account": "seller", "Trace": "a"})
	twin := charge(state.Headers{"Account": "seller", "Trace": "b"})
	m := Learn(Options{Start: start}, []Group{{Runs: []state.Changes{wanted}, Twins: []state.Changes{twin}}})
	const account = "POST /charges.(header).Account"
	for name, c := range map[string]struct {
		got  state.Headers
		want string
	}{
		"another trace":    {state.Headers{"Account": "seller", "Trace": "c"}, ""},
		"a further header": {state.Headers{"Account": "seller", "Retry": "yes"}, ""},
		"another account":  {state.Headers{"Account": "platform", "Trace": "a"}, account},
		"no account":       {state.Headers{"Trace": "a"}, account},
	} {
		if got := summary(m.Diff(charge(c.got), wanted)); got != c.want {
			t.Errorf("%s has the difference %q; want %q", name, got, c.want)
		}
	}
}
