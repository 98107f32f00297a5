package action

import (
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/internal/base/protocol"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Speaks reports whether it is a message of a protocol.
func (a *Action) Speaks(name string) bool {
	return a.Decoded != nil && a.Decoded.Protocol == name
}

// Field returns the first one of a name, or "".
func (a *Action) Field(name string) string { return FieldOf(a.Fields, name) }

// FieldOf returns the first of some fields that has a name, or "".
func FieldOf(fields []trace.Field, name string) string {
	for _, f := range fields {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

// Key returns the resource of HTTP or the key of Redis that a request is about, or "".
func (a *Action) Key() string {
	switch {
	case a.Speaks("http"):
		path, _, _ := strings.Cut(a.Field("path"), "?")
		return path
	case a.Speaks("redis"):
		return a.Field("argument")
	}
	return ""
}

// Table returns the table or the collection that a statement is about, or "".
func (a *Action) Table() string {
	if !a.Speaks("postgres") && !a.Speaks("mysql") && !a.Speaks("mongodb") {
		return ""
	}
	_, table, _ := strings.Cut(a.Verb, " ")
	return table
}

// Delivers reports whether a broker hands out a record or a message.
func (a *Action) Delivers() bool {
	m := a.Decoded
	first, _, _ := strings.Cut(a.Verb, " ")
	return m != nil && (m.Answer && len(m.Positions) > 0 || !m.Answer && (first == "message" || first == "deliver"))
}

// ExpectsAnswer reports whether its protocol answers such a message.
func (a *Action) ExpectsAnswer() bool {
	if a.Decoded == nil {
		return a.Kind == Message && a.Request == nil && !a.OneWay
	}
	return !a.Decoded.Answer && !a.Delivers() && !a.OneWay && !a.Speaks("nats") && a.Field("answer") != "none"
}

// grpcReads guesses from the name of a method, since gRPC does not say which ones change data.
var grpcReads = regexp.MustCompile(`/(Get|List|Read|Range|Check|Watch|Query|Search|Find|Lookup|Count|Describe)[^/]*$`)

// OnlyReads reports whether it is a request that only reads.
func (a *Action) OnlyReads() bool {
	if a.Decoded == nil || a.Decoded.Answer {
		return false
	}
	first, _, _ := strings.Cut(a.Verb, " ")
	switch a.Decoded.Protocol {
	case "http":
		return protocol.IsSafeMethod(first)
	case "postgres":
		return protocol.IsSQLQuery(first)
	case "mysql":
		return protocol.IsSQLQuery(first) || a.Decoded.Routine
	case "mongodb":
		return protocol.IsMongoQuery(first) || a.Decoded.Routine
	case "redis":
		effect := protocol.Redis(first)
		return effect == protocol.Reads || effect == protocol.Claims
	case "grpc":
		return grpcReads.MatchString(a.Verb)
	}
	return a.Decoded.Routine
}
