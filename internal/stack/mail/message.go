package mail

import (
	"encoding/base64"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// These limit the size of a part of a message, and how far parts are nested.
const maxPartBytes, maxDepth = 256 << 20, 32

// A Message is one that a program has sent.
type Message struct {
	From string   // the address of the envelope
	To   []string // the same, with the recipients of blind copies
	Data string   // the header and the body
}

// A stored message has been accepted and decoded.
type stored struct {
	Message
	number   int // from 1
	received time.Time
	header   mail.Header // nil if the message has none that can be read
	parts    []part

	// The API of a catcher sets these. They change nothing else, so that a test can't hide a mail from the comparison.
	isRead, isDeleted bool
}

// A part is the decoded content of a message, or of one of its MIME parts.
type part struct {
	mediaType, fileName, contentID string
	content                        string
}

func decode(m Message) *stored {
	s := &stored{Message: m}
	parsed, err := mail.ReadMessage(strings.NewReader(m.Data))
	if err != nil {
		s.parts = []part{{mediaType: "text/plain", content: m.Data}}
		return s
	}
	s.header = parsed.Header
	s.parts = partsOf(parsed.Header, parsed.Body, 0)
	return s
}

// partsOf returns the innermost parts of a body. What can't be decoded is cut short alike in each run.
func partsOf(header mail.Header, body io.Reader, depth int) (all []part) {
	mediaType, parameters, _ := mime.ParseMediaType(header.Get("Content-Type"))
	if boundary := parameters["boundary"]; boundary != "" && depth < maxDepth {
		parts := multipart.NewReader(body, boundary)
		for inner, err := parts.NextRawPart(); err == nil; inner, err = parts.NextRawPart() {
			all = append(all, partsOf(mail.Header(inner.Header), inner, depth+1)...)
		}
		return all
	}
	switch strings.ToLower(header.Get("Content-Transfer-Encoding")) {
	case "base64":
		body = base64.NewDecoder(base64.StdEncoding, body)
	case "quoted-printable":
		body = quotedprintable.NewReader(body)
	}
	content, _ := outside.ReadAll(body, maxPartBytes)
	_, disposition, _ := mime.ParseMediaType(header.Get("Content-Disposition"))
	if mediaType == "" {
		mediaType = "text/plain"
	}
	return []part{{mediaType, disposition["filename"], strings.Trim(header.Get("Content-Id"), "<>"), string(content)}}
}

func (s *stored) subject() string {
	subject := s.header.Get("Subject")
	if decoded, err := new(mime.WordDecoder).DecodeHeader(subject); err == nil {
		return decoded
	}
	return subject
}

func (p part) isText() bool {
	return p.fileName == "" && (p.mediaType == "text/plain" || p.mediaType == "text/html")
}

// body returns the first part of a media type that is no attachment, or "".
func (s *stored) body(mediaType string) string {
	for _, p := range s.parts {
		if p.isText() && p.mediaType == mediaType {
			return p.content
		}
	}
	return ""
}

// raw returns the message with the line endings that it had on the wire.
func (s *stored) raw() string { return strings.ReplaceAll(s.Data, "\n", "\r\n") }
