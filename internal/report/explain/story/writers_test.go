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

func TestLastWritersShowALostUpdate(t *testing.T) {
	text := counting("ann bob bob ann test").story(counting("ann ann bob bob test")).Timeline()
	const want = "1.000s ann → store GET /count → 200 OK x 2.002s bob → store GET /count → 200 OK x " +
		"3.004s bob → store PUT /count xx → 200 OK 4.006s ann → store PUT /count xx → 200 OK"
	if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
		t.Errorf("the timeline lacks both reads before both writes:\n%s", text)
	}
}
