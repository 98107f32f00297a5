// Package kafka decodes Kafka's protocol.
package kafka

import (
	"encoding/binary"
	"iter"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// An exchange is a request with its answer.
type exchange struct {
	asked, answered talk.Span
	request         kmsg.Request  // nil for the bare data of SASL's first version
	response        kmsg.Response // nil if none was sent, or if it does not parse
}

// frame returns the frame at an offset, or nil.
func frame(data []byte, at int) []byte {
	if len(data)-at < 4 {
		return nil
	}
	size := int(binary.BigEndian.Uint32(data[at:]))
	if size < 0 || size > len(data)-at-4 {
		return nil
	}
	return data[at+4 : at+4+size]
}

// exchanges yields the exchanges of a connection whose keys are wanted. A broker answers in order.
func exchanges(c *talk.Conn, want func(kmsg.Key) bool) iter.Seq[exchange] {
	return func(yield func(exchange) bool) {
		client, server, bare := 0, 0, false
		for data := frame(c.Client, 0); data != nil; data = frame(c.Client, client) {
			x := exchange{asked: talk.Span{Begin: client, End: client + 4 + len(data)}}
			client = x.asked.End
			in := kbin.Reader{Src: data}
			key, version, id := in.Int16(), in.Int16(), in.Int32()
			in.NullableString()
			if x.request = kmsg.RequestForKey(key); !in.Ok() || version < 0 {
				x.request = nil
			}
			// The bare data of PLAIN begins with a zero and a name, and that of SCRAM is text.
			if bare = bare && x.request == nil; x.request == nil && !bare {
				return
			}
			answer := frame(c.Server, server)
			if answer != nil && (bare || len(answer) >= 4 && int32(binary.BigEndian.Uint32(answer)) == id) {
				x.answered = talk.Span{Server: true, Begin: server, End: server + 4 + len(answer)}
				server = x.answered.End
			} else {
				answer = nil
			}
			if !bare {
				if bare = kmsg.Key(key) == kmsg.SASLHandshake && version == 0; !want(kmsg.Key(key)) {
					continue
				}
				if !x.parse(version, &in, answer) {
					return
				}
			}
			if !yield(x) {
				return
			}
		}
	}
}

// parse reads the bodies, and reports whether that of the request is one.
func (x *exchange) parse(version int16, in *kbin.Reader, answer []byte) bool {
	if x.request.SetVersion(version); x.request.IsFlexible() {
		skipTags(in)
	}
	greeting := x.request.Key() == kmsg.ApiVersions.Int16() // its version may be newer than any that is known
	if x.request.ReadFrom(in.Src) != nil && !greeting {
		return false
	}
	if answer == nil {
		return true
	}
	out, response := kbin.Reader{Src: answer[4:]}, x.request.ResponseKind()
	if response.SetVersion(version); response.IsFlexible() && !greeting {
		skipTags(&out)
	}
	if greeting || response.ReadFrom(out.Src) == nil {
		x.response = response
	}
	return true
}

func skipTags(in *kbin.Reader) {
	for n := in.Uvarint(); n > 0 && in.Ok(); n-- {
		in.Uvarint()
		in.Span(int(in.Uvarint()))
	}
}
