package baseline

import (
	"errors"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

func sample(t testing.TB) (*File, string) {
	t.Helper()
	f, err := Read("testdata/version1.baseline")
	text, _ := os.ReadFile("testdata/version1.baseline")
	if err != nil {
		t.Fatal(err)
	}
	return f, string(text)
}

func trip(tables ...string) plan.Anomaly {
	a := plan.Anomaly{Kind: "partial effect", Request: "POST /trips", Client: plan.SawError}
	for _, table := range tables {
		a = a.Adding(plan.Difference{How: plan.Missing, Where: table})
	}
	return a
}

func TestVersion1IsWrittenAsItWasRead(t *testing.T) {
	f, text := sample(t)
	if got := string(f.Encode()); got != text {
		t.Errorf("the file is written as\n%s", got)
	}
	if !f.Covers([]plan.Anomaly{trip("cars")}) || !f.Works("POST /trips #2") || len(f.Entries) != 3 {
		t.Errorf("it was read as %+v", f)
	}
}

func TestReleasedBaselineOpensWhole(t *testing.T) {
	const name = "testdata/released/6243aa2f.baseline"
	f, err := Read(name)
	if err != nil {
		t.Fatal(err)
	}
	if text, _ := os.ReadFile(name); string(f.Encode()) != string(text) {
		t.Errorf("the file is written as\n%s", f.Encode())
	}
	lost := plan.Anomaly{Kind: "lost effect", Request: "POST /sales/$value", Client: plan.SawAccepted}
	lost = lost.Adding(plan.Difference{How: plan.Missing, Where: "GET /sales"})
	if !f.Covers([]plan.Anomaly{lost}) || !f.Works("GET /sales") {
		t.Errorf("it was read as %+v", f)
	}
}

func TestFilesAsEditorsSaveThem(t *testing.T) {
	want, text := sample(t)
	for name, edited := range map[string]string{
		"Windows":  "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"spaces":   strings.ReplaceAll(strings.ReplaceAll(text, "\t", "  "), "\n", " \n"),
		"packed":   strings.TrimSpace(strings.ReplaceAll(text, "\n\n", "\n")),
		"comments": strings.Replace(text, "missing cars", "missing cars # for now", 1),
	} {
		got, err := Parse([]byte(edited))
		if err != nil || !reflect.DeepEqual(got.Findings(), want.Findings()) || !got.Works("POST /trips") {
			t.Errorf("%s: the file is read as %+v, %v", name, got, err)
		} else if name == "comments" && !strings.Contains(string(got.Encode()), "# for now\n") {
			t.Errorf("a comment is lost:\n%s", got.Encode())
		}
	}
}

func TestDamagedFiles(t *testing.T) {
	_, text := sample(t)
	for _, c := range []struct{ old, new, want string }{
		{text, "", `no line "baseline 1"`},
		{"baseline 1\n", "", `line 3: want "baseline 1"`},
		{"\tmissing cars", "<<<<<<< HEAD\n\tmissing cars", "git has left a conflict"},
		{"missing cars", "mising cars", `unknown word "mising"`},
		{"missing cars", "missing", `"missing" needs a value`},
		{"missing cars", `missing "cars`, "no Go string"},
		{"client error", "client 500", "want accepted, refused or error"},
		{"\trequest POST /trips\n", "", "has no request"},
		{"finding partial effect\n", "", `has "request" twice`},
		{"works POST /trips\n", "file lost.json\n", `has no line "failure" above it`},
		{"works POST /trips\n", "failure a write is lost\n", "has no file"},
		{"works POST /trips\n", "values 2\n", `between the lines "failure" and "file"`},
		{"works POST /trips\n", "failure a write is lost\nvalues 0\nfile lost.json\n", "want a positive number"},
		{"works POST /trips\n", "failure a write is lost\namong bob\nfile lost.json\n", "want digests"},
		{"works POST /trips\n", "failure a write is lost\ncensus 1 -2\nfile lost.json\n", "want a number of values"},
		{"works POST /trips\n", "missing x\n", `has no line "finding" above it`},
	} {
		_, err := Parse([]byte(strings.Replace(text, c.old, c.new, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("with %q for %q the error is %v; want %q", c.new, c.old, err, c.want)
		}
	}
	if _, err := Parse([]byte("baseline 3\nanything\n")); !errors.Is(err, outside.ErrNewer) {
		t.Errorf("a newer file gives the error %v", err)
	}
}

func TestFindingGrowsAndKeepsItsComments(t *testing.T) {
	was, text := sample(t)
	f := was.Clone()
	added := f.Add([]plan.Anomaly{trip("cars"), trip("bank", "hotels")}, false)
	if !reflect.DeepEqual(added, []plan.Anomaly{trip("bank")}) {
		t.Errorf("added %v", added)
	}
	want := strings.Replace(text, "\tmissing cars", "\tmissing bank\n\tmissing cars", 1)
	if got := string(f.Encode()); got != want {
		t.Errorf("the file is\n%s\nwant\n%s", got, want)
	}
	if string(was.Encode()) != text {
		t.Error("the original has changed too")
	}
}

func TestOnlyWhatWasSoughtIsDropped(t *testing.T) {
	f, text := sample(t)
	sought := func(plan.Anomaly) bool { return false }
	if dropped := f.Drop(f.Clone(), nil, sought); dropped != nil || string(f.Encode()) != text {
		t.Errorf("dropped %v", dropped)
	}
	dropped := f.Drop(f.Clone(), []plan.Anomaly{trip("cars")}, func(plan.Anomaly) bool { return true })
	if len(dropped) != 1 || dropped[0].Kind != "no serial order" {
		t.Errorf("dropped %v; want the race", dropped)
	}
	if f.Covers([]plan.Anomaly{trip("hotels")}) || !f.Covers([]plan.Anomaly{trip("cars")}) {
		t.Errorf("the trip is now %v", f.Findings())
	}
	if !slices.ContainsFunc(f.Entries, func(e Entry) bool { return e.Keep }) {
		t.Error("the finding of a storm is gone")
	}
}

func TestNamesOfTestsDoNotCollide(t *testing.T) {
	if a, b := Name("TestA", 2), Name("TestA~2", 1); a == b {
		t.Errorf("both have the file %s", a)
	}
}

// Whatever is read can be written, and is then read as the same.
func FuzzParse(f *testing.F) {
	_, text := sample(f)
	f.Add(text)
	f.Add("baseline 1\nfinding \"a\\n\" # b\nrequest \" # \"\nkeep # c\n")
	f.Add("baseline 2\nfailure lost\nvalues 2 # a\namong 1f 00c0ffee\nsteady 1f\ncensus 0 2\nfile lost.json\n")
	f.Fuzz(func(t *testing.T, text string) {
		first, err := Parse([]byte(text))
		if err != nil {
			return
		}
		again, err := Parse(first.Encode())
		if err != nil || string(again.Encode()) != string(first.Encode()) || len(again.Entries) != len(first.Entries) {
			t.Fatalf("%q is read back as %+v: %v", first.Encode(), again, err)
		}
	})
}
