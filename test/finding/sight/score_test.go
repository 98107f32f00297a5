package sight

import (
	"fmt"
	"strings"
	"testing"
)

func TestInSight(t *testing.T) {
	const culprit = "1s  a  runs `return err`  redis/pool.go:393, from shop.go:12\n"
	others := func(n int, format string) (text string) {
		for i := range n {
			text += fmt.Sprintf(format, i+1)
		}
		return text
	}
	for name, c := range map[string]struct {
		report string
		want   bool
	}{
		"at once":                    {culprit, true},
		"not at all":                 {others(3, "conn.go:%d\n"), false},
		"as the tenth place":         {others(9, "conn.go:%d\n") + culprit, true},
		"as the eleventh":            {others(10, "conn.go:%d\n") + culprit, false},
		"after places in tests":      {others(20, "pool_test.go:%d\n") + culprit, true},
		"after one that is repeated": {strings.Repeat("conn.go:1\n", 20) + culprit, true},
		"in the last line":           {strings.Repeat("\n", 39) + culprit, true},
		"below the screen":           {strings.Repeat("\n", 40) + culprit, false},
	} {
		got := inSight(c.report, func(place string, _ int) bool { return place == "pool.go:393" })
		if (got != "") != c.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
