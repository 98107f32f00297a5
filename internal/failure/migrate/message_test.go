package migrate

import (
	"regexp"
	"strings"
	"testing"
)

func TestMessage(t *testing.T) {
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
		if got, _ := Message(c.property, c.message, nil); got != c.want {
			t.Errorf("%q: got %q, want %q", c.message, got, c.want)
		}
	}
}

// No entry is hidden by an earlier one, and none loses or invents a value.
func TestEachRewordingApplies(t *testing.T) {
	placeholder := regexp.MustCompile(`\{\w+\}`)
	for _, r := range rewordings {
		if got := reworded(r.stored); got != r.today {
			t.Errorf("%q becomes %q, want %q", r.stored, got, r.today)
		}
		for _, name := range placeholder.FindAllString(r.stored, -1) {
			if !strings.Contains(r.today, name) {
				t.Errorf("%q lacks %s", r.today, name)
			}
		}
	}
}
