package mail

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestWhichMessageIsTheLatest(t *testing.T) {
	box := new(Box)
	for _, name := range []string{"ann", "bob"} {
		page := `<a href="https://shop.example/` + name + `">Confirm</a>`
		box.add(Message{Data: "To: " + name + "@example.com\nContent-Type: text/html\n\n" + page})
	}
	box.add(Message{Data: "To: cy@example.com\n\nonly text"})
	for _, row := range []struct {
		catcher, target string
		status          int
		has             string
	}{
		{Mailpit, "/view/latest.txt", http.StatusOK, "only text"},
		{Mailpit, "/view/latest.html", http.StatusNotFound, ""},
		{Mailpit, "/view/latest.html?query=to:ann", http.StatusOK, "shop.example/ann"},
		{Mailpit, "/view/latest.txt?query=confirm", http.StatusOK, "Confirm ( https://shop.example/bob )"},
		{Mailpit, "/api/v1/message/latest/raw?query=shop.example/ann", http.StatusOK, "To: ann"},
		{Mailpit, "/api/v1/message/latest?query=to:nobody", http.StatusNotFound, ""},
		{Mailpit, "/api/v1/message/latest?query=tag:new", http.StatusNotImplemented, ""},
		{Mailpit, "/api/v1/search?query=to:ann", http.StatusOK, `"Snippet":"Confirm"`},
		{MailHog, "/api/v1/messages/latest", http.StatusNotFound, ""},
	} {
		got := httptest.NewRecorder()
		catcher := &Catcher{Name: row.catcher, Box: box, Refuse: func(error) {}}
		catcher.ServeHTTP(got, httptest.NewRequest(http.MethodGet, row.target, nil))
		if got.Code != row.status || !strings.Contains(got.Body.String(), row.has) {
			t.Errorf("%s responds to %s with %d %q; want %d and %q",
				row.catcher, row.target, got.Code, got.Body, row.status, row.has)
		}
	}
}

func TestTextKeepsTheTargetsOfLinks(t *testing.T) {
	for page, want := range map[string]string{
		`<p>Go <A class=b HREF='/a?x=1&amp;y=2'><b>on</b></A></p>`: "Go on ( /a?x=1&y=2 )",
		`<a data-href="no" href=/a?x=1&region=eu>on</a>`:           "on ( /a?x=1&region=eu )",
		`<a href="https://a.example">https://a.example</a>`:        "https://a.example",
		`<a href="mailto:ann@a.example">Ann</a>`:                   "Ann ( ann@a.example )",
		`<!-- <a href="/old">old</a> --><a name="top">top</a>`:     "top",
	} {
		if got := textWithLinks(page); got != want {
			t.Errorf("the text of %s is %q; want %q", page, got, want)
		}
	}
}

func FuzzTextWithLinks(f *testing.F) {
	f.Add(`<head>x</head><a href="/a?b&amp;c">on</a>`)
	f.Fuzz(func(t *testing.T, page string) {
		if text := textWithLinks(page); strings.Contains(text, "\n") {
			t.Errorf("the text of %q has several lines: %q", page, text)
		}
	})
}
