package plan

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/faults"
)

func sample() *File {
	c := Case{Seed: 0x5eed, Luck: 2, FIFO: true, Given: true, Chosen: true,
		Faults: []faults.Fault{{Kind: "crash", Groups: [][]string{{"b"}}, When: faults.When{At: time.Second}, For: time.Second}},
		Ops: []Op{{Node: "client1", N: 3, At: Duration(time.Second), Draws: []Draw{
			{Label: "op", Value: []byte(`{"kind":"read"}`), Fixed: true}, {Label: "op", Index: 1, Text: "<func>"}}}}}
	return &File{Test: "TestX", Property: "Stays small: <10 % of all", Message: "n is 11", Plan: PlanOf(c),
		Found: Found{Step: 7, Time: Duration(time.Second), Schedule: 1, Events: 2}}
}

func TestFilesReadAsTheyAreWritten(t *testing.T) {
	f := sample()
	name := filepath.Join(t.TempDir(), "deep", "down", f.FileName())
	if want := "stays-small-10-of-all-5eed.json"; filepath.Base(name) != want {
		t.Errorf("it is called %s; want %s", filepath.Base(name), want)
	}
	if err := f.WriteFile(name); err != nil {
		t.Fatal(err)
	}
	written, _ := os.ReadFile(name)
	back, err := Decode(written)
	if err != nil {
		t.Fatal(err)
	}
	want, _ := f.Plan.Case()
	got, _ := back.Plan.Case()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the plan is read as\n%+v and not\n%+v", got, want)
	}
	a, _ := f.Encode()
	b, _ := back.Encode()
	if string(a) != string(b) {
		t.Errorf("written again it is\n%s\nand not\n%s", b, a)
	}
	if left, _ := filepath.Glob(filepath.Join(filepath.Dir(name), ".*")); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

// A file of any length but the whole is refused, and so is one with another schema, field or value.
func TestFilesThatAreNone(t *testing.T) {
	whole, err := sample().Encode()
	if err != nil {
		t.Fatal(err)
	}
	for n := range len(whole) - 1 {
		if _, err := Decode(whole[:n]); err == nil {
			t.Fatalf("the first %d bytes of %d are read as a file:\n%s", n, len(whole), whole[:n])
		}
	}
	for _, test := range []struct{ from, to, want string }{
		{`"schema": 2`, `"schema": 99`, "has version 99, and this Terrella reads up to version 2: upgrade"},
		{`"schema": 2,`, ``, `it has no "schema"`},
		{`"test": "TestX"`, `"test": ""`, `does not say which "test" failed`},
		{`"crash b at 1s for 1s"`, `"crush b at 1s"`, `no kind of fault is called "crush"`},
		{`"0x5eed"`, `"seven"`, `"seven" is no number`},
		{`"fifo"`, `"lifo"`, `plan.schedule is "lifo"`},
		{`"luck"`, `"lukc"`, `unknown member "lukc" in plan; did you mean "luck"?`},
		{`"faults"`, `"fault"`, `did you mean "faults"?`},
		{`"value"`, `"valeu"`, `in plan.operations[0].draws[0]; did you mean "value"?`},
		{`"plan"`, `"reply"`, `it has no "plan"`},
		{`"n": 3`, `"n": "three"`, "line "},
		{`"at": "1s"`, `"at": "soon"`, "soon"},
	} {
		text := strings.Replace(string(whole), test.from, test.to, 1)
		if text == string(whole) {
			t.Errorf("nothing replaced for %q", test.want)
		}
		if _, err := Decode([]byte(text)); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%v; want %q", err, test.want)
		}
	}
	if _, err := Decode([]byte("[]")); err == nil || !strings.Contains(err.Error(), "want an object, not array") {
		t.Errorf("a list: %v", err)
	}
	if _, err := Decode(append([]byte("\ufeff"), whole...)); err != nil {
		t.Errorf("with a byte order mark, as some editors write it: %v", err)
	}
	if _, err := Decode(append(whole, "{}"...)); err == nil {
		t.Error("two files in one are read as one")
	}
}

// What could not be written leaves the file that was there.
func TestFilesAreReplacedAsAWhole(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "a.json")
	if err := sample().WriteFile(name); err != nil {
		t.Fatal(err)
	}
	before, _ := os.ReadFile(name)
	bad := sample()
	bad.Plan.Operations = &[]Op{{Node: "c", Draws: []Draw{{Value: []byte("{no json")}}}}
	if err := bad.WriteFile(name); err == nil {
		t.Error("a value that is no JSON is written")
	}
	if after, _ := os.ReadFile(name); string(after) != string(before) {
		t.Error("the file was harmed")
	}
}
