package provider

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// callOf reads a request that is written as in a test.
func callOf(rules Rules, text string) *Call {
	written := requests.Parse(text)
	r := httptest.NewRequest(written.Method, written.Target, nil)
	written.AddTo(r.Header)
	return (&API{Host: "pay.example", Rules: rules}).newCall(r, []byte(written.Body))
}

func routes(texts ...string) (all []Route) {
	for _, text := range texts {
		route, _ := ParseRoute(text)
		all = append(all, route)
	}
	return all
}

const form = "\nContent-Type: " + requests.FormType + "\n\n"

func TestWhichCallsOnlyRead(t *testing.T) {
	rules := Rules{Reads: routes("POST /quotes/{id}", "eth_call"), Writes: routes("GET /send", "GetTicket")}
	for text, want := range map[string]bool{
		"GET /charges":   true,
		"QUERY /charges": true,
		"POST /charges":  false,
		"GET /send?to=1": false,

		"POST /token" + form + "grant_type=client_credentials":  true,
		`POST /token {"grant_type": "refresh_token"}`:           true,
		`POST /grants {"grant_type": "research"}`:               false,
		`POST /apps {"app": {"grant_type": "refresh_token"}}`:   false,
		`POST /graphql {"query": "{ orders { id } }"}`:          true,
		`POST /graphql {"query": "query A {a} mutation B {b}"}`: false,
		`POST /sql {"query": "INSERT INTO a VALUES (1)"}`:       false,
		`POST /alerts {"query": "{job=1}", "notify": "ann"}`:    false,

		"POST /shop.v1.Orders/ListOrders":                       true,
		"POST /shop.v1.Orders/GetOrCreateOrder":                 false,
		"POST /shop.v1.Orders/Listen":                           false,
		"POST /v1/books:batchGet":                               true,
		"POST /orders/ListPrice":                                false,
		"POST /\nX-Amz-Target: DynamoDB_20120810.Query\n\n{}":   true,
		"POST /\nX-Amz-Target: DynamoDB_20120810.PutItem\n\n{}": false,
		"POST /" + form + "Action=DescribeTopic&Version=2010":   true,

		"POST /quotes/7":        true,
		"POST /quotes/7/accept": false,
		`POST / {"jsonrpc": "2.0", "method": "eth_call"}`: true,
		"POST /desk.v1.Desk/GetTicket":                    false,
	} {
		if got := callOf(rules, text).onlyReads; got != want {
			t.Errorf("%q only reads: %v; want %v", text, got, want)
		}
	}
}

func TestWhereKeysCount(t *testing.T) {
	for text, want := range map[string]string{
		"POST /\nIdempotency-Key: k":                    "k",
		"POST /\nRepeatability-Request-ID: k":           "k",
		"POST /\nPayPal-Request-Id: k":                  "k",
		"POST /\nwebhook-id: k":                         "k",
		"POST /\nce-source: /shop/\nce-id: k":           "/shop/k",
		"POST /\nX-Own-Idempotency: k":                  "",
		"POST /\nX-Request-Id: k":                       "",
		`POST / {"requestId": "k"}`:                     "",
		`POST / {"idempotency_key": "k"}`:               "",
		"POST /" + form + "metadata[idempotency_key]=k": "",
	} {
		if got := callOf(Rules{}, text).key; got != want {
			t.Errorf("%q has the key %q; want %q", text, got, want)
		}
	}
	const both = "POST /\nIdempotency-Key: usual\n\n" + `{"order": {"reference": "own"}}`
	for name, want := range map[string]string{"order.reference": "own", "X-Other": "", "": ""} {
		if got := callOf(Rules{Keys: []string{name}}, both).key; got != want {
			t.Errorf("with the option %q, the key is %q; want %q", name, got, want)
		}
	}
}

func TestOrderOfPatchesCountsForOneField(t *testing.T) {
	a := &API{Records: true, Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}
	a.Delivered = func(string, bool) {}
	for _, sent := range [][2]string{
		{"/ann", `{"plan": "free"}`}, {"/ann", `{"city": "Bern"}`},
		{"/bob", `{"city": "Thun"}`}, {"/ann", `{"plan": "pro"}`},
	} {
		a.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPatch, sent[0], strings.NewReader(sent[1])))
	}
	overwritten := overwrittenAmong(a.journal)
	if len(overwritten) != 1 || !overwritten[a.journal[0]] {
		t.Errorf("%d requests are overwritten; want only the first", len(overwritten))
	}
}

func TestWebhookWithAKnownIDIsARepeat(t *testing.T) {
	a := &API{Records: true, Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}
	a.Delivered = func(string, bool) {}
	for _, sent := range [][2]string{{"a", `{"attempt": 1}`}, {"a", `{"attempt": 2}`}, {"b", `{"attempt": 1}`}} {
		r := httptest.NewRequest(http.MethodPost, "/events", strings.NewReader(sent[1]))
		r.Header.Set("Webhook-Id", sent[0])
		a.ServeHTTP(httptest.NewRecorder(), r)
	}
	if n := len(a.Requests()); n != 2 {
		t.Errorf("%d webhooks have had an effect; want one for each id", n)
	}
}

func TestKeyWithAnotherBodyIsNoRepeat(t *testing.T) {
	a := &API{Records: true, Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}
	a.Delivered = func(string, bool) {}
	for _, part := range [][2]string{{"one", "5"}, {"two", "5"}, {"three", "6"}} {
		body := "--" + part[0] + "\r\nContent-Disposition: form-data; name=amount\r\n\r\n" +
			part[1] + "\r\n--" + part[0] + "--"
		r := httptest.NewRequest(http.MethodPost, "/charges", strings.NewReader(body))
		r.Header.Set("Content-Type", "multipart/form-data; boundary="+part[0])
		r.Header.Set("Idempotency-Key", "k")
		a.ServeHTTP(httptest.NewRecorder(), r)
	}
	if tables, _ := a.Read(); len(tables[0].Rows) != 2 {
		t.Errorf("the rows are %v; want one for each amount", tables[0].Rows)
	}
}

func FuzzCall(f *testing.F) {
	f.Add("POST /a/{id}/{rest...}", "/a/1/b/c", "multipart/mixed; boundary=b", "--b\r\n\r\nx\r\n--b--")
	f.Add("Query", "/a.b/Get", requests.FormType, "query=query+A")
	f.Fuzz(func(t *testing.T, route, path, contentType, body string) {
		r := httptest.NewRequest(http.MethodPost, "/", nil)
		r.URL.Path = path
		r.Header.Set("Content-Type", contentType)
		parsed, err := ParseRoute(route)
		if err != nil {
			return
		}
		c := (&API{Rules: Rules{Writes: []Route{parsed}}}).newCall(r, []byte(body))
		if _, matches := parsed.match(c); matches && c.onlyReads {
			t.Errorf("%q counts as a read, although the route %q writes", path, route)
		}
	})
}
