package follow

// This file ties the changes in the logs of databases to the statements that made them. A log has no statements, but
// it says when each transaction was committed, and only a few requests were at the server at that moment.

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/trace"
)

// A change is one in a log, with what the messages say of it.
type change struct {
	*trace.Change
	log    *trace.ChangeLog
	commit *trace.Commit
	by     *carrier // the statement; nil if none is known
	// indirect says that the statement has not asked for it, but has run a trigger, a cascade, a function or a script.
	indirect bool
}

// at returns the time of a change's statement, or else that of its commit.
func (c *change) at() time.Duration {
	if c.by != nil {
		return c.by.At
	}
	return c.commit.At
}

// A batch is the statements that a server commits together.
type batch []*carrier

func (b batch) last() *carrier { return b[len(b)-1] }

const (
	precision = 2 * time.Microsecond // of the time of a commit
	postponed = 2 * time.Second      // is how long Redis may put off a write to its log
)

// readChanges adds the changes of all logs.
func (r *record) readChanges() {
	for i := range r.Run.Changes {
		log := &r.Run.Changes[i]
		tables := make(map[string]bool)
		for _, commit := range log.Commits {
			for _, c := range commit.Changes {
				tables[tableOf(c.Table)] = true
			}
		}
		coming := r.batches(log, tables)
		var open []batch
		for n := range log.Commits {
			commit := &log.Commits[n]
			if len(commit.Changes) == 0 {
				continue
			}
			for ; len(coming) > 0 && coming[0].last().ArrivedAt <= commit.At+precision; coming = coming[1:] {
				open = append(open, coming[0])
			}
			open = slices.DeleteFunc(open, func(b batch) bool {
				end := b.last()
				died := func(s Step) bool { return s.From == log.Node && end.ArrivedAt < s.At && s.At < commit.At }
				longOver := end.reply != nil && end.reply.At < commit.At-postponed
				return end.logged || longOver || slices.ContainsFunc(r.ends, died)
			})
			changes := make([]*change, len(commit.Changes))
			for j := range changes {
				changes[j] = &change{Change: &commit.Changes[j], log: log, commit: commit}
			}
			if b := likeliest(open, changes); b != nil {
				b.last().logged = true
				b.assign(changes)
			}
			r.changes = append(r.changes, changes...)
		}
	}
}

// batches returns those that may have changed something on a server, in the order in which their ends arrived.
func (r *record) batches(log *trace.ChangeLog, tables map[string]bool) (all []batch) {
	places := make(map[int]int) // by transaction
	for _, c := range r.carriers {
		if c.To != log.Node || !c.Speaks(log.Protocol) || c.answer || c.Decoded.Routine || !c.Arrived() {
			continue
		}
		i, ok := places[c.Decoded.Transaction]
		if !ok || c.Decoded.Transaction == 0 {
			i, places[c.Decoded.Transaction], all = len(all), len(all), append(all, nil)
		}
		if c.ending == nil || c.ending.Verb != "ROLLBACK" {
			c.targets, c.calls = c.reach(tables)
		}
		all[i] = append(all[i], c)
	}
	all = slices.DeleteFunc(all, func(b batch) bool {
		open := len(b) > 1 && b.last().enclosed
		return open || !slices.ContainsFunc(b, func(c *carrier) bool { return c.targets != nil || c.calls })
	})
	slices.SortStableFunc(all, func(a, b batch) int { return cmp.Compare(a.last().Arrival, b.last().Arrival) })
	return all
}

var (
	targeted = regexp.MustCompile(`(?i)\b(?:INSERT\s+INTO|(FOR\s+(?:NO\s+KEY\s+)?|DO\s+)?UPDATE|DELETE\s+FROM|` +
		`MERGE\s+INTO|COPY|TRUNCATE(?:\s+TABLE)?)\s+(?:ONLY\s+)?([\pL\pN_."]+)`)
	redisScripts  = strings.Fields("EVAL EVALSHA FCALL")
	redisDeleters = regexp.MustCompile(`^(?:DEL|UNLINK|GETDEL|GETEX|P?EXPIRE(?:AT)?)$`)
)

// reach returns the tables or keys that a request says it changes, and whether it runs code that may change any.
// The tables are those that ever change.
func (c *carrier) reach(tables map[string]bool) (targets []string, calls bool) {
	if c.Speaks("redis") {
		if c.OnlyReads() && c.Verb != "XREADGROUP" || c.endsTransaction() || c.Verb == "MULTI" {
			return nil, false
		}
		for _, f := range c.Fields {
			targets = append(targets, f.Value)
		}
		return append(targets, ""), slices.Contains(redisScripts, c.Verb) // FLUSHALL has no key
	}
	text := c.Field("statement")
	for _, m := range targeted.FindAllStringSubmatch(text, -1) {
		if m[1] == "" {
			targets = append(targets, tableOf(m[2]))
		}
	}
	verb, table, _ := strings.Cut(c.Verb, " ")
	selects := verb == "SELECT" && !tables[tableOf(table)] && strings.Contains(text, "(")
	return targets, targets == nil && (selects || verb == "CALL" || verb == "DO" || verb == "EXECUTE")
}

// tableOf returns the name of a table without its schema, as it is compared.
func tableOf(name string) string {
	return strings.ToLower(strings.ReplaceAll(name[strings.LastIndexByte(name, '.')+1:], `"`, ""))
}

// asksFor reports whether a statement itself asks for such a change.
func (c *carrier) asksFor(ch *change) bool {
	if c.Speaks("redis") {
		expires := redisDeleters.MatchString(ch.Verb) && removes(ch.Verb) && !redisDeleters.MatchString(c.Verb)
		return !c.calls && !expires && slices.Contains(c.targets, ch.Key)
	}
	verb, _, _ := strings.Cut(c.Verb, " ")
	text := strings.ToUpper(c.Field("statement"))
	return slices.Contains(c.targets, tableOf(ch.Table)) && (strings.Contains(text, ch.Verb) || verb == "COPY")
}

// shares counts the values of a change that a request or its answer has too.
func (c *carrier) shares(ch *change) (n int) {
	fields := c.Fields
	if c.reply != nil {
		fields = slices.Concat(fields, c.reply.Fields[:min(len(c.reply.Fields), mostFields)])
	}
	for _, f := range append(slices.Clip(ch.Fields), trace.Field{Value: ch.Key}) {
		has := func(o trace.Field) bool {
			_, ok := pattern{value: f.Value}.find(o.Value)
			return ok
		}
		if slices.ContainsFunc(fields, has) {
			n++
		}
	}
	return n
}

// affected returns how many rows a plain statement has changed, or -1 if its answer does not say.
func (c *carrier) affected() int {
	if !c.Speaks("postgres") || c.reply == nil || len(c.targets) != 1 || c.OnlyReads() {
		return -1
	}
	number, _, _ := strings.Cut(c.reply.Text, " row")
	n, err := strconv.Atoi(number)
	if err != nil || strings.Contains(c.reply.Text, ";") {
		return -1
	}
	return n
}

// likeliest returns the batch that has made a commit, or nil. Of those that fit equally, the one that was answered
// first has made it, while the others waited for its locks.
func likeliest(open []batch, changes []*change) (best batch) {
	const enough = 20 // changes to compare
	commit, most := changes[0].commit, 0
	changes = changes[:min(len(changes), enough)]
	for _, b := range open {
		end := b.last()
		if commit.Untimed || end.reply != nil && end.reply.Decoded.Failed && end.Speaks("postgres") {
			continue
		}
		there := end.reply != nil && end.reply.At >= commit.At-precision
		fit := b.fit(changes, there)
		if !there && end.reply != nil { // only Redis answers before it logs, and seldom
			names := func(c *carrier) bool { return c.Speaks("redis") && slices.Contains(c.targets, changes[0].Key) }
			if !slices.ContainsFunc(b, names) || changes[0].Key == "" {
				continue
			}
			fit = min(fit, 1)
		} else if end.reply == nil && commit.At-end.ArrivedAt > slow { // it may have ended long ago, without effect
			fit = min(fit, 3)
		}
		sooner := best != nil && there && (best.last().reply == nil || end.reply.Event < best.last().reply.Event)
		if fit > most || fit == most && sooner {
			best, most = b, fit
		}
	}
	return best
}

// fit says how well some changes match a batch, and is 0 if they don't. The mere call of a function matches any, if
// the server is known to have been at work on it.
func (b batch) fit(changes []*change, there bool) (fit int) {
	for _, c := range b {
		asked := slices.ContainsFunc(changes, c.asksFor)
		if !asked && !c.calls {
			if c.affected() > 0 && there && len(b) == 1 {
				fit++ // it may write to a view
			}
			continue
		}
		if asked && c.affected() != 0 {
			fit += 4
		} else if c.calls && there {
			fit += 2
		}
		for _, ch := range changes {
			if asked && c.asksFor(ch) || c.calls {
				fit += 2 * c.shares(ch)
			}
		}
	}
	return fit
}

// assign gives each change of a commit its statement. Both are in order, and answers say how many rows each statement
// has changed. The changes in between are indirect.
func (b batch) assign(changes []*change) {
	b = slices.DeleteFunc(slices.Clone(b), func(c *carrier) bool {
		return c.targets == nil && !c.calls || c.affected() == 0
	})
	if len(b) == 0 {
		return
	}
	left := make([]int, len(b)) // changes that each statement still has to get; below 0 for any number
	for i, c := range b {
		if left[i] = -1; slices.ContainsFunc(changes, c.asksFor) {
			left[i] = c.affected()
		}
	}
	at := 0
	for _, ch := range changes {
		direct, next := -1, at
		for ; next < len(b); next++ {
			better := direct < 0 || b[next].shares(ch) > b[direct].shares(ch)
			if left[next] != 0 && b[next].asksFor(ch) && better {
				direct = next
			}
			if left[next] > 0 {
				break // no later statement has run before this one is done
			}
		}
		if direct >= 0 {
			ch.by, at = b[direct], direct
			left[at]--
			continue
		}
		rank := func(c *carrier) int { return c.shares(ch) + map[bool]int{true: 1}[c.calls] }
		ch.by = slices.MaxFunc(b[at:min(next+1, len(b))], func(x, y *carrier) int { return rank(x) - rank(y) })
		if ch.indirect = true; ch.by.Speaks("redis") && !ch.by.calls {
			ch.by, ch.indirect = nil, false
		}
	}
}
