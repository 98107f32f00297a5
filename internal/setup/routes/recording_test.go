package routes

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/setup/recording"
)

var formsOfRequests = map[string][]string{
	"GET /app.js":      {"it is a browser's preflight, or loads a file of a page"},
	"DELETE /orders/1": {"init sends no DELETE requests"},
	`POST /login {"email": "ann@shop.example", "password": "it's mine"}`: {
		`[/login] [] {"email":"$value@example.com","password":"Sample-password-1"} []`,
		`[/login] [] {"email":"ann@shop.example","password":"it's mine"} [its body]`,
	},
	`POST /login {"email": "{{E}}", "password": "{{P}}"}`: {
		`[/login] [] {"email":"$value@example.com","password":"Sample-password-1"} []`,
	},
	"PUT /a/17\nAuthorization: Bearer a\nX-Tenant: a\nX-Send-Along: opensesame\nUser-Agent: b": {
		"[/a/{id} /a/17] [X-Tenant: a]  []",
		"[/a/{id} /a/17] [X-Tenant: a X-Send-Along: opensesame]  [its header X-Send-Along]",
		"[/a/{id} /a/17] [Authorization: Bearer a X-Tenant: a X-Send-Along: opensesame]  " +
			"[its header Authorization its header X-Send-Along]",
	},
	"POST /a/{{a}}/:b/?q={}\nCookie: s={{S}}\nIdempotency-Key: 1\n\n" + `{"item_id": {{item}}}`: {
		`[/a/{id}/{b}/?q=%7B%7D] [Idempotency-Key: $value.uuid] {"item_id":1} []`,
	},
	"POST /a\nAuthorization: Bearer ${b.token}\n\n" + `{"token":"${b.token}"}`: {
		`[/a] [Authorization: Bearer ${b.token}] {"token":"${b.token}"} []`,
	},
	"POST /hooks/7c1e9a40b6d2f83501ce": {
		"[/hooks/{id}] []  []",
		"[/hooks/{id} /hooks/7c1e9a40b6d2f83501ce] []  [its URL]",
	},
	`POST /a {"card": "4000000000000002"}`: {`[/a] [] {"card":"4000000000000002"} [its body]`},
	"POST /a ; name=\"password\"\r\n\r\nmine": {
		"[/a] [] ; name=\"password\"\r\n\r\nSample-password-1 []",
		"[/a] [] ; name=\"password\"\r\n\r\nmine [its body]",
	},
	`POST /a {"amount": {{sum}}}`:   {"it needs a value for sum"},
	"POST /a\nX-Tenant: {{tenant}}": {"it needs a value for tenant"},
	"POST /v{{version}}/a":          {"it needs a value for version"},
}

func fromText(text string) ([]Route, []recording.Request) {
	return FromRecording("file", explore.Recorded, []recording.Request{{Request: requests.Parse(text)}})
}

func TestFormsOfRecordedRequests(t *testing.T) {
	for text, want := range formsOfRequests {
		var got []string
		all, leftOut := fromText(text)
		if all != nil {
			all = append(all, all[0].Fallbacks...)
		}
		for _, r := range all {
			got = append(got, fmt.Sprintf("%v %v %s %v", r.Paths, r.Header, r.Body, r.Secrets))
		}
		for _, r := range leftOut {
			got = append(got, r.Problem.Error())
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s:\n%s", text, diff)
		}
	}
}

func FuzzRecording(f *testing.F) {
	for text := range formsOfRequests {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		all, _ := fromText(text)
		for _, r := range all {
			if !strings.HasPrefix(r.Paths[0], "/") || recording.Variable.MatchString(r.Body) {
				t.Errorf("the route is %+v", r)
			}
		}
	})
}

func TestLiteralTextIsNoVariable(t *testing.T) {
	const target = "/:id/*rest/%7Bid%7D/${$}value"
	const body = `{"email":"{{email}}","list_id":"{{id}}","text":"Dear {{name}}"}`
	literal := recording.Request{IsLiteral: true}
	literal.Request = requests.Request{Method: "POST", Target: target, Header: []string{"X-A: {{a}}"}, Body: body}
	all, leftOut := FromRecording("file", explore.Recorded, []recording.Request{literal})
	if leftOut != nil {
		t.Fatal(leftOut[0].Problem)
	}
	got := requests.Request{Method: all[0].Method, Target: all[0].Paths[0], Header: all[0].Header, Body: all[0].Body}
	if diff := cmp.Diff(literal.Request, got); diff != "" {
		t.Error(diff)
	}
}

func TestLiteralPasswordIsASecret(t *testing.T) {
	all, _ := fromText(`POST /login {"password": "my${$}value"}`)
	if strings.Contains(all[0].Body, "my") {
		t.Errorf("the first body is %s", all[0].Body)
	}
}

func TestOnlyARepeatedRequestIsLeftOut(t *testing.T) {
	var recorded []recording.Request
	for i, text := range []string{"PUT /a/17 {}", "PUT /a/18 {}", "PUT /a/17 {}"} {
		recorded = append(recorded, recording.Request{Request: requests.Parse(text), Line: i + 1})
	}
	all, leftOut := FromRecording("file", explore.Recorded, recorded)
	if len(all) != 2 || len(leftOut) != 1 || leftOut[0].Line != 3 {
		t.Errorf("the routes are %+v, and %+v is left out", all, leftOut)
	}
}
