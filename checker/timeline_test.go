package checker

import (
	"regexp"
	"strings"
	"testing"
)

// The page holds all operations as text, and shows those of the given order as linearized.
func TestTimeline(t *testing.T) {
	ops := []TimelineOp{
		{Client: 0, Text: "write(1)", Call: 1, Return: 4},
		{Client: 1, Text: "write(2), unknown", Call: 2, Return: -1},
		{Client: 0, Text: "read(</script><b id=x>)", Call: 5, Return: 6},
	}
	for _, order := range [][]int{{1, 0}, {0, 1, 2}} {
		var b strings.Builder
		if err := WriteTimeline(&b, ops, order); err != nil {
			t.Fatal(err)
		}
		page := b.String()
		if !strings.Contains(page, ops[1].Text) || strings.Contains(page, "<b id=x>") {
			t.Error("the page lacks an operation, or takes its text for HTML")
		}
		found := regexp.MustCompile(`"PartialLinearizations":\[(\[.*?\])\]`).FindString(page)
		if n := strings.Count(found, `"Index"`); n != len(order) {
			t.Errorf("%d operations are linearized, want %d", n, len(order))
		}
	}
}
