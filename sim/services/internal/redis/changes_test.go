package redis

import (
	"fmt"
	"strings"
	"testing"
)

// appended returns commands as the append-only file has them.
func appended(commands ...string) (data []byte) {
	for _, c := range commands {
		words := strings.Fields(c)
		data = fmt.Appendf(data, "*%d\r\n", len(words))
		for _, w := range words {
			data = fmt.Appendf(data, "$%d\r\n%s\r\n", len(w), w)
		}
	}
	return data
}

var sample = append([]byte("#TS:1\r\n"), appended("SELECT 0", "set a 1", "MULTI", "DEL a b", "XGROUP CREATE s g 0", "EXEC",
	"MULTI", "SET never ends")...)

func TestCommitsOfTheAppendOnlyFile(t *testing.T) {
	r := logReader{keys: make(map[string]int)}
	r.read("log", sample)
	var got []string
	for _, c := range r.commits {
		got = append(got, fmt.Sprint(c.End, c.Changes))
	}
	const want = "57 [{SET  a 1 [{argument 1}] []}]; " +
		"162 [{DEL  a 1 [] []} {DEL  b 2 [] []} {XGROUP  s 3 [{argument CREATE} {argument g} {argument 0}] []}]"
	if text := strings.Join(got, "; "); text != want {
		t.Errorf("got  %s\nwant %s", text, want)
	}
}

func FuzzAppendOnlyFile(f *testing.F) {
	f.Add(sample)
	f.Add([]byte("*9223372036854775807\r\n$9223372036854775807\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		r := logReader{keys: make(map[string]int)}
		r.read("log", data)
		end := int64(0)
		for _, c := range r.commits {
			if c.End <= end || c.End > int64(len(data)) || len(c.Changes) == 0 {
				t.Fatalf("after a commit that ends at %d comes %+v", end, c)
			}
			end = c.End
		}
	})
}
