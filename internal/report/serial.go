package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// Serial is what the worlds of workload.Serial came to together.
type Serial struct {
	Comparison *results.Comparison // nil if there were none
	warnings   []string
	late       int           // worlds
	deploys    int           // worlds
	slowest    time.Duration // until the data was right
	slowestIn  string
	pairs      pairs
}

func (s *Serial) add(o *pool.Outcome) {
	if o.Serial == nil || o.Serial.Comparison == nil {
		return
	}
	s.Comparison = o.Serial.Comparison
	s.pairs.add(o)
	for _, warning := range slices.Concat(s.Comparison.Warnings, o.Serial.Warnings) {
		if !slices.Contains(s.warnings, warning) {
			s.warnings = append(s.warnings, warning)
		}
	}
	if c := o.Case; c.Scenario != nil && c.Scenario.Rollout != nil {
		s.deploys++
	}
	if o.Serial.Late {
		s.late++
	}
	if o.Serial.Took > s.slowest {
		s.slowest, s.slowestIn = o.Serial.Took, fmt.Sprintf("at seed %#x", o.Case.Seed)
		if c := o.Case; c.Scenario != nil {
			s.slowestIn = "after " + strings.Join(append([]string{c.Scenario.String()}, faults.Texts(c.Faults)...), "; ")
		}
	}
}

// Lines says what was compared, and why a pass may mean less than it seems. Without verbose it shortens its
// lists, and leaves out the lines that name no gap in the check.
func (s *Serial) Lines(verbose bool) (lines []string) {
	c := s.Comparison
	if c == nil {
		return nil
	}
	list := func(heading string, names []string) {
		const most = 6
		if more := len(names) - most; more > 1 && !verbose {
			names = append(names[:most:most], fmt.Sprintf("and %d more (-v lists all)", more))
		}
		if len(names) > 0 {
			lines = append(lines, heading+": "+strings.Join(names, ", "))
		}
	}
	if c.Tests > 0 {
		return s.linesOfPairs()
	}
	compared := append([]string{"the responses"}, c.Changed...)
	if others := len(c.Tables) - len(c.Changed); others > 0 {
		compared = append(compared, "and "+source.Count(others, "table")+" that no request changes")
	}
	list(fmt.Sprintf("compared for %v", c.Waited.Round(time.Minute)), compared)
	if c.HasDeploy {
		lines = append(lines, "the deploy was checked in "+source.Count(s.deploys, "world"))
	}
	if verbose {
		list("ids that are matched up", byTable(c.IDs))
		list("times that may differ by the delays", byTable(c.Times))
		list("scheduled work", c.Jobs)
	}
	list("masked, since they vary without faults", byTable(c.Masked))
	list("ignored", c.Ignored)
	list("not read, and seen only through their effects", c.Unread)
	if took := s.slowest.Round(time.Second); s.late > 0 {
		lines = append(lines, fmt.Sprintf("work was late in %s, and took up to %v: %s",
			source.Count(s.late, "world"), took, s.slowestIn))
	} else if took > 0 && verbose {
		lines = append(lines, fmt.Sprintf("the data was right within %v after the faults ended", took))
	}
	return safely(append(lines, s.warnings...))
}

// safely makes some lines fit for a terminal, in place.
func safely(lines []string) []string {
	for i := range lines {
		lines[i] = outside.Line(lines[i])
	}
	return lines
}

// byTable shortens names such as "orders.id" and "orders.user" to "orders.{id user}".
func byTable(names []string) (short []string) {
	for len(names) > 0 {
		prefix := names[0][:strings.LastIndexByte(names[0], '.')+1]
		var columns []string
		for len(names) > 0 && strings.HasPrefix(names[0], prefix) && (prefix != "" || columns == nil) {
			columns, names = append(columns, names[0][len(prefix):]), names[1:]
		}
		if len(columns) == 1 {
			short = append(short, prefix+columns[0])
		} else {
			short = append(short, prefix+"{"+strings.Join(columns, " ")+"}")
		}
	}
	return short
}
