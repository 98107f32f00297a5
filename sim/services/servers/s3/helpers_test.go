package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

const (
	hello     = "5d41402abc4b2a76b9719d911017c592" // the MD5 of "hello"
	helloCRC  = "NhCmhg=="                         // its CRC32
	otherETag = "0123456789abcdef0123456789abcdef"
	past      = "Mon, 01 Jan 1990 00:00:00 GMT"
	future    = "Fri, 01 Jan 2100 00:00:00 GMT"
)

// A client sends each request to a new server, which has only the journal of the last. So each test also shows that
// the journal brings the state back.
type client struct {
	t   *testing.T
	dir string
}

// newClient returns a client of a server that has the bucket "box".
func newClient(t *testing.T) client {
	c := client{t, t.TempDir()}
	c.send("PUT /box", "").is("200")
	return c
}

// send makes a request, whose line has a method and a path. Each header is a name, a colon and a value.
func (c client) send(line, body string, headers ...string) reply {
	c.t.Helper()
	method, path, _ := strings.Cut(line, " ")
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		r.Header.Add(name, value)
	}
	return c.serve(r, fmt.Sprintf("%.200s %.200q", line, headers))
}

func (c client) serve(r *http.Request, description string) reply {
	c.t.Helper()
	s, err := open(c.dir, false, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)
	return reply{c.t, description, w}
}

type reply struct {
	t       *testing.T
	request string
	*httptest.ResponseRecorder
}

// text returns the headers, as in "Name:[value]", and the body.
func (r reply) text() string { return fmt.Sprint(r.Header(), " ", r.Body) }

// element returns the text of the first XML element with a name.
func (r reply) element(name string) string {
	_, rest, _ := strings.Cut(r.Body.String(), "<"+name+">")
	text, _, _ := strings.Cut(rest, "</"+name+">")
	return text
}

// is checks the status and, after a space, the code of an error.
func (r reply) is(want string) reply {
	r.t.Helper()
	got := fmt.Sprint(r.Code)
	if r.Code >= 400 {
		got += " " + r.element("Code")
	}
	if got != want {
		r.t.Errorf("%s: got %s; want %s\n%.1000s", r.request, got, want, r.text())
	}
	return r
}

func (r reply) has(texts ...string) reply {
	r.t.Helper()
	for _, text := range texts {
		if !strings.Contains(r.text(), text) {
			r.t.Errorf("%s: got %.1500s; want %q in it", r.request, r.text(), text)
		}
	}
	return r
}

func (r reply) lacks(text string) reply {
	r.t.Helper()
	if strings.Contains(r.text(), text) {
		r.t.Errorf("%s: got %.1500s; want no %q in it", r.request, r.text(), text)
	}
	return r
}

func (r reply) body(want string) {
	r.t.Helper()
	if got := r.Body.String(); got != want {
		r.t.Errorf("%s: got the body %.100q; want %.100q", r.request, got, want)
	}
}
