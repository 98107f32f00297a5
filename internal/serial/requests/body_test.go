package requests

import (
	"net/http"
	"testing"
)

func TestBodyWithoutHeaders(t *testing.T) {
	for text, body := range map[string]string{
		"PUT /jobs?n=3 a b":               "a b",
		"PUT /jobs?n=3 a\n\nb":            "a\n\nb",
		"PUT /jobs?n=3\n\na b":            "a b",
		"PUT /jobs?n=3\r\n\r\nName: a\nb": "Name: a\nb",
		"PUT /jobs?n=3 \n\t\n\ta":         "a",
	} {
		if r := Parse(text); r.Target != "/jobs?n=3" || r.Body != body || r.Header != nil {
			t.Errorf("%q is read as %#v; want the body %q", text, r, body)
		}
	}
}

func TestAccountIsEncodedAfterItIsFilled(t *testing.T) {
	known := Answers{"key": NewAnswer(nil, []byte(`{"secret": "s3"}`))}
	for _, account := range []string{"api:${key.secret}", "YXBpOnMz"} {
		r, err := known.Fill(Parse("GET /\nAuthorization: Basic "+account), nil)
		sent := http.Request{Header: make(http.Header)}
		r.AddTo(sent.Header)
		if user, password, _ := sent.BasicAuth(); err != nil || user != "api" || password != "s3" {
			t.Errorf("%s is sent as %q, with the error %v", account, sent.Header, err)
		}
	}
}

func TestMutationWithPlaceholders(t *testing.T) {
	const body = `{"variables":{"a":${note.id},"b":$number},"query":"mutation{tag(id:${note.id},name:\"$value\")}"}`
	if got := OperationOf(body).Mutation(); got != "tag" {
		t.Errorf("the mutation is %q", got)
	}
}
