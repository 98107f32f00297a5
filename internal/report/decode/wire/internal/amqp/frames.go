package amqp

import (
	"bytes"
	"slices"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// These are the kinds of frames, and the byte that ends each.
const (
	frameMethod    = 1
	frameHeader    = 2
	frameBody      = 3
	frameHeartbeat = 8
	frameEnd       = 0xce
)

var protocolHeader = []byte("AMQP\x00\x00\x09\x01")

// A command is a method with its content, if it has some.
type command struct {
	*talk.Message
	method  method
	channel uint64

	// These are the arguments that say which other commands it belongs to.
	queue, consumer string
	exchange, key   string
	tag             uint64
	multiple        bool
	noAck, noWait   bool
	cause           method // of a close

	properties []talk.Field
	body       []byte
	field      int  // that has the body
	answered   bool // it is a publish that was confirmed or returned
}

// An unfinished command waits for its content. Frames of other channels may come between.
type unfinished struct {
	*command
	begin     int
	arguments []byte
	headed    bool
	size      uint64
}

// read adds the whole commands of one side, up to the first frame that is cut off or malformed.
func read(c *talk.Conn, data []byte, at int, server bool) (all []*command) {
	waiting := make(map[uint64]*unfinished) // by channel
	for {
		r := talk.Reader{Rest: data[at:]}
		kind, channel, size := r.Big(1), r.Big(2), r.Big(4)
		span := talk.Span{Server: server, Begin: at, End: len(data)}
		secret := kind == frameMethod && method((&talk.Reader{Rest: r.Rest}).Big(4)).secret()
		payload := reader{talk.Reader{Rest: r.Bytes(size)}}
		whole := r.Big(1) == frameEnd
		if whole {
			span.End = len(data) - len(r.Rest)
		}
		if secret {
			c.Hide(span)
		}
		u := waiting[channel]
		switch at = span.End; {
		case !whole:
			return all
		case kind == frameHeartbeat:
			c.Routine(span, "heartbeat")
			continue
		case kind == frameMethod:
			u = &unfinished{command: &command{method: method(payload.Big(4)), channel: channel}, begin: span.Begin}
			u.arguments, u.headed, waiting[channel] = payload.Rest, !u.method.hasContent(), u
		case kind == frameHeader && u != nil && !u.headed:
			payload.Bytes(4) // the class, and a weight that is always 0
			u.headed, u.size, u.properties = true, payload.Big(8), payload.properties()
		case kind == frameBody && u != nil && u.headed:
			u.body = append(u.body, payload.Rest...)
		default:
			return all
		}
		if payload.Bad || uint64(len(u.body)) > u.size {
			return all
		}
		if u.headed && uint64(len(u.body)) == u.size {
			delete(waiting, channel)
			if span.Begin = u.begin; !u.say(c, span, &reader{talk.Reader{Rest: u.arguments}}) {
				return all
			}
			all = append(all, u.command)
		}
	}
}

// sameContent reports whether a returned message may be the one that was published.
func (m *command) sameContent(other *command) bool {
	return m.exchange == other.exchange && m.key == other.key && bytes.Equal(m.body, other.body) &&
		slices.Equal(m.properties, other.properties)
}
