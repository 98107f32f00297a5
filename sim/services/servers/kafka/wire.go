package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A header is what comes before the fields of a request, apart from its key and version.
type header struct {
	correlation int32
	client      *string
}

// maxFrame is Kafka's default for socket.request.max.bytes.
const maxFrame = 100 << 20

// readFrame returns a request or a response, with the four bytes of its size.
func readFrame(r io.Reader) ([]byte, error) {
	var prefix [4]byte
	if _, err := io.ReadFull(r, prefix[:]); err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(prefix[:])
	if size > maxFrame {
		return nil, fmt.Errorf("a message has %d bytes: %w", size, errProtocol)
	}
	frame := make([]byte, 4+size)
	copy(frame, prefix[:])
	_, err := io.ReadFull(r, frame[4:])
	return frame, err
}

var errProtocol = errors.New("that is not Kafka's protocol without TLS")

func decodeRequest(frame []byte) (header, kmsg.Request, error) {
	in := kbin.Reader{Src: frame}
	in.Int32()
	key, version := in.Int16(), in.Int16()
	h := header{in.Int32(), in.NullableString()}
	r := kmsg.RequestForKey(key)
	if r == nil || !in.Ok() {
		return h, nil, fmt.Errorf("a request has the key %d: %w", key, errProtocol)
	}
	if r.SetVersion(version); r.IsFlexible() {
		for tags := in.Uvarint(); tags > 0 && in.Ok(); tags-- {
			in.Uvarint()
			in.Span(int(in.Uvarint()))
		}
	}
	if !in.Ok() || r.ReadFrom(in.Src) != nil {
		return h, nil, fmt.Errorf("a request %s is cut off: %w", kmsg.NameForKey(key), errProtocol)
	}
	return h, r, nil
}

func encodeRequest(h header, r kmsg.Request) []byte {
	frame := kbin.AppendInt16(kbin.AppendInt16(make([]byte, 4, 256), r.Key()), r.GetVersion())
	frame = kbin.AppendNullableString(kbin.AppendInt32(frame, h.correlation), h.client)
	return finish(frame, r.IsFlexible(), r.AppendTo)
}

func encodeResponse(h header, r kmsg.Response) []byte {
	return finish(kbin.AppendInt32(make([]byte, 4, 256), h.correlation), r.IsFlexible(), r.AppendTo)
}

// finish adds the fields to a header, and fills in the size.
func finish(frame []byte, tagged bool, fields func([]byte) []byte) []byte {
	if tagged {
		frame = append(frame, 0)
	}
	frame = fields(frame)
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
	return frame
}
