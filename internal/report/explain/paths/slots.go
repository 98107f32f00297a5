package paths

import (
	"cmp"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A slot is a place where tokens of one kind appear: after a label, in a field of the items of one hop.
type slot struct {
	hop          flow.Hop
	field, label string
	nested       bool // The slot is inside a document, so a label such as id says nothing about the table or route.
	number       bool
}

func (s slot) labelledID() bool { return strings.EqualFold(s.label, "id") }

// identifies reports whether the label of a slot says that it holds ids.
func (s slot) identifies() bool { return s.labelledID() || s.refersTo() != "" }

// refersTo returns "order" for labels such as order_id and OrderID, and else "".
func (s slot) refersTo() string {
	for _, suffix := range []string{"_id", "_ids", "ID", "Id", "_no", "_number"} {
		if rest, ok := strings.CutSuffix(s.label, suffix); ok {
			return strings.ToLower(rest)
		}
	}
	return ""
}

// thing returns what the numbers of a slot count, in the singular, as far as its label, table or route says it.
func (s slot) thing() string {
	word := strings.ToLower(s.label)
	switch {
	case s.refersTo() != "":
		word = s.refersTo()
	case word == "id" && !s.nested:
		word = strings.ToLower(s.hop.Collection())
	case word == "id" || strings.HasPrefix(word, "$"):
		return ""
	}
	if rest, ok := strings.CutSuffix(word, "ies"); ok {
		return rest + "y"
	}
	return strings.TrimSuffix(word, "s")
}

// excludes reports whether two slots say that they hold the ids of different things. A request may use one thing's id
// as the id of another, but the ids in the result of a query always belong to its table.
func (s slot) excludes(other slot) bool {
	switch {
	case s.thing() == "" || s.thing() == other.thing():
		return false
	case s.refersTo() != "":
		return other.thing() != ""
	}
	return s.labelledID() && s.hop.IsResponse
}

// beginsRecord reports whether a field is one of the rows or records of a message. The headers of a record follow it.
func beginsRecord(f trace.Field) bool { return f.Name == "row" || f.Name == "record" }

// mayIdentify reports whether a token in a field may be an alias. Numbers in headers belong to the protocol instead.
func mayIdentify(it *flow.Item, f trace.Field, number bool) bool {
	switch {
	case !number:
		return it.Kind != action.Write
	case it.Speaks("http"), it.Speaks("grpc"):
		return f.Name == "path" || f.Name == "body"
	case it.Speaks("mongodb"):
		return f.Name == "body" || beginsRecord(f)
	case it.Speaks("amqp"):
		return f.Name == "body" || f.Name == "routing-key" || strings.HasSuffix(f.Name, "-id")
	}
	return f.Name != "statement" || !it.SQL.HasParameters
}

// isNested reports whether a position lies in a document that has nothing to do with the table or route of its item.
// The depth is the number of braces that are open there.
func isNested(it *flow.Item, text string, i, depth int) bool {
	switch {
	case it.IsSQL():
		return depth > 0 && match.WordBefore(text, i) != ""
	case it.Speaks("http"), it.Speaks("mongodb"):
		return depth > 1
	}
	return true
}

// labelOf returns what an item calls the token at position i of its nth field: the word before it, the argument before
// it, or the column of a parameter.
func labelOf(it *flow.Item, n int, text string, i int) string {
	field, word := it.Fields[n].Name, match.WordBefore(text, i)
	switch {
	case field == "argument" && i == 0 && n > 0:
		previous := it.Fields[n-1].Value
		return match.WordBefore(previous, len(previous))
	case word == "" && strings.HasPrefix(field, "$"):
		return cmp.Or(it.SQL.Columns[field], field)
	}
	return word
}
