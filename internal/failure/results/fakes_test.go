package results

import (
	"strings"
	"testing"
)

func TestFakesAreJudgedByAllWorlds(t *testing.T) {
	var e Evidence
	e.Add(&Outcome{Fakes: Fakes{{Name: "idle.example"}, {Name: "pay.example", Called: true}, {Name: "rates.example"}}})
	e.Add(&Outcome{Fakes: Fakes{
		{Name: "idle.example"}, {Name: "pay.example"},
		{Name: "rates.example", Called: true, EmptyReads: []string{"GET /today"}},
		{Name: "login.example", Called: true, NotFound: []string{"GET /me"}},
	}})
	got, want := e.Fakes.Warnings(e.Worlds), []string{"idle.example", "GET /today", "GET /me"}
	if len(got) != len(want) {
		t.Fatalf("the warnings are %q; want one for each of %q", got, want)
	}
	for i := range want {
		if !strings.Contains(got[i], want[i]) {
			t.Errorf("%q does not name %s", got[i], want[i])
		}
	}
}
