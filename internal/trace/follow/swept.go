package follow

// This file finds a statement that has changed the row of a value without naming it, such as the update of a range.

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// swept adds the first UPDATE or DELETE of a range that has hit the value's row before a reader got it. Either the
// range has the row's id, or the statement changed more rows than its sender had just read.
func (q *inquiry) swept(gap *usual, had []*carrier) {
	write := q.rowWrite(gap, had)
	if write == nil {
		return
	}
	table, ids := collection(write.verb), q.rowIDs(write)
	got := make(map[string]int) // how many rows of the table each node has read since its last change of a range
	for _, c := range q.carriers {
		if !c.speaks("postgres") || collection(c.verb) != table || c.reply == nil || c.to != write.to || !c.done() {
			continue
		}
		if c.asks() {
			got[c.from] += rows(c.reply)
			continue
		}
		bounds := boundsOf(c)
		if len(bounds) == 0 {
			continue
		}
		read := got[c.from]
		if got[c.from] = 0; c.arrival < write.committed().event || rows(c.reply) == 0 {
			continue
		}
		verb, _, _ := strings.Cut(c.verb, " ")
		switch column, inside := covers(bounds, ids); {
		case inside:
			q.summary += fmt.Sprintf(" The %s of a range by %s covered its row (%s %d) before it was read.", verb, c.from,
				column, ids[column])
		case column == "" && role(c.from) == gap.to && rows(c.reply) > read:
			q.summary += fmt.Sprintf(" The %s of a range by %s changed %s, though %[2]s had read only %[4]d.", verb, c.from,
				c.reply.text, read)
		default:
			continue
		}
		q.wrong[c], q.related = true, append(q.related, c)
		return
	}
}

// rowWrite returns the committed statement that has written the row which a reader has missed, or nil. It is the one
// for the table that is read, or else the last one.
func (q *inquiry) rowWrite(gap *usual, had []*carrier) (write *carrier) {
	if !gap.sample.speaks("postgres") || !gap.answer {
		return nil
	}
	for _, c := range had {
		if c.writes() && c.done() && c.committed() != nil &&
			(write == nil || collection(write.verb) != collection(gap.verb)) {
			write = c
		}
	}
	return write
}

// rowIDs returns the ids that the messages have shown in the row of a write, by their columns.
func (q *inquiry) rowIDs(write *carrier) map[string]int64 {
	ids := make(map[string]int64)
	for _, c := range q.vocabulary(q.pattern.number).columns {
		if !c.number || c.nested || !c.identifies() || collection(c.hop.verb) != collection(write.verb) {
			continue
		}
		for _, t := range c.tokens {
			if n, err := strconv.ParseInt(t.text, 10, 64); err == nil && q.survey.subject(t.part) == q.pattern.value {
				ids[strings.ToLower(c.label)] = n
			}
		}
	}
	return ids
}

// rows returns how many rows an answer has, or says were changed.
func rows(answer *carrier) int {
	number, _, _ := strings.Cut(answer.text, " row")
	n, _ := strconv.Atoi(number)
	return n
}

// A bound is a condition such as id <= 18.
type bound struct {
	column, operator string
	limit            int64
}

var (
	between = regexp.MustCompile(`(?i)(\S+)\s+BETWEEN\s+(\S+)\s+AND\s+`)
	bounded = regexp.MustCompile(`^\s*(?:\w+\.)?"?(\w+)"?\s*([<>]=?)\s*(\$\d+|\d+)\s*$`)
	or      = regexp.MustCompile(`(?i)\s(?:OR|SELECT)\s|\(\s*SELECT\s`)
)

// boundsOf returns the bounds on numbers in the WHERE of an UPDATE or DELETE. It returns none unless all conditions of
// the statement have to hold.
func boundsOf(c *carrier) (bounds []bound) {
	m := clauses.FindStringSubmatch(c.field("statement"))
	if verb, _, _ := strings.Cut(c.verb, " "); verb != "UPDATE" && verb != "DELETE" || m == nil || or.MatchString(m[2]) {
		return nil
	}
	for _, condition := range and.Split(between.ReplaceAllString(m[2], "$1 >= $2 AND $1 <= "), -1) {
		b := bounded.FindStringSubmatch(condition)
		if b == nil {
			continue
		}
		if b[3][0] == '$' {
			b[3] = c.field(b[3])
		}
		if limit, err := strconv.ParseInt(b[3], 10, 64); err == nil {
			bounds = append(bounds, bound{strings.ToLower(b[1]), b[2], limit})
		}
	}
	return bounds
}

// covers reports whether a row's ids lie within some bounds. Column is one that was compared, or "" if none is known.
func covers(bounds []bound, ids map[string]int64) (column string, inside bool) {
	outside := slices.ContainsFunc(bounds, func(b bound) bool {
		id, ok := ids[b.column]
		if !ok {
			return false
		}
		column = b.column
		return !(id < b.limit && b.operator[0] == '<' || id > b.limit && b.operator[0] == '>' ||
			id == b.limit && len(b.operator) == 2)
	})
	return column, column != "" && !outside
}
