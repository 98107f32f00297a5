// Package web decodes HTTP/1, HTTP/2 and gRPC.
package web

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/decode/wire/internal/talk"
)

// unfinished ends the text of a message whose end was never sent.
const unfinished = " (unfinished)"

// A side is what one end has sent.
type side struct {
	*bufio.Reader
	rest   *bytes.Reader
	server bool
	told   int
}

func newSide(data []byte, server bool) *side {
	rest := bytes.NewReader(data)
	return &side{Reader: bufio.NewReaderSize(rest, 1024), rest: rest, server: server}
}

// take returns the bytes that were read since the last call.
func (s *side) take() talk.Span {
	span := talk.Span{Server: s.server, Begin: s.told, End: int(s.rest.Size()) - s.rest.Len() - s.Buffered()}
	s.told = span.End
	return span
}

// DecodeHTTP1 finds the messages of a connection.
func DecodeHTTP1(c *talk.Conn) {
	client, server := newSide(c.Client, false), newSide(c.Server, true)
	answers := true // the server's bytes have parsed so far
	for {
		r, err := http.ReadRequest(client.Reader)
		if err != nil {
			return
		}
		body, err := io.ReadAll(r.Body)
		request := c.Say(client.take(), r.Method, r.Method+" "+r.RequestURI)
		request.Add("path", r.RequestURI)
		request.Add("host", r.Host)
		fill(request, body, err, r.Header, r.Trailer)
		for answers {
			a, err := http.ReadResponse(server.Reader, r)
			if answers = err == nil; !answers {
				break
			}
			if r.Method == http.MethodConnect && a.StatusCode == http.StatusOK || a.StatusCode == 101 {
				c.Reply(request, server.take(), a.Status)
				return // another protocol follows
			}
			body, err := io.ReadAll(a.Body)
			answer := c.Reply(request, server.take(), a.Status)
			answer.Failed, answer.Routine = a.StatusCode >= 400, a.StatusCode < 200
			fill(answer, body, err, a.Header, a.Trailer)
			if answers = err == nil; a.StatusCode >= 200 {
				break
			}
		}
		if err != nil {
			return
		}
	}
}

// fill adds headers and a body to a message. Err is that of reading the body.
func fill(m *talk.Message, body []byte, err error, header, trailer http.Header) {
	for _, h := range []http.Header{header, trailer} {
		for _, name := range slices.Sorted(maps.Keys(h)) {
			for _, v := range h[name] {
				m.Add(strings.ToLower(name), v)
			}
		}
	}
	if len(body) > 0 {
		m.Add("body", talk.Show(unpack(body, header.Get("Content-Encoding"))))
	}
	if err != nil {
		m.Text += unfinished
	}
}

// unpack returns a body without its compression, if that is known.
func unpack(body []byte, encoding string) []byte {
	if !strings.EqualFold(encoding, "gzip") {
		return body
	}
	if z, err := gzip.NewReader(bytes.NewReader(body)); err == nil {
		if plain, err := talk.Unpack(z, len(body)); err == nil || len(plain) > 0 {
			return plain
		}
	}
	return body
}
