package mail

import (
	"encoding/json"
	"net/http"
	"net/mail"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file has the part of Mailpit's API v1 by which tests find, read and delete messages.

func (q *query) askMailpit() reply {
	switch {
	case q.is("GET livez"), q.is("GET readyz"):
		return text("text/plain", "")
	case q.is("GET api/v1/info"):
		return encoded(map[string]any{"Version": "dev", "Messages": len(q.messages), "Unread": countUnread(q.messages)})
	case q.is("GET api/v1/messages"):
		return q.listForMailpit(q.messages)
	case q.is("DELETE api/v1/messages"):
		deleteAll(q.chosenByIDs())
		return text("text/plain", "ok")
	case q.is("GET api/v1/search"), q.is("DELETE api/v1/search"):
		return q.searchMailpit()
	case q.is("GET api/v1/message/*"):
		return q.withMessageOrLatest(q.path[3], (*stored).readByMailpit)
	case q.is("GET api/v1/message/*/headers"):
		return q.withMessageOrLatest(q.path[3], func(s *stored) reply { return encoded(s.header) })
	case q.is("GET api/v1/message/*/raw"):
		return q.withMessageOrLatest(q.path[3], func(s *stored) reply { return text(plainType, s.raw()) })
	case q.is("GET api/v1/message/*/part/*"):
		return q.withMessageOrLatest(q.path[3], func(s *stored) reply { return s.download(q.path[5]) })
	case q.is("GET view/*") && strings.HasSuffix(q.path[1], ".html"):
		id := strings.TrimSuffix(q.path[1], ".html")
		return q.withMessageOrLatest(id, (*stored).viewHTML)
	case q.is("GET view/*") && strings.HasSuffix(q.path[1], ".txt"):
		id := strings.TrimSuffix(q.path[1], ".txt")
		return q.withMessageOrLatest(id, func(s *stored) reply { return text(plainType, s.plainText()) })
	}
	return q.unknownRoute()
}

const plainType = "text/plain; charset=utf-8"

// withMessageOrLatest also takes the id "latest", which means the newest message that the parameter query finds.
func (q *query) withMessageOrLatest(id string, respond func(*stored) reply) reply {
	if id != "latest" {
		return q.withMessage(id, respond)
	}
	found, unsupported := q.search()
	switch {
	case unsupported != "":
		return reply{unsupported: unsupported}
	case len(found) == 0:
		return notFound
	}
	return respond(found[0])
}

func (s *stored) viewHTML() reply {
	page := s.body("text/html")
	if page == "" {
		return reply{status: http.StatusNotFound, contentType: plainType, body: "the message has no HTML"}
	}
	return text("text/html; charset=utf-8", page)
}

// chosenByIDs returns the messages that the body of a query names, or all if it names none.
func (q *query) chosenByIDs() []*stored {
	var chosen struct{ IDs []string }
	if json.Unmarshal(q.body, &chosen) != nil || len(chosen.IDs) == 0 {
		return q.messages
	}
	return slices.DeleteFunc(q.messages, func(s *stored) bool { return !slices.Contains(chosen.IDs, s.id()) })
}

func countUnread(messages []*stored) (count int) {
	for _, s := range messages {
		if !s.isRead {
			count++
		}
	}
	return count
}

// A mailpitHead has the fields that a summary and a whole message have in common.
type mailpitHead struct {
	ID, MessageID        string
	From                 *mail.Address
	To, Cc, Bcc, ReplyTo []*mail.Address
	Subject, Username    string
	Tags                 []string
	Size                 int
}

type mailpitAttachment struct {
	PartID, FileName, ContentType, ContentID string
	Size                                     int
}

func (s *stored) mailpitHead() mailpitHead {
	h := mailpitHead{
		ID: s.id(), MessageID: strings.Trim(s.header.Get("Message-Id"), "<>"), Subject: s.subject(),
		To: s.addresses("To"), Cc: s.addresses("Cc"), Bcc: s.addresses("Bcc"), ReplyTo: s.addresses("Reply-To"),
		From: &mail.Address{Address: s.From}, Tags: []string{}, Size: len(s.raw()),
	}
	if from := s.addresses("From"); len(from) > 0 {
		h.From = from[0]
	}
	named := slices.Concat(h.To, h.Cc, h.Bcc)
	for _, to := range s.To {
		if !slices.ContainsFunc(named, func(a *mail.Address) bool { return strings.EqualFold(a.Address, to) }) {
			h.Bcc = append(h.Bcc, &mail.Address{Address: to})
		}
	}
	return h
}

func (s *stored) addresses(header string) []*mail.Address {
	list, _ := s.header.AddressList(header) // a header that can't be read names nobody
	return append([]*mail.Address{}, list...)
}

// attachments returns the parts that are no text. Parts with an id are shown inside the HTML.
func (s *stored) attachments() (inline, attached []mailpitAttachment) {
	inline, attached = []mailpitAttachment{}, []mailpitAttachment{}
	for i, p := range s.parts {
		a := mailpitAttachment{strconv.Itoa(i + 1), p.fileName, p.mediaType, p.contentID, len(p.content)}
		if p.contentID != "" && !p.isText() {
			inline = append(inline, a)
		} else if !p.isText() {
			attached = append(attached, a)
		}
	}
	return inline, attached
}

func (s *stored) download(partID string) reply {
	number, _ := strconv.Atoi(partID)
	if number < 1 || number > len(s.parts) {
		return notFound
	}
	return text(s.parts[number-1].mediaType, s.parts[number-1].content)
}

func (s *stored) readByMailpit() reply {
	s.isRead = true
	date, err := s.header.Date()
	if err != nil {
		date = s.received
	}
	inline, attached := s.attachments()
	return encoded(struct {
		mailpitHead
		ReturnPath, Text, HTML string
		Date                   time.Time
		Inline, Attachments    []mailpitAttachment
	}{s.mailpitHead(), s.From, s.plainText(), s.body("text/html"), date, inline, attached})
}

func (q *query) listForMailpit(found []*stored) reply {
	const snippetLength = 200
	type summary struct {
		mailpitHead
		Read        bool
		Created     time.Time
		Attachments int
		Snippet     string
	}
	start, page := q.page(found)
	summaries := []summary{}
	for _, s := range page {
		_, attached := s.attachments()
		snippet := []rune(s.snippet())
		snippet = snippet[:min(len(snippet), snippetLength)]
		summaries = append(summaries, summary{s.mailpitHead(), s.isRead, s.received, len(attached), string(snippet)})
	}
	return encoded(map[string]any{
		"total": len(q.messages), "unread": countUnread(q.messages), "count": len(page), "start": start,
		"messages_count": len(found), "messages_unread": countUnread(found), "tags": []string{}, "messages": summaries,
	})
}

// searchTerm matches one such as to:ann, -subject:"two words" or a bare word.
var searchTerm = regexp.MustCompile(`([-!]?)(?:([\w-]+):)?(?:"([^"]*)"|(\S+))`)

func (q *query) searchMailpit() reply {
	if strings.TrimSpace(q.URL.Query().Get("query")) == "" {
		return reply{status: http.StatusBadRequest, contentType: "text/plain", body: "Error: no search query"}
	}
	found, unsupported := q.search()
	if unsupported != "" {
		return reply{unsupported: unsupported}
	}
	if q.Method == http.MethodDelete {
		deleteAll(found)
		return text("text/plain", "ok")
	}
	return q.listForMailpit(found)
}

// search returns the messages that fit the parameter query, or else names a term that is not simulated.
func (q *query) search() (found []*stored, unsupported string) {
	found = slices.Clone(q.messages)
	for _, term := range searchTerm.FindAllStringSubmatch(q.URL.Query().Get("query"), -1) {
		isNegated, filter, value := term[1] != "", strings.ToLower(term[2]), term[3]+term[4]
		matches := mailpitFilter(filter, value)
		if matches == nil {
			return nil, "the search for " + term[0]
		}
		found = slices.DeleteFunc(found, func(s *stored) bool { return matches(s) == isNegated })
	}
	return found, ""
}

// mailpitFilter returns the test for one term of a search, or nil if that is not simulated.
func mailpitFilter(filter, value string) func(*stored) bool {
	switch filter + ":" + value {
	case "is:read", "is:unread":
		return func(s *stored) bool { return s.isRead == (value == "read") }
	case "has:attachment", "has:attachments":
		return func(s *stored) bool {
			_, attached := s.attachments()
			return len(attached) > 0
		}
	}
	if slices.Contains([]string{"is", "has", "tag", "before", "after", "larger", "smaller"}, filter) {
		return nil
	}
	return func(s *stored) bool {
		searchable := s.searchable()
		if text, isFilter := searchable[filter]; isFilter {
			return containsFold(text, value)
		}
		return containsFold(searchable[""], filter+":"+value) // it is a word such as a URL
	}
}

// searchable returns the text that each filter looks at.
func (s *stored) searchable() map[string]string {
	join := func(addresses ...*mail.Address) (text string) {
		for _, a := range addresses {
			text += a.Name + " " + a.Address + " "
		}
		return text
	}
	h := s.mailpitHead()
	addressed := join(slices.Concat(h.To, h.Cc, h.Bcc, h.ReplyTo)...) + join(h.From)
	return map[string]string{
		"from": join(h.From), "to": join(h.To...), "cc": join(h.Cc...), "bcc": join(h.Bcc...),
		"reply-to": join(h.ReplyTo...), "addressed": addressed, "subject": h.Subject, "message-id": h.MessageID,
		"": addressed + h.Subject + " " + s.searchText(),
	}
}
