package amqp

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A reader reads the arguments of a method, or the properties of a message.
type reader struct{ talk.Reader }

func (r *reader) short() string { return talk.Show(r.Bytes(r.Big(1))) }

func (r *reader) long() []byte { return r.Bytes(r.Big(4)) }

// propertyNames are in the order of their flags, from the highest bit on.
var propertyNames = strings.Fields(`content-type content-encoding headers delivery-mode priority correlation-id
	reply-to expiration message-id timestamp type user-id app-id cluster-id`)

func (r *reader) properties() (all []talk.Field) {
	flags := r.Big(2)
	for i, name := range propertyNames {
		if flags>>(15-i)&1 == 0 {
			continue
		}
		switch name {
		case "headers":
			for _, f := range r.table(0) {
				all = append(all, talk.Field{Name: "header " + talk.Line(f.Name), Value: f.Value})
			}
		case "delivery-mode", "priority":
			all = append(all, talk.Field{Name: name, Value: fmt.Sprint(r.Big(1))})
		case "timestamp":
			all = append(all, talk.Field{Name: name, Value: r.time()})
		default:
			all = append(all, talk.Field{Name: name, Value: r.short()})
		}
	}
	return all
}

func (r *reader) time() string { return time.Unix(int64(r.Big(8)), 0).UTC().Format(time.RFC3339) }

// deepest limits how far tables and arrays may be nested.
const deepest = 32

// each calls f until it has read all of a table or an array.
func (r *reader) each(depth int, f func(inner *reader)) {
	inner := &reader{talk.Reader{Rest: r.long()}}
	for len(inner.Rest) > 0 && depth < deepest {
		f(inner)
	}
	if inner.Bad || len(inner.Rest) > 0 {
		r.Fail()
	}
}

func (r *reader) table(depth int) (all []talk.Field) {
	r.each(depth, func(r *reader) { all = append(all, talk.Field{Name: r.short(), Value: r.value(depth + 1)}) })
	return all
}

// value reads one of a table or an array. The letters of the types are RabbitMQ's, which all clients use, although
// the specification has others for some integers.
func (r *reader) value(depth int) string {
	var parts []string
	switch r.Big(1) {
	case 't':
		return fmt.Sprint(r.Big(1) != 0)
	case 'b':
		return fmt.Sprint(int8(r.Big(1)))
	case 'B':
		return fmt.Sprint(r.Big(1))
	case 's':
		return fmt.Sprint(int16(r.Big(2)))
	case 'u':
		return fmt.Sprint(r.Big(2))
	case 'I':
		return fmt.Sprint(int32(r.Big(4)))
	case 'i':
		return fmt.Sprint(r.Big(4))
	case 'l':
		return fmt.Sprint(int64(r.Big(8)))
	case 'f':
		return fmt.Sprint(math.Float32frombits(uint32(r.Big(4))))
	case 'd':
		return fmt.Sprint(math.Float64frombits(r.Big(8)))
	case 'D':
		scale := r.Big(1)
		return fmt.Sprintf("%de-%d", int32(r.Big(4)), scale)
	case 'T':
		return r.time()
	case 'S', 'x':
		return talk.Show(r.long())
	case 'V':
		return "null"
	case 'A':
		r.each(depth, func(r *reader) { parts = append(parts, r.value(depth+1)) })
		return "[" + strings.Join(parts, ", ") + "]"
	case 'F':
		for _, f := range r.table(depth) {
			parts = append(parts, f.Name+"="+f.Value)
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	r.Fail()
	return ""
}
