package resume

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
)

// sample has the records a to d. The first and the third have read something.
func sample(t testing.TB) []string {
	var b bytes.Buffer
	for _, one := range []record{
		{Key: "a", Read: &stampedSet{Digest: "schema"}}, {Key: "b"},
		{Key: "c", Read: &stampedSet{Digest: "template"}}, {Key: "d"},
	} {
		one.Outcome = json.RawMessage(`{"steps":7}`)
		if err := one.appendTo(&b); err != nil {
			t.Fatal(err)
		}
	}
	return slices.Collect(strings.Lines(b.String()))
}

func TestWhichOutcomesAreKept(t *testing.T) {
	lines := sample(t)
	whole := strings.Join(lines, "")
	for name, c := range map[string]struct{ journal, changed, want string }{
		"nothing has happened":      {whole, "", "abcd"},
		"the process was killed":    {whole[:len(whole)-1], "", "abc"},
		"a digit has flipped":       {lines[0] + strings.Replace(lines[1], ":7", ":6", 1) + lines[2], "", "a"},
		"its beginning is lost":     {whole[len(lines[0]):], "", ""},
		"the first input is edited": {whole, "schema", ""},
		"a later input is edited":   {whole, "template", "ab"},
	} {
		kept := readJournal(strings.NewReader(c.journal), func(r stampedSet) bool { return r.Digest != c.changed })
		if got := strings.Join(slices.Sorted(maps.Keys(kept)), ""); got != c.want {
			t.Errorf("%s: it keeps %q; want %q", name, got, c.want)
		}
	}
}

func FuzzJournal(f *testing.F) {
	f.Add(strings.Join(sample(f), ""))
	f.Fuzz(func(t *testing.T, journal string) {
		if kept := readJournal(strings.NewReader(journal), func(stampedSet) bool { return false }); len(kept) > 0 {
			t.Errorf("it keeps %q, although no input is the same", kept)
		}
	})
}
