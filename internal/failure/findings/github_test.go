package findings

import (
	"strings"
	"testing"
	"unicode/utf16"
	"unicode/utf8"
)

// The runner cuts a message after it has decoded it. What it keeps has the replay command.
func TestLongAnnotationKeepsReplay(t *testing.T) {
	decode := strings.NewReplacer("%25", "%", "%0A", "\n", "%0D", "\r")
	for _, test := range []struct {
		unit  string
		count int
		whole bool
	}{
		{"x", 3900, true}, {"é", 3900, true}, {"%", 3900, true},
		{"x", 4096, false}, {"😀", 2100, false}, {"a\n", 1 << 16, false},
	} {
		f := &Finding{Kind: Property, Package: "example/a", Test: "TestA", Property: "one value",
			File: "out/failure-1.json", Message: "first words " + strings.Repeat(test.unit, test.count)}
		_, text, _ := strings.Cut(strings.TrimPrefix((&Row{Smallest: f}).annotation(), "::"), "::")
		text = decode.Replace(strings.TrimSuffix(text, "\n"))
		if n := len(utf16.Encode([]rune(text))); n > 4096 || !utf8.ValidString(text) {
			t.Errorf("%d times %q: %d code units; valid is %v", test.count, test.unit, n, utf8.ValidString(text))
		}
		if !strings.HasPrefix(text, "first words") || !strings.HasSuffix(text, "\n"+f.Replay()) {
			t.Errorf("%d times %q: the beginning or the command is lost:\n%s", test.count, test.unit, text)
		}
		if strings.Contains(text, f.Message) != test.whole {
			t.Errorf("%d times %q: want that the message is whole: %v", test.count, test.unit, test.whole)
		}
	}
}
