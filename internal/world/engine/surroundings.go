package engine

import (
	"fmt"
	"os"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/node"
)

// testsBegin is the time at which worlds of existing tests begin, unless the test says otherwise.
// Certificates and other files that expire are valid then, as a rule.
var testsBegin = time.Date(2026, time.June, 15, 12, 0, 0, 0, time.UTC)

// Surroundings are what a test finds on one machine and not on the other. Few worlds have any, and
// each has one.
type surroundings struct {
	text string // for people; "" if there is nothing to say
	zone string // of the clock
}

// zones are those of machines that are not in UTC.
var zones = []string{"America/New_York", "Asia/Kolkata", "Pacific/Auckland"}

// surround draws the surroundings of a node that runs tests. The world of seed 0 has none.
func (w *World) surround(n *node.Node) (s surroundings) {
	r := w.Rand("surroundings")
	if w.input.Seed == 0 {
		return s
	}
	switch r.IntN(24) {
	case 0, 1:
		s.zone = zones[r.IntN(len(zones))]
		s.text = "the time zone of the machine is " + s.zone
	case 2, 3:
		left := time.Microsecond << r.IntN(17)
		now := n.Clock.Now()
		n.Clock.Jump(now.Truncate(24 * time.Hour).Add(24*time.Hour - left).Sub(now))
		s.text = fmt.Sprintf("the day ends %v after the test has begun", left)
	case 4, 5:
		hooks.OfHost(n.Host).ReusePorts()
		s.text = "the machine gives a port that was closed to the next program that asks for any"
	}
	if s.text != "" {
		w.Logf("%s", s.text)
	}
	w.surroundings = s.text
	return s
}

// enter has the current process see the surroundings.
func (s surroundings) enter() {
	if s.zone != "" {
		os.Setenv("TZ", s.zone)
	}
}
