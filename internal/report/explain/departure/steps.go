package departure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/report/explain/sqltext"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Step is something that a program has asked of another node or of its disk, such as a statement or a mail.
type Step struct {
	*flow.Item
	// Line is the user's line that tells it from other steps, and Caller is the line that has called that one.
	Line, Caller string
	// Changes says that it is meant to change something, and Applied that it has done so for good.
	Changes, Applied bool
	// tables are the tables that the step changed or tried to change, in the form of [sqltext.TableName].
	tables []string
	// differs says that it writes to data which differs from a serial order.
	differs bool
}

// A kind is the same for the steps that one line of code takes for one purpose, in any run.
type kind struct {
	flow.Hop
	callers string
}

func (s *Step) kind() kind { return kind{s.Hop(), strings.Join(s.Callers, " ")} }

// statement is the same for steps that differ only in their data.
func (s *Step) statement() string {
	return action.Service(s.To) + " " + s.Verb + " " + action.WithoutDigits(s.Field("statement"))
}

// result returns what the response to a step says.
func (s *Step) result() string {
	if s.Response == nil {
		return ""
	}
	return s.Response.Text + " " + strings.Join(s.Response.Contents(), " ")
}

// Actor returns the goroutine that takes a step. It returns 0 if a library has sent the step on a goroutine of its own.
func (s *Step) Actor() uint64 {
	if s.Delegated {
		return 0
	}
	return s.Goroutine
}

// IsClient reports whether a node sends the requests of workload.Serial.
func IsClient(node string) bool { return action.Service(node) == "client" || node == action.Tester }

// stepsOf returns all steps of a run, also the steps before its scenario. Rows are the ones that differ.
func stepsOf(h *action.History, rows []trace.RowDifference) (steps []*Step) {
	run := flow.Read(h)
	logged := make(map[*flow.Item][]string)
	for _, c := range changes.Read(run).All {
		logged[c.Statement] = append(logged[c.Statement], sqltext.TableName(c.Table))
	}
	for _, it := range run.Items {
		if IsClient(it.From) || it.From == it.To {
			continue
		}
		s := &Step{Item: it, tables: slices.Concat(logged[it], it.SQL.Targets)}
		switch {
		case it.IsRequest() && !it.IsRoutine() && !it.Delivers() && !isOfDriver(it):
			s.Changes = logged[it] != nil || it.Writes() && !it.EndsTransaction()
			s.Applied = logged[it] != nil || s.Changes && it.TookEffect()
		case it.Kind == action.Write && it.Callers != nil:
			s.Changes, s.Applied = true, !it.Lost() && it.Wanted == 0
		case it.IsMessage() && it.Decoded == nil && it.Callers != nil && !IsClient(it.To) && isLongest(run, it):
			s.Changes, s.Applied = true, it.Arrived()
		default:
			continue
		}
		s.differs = s.Changes && slices.ContainsFunc(rows, s.writesTo)
		steps = appendStep(steps, s)
	}
	return steps
}

// isOfDriver reports whether a request says nothing of the program's data. It only begins a transaction or sets
// something for it, or it is no statement at all, like the request to cancel one.
func isOfDriver(it *flow.Item) bool {
	first, _, _ := strings.Cut(it.Verb, " ")
	isOpening := slices.Contains([]string{"BEGIN", "SAVEPOINT", "RELEASE", "MULTI", "DEALLOCATE", "LISTEN"}, first)
	return isOpening || it.IsSQL() && (first == "SET" || it.Field("statement") == "" && it.Callers == nil)
}

// isLongest reports whether a packet is the first of the longest that a client has sent on its connection. Such a
// packet stands for an exchange in a protocol that is not decoded, such as the body of a mail.
func isLongest(run *flow.Run, it *flow.Item) bool {
	if it.Action.Request != nil || it.OneWay {
		return false
	}
	size := func(it *flow.Item) int { return len(it.Fields[0].Value) }
	return !slices.ContainsFunc(run.Items, func(other *flow.Item) bool {
		isAlike := other.IsMessage() && other.Decoded == nil && other.Conn == it.Conn && other.From == it.From
		return isAlike && cmp.Or(size(other)-size(it), it.Index-other.Index) > 0
	})
}

// appendStep lets the last of several writes to files stand for all that one line makes at once.
func appendStep(steps []*Step, s *Step) []*Step {
	if n := len(steps) - 1; n >= 0 && s.Kind == action.Write && steps[n].Kind == action.Write {
		last := steps[n]
		if last.Goroutine == s.Goroutine && slices.Equal(last.Callers, s.Callers) && s.At-last.At < flow.Slow {
			steps = steps[:n]
		}
	}
	return append(steps, s)
}

// writesTo reports whether a step may have written a row.
func (s *Step) writesTo(row trace.RowDifference) bool {
	if s.IsSQL() {
		return slices.Contains(s.tables, sqltext.TableName(row.Table))
	}
	if s.Speaks("redis") {
		return s.To == row.Server && s.touchesFamily(row.Table)
	}
	return s.IsMessage() && s.To == row.Server || s.Kind == action.Write && s.From == row.Server
}

// reads reports whether a step may read what another writes.
func (s *Step) reads(write *Step) bool {
	if !s.IsRequest() || s.Response == nil || s.Hop().To != write.Hop().To {
		return false
	}
	if s.Speaks("redis") && !s.sharesKey(write) {
		return false
	}
	if !s.IsSQL() {
		return s.OnlyReads() || s.Response.Contents() != nil
	}
	text := strings.ToLower(s.Field("statement"))
	if s.Changes { // only its subqueries may read an old snapshot
		_, text, _ = strings.Cut(text, "select")
	}
	return slices.ContainsFunc(write.tables, func(table string) bool { return match.Contains(text, table) })
}

// cite gives each step its line. A wrapper sends many statements from one line, so that is the innermost of the lines
// from which the fewest statements come.
func cite(steps []*Step) {
	statements := make(map[string][]string) // by line
	for _, s := range steps {
		for _, line := range s.Callers {
			if statement := s.statement(); !slices.Contains(statements[line], statement) {
				statements[line] = append(statements[line], statement)
			}
		}
	}
	for _, s := range steps {
		s.Line = s.Place
		if s.Callers == nil {
			continue
		}
		s.Line = slices.MinFunc(s.Callers, func(a, b string) int { return len(statements[a]) - len(statements[b]) })
		if next := slices.Index(s.Callers, s.Line) + 1; next < len(s.Callers) {
			s.Caller = s.Callers[next]
		}
	}
}
