package flow

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// IsMessage reports whether an item is a message or a packet, rather than a write to a file or a log line.
func (it *Item) IsMessage() bool { return it.Kind == action.Message }

// IsRequest reports whether an item is a decoded message other than a response.
func (it *Item) IsRequest() bool { return it.Decoded != nil && !it.IsResponse }

// IsRoutine reports whether a message is one that a driver exchanges by itself, such as a handshake.
func (it *Item) IsRoutine() bool { return it.Decoded != nil && it.Decoded.Routine }

// IsSQL reports whether an item is a message of PostgreSQL or MySQL.
func (it *Item) IsSQL() bool { return it.Speaks("postgres") || it.Speaks("mysql") }

// IsReadResult reports whether an item is the response to a request that only reads.
func (it *Item) IsReadResult() bool {
	return it.Request != nil && it.Request.OnlyReads() && !it.Delivers()
}

// Writes reports whether an item is a request that may change something.
func (it *Item) Writes() bool { return it.IsRequest() && !it.OnlyReads() && !it.Delivers() }

// Wrote reports whether an item is a write that took effect.
func (it *Item) Wrote() bool { return it.Writes() && it.TookEffect() }

// TookEffect reports whether an item arrived, and was neither refused nor undone, as far as the messages show.
func (it *Item) TookEffect() bool {
	switch {
	case it.declaredEffect() != "":
		return it.declaredEffect() == trace.TookEffect
	case !it.Arrived(), it.UndoneAt > 0, it.Failed(), it.ChangedNothing():
		return false
	case it.NeedsCommit() && it.Writes():
		return it.Ending != nil && it.Ending.isCommit() && it.Ending.TookEffect()
	}
	return true
}

// declaredEffect returns what the fake of an outside API has said of a request, or "".
func (it *Item) declaredEffect() string {
	if it.Response == nil {
		return ""
	}
	return it.Response.Field(trace.EffectHeader)
}

// Failed reports whether the response to a request is an error.
func (it *Item) Failed() bool { return it.Response != nil && it.Response.Decoded.Failed }

// ChangedNothing reports whether a database says that a write has matched no row or document.
func (it *Item) ChangedNothing() bool {
	switch {
	case it.Response == nil || !it.Writes():
		return false
	case it.IsSQL():
		return it.Response.Text == "0 rows"
	}
	return it.Speaks("mongodb") && it.Response.Text == "0 documents"
}

// ExpectsResponse reports whether it is certain that the protocol has a response to such a message.
func (it *Item) ExpectsResponse() bool { return it.Decoded != nil && it.ExpectsAnswer() }

// GotResponse reports whether the response to a request has reached the client's node.
func (it *Item) GotResponse() bool { return it.Response != nil && it.Response.Arrived() }

// Confirmed reports whether a request has succeeded, and its client knows that.
func (it *Item) Confirmed() bool { return it.GotResponse() && !it.Failed() && !it.Response.Unread }

// NeverArrived reports whether a message never arrived, although the run went on for long enough.
func (it *Item) NeverArrived() bool { return !it.Arrived() && !it.InFlight }

// InProgressAt reports whether an event lies between the arrival of a request and its response.
func (it *Item) InProgressAt(event uint64) bool {
	return it.Response != nil && it.Arrival <= event && event <= it.Response.Event
}

// Retries reports whether a driver of MongoDB has sent an earlier write again, which the server applies only once.
func (it *Item) Retries(earlier *Item) bool {
	return it.Speaks("mongodb") && it.Field("retryable") != "" && it.Field("retryable") == earlier.Field("retryable")
}

// CallSite returns the line of the program behind an item. For a response, it is the line that sent the request.
func (it *Item) CallSite() string { return cmp.Or(it.Request, it).Place }

// Contents returns the data of a response, without its headers.
func (it *Item) Contents() (all []string) {
	for _, f := range it.Fields {
		if f.Name == "row" || f.Name == "reply" || f.Name == "body" {
			all = append(all, f.Value)
		}
	}
	return all
}

// Has reports whether any field of an item has a value as a whole token.
func (it *Item) Has(value string) bool {
	return slices.ContainsFunc(it.Fields, func(f trace.Field) bool { return match.Contains(Unescaped(f), value) })
}

// Unescaped returns the text of a field in the form in which values are looked for.
func Unescaped(f trace.Field) string {
	if f.Name == "path" && strings.Contains(f.Value, "%") {
		if plain, err := url.QueryUnescape(f.Value); err == nil {
			return plain
		}
	}
	return f.Value
}

// Fact returns the value of a key in a structured log line, or "".
func (it *Item) Fact(key string) string { return action.FieldOf(it.Facts, key) }
