package wording

import (
	"regexp"
	"strings"
	"testing"
)

func TestOf(t *testing.T) {
	const deadlock = "all goroutines wait, and no timer is pending"
	for _, c := range []struct{ property, message, want string }{
		{"deadlock", deadlock + "\nstacks", "all goroutines are blocked, and no timer is pending\nstacks"},
		{"", deadlock, deadlock},
		{"mine", deadlock + " here", deadlock + " here"},
		{"mine", "", ""},
		{
			"lost write", "{a} was acknowledged at 1s, and no server has it after healing (1 of 2 are lost)",
			"{a} was acknowledged at 1s, but no server has it after the faults ended (lost writes: 1 of 2)",
		},
	} {
		if got := Of(c.property, c.message); got != c.want {
			t.Errorf("%q: got %q, want %q", c.message, got, c.want)
		}
	}
}

// No entry is hidden by an earlier one, and none loses or invents a value.
func TestEachRewordingApplies(t *testing.T) {
	placeholder := regexp.MustCompile(`\{\w+\}`)
	for _, r := range rewordings {
		if got := Of("property", r.released); got != r.shown {
			t.Errorf("%q becomes %q, want %q", r.released, got, r.shown)
		}
		for _, name := range placeholder.FindAllString(r.released, -1) {
			if !strings.Contains(r.shown, name) {
				t.Errorf("%q lacks %s", r.shown, name)
			}
		}
	}
}
