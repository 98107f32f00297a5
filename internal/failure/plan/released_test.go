package plan

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/terrella-go/terrella/internal/world/faults"
)

// released returns a file that the writer of a release has made. These files never change.
func released(t *testing.T, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", "released", name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// rewritten returns a file after it was read and written.
func rewritten(t *testing.T, data []byte) (*File, []byte) {
	t.Helper()
	f, err := Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	again, err := f.Encode()
	if err != nil {
		t.Fatal(err)
	}
	return f, again
}

// The file of aeab153 has each member and each kind of fault of that release, and each later file has the new ones.
func TestReleasedFilesOpenWhole(t *testing.T) {
	for _, name := range []string{
		"aeab153.json", "903b581.json", "schema2.json", "74a451b2.json", "cause.json", "29d296cd.json",
		"da6ecf89-hold.json", "da6ecf89-serial.json", "da6ecf89-stronger.json", "da6ecf89-timers.json",
		"6243aa2f-serial.json",
	} {
		t.Run(name, func(t *testing.T) {
			data := released(t, name)
			f, again := rewritten(t, data)
			if f.Notice() != "" || !bytes.Equal(again, data) {
				t.Errorf("notice %q; written again:\n%s", f.Notice(), again)
			}
			c, _ := f.Plan.Case()
			if got := faults.Texts(c.Faults); len(got) == 0 || !slices.Equal(got, *f.Plan.Faults) {
				t.Errorf("the faults are read as %q", got)
			}
			if f.Edited() {
				t.Errorf("the plan has the hash %#x now", f.Plan.Hash())
			}
		})
	}
}

// The race has no fault. Its plan consists of a seed that holds goroutines, and of one preemption.
func TestReleasedRaceOpensWhole(t *testing.T) {
	data := released(t, "da6ecf89-race.json")
	f, again := rewritten(t, data)
	if f.Notice() != "" || !bytes.Equal(again, data) {
		t.Errorf("notice %q; written again:\n%s", f.Notice(), again)
	}
	if f.Edited() {
		t.Errorf("the plan has the hash %#x now", f.Plan.Hash())
	}
	c, err := f.Plan.Case()
	if err != nil {
		t.Fatal(err)
	}
	if p := c.Preemptions(); p == nil || !slices.Equal(p.Turns, []Number{0x868edacc8f4af967}) {
		t.Errorf("the preemptions are read as %+v", p)
	}
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	data := released(t, "aeab153.json")
	text := string(data)
	var wide []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	for name, form := range map[string]string{
		"byte order mark": "\ufeff" + text,
		"CRLF":            strings.ReplaceAll(text, "\n", "\r\n"),
		"CR":              strings.ReplaceAll(text, "\n", "\r"),
		"UTF-16":          string(wide),
		"capitals":        strings.NewReplacer(`"plan"`, `"Plan"`, `"faults"`, `"FAULTS"`).Replace(text),
	} {
		if f, again := rewritten(t, []byte(form)); f.Notice() != "" || !bytes.Equal(again, data) {
			t.Errorf("%s: notice %q; written again:\n%s", name, f.Notice(), again)
		}
	}
}

func TestLaterMembersAreKeptAndTold(t *testing.T) {
	text := strings.NewReplacer(
		"\"line\": 12\n", "\"line\": 12,\n    \"column\": 3\n",
		"\"text\": \"a function\"\n", "\"text\": \"a function\",\n            \"type\": \"func()\"\n",
	).Replace(string(released(t, "aeab153.json")))
	f, again := rewritten(t, []byte(text))
	if string(again) != text {
		t.Errorf("written again:\n%s", again)
	}
	for _, want := range []string{`line 19: unknown member "column" in site`, `"type" in plan.operations[0].draws[1]`} {
		if !strings.Contains(f.Notice(), want) {
			t.Errorf("the notice is %q; want %q in it", f.Notice(), want)
		}
	}
}
