package kafka

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"
)

// brokers are addresses of Kafka, with commas between them.
type brokers string

// ask sends a request to the first broker that answers, and returns the fields of the response. It tries
// again each second until the context ends.
func (b brokers) ask(ctx context.Context, key, version uint16, fields message) (*fieldReader, error) {
	request := message{}.int32(len(fields) + 10).int16(int(key)).int16(int(version)).int32(0).text("")
	request = append(request, fields...)
	for {
		var err error
		for address := range strings.SplitSeq(string(b), ",") {
			if _, rest, ok := strings.Cut(address, "://"); ok {
				address = rest
			}
			var response []byte
			if response, err = exchange(ctx, address, request); err == nil {
				return &fieldReader{data: response}, nil
			}
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("no broker answers at %s: %w", b, err)
		case <-time.After(time.Second):
		}
	}
}

func exchange(ctx context.Context, address string, request []byte) ([]byte, error) {
	ctx, stop := context.WithTimeout(ctx, 10*time.Second)
	defer stop()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	conn.Write(request) // if this fails, so does the reading
	var head [8]byte    // the size and the number of the request
	if _, err := io.ReadFull(conn, head[:]); err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(head[:])
	if size < 4 || size > 64<<20 {
		return nil, errResponse
	}
	response := make([]byte, size-4)
	_, err = io.ReadFull(conn, response)
	return response, err
}

var errResponse = errors.New("the response is not that of a Kafka broker")

// Metadata are what the tools show of a cluster.
type metadata struct {
	brokers int
	topics  map[string]shape
}

// A shape is that of a topic.
type shape struct{ partitions, replicas int }

func (b brokers) metadata(ctx context.Context) (metadata, error) {
	r, err := b.ask(ctx, 3, 1, message{}.int32(-1))
	if err != nil {
		return metadata{}, err
	}
	return readMetadata(r)
}

// readMetadata reads version 1 of the response to Metadata.
func readMetadata(r *fieldReader) (metadata, error) {
	m := metadata{topics: make(map[string]shape)}
	r.each(func() { r.take(4); r.text(); r.take(4); r.text(); m.brokers++ })
	r.take(4) // the controller
	r.each(func() {
		r.take(2)
		name := r.text()
		r.take(1)
		r.each(func() {
			t := shape{partitions: m.topics[name].partitions + 1}
			r.take(10)
			r.each(func() { r.take(4); t.replicas++ })
			r.each(func() { r.take(4) }) // those that are in sync
			m.topics[name] = t
		})
	})
	return m, r.err
}

var errTopicExists = errors.New("it exists already")

// create makes a topic. A number of -1 is the broker's default. A setting is "name=value".
func (b brokers) create(ctx context.Context, name string, partitions, replicas int, settings []string) error {
	m := message{}.int32(1).text(name).int32(partitions).int16(replicas).int32(0).int32(len(settings))
	for _, s := range slices.Sorted(slices.Values(settings)) {
		key, value, _ := strings.Cut(s, "=")
		m = m.text(key).text(value)
	}
	r, err := b.ask(ctx, 19, 4, append(m.int32(30000), 0))
	if err != nil {
		return err
	}
	r.take(8)
	r.text()
	switch code, why := r.int16(), r.text(); {
	case r.err != nil || code == 0:
		err = r.err
	case code == 36:
		err = errTopicExists
	default:
		err = errors.New(cmp.Or(why, fmt.Sprint("the broker answers with the error ", code)))
	}
	if err != nil {
		return fmt.Errorf("topic %s: %w", name, err)
	}
	fmt.Printf("Created topic %s.\n", name)
	return nil
}

// A message is the fields of a request.
type message []byte

func (m message) int16(n int) message   { return binary.BigEndian.AppendUint16(m, uint16(n)) }
func (m message) int32(n int) message   { return binary.BigEndian.AppendUint32(m, uint32(n)) }
func (m message) text(s string) message { return append(m.int16(len(s)), s...) }

// A fieldReader reads a response. After its end it returns zeros, and has an error.
type fieldReader struct {
	data []byte
	err  error
}

func (r *fieldReader) take(n int) (field []byte) {
	if n > len(r.data) {
		r.data, r.err = nil, errResponse
		return make([]byte, n)
	}
	field, r.data = r.data[:n], r.data[n:]
	return field
}

func (r *fieldReader) int16() int   { return int(int16(binary.BigEndian.Uint16(r.take(2)))) }
func (r *fieldReader) text() string { return string(r.take(max(r.int16(), 0))) }

// each calls a function for each element of an array.
func (r *fieldReader) each(element func()) {
	for n := int32(binary.BigEndian.Uint32(r.take(4))); n > 0 && r.err == nil; n-- {
		element()
	}
}
