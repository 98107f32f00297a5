package requests

import (
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var texts = map[string]Request{
	"GET /":                         {Method: "GET", Target: "/"},
	`order = POST /orders {"a": 1}`: {Name: "order", Method: "POST", Target: "/orders", Body: `{"a": 1}`},
	"PUT /yaml \nkey: value":        {Method: "PUT", Target: "/yaml", Body: "\nkey: value"},
	"GET /\r\n\tAccept: a:b":        {Method: "GET", Target: "/", Header: []string{"Accept: a:b"}},
	"POST /\nA: 1\nB: 2\n\n{\nc: 3}": {
		Method: "POST", Target: "/", Header: []string{"A: 1", "B: 2"}, Body: "{\nc: 3}",
	},
}

func TestTextsOfRequests(t *testing.T) {
	for text, want := range texts {
		if diff := cmp.Diff(want, Parse(text)); diff != "" {
			t.Errorf("%q: %s", text, diff)
		}
		if diff := cmp.Diff(want, Parse(want.String())); diff != "" {
			t.Errorf("%q: %s", want, diff)
		}
	}
}

func TestReferences(t *testing.T) {
	answers := Answers{
		"order": NewAnswer(http.Header{"Etag": {"v1"}},
			[]byte(`{"data": {"ID": 9007199254740993, "buyer": {"id": "a/\"b\" c"}}}`)),
		"login": NewAnswer(nil, []byte("token\n")),
	}
	for text, want := range map[string]string{
		"GET /${order.id}/${order.buyer.id}":      "GET /9007199254740993/a%2F%22b%22%20c",
		`PUT / {"buyer": "${order.buyer.id}"}`:    `PUT / {"buyer": "a/\"b\" c"}`,
		"GET /\nIf-Match: ${order.etag} ${login}": "GET /\nIf-Match: v1 token",
		"PUT / ${HOME}": "PUT / ${HOME}",
		"PUT /\nT: " + FormType + "\n\n${order.buyer.id}": "PUT /\nT: " + FormType + "\n\na%2F%22b%22%20c",
	} {
		if got, err := answers.Fill(Parse(text), noCookie); err != nil || got.String() != want {
			t.Errorf("%q becomes %q (%v); want %q", text, got, err, want)
		}
	}
	if _, err := answers.Fill(Parse("GET /${order.total}"), noCookie); err == nil {
		t.Error("a missing field is no error")
	}
}

func FuzzRequest(f *testing.F) {
	for text := range texts {
		f.Add(text+"${a.b}", []byte(`{"b": [{"c": 1}]}`))
	}
	f.Fuzz(func(t *testing.T, text string, body []byte) {
		r := Parse(text)
		filled, _ := Answers{"a": NewAnswer(nil, body)}.Fill(r, noCookie)
		if Needs(text) == nil && !cmp.Equal(filled, r) {
			t.Errorf("%+v has no reference, and becomes %+v", r, filled)
		}
	})
}

func TestPlaceholders(t *testing.T) {
	const want = "value-18 18 00000000-0000-4000-9000-000000000018 $uuid"
	if got := WithValue("$value $number $value.uuid $uuid", "value-18"); got != want {
		t.Errorf("got %s; want %s", got, want)
	}
}

func TestFieldOfAnItem(t *testing.T) {
	a := NewAnswer(nil, []byte(`{"data": [{"id": "a"}, {"id": "b"}]}`))
	for path, want := range map[string]string{
		"id": "a", "data.0.id": "a", "data.1.id": "b", "data.2.id": "", "data.-1.id": "",
	} {
		if got, _ := a.Field(path); got != want {
			t.Errorf("%s is %q; want %q", path, got, want)
		}
	}
}

func noCookie(string) (string, bool) { return "", false }
