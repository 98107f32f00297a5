package story

import (
	"strings"
	"testing"
)

// counting returns a run in which two nodes each read a counter and write it back, in some order of these steps.
func counting(steps string) *talk {
	s, count, read := newTalk("ann", "bob", "store"), "x", make(map[string]string)
	for _, node := range strings.Fields(steps) {
		if read[node] == "" {
			read[node] = count
			s.http(node, "store", "GET /count", "", "200 OK: "+count)
		} else {
			count = read[node] + "x"
			s.http(node, "store", "PUT /count", count, "200 OK")
		}
	}
	return s
}

func TestLostUpdateOfAKey(t *testing.T) {
	const racing, inTurn = "ann bob bob ann test", "ann ann bob bob test"
	for _, c := range []struct {
		failing, twin string
		want          bool
	}{{racing, inTurn, true}, {racing, racing, false}, {inTurn, inTurn, false}} {
		text := counting(c.failing).story(counting(c.twin)).Timeline()
		if strings.Contains(text, "this replaces the write at 3.") != c.want {
			t.Errorf("%+v has the timeline\n%s", c, text)
		}
	}
}
