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

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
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
		fill(c, request, body, err, r.Header, r.Trailer)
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
			fill(c, answer, body, err, a.Header, a.Trailer)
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
func fill(c *talk.Conn, m *talk.Message, body []byte, err error, header, trailer http.Header) {
	for _, h := range []http.Header{header, trailer} {
		for _, name := range slices.Sorted(maps.Keys(h)) {
			for _, v := range h[name] {
				m.Add(strings.ToLower(name), v)
			}
		}
	}
	if len(body) > 0 {
		encoding := header.Get("Content-Encoding")
		m.Add("body", talk.Show(unpack(body, encoding)))
		if isCompressed(encoding) {
			c.Hide(bodyOf(c, m.Span))
		}
	}
	if err != nil {
		m.Text += unfinished
	}
}

// bodyOf returns the part of a message that follows its header.
func bodyOf(c *talk.Conn, message talk.Span) talk.Span {
	data := c.Client
	if message.Server {
		data = c.Server
	}
	if i := bytes.Index(data[message.Begin:message.End], []byte("\r\n\r\n")); i >= 0 {
		message.Begin += i + len("\r\n\r\n")
	}
	return message
}

// isCompressed reports whether a body has an encoding. No mask reaches into its bytes, so they have to be hidden.
// The "encoding" of S3's uploads only cuts them into chunks.
func isCompressed(encoding string) bool {
	return encoding != "" && !strings.EqualFold(encoding, "identity") && encoding != "aws-chunked"
}

// unpack returns a body without its compression. If that can't be undone, it returns a text that says so.
func unpack(body []byte, encoding string) []byte {
	if !isCompressed(encoding) {
		return body
	}
	if z, err := gzip.NewReader(bytes.NewReader(body)); err == nil {
		if plain, err := talk.Unpack(z, len(body)); err == nil || len(plain) > 0 {
			return plain
		}
	}
	return []byte(talk.Count(len(body), "byte") + ", compressed with " + talk.Line(encoding))
}
