package injected

import (
	"fmt"
	"testing"
)

func FuzzParse(f *testing.F) {
	f.Add(7, "store", 2500)
	f.Add(1, "a \"b\"\n", 0)
	f.Fuzz(func(t *testing.T, number int, node string, ratio int) {
		parse(node)
		lasting, ended := parse(fmt.Sprintf("%d slow-down %q %d false\n1 retention \"a\" 0 true\n", number, node, ratio))
		if want := (Fault{number, "slow-down", node, ratio}); len(lasting) != 1 || lasting[0] != want || len(ended) != 1 {
			t.Errorf("%v last, and %v have ended; want %v and one more", lasting, ended, want)
		}
	})
}
