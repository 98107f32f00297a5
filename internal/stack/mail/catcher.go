package mail

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A Catcher is the HTTP API of a program that keeps the mail of developers.
type Catcher struct {
	// Name is Mailpit, MailHog, or the name of another catcher, whose API is refused.
	Name string
	Box  *Box
	// Refuse is told of each request that is not simulated.
	Refuse func(error)
}

// The catchers whose APIs are simulated.
const (
	Mailpit = "Mailpit"
	MailHog = "MailHog"
)

// A query is a request to a catcher.
type query struct {
	*http.Request
	body []byte
	// path has the parts of the URL's path.
	path []string
	// messages are newest first.
	messages []*stored
}

// is reports whether a query has a route such as "GET api/v1/message/*".
func (q *query) is(route string) bool {
	method, path, _ := strings.Cut(route, " ")
	fits := func(want, part string) bool { return want == part || want == "*" }
	return q.Method == method && slices.EqualFunc(strings.Split(path, "/"), q.path, fits)
}

// A reply is the response to a query.
type reply struct {
	status            int
	contentType, body string
	// unsupported names what the query needs that is not simulated, and is "" for any other.
	unsupported string
}

var notFound = reply{status: http.StatusNotFound, contentType: "text/plain", body: "message not found"}

func text(contentType, body string) reply {
	return reply{status: http.StatusOK, contentType: contentType, body: body}
}

func encoded(v any) reply {
	body, _ := json.Marshal(v) // it has only texts, numbers and times
	return text("application/json", string(body)+"\n")
}

func (c *Catcher) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	const largest = 1 << 20
	body, _ := outside.ReadAll(r.Body, largest) // a part of it is no valid JSON
	var out reply
	kernel.Aside(func() { out = c.respond(r, body) })
	if out.unsupported != "" {
		err := fmt.Errorf("%s of the mail catcher %s is not simulated in its HTTP API", out.unsupported, c.Name)
		c.Refuse(err)
		http.Error(w, "terrella: "+err.Error(), http.StatusNotImplemented)
		return
	}
	w.Header().Set("Content-Type", out.contentType)
	w.WriteHeader(out.status)
	io.WriteString(w, out.body) // the client may have hung up
}

func (c *Catcher) respond(r *http.Request, body []byte) reply {
	q := &query{Request: r, body: body, messages: c.Box.listed()}
	q.path = strings.Split(strings.Trim(r.URL.Path, "/"), "/")
	switch {
	case q.is("GET "), q.is("HEAD "): // a health check
		return text("text/html", "")
	case c.Name == Mailpit:
		return q.askMailpit()
	case c.Name == MailHog:
		return q.askMailHog()
	}
	return q.unknownRoute()
}

func (q *query) unknownRoute() reply { return reply{unsupported: q.Method + " " + q.URL.Path} }

// page returns the part of some messages that the parameters start and limit ask for.
func (q *query) page(all []*stored) (start int, some []*stored) {
	const usualLimit = 50
	start, _ = strconv.Atoi(q.URL.Query().Get("start"))
	start = max(start, 0)
	limit, _ := strconv.Atoi(q.URL.Query().Get("limit"))
	if limit <= 0 {
		limit = usualLimit
	}
	some = all[min(start, len(all)):]
	return start, some[:min(limit, len(some))]
}

// withMessage responds by the message with an id, if there is one.
func (q *query) withMessage(id string, respond func(*stored) reply) reply {
	for _, s := range q.messages {
		if s.id() == id {
			return respond(s)
		}
	}
	return notFound
}

func (s *stored) id() string { return fmt.Sprintf("mail%018d", s.number) }

func deleteAll(messages []*stored) {
	for _, s := range messages {
		s.isDeleted = true
	}
}
