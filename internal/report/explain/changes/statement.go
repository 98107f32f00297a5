package changes

import (
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/report/explain/sqltext"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// maxFields limits the work on huge results and commands.
const maxFields = 200

// A statement is a request to a database, with what it can change.
type statement struct {
	*flow.Item
	targets  []string // These are the tables or keys that it asks to change.
	runsCode bool     // It runs a function or a script, which may change anything.
}

var (
	redisScripts  = strings.Fields("EVAL EVALSHA FCALL")
	redisDeleters = strings.Fields("DEL UNLINK GETDEL GETEX EXPIRE PEXPIRE EXPIREAT PEXPIREAT")
	sqlCalls      = strings.Fields("CALL DO EXECUTE")
)

// newStatement reads a request. It needs the tables of the log to tell a query of a table from the call of a function.
func newStatement(request *flow.Item, tables map[string]bool) *statement {
	s := &statement{Item: request}
	switch {
	case s.Ending != nil && s.Ending.Verb == "ROLLBACK":
	case !s.Speaks("redis"):
		callsFunction := s.command() == "SELECT" && s.SQL.MayCall && !tables[sqltext.TableName(s.Table())]
		s.targets = s.SQL.Targets
		s.runsCode = s.targets == nil && (callsFunction || slices.Contains(sqlCalls, s.command()))
	case s.Verb == "MULTI" || s.EndsTransaction():
	case !s.OnlyReads() || s.Verb == "XREADGROUP":
		s.targets = []string{""} // FLUSHALL has no key.
		for _, f := range s.Fields {
			s.targets = append(s.targets, f.Value)
		}
		s.runsCode = slices.Contains(redisScripts, s.Verb)
	}
	return s
}

// command returns the verb without its table.
func (s *statement) command() string {
	command, _, _ := strings.Cut(s.Verb, " ")
	return command
}

func (s *statement) mayChange() bool { return s.targets != nil || s.runsCode }

// asksFor reports whether a statement itself asks for such a change.
func (s *statement) asksFor(c *Change) bool {
	if s.Speaks("redis") {
		expired := c.DeletesKey() && !slices.Contains(redisDeleters, s.Verb)
		return !s.runsCode && !expired && slices.Contains(s.targets, c.Key)
	}
	sameOperation := slices.Contains(s.SQL.Operations, c.Verb) || s.command() == "COPY"
	return sameOperation && slices.Contains(s.targets, sqltext.TableName(c.Table))
}

// sharedValues counts the values of a change that the statement or its response has too.
func (s *statement) sharedValues(c *Change) (n int) {
	fields := s.Fields
	if s.Response != nil {
		fields = slices.Concat(fields, s.Response.Fields[:min(len(s.Response.Fields), maxFields)])
	}
	for _, changed := range append(slices.Clip(c.Fields), trace.Field{Value: c.Key}) {
		if slices.ContainsFunc(fields, func(f trace.Field) bool { return match.Contains(f.Value, changed.Value) }) {
			n++
		}
	}
	return n
}

// rowsAffected returns -1 unless the response is a single count of the rows that have changed in one table.
func (s *statement) rowsAffected() int {
	plainWrite := s.Speaks("postgres") && len(s.targets) == 1 && !s.OnlyReads()
	if !plainWrite || s.Response == nil || strings.Contains(s.Response.Text, ";") {
		return -1
	}
	number, _, _ := strings.Cut(s.Response.Text, " row")
	n, err := strconv.Atoi(number)
	if err != nil {
		return -1
	}
	return n
}
