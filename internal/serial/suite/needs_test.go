package suite

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/serial"
)

func TestOnlyTestsThatDoNotWorkHaveNeeds(t *testing.T) {
	sent := []serial.Request{write("add", "POST /items")}
	var got needs
	for _, listing := range []serial.Reference{
		{Requests: sent, Unset: []string{"DEBUG"}, Unreached: []string{"traces"}},
		{Unset: []string{"RUN_API_TESTS"}},
		{Requests: sent, Failure: "no database", Unset: []string{"DB_URL"}, Unreached: []string{"localhost:5432"}},
	} {
		got.add(&listing)
	}
	if want := []string{"DB_URL", "RUN_API_TESTS"}; !slices.Equal(got.variables.names, want) {
		t.Errorf("the variables are %q; want %q", got.variables.names, want)
	}
	if want := []string{"localhost:5432"}; !slices.Equal(got.servers.names, want) {
		t.Errorf("the servers are %q; want %q", got.servers.names, want)
	}
	if advice := got.advice(); len(advice) != 2 {
		t.Errorf("the advice is %q; want one line for each flag", advice)
	}
}
