package mail

import (
	"mime"
	"mime/multipart"
	"net/http"
	"net/textproto"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// This file has the part of MailHog's APIs v1 and v2 by which tests find, read and delete messages.

func (q *query) askMailHog() reply {
	switch {
	case q.is("GET api/v1/messages"):
		return encoded(forMailHog(q.messages))
	case q.is("DELETE api/v1/messages"):
		deleteAll(q.messages)
		return text("text/json", "")
	case q.is("GET api/v1/messages/*"):
		return q.withMessage(q.path[3], func(s *stored) reply { return encoded(forMailHog([]*stored{s})[0]) })
	case q.is("GET api/v1/messages/*/download"):
		return q.withMessage(q.path[3], func(s *stored) reply { return text("message/rfc822", s.raw()) })
	case q.is("DELETE api/v1/messages/*"):
		return q.withMessage(q.path[3], func(s *stored) reply {
			s.isDeleted = true
			return text("text/json", "")
		})
	case q.is("GET api/v2/messages"):
		return q.listForMailHog(q.messages)
	case q.is("GET api/v2/search"):
		return q.searchMailHog()
	}
	return q.unknownRoute()
}

func (q *query) listForMailHog(found []*stored) reply {
	start, page := q.page(found)
	return encoded(map[string]any{"total": len(found), "count": len(page), "start": start, "items": forMailHog(page)})
}

func (q *query) searchMailHog() reply {
	kind, wanted := q.URL.Query().Get("kind"), q.URL.Query().Get("query")
	if wanted == "" || kind != "from" && kind != "to" && kind != "containing" {
		return reply{status: http.StatusBadRequest, contentType: "text/plain"}
	}
	return q.listForMailHog(slices.DeleteFunc(q.messages, func(s *stored) bool {
		searched := map[string]string{
			"from":       s.From + " " + s.header.Get("From"),
			"to":         strings.Join(s.To, " ") + " " + s.header.Get("To"),
			"containing": s.Data,
		}
		return !containsFold(searched[kind], wanted)
	}))
}

type mailHogMessage struct {
	ID      string
	From    mailHogPath
	To      []mailHogPath
	Content mailHogContent
	Created time.Time
	MIME    *mailHogParts
	Raw     Message
}

type mailHogPath struct {
	Relays                  []string
	Mailbox, Domain, Params string
}

// A mailHogContent is not decoded, and its headers keep their spelling.
type mailHogContent struct {
	Headers map[string][]string
	Body    string
	Size    int
	MIME    *mailHogParts
}

type mailHogParts struct{ Parts []mailHogContent }

func forMailHog(messages []*stored) []mailHogMessage {
	pathOf := func(address string) mailHogPath {
		mailbox, domain, _ := strings.Cut(address, "@")
		return mailHogPath{Mailbox: mailbox, Domain: domain}
	}
	all := []mailHogMessage{}
	for _, s := range messages {
		raw := strings.TrimSuffix(s.raw(), "\r\n")
		head, body, _ := strings.Cut(raw, "\r\n\r\n")
		m := mailHogMessage{ID: s.id(), From: pathOf(s.From), Created: s.received, Raw: Message{s.From, s.To, raw}}
		for _, to := range s.To {
			m.To = append(m.To, pathOf(to))
		}
		m.Content = mailHogContent{Headers: make(map[string][]string), Body: body, Size: len(raw)}
		for line := range strings.SplitSeq(head, "\r\n") {
			name, _, _ := strings.Cut(line, ":")
			if values := s.header[textproto.CanonicalMIMEHeaderKey(name)]; values != nil {
				m.Content.Headers[name] = values
			}
		}
		m.Content.Headers["Return-Path"] = []string{"<" + s.From + ">"}
		m.MIME = mailHogPartsOf(s.header.Get("Content-Type"), body, 0)
		all = append(all, m)
	}
	return all
}

// mailHogPartsOf returns nil unless a body has parts.
func mailHogPartsOf(contentType, body string, depth int) *mailHogParts {
	_, parameters, _ := mime.ParseMediaType(contentType)
	if parameters["boundary"] == "" || depth == maxDepth {
		return nil
	}
	all := new(mailHogParts)
	parts := multipart.NewReader(strings.NewReader(body), parameters["boundary"])
	for p, err := parts.NextRawPart(); err == nil; p, err = parts.NextRawPart() {
		content, _ := outside.ReadAll(p, maxPartBytes)
		inner := mailHogPartsOf(p.Header.Get("Content-Type"), string(content), depth+1)
		all.Parts = append(all.Parts, mailHogContent{p.Header, string(content), len(content), inner})
	}
	return all
}
