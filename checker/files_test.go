package checker

import (
	"bytes"
	"errors"
	"reflect"
	"strings"
	"testing"
)

func TestJSONRoundTrip(t *testing.T) {
	ops := registerHistory(5, 300, 3, false)
	ops[7].Outcome, ops[7].Err, ops[7].Out = OutcomeUnknown, "time-out", OpResult[int]{}
	o := &ops[290]
	o.Outcome, o.Pending, o.Out, o.Return = OutcomeUnknown, true, OpResult[int]{}, Stamp{}
	ops[9].Call.Step, ops[9].Call.At = 17, 1500
	var b bytes.Buffer
	if err := WriteJSON(&b, ops); err != nil {
		t.Fatal(err)
	}
	got, err := ReadJSON[Op[int], OpResult[int]](&b)
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got, ops) {
		t.Error("what was read differs from what was written")
	}
}

const (
	line0 = `{"id":0,"client":1,"in":"write 3","out":0,"outcome":"ok",` +
		`"call":{"order":1},"return":{"order":4}}`
	line1 = `{"id":1,"client":2,"in":"read","out":3,"outcome":"ok",` +
		`"call":{"order":5},"return":{"order":6}}`
)

func TestDamagedJSON(t *testing.T) {
	without := func(old string) string { return strings.Replace(line1, old, "", 1) }
	swap := func(old, new string) string { return strings.Replace(line1, old, new, 1) }
	for _, tt := range []struct{ name, second, want string }{
		{"cut off", line1[:60], "the line is cut off"},
		{"cut off after a member", line1[:8], "the line is cut off"},
		{"not JSON", "hello", "invalid character 'h'"},
		{"text after it", line1 + " x", "invalid character 'x'"},
		{"no object", "17", "want an object for each operation, have 17"},
		{"misspelt member", swap(`"return"`, `"retrun"`), `"retrun"; did you mean "return"?`},
		{"misspelt in a stamp", swap(`:5`, `:5,"stp":1`), `"stp"; did you mean "step"?`},
		{"misspelt version", swap(`"id"`, `"verison":2,"id"`), `did you mean "version"?`},
		{"member twice", swap(`"out":3`, `"out":4,"out":3`), `has the member "out" twice`},
		{"null for a number", swap(`"out":3`, `"out":null`), "its out is null, which is no int"},
		{"newer version", swap(`"id"`, `"version":2,"id"`), "upgrade Terrella"},
		{"newer form", `{"id":"a","outcome":"maybe","version":3}`, "this history has version 3"},
		{"bad version", swap(`"id"`, `"version":"2","id"`), "its version is not a whole number"},
		{"version 0", swap(`"id"`, `"version":0,"id"`), "its version is not a whole number"},
		{"no id", without(`"id":1,`), "it has no id"},
		{"no client", without(`"client":2,`), "operation 1: it has no client"},
		{"no input", without(`"in":"read",`), "operation 1: it has no in"},
		{"no output", without(`"out":3,`), "operation 1: its outcome is ok, but it has no out"},
		{"no outcome", without(`"outcome":"ok",`), "operation 1: it has no outcome"},
		{"bad outcome", swap(`"ok"`, `"fine"`), `operation 1: unknown outcome "fine"`},
		{"no call", without(`"call":{"order":5},`), "operation 1: it has no call with an order"},
		{"no return", without(`,"return":{"order":6}`), "its outcome is ok, but it has no return"},
		{"empty return", swap(`{"order":6}`, `{}`), "operation 1: its return has no order"},
		{"return before call", swap(`:6`, `:3`), "returned at 3, before it was called at 5"},
		{"same id", swap(`"id":1`, `"id":0`), "there is another operation with this number"},
		{"negative id", swap(`"id":1`, `"id":-4`), "negative operation number -4"},
		{"two open calls", strings.NewReplacer(`"client":2`, `"client":1`, `:5`, `:2`).Replace(line1),
			"client 1 called it at 2 while its operation 0 was open, until 4"},
		{"wrong type", swap(`"out":3`, `"out":"three"`), "json: cannot unmarshal string"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, err := ReadJSON[string, int](strings.NewReader(line0 + "\n" + tt.second + "\n"))
			var bad *HistoryError
			if !errors.As(err, &bad) || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%v, want %s", err, tt.want)
			} else if bad.Line != 2 && tt.name != "negative id" {
				t.Errorf("line %d, want 2", bad.Line)
			}
		})
	}
	if _, err := ReadJSON[string, int](strings.NewReader(line0 + "\n\n" + line1)); err != nil {
		t.Errorf("without damage: %v", err)
	}
	if _, err := ReadJSON[string, int](strings.NewReader("\n")); err == nil {
		t.Error("a file without operations was read without an error")
	}
}
