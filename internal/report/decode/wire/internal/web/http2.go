package web

import (
	"bytes"
	"encoding/binary"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A half is one direction of a stream.
type half struct {
	first    *talk.Message // which has the headers
	last     *talk.Message
	grpc     bool
	encoding string
	body     []byte // of gRPC: what is no whole message yet
	begin    int    // where that begins
	bodies   int
	ended    bool
}

type direction struct {
	*talk.Conn
	server   bool
	halves   map[uint32]*half
	order    []*half
	requests map[uint32]*half
}

// DecodeHTTP2 finds the messages of a connection. Each message of a gRPC stream is one.
func DecodeHTTP2(c *talk.Conn) {
	if !bytes.HasPrefix(c.Client, []byte(http2.ClientPreface)) {
		return
	}
	c.Protocol = "http"
	c.Routine(talk.Span{End: len(http2.ClientPreface)}, "connect")
	requests := make(map[uint32]*half)
	(&direction{Conn: c, halves: requests}).read(c.Client, len(http2.ClientPreface))
	(&direction{Conn: c, server: true, halves: make(map[uint32]*half), requests: requests}).read(c.Server, 0)
}

func (d *direction) read(data []byte, from int) {
	rest := bytes.NewReader(data[from:])
	frames := http2.NewFramer(nil, rest)
	frames.SetMaxReadFrameSize(uint32(min(len(data), 1<<24-1)))
	frames.MaxHeaderListSize = 1 << 20
	frames.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	frames.ReadMetaHeaders.SetAllowedMaxDynamicTableSize(1 << 24)
	for {
		at := talk.Span{Server: d.server, Begin: len(data) - rest.Len()}
		frame, err := frames.ReadFrame()
		if at.End = len(data) - rest.Len(); errors.As(err, new(http2.StreamError)) {
			continue
		} else if err != nil {
			break
		}
		d.frame(frame, at)
	}
	for _, h := range d.order {
		if !h.grpc && len(h.body) > 0 {
			h.first.Add("body", talk.Show(unpack(h.body, h.encoding)))
		}
		if !h.grpc && !h.ended {
			h.first.Text += unfinished
		}
	}
}

func (d *direction) frame(frame http2.Frame, at talk.Span) {
	id := frame.Header().StreamID
	h := d.halves[id]
	switch f := frame.(type) {
	case *http2.MetaHeadersFrame:
		d.headers(f, at)
	case *http2.DataFrame:
		if h == nil {
			break
		}
		if isCompressed(h.encoding) {
			d.Hide(talk.Span{Server: d.server, Begin: at.Begin + 9, End: at.End})
		}
		if len(h.body) == 0 {
			h.begin = at.Begin
		}
		if h.body, h.ended = append(h.body, f.Data()...), f.StreamEnded(); !h.grpc {
			h.first.End = at.End
		} else if len(f.Data()) == 0 {
			d.Routine(at, "end of stream")
		} else {
			d.calls(h, at)
		}
	case *http2.RSTStreamFrame:
		m := d.Routine(at, "reset")
		m.Text = "reset: " + f.ErrCode.String()
		if request := d.requests[id]; request != nil && (h == nil || !h.ended) {
			m.Answers(request.first)
			m.Fail(m.Text)
		}
	case *http2.GoAwayFrame:
		if m := d.Routine(at, "go away"); f.ErrCode != http2.ErrCodeNo {
			m.Fail("go away: " + f.ErrCode.String() + " " + talk.Show(f.DebugData()))
		}
	default:
		d.Routine(at, strings.ToLower(frame.Header().Type.String()))
	}
}

// private matches the headers whose compressed bytes are hidden. Who reads the messages masks their fields.
var private = regexp.MustCompile(`auth|cookie|key|token|secret|passw|://[^/]*@`)

func (d *direction) headers(f *http2.MetaHeadersFrame, at talk.Span) {
	header := make(map[string]string)
	for _, field := range f.Fields {
		header[field.Name] = field.Value
		if field.Name != ":authority" && private.MatchString(field.Name) || private.MatchString(field.Value) {
			d.Hide(talk.Span{Server: d.server, Begin: at.Begin + 9, End: at.End})
		}
	}
	status, _ := strconv.Atoi(header[":status"])
	h := d.halves[f.StreamID]
	switch {
	case h == nil && status/100 == 1:
		d.Routine(at, "continue")
		return
	case h == nil:
		h = d.open(f.StreamID, header, status, at)
	case h.grpc && h.bodies > 1: // the status of a stream may come much later than its last message
		h.last = d.more(h, at)
	default:
		h.last.End = at.End
	}
	h.ended = f.StreamEnded()
	for _, field := range f.RegularFields() {
		h.last.Add(field.Name, field.Value)
	}
	if code, ok := header["grpc-status"]; ok && code != "0" {
		said, _ := url.PathUnescape(header["grpc-message"])
		h.last.Fail(strings.TrimSuffix(codeName(code)+": "+said, ": "))
	}
}

// open begins a request or an answer.
func (d *direction) open(id uint32, header map[string]string, status int, at talk.Span) *half {
	h := &half{encoding: header["content-encoding"]}
	h.grpc = strings.HasPrefix(header["content-type"], "application/grpc")
	m := d.Say(at, header[":method"], header[":method"]+" "+header[":path"])
	if h.grpc {
		h.encoding = header["grpc-encoding"]
		m.Protocol, m.Verb = "grpc", talk.Line(strings.TrimPrefix(header[":path"], "/"))
		m.Text = m.Verb
	}
	if d.server {
		if request := d.requests[id]; request != nil {
			m.Answers(request.first)
		}
		m.Answer, m.Failed = true, status >= 400
		if m.Text = strconv.Itoa(status) + " " + http.StatusText(status); h.grpc && status == http.StatusOK {
			m.Text = "OK"
		}
	} else {
		m.Add("path", header[":path"])
		m.Add("host", header[":authority"])
	}
	h.first, h.last = m, m
	d.halves[id], d.order = h, append(d.order, h)
	return h
}

// calls takes the whole messages of gRPC from a body. The first is one message with the headers.
func (d *direction) calls(h *half, frame talk.Span) {
	for len(h.body) >= 5 {
		size := int(binary.BigEndian.Uint32(h.body[1:]))
		if size < 0 || size > len(h.body)-5 {
			return
		}
		data := h.body[5 : 5+size]
		if h.body[0] == 1 {
			data = unpack(data, h.encoding)
		}
		if h.bodies++; h.bodies > 1 {
			h.last = d.more(h, talk.Span{Server: d.server, Begin: h.begin})
		}
		text, ok := talk.Protobuf(data)
		if !ok {
			text = talk.Show(data)
		}
		h.last.Add("body", text)
		h.last.End = frame.End
		h.body, h.begin = h.body[5+size:], frame.Begin
	}
}

// more adds a further message to a stream of gRPC.
func (d *direction) more(h *half, at talk.Span) *talk.Message {
	m := d.Say(at, h.first.Verb, h.first.Text)
	m.Protocol, m.Answer, m.Request = h.first.Protocol, h.first.Answer, h.first.Request
	return m
}

var codes = strings.Fields(`OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists
	PermissionDenied ResourceExhausted FailedPrecondition Aborted OutOfRange Unimplemented Internal Unavailable
	DataLoss Unauthenticated`)

func codeName(code string) string {
	if n, err := strconv.Atoi(code); err == nil && n >= 0 && n < len(codes) {
		return codes[n]
	}
	return "status " + code
}
