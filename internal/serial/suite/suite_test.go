package suite

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// write returns a request that the handler with some code has accepted. It replaces the rows of a table with some keys.
func write(code, line string, keys ...string) serial.Request {
	r := read(code, line)
	r.Effect = &serial.Effect{Tables: []string{"carts"}, Replaced: keys, Keys: keys}
	return r
}

func read(code, line string) serial.Request {
	method, target, _ := strings.Cut(line, " ")
	return serial.Request{Method: method, Target: target, Code: code, Status: 200}
}

// surveyed returns a suite whose tests send some requests, and how many of those tests were measured.
func surveyed(tests ...[]serial.Request) (s *Suite, measured int) { return surveyedWith(nil, tests...) }

// surveyedWith is like surveyed, for a baseline that lists some routes.
func surveyedWith(listed []string, tests ...[]serial.Request) (s *Suite, measured int) {
	results := make(map[string]*serial.Reference)
	s = &Suite{Listed: listed, LookUp: func(script serial.Script) *serial.Reference { return results[script.Key()] }}
	for i := range tests {
		s.Tests = append(s.Tests, fmt.Sprint("Test", i))
	}
	for missing := s.Survey(); missing != nil; missing = s.Survey() {
		script, result := missing[0], new(serial.Reference)
		for i, r := range tests[slices.Index(s.Tests, script.Pair.Test)] {
			if r.ID = fmt.Sprint("#", i+1); !slices.Contains(script.Measure, r.ID) {
				r.Effect = nil
			}
			result.Requests = append(result.Requests, r)
		}
		if results[script.Key()] = result; script.Ending == serial.Measuring {
			measured++
		}
	}
	return s, measured
}

// pairsOf describes the pairs that are no spares.
func pairsOf(s *Suite) (all []string) {
	for _, sc := range s.Scenarios() {
		if sc.Purpose == results.AtOnce && !sc.IsSpare {
			all = append(all, sc.Scenario.String())
		}
	}
	return all
}

func TestWritesOverlapWithThemselvesAndWithWritesOfTheSameRows(t *testing.T) {
	refused := write("refusal", "POST /carts/7/pay", "7")
	refused.Status = 402
	s, _ := surveyed([]serial.Request{
		read("show", "GET /carts/7"),
		refused,
		write("add", "POST /carts/7/items", "7"),
		write("rename", "PUT /carts/8", "8"),
		write("pay", "POST /carts/7/pay", "7"),
	})
	want := []string{
		"Test0 up to #3, POST /carts/*/items, and POST /carts/*/items at the same time",
		"Test0 up to #4, PUT /carts/*, and PUT /carts/* at the same time",
		"Test0 up to #5, POST /carts/*/pay, and POST /carts/*/pay at the same time",
		"Test0 up to #3, POST /carts/*/items, and POST /carts/*/pay at the same time",
	}
	if diff := cmp.Diff(want, pairsOf(s)); diff != "" {
		t.Errorf("the pairs differ (-want +got):\n%s", diff)
	}
}

func TestEachRouteComesBeforeTheFurtherPathsOfAny(t *testing.T) {
	s, _ := surveyed(
		[]serial.Request{write("add", "POST /items")},
		[]serial.Request{write("add with a photo", "POST /items")},
		[]serial.Request{write("pay", "POST /pay")},
	)
	var got []string
	for _, description := range pairsOf(s) {
		got = append(got, strings.Fields(description)[0])
	}
	if want := []string{"Test0", "Test2", "Test1"}; !slices.Equal(got, want) {
		t.Errorf("the pairs come from %q; want %q", got, want)
	}
}

func TestMoreTestsOfTheSameRoutesAddNothing(t *testing.T) {
	test := []serial.Request{read("show", "GET /7"), write("add", "POST /items", "7"), write("pay", "POST /pay", "7")}
	few, measuredOfFew := surveyed(slices.Repeat([][]serial.Request{test}, maxTries)...)
	many, measuredOfMany := surveyed(slices.Repeat([][]serial.Request{test}, 10*maxTries)...)
	if diff := cmp.Diff(few.Scenarios(), many.Scenarios()); diff != "" || len(pairsOf(many)) != 3 {
		t.Errorf("there are %d pairs; want 3, and the same scenarios (-few +many):\n%s", len(pairsOf(many)), diff)
	}
	if measuredOfMany != measuredOfFew {
		t.Errorf("%d tests were measured; want %d, as with a tenth of them", measuredOfMany, measuredOfFew)
	}
}

func TestTwoValuesForOneRowAreAPairOfTheirOwn(t *testing.T) {
	name, mail := write("edit", "PATCH /users/7", "7"), write("edit", "PATCH /users/7", "7")
	name.Body, mail.Body = []byte("name=Ann"), []byte("mail=ann@example.com")
	s, _ := surveyed([]serial.Request{name, mail})
	if got := pairsOf(s); len(got) != 2 || !strings.Contains(got[1], "with another value") {
		t.Errorf("the pairs are %q; want the request with itself, and with another value", got)
	}
}

func TestRefusedRequestOverlapsWithTheOneBeforeIt(t *testing.T) {
	refused := read("sold out", "POST /orders?sku=pot")
	refused.Status = 409
	plenty := []serial.Request{write("order", "POST /orders?sku=mug", "mug")}
	last := []serial.Request{write("order", "POST /orders?sku=pot", "pot"), refused}
	s, _ := surveyed(append(slices.Repeat([][]serial.Request{plenty}, 2*maxTries), last)...)
	want := []string{
		"Test0 up to #1, POST /orders, and POST /orders at the same time",
		"Test6 up to #1, POST /orders, and POST /orders with another value at the same time",
	}
	if diff := cmp.Diff(want, pairsOf(s)); diff != "" {
		t.Errorf("the pairs differ (-want +got):\n%s", diff)
	}
}

func TestRoutes(t *testing.T) {
	s, _ := surveyed(
		[]serial.Request{write("follow", "POST /v3/users/ann/follow?notify=1"), write("login", "POST /oauth2/token")},
		[]serial.Request{write("follow", "POST /v3/users/bob/follow"), write("verify", "GET /verify/9f86d081884c")},
	)
	var got []string
	for _, subject := range s.Summary().Subjects {
		got = append(got, subject.Name)
	}
	want := []string{"GET /verify/*", "POST /oauth2/token", "POST /v3/users/*/follow"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the routes differ (-want +got):\n%s", diff)
	}
}

func TestAcceptedRequestsThatChangeNothingAreNamed(t *testing.T) {
	refused := read("refusal", "POST /missing")
	refused.Status = 404
	s, _ := surveyed([]serial.Request{
		write("follow", "POST /users/ann/follow"),
		write("follow", "POST /users/bob/follow"),
		read("has followed", "POST /users/eve/follow"),
		read("", "POST /sessions/12"),
		read("show", "GET /users"),
		refused,
	})
	want := []string{"not checked, since they changed no data that Terrella can read: POST /sessions/*"}
	if diff := cmp.Diff(want, s.Summary().Warnings); diff != "" {
		t.Errorf("the warnings differ (-want +got):\n%s", diff)
	}
}

func TestEffects(t *testing.T) {
	effect := func(table, before, after string) *serial.Effect {
		stateWith := func(row string) state.State {
			t := &state.Table{Name: table, Key: []string{"id"}}
			if row != "" {
				t.Rows = []state.Row{state.Row{}.With("", row)}
			}
			return state.State{t}
		}
		start := time.Date(2026, 6, 15, 11, 59, 0, 0, time.UTC)
		return EffectOf(state.Diff(stateWith(before), stateWith(after)), start, start.Add(63*time.Second))
	}
	const earlier, later = `{"id": 1, "seen": "2026-06-15T12:00:00Z"}`, `{"id": 1, "seen": "2026-06-15T12:00:03Z"}`
	if e := effect("sessions", earlier, later); e != nil {
		t.Errorf("a renewed time has the effect %+v; want none", e)
	}
	at := func(moment string) string { return `{"id": 1, "until": "` + moment + `:00:03Z"}` }
	for _, c := range []struct {
		what, before, after string
		isEffect            bool
	}{
		{"an old time that is set to the present", at("2020-01-01T00"), at("2026-06-15T12"), false},
		{"a lease that keeps its length", `{"id": 1, "until": "2026-06-15T12:59:30Z"}`, at("2026-06-15T13"), false},
		{"a further year", at("2026-07-01T00"), at("2027-07-01T00"), true},
		{"an earlier end", at("2027-07-01T00"), at("2026-07-01T00"), true},
	} {
		if e := effect("members", c.before, c.after); (e != nil) != c.isEffect {
			t.Errorf("%s has the effect %+v", c.what, e)
		}
	}
	deletion := effect("projects", `{"id": 31}`, "")
	if !touchSameRows(deletion, effect("tasks", "", `{"id": 5, "project": 31}`)) {
		t.Error("a new task does not touch the project to which it refers")
	}
	if touchSameRows(deletion, effect("tasks", "", `{"id": 31, "project": 32}`)) {
		t.Error("a new task touches a project that merely has the same id")
	}
}
