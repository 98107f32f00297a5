package main

import (
	"encoding/base64"
	"fmt"
	"maps"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"
)

// signedAt is the time of the signatures in these tests.
var signedAt = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// outcome returns the code with which a request is refused some time after it was signed, or "".
func outcome(r *http.Request, after time.Duration) string {
	if _, no := read(r, signedAt.Add(after)); no != nil {
		return no.code
	}
	return ""
}

func TestWhenSignaturesAreValid(t *testing.T) {
	const (
		v4 = "X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=any&X-Amz-Signature=0&X-Amz-SignedHeaders=host" +
			"&X-Amz-Date=20300101T000000Z&X-Amz-Expires="
		malformed, denied, skewed = "AuthorizationQueryParametersError", "AccessDenied", "RequestTimeTooSkewed"
	)
	v2 := fmt.Sprint("AWSAccessKeyId=any&Signature=0&Expires=", signedAt.Unix()+60)
	headerV4 := http.Header{"Authorization": {"AWS4-HMAC-SHA256 any"}, "X-Amz-Date": {"20300101T000000Z"}}
	headerV2 := http.Header{"Authorization": {"AWS any:0"}, "Date": {signedAt.Format(http.TimeFormat)}}
	for _, row := range []struct {
		query  string
		header http.Header
		after  time.Duration
		want   string
	}{
		{v4 + "60", nil, time.Minute, ""},
		{v4 + "60", nil, time.Minute + time.Second, denied},
		{v4 + "60", nil, -maxSkew, ""},
		{v4 + "60", nil, -maxSkew - time.Second, denied},
		{v4 + "604800", nil, maxLinkLife, ""},
		{v4 + "604801", nil, 0, malformed},
		{v4 + "-1", nil, 0, malformed},
		{v4, nil, 0, malformed},
		{strings.Replace(v4, "T000000Z", "", 1) + "60", nil, 0, malformed},
		{v4 + "60", headerV4, 0, "InvalidArgument"},
		{v2, nil, time.Minute, ""},
		{v2, nil, -2 * maxLinkLife, ""},
		{v2, nil, time.Minute + time.Second, denied},
		{v2 + "s", nil, 0, denied},
		{"AWSAccessKeyId=any&Signature=0", nil, 0, denied},
		{"", headerV4, maxSkew, ""},
		{"", headerV4, maxSkew + time.Second, skewed},
		{"", headerV4, -maxSkew - time.Second, skewed},
		{"", headerV2, maxSkew, ""},
		{"", headerV2, maxSkew + time.Second, skewed},
		{"", http.Header{"Authorization": {"AWS any:0"}}, 0, denied},
		{"", nil, maxLinkLife, ""},
	} {
		for _, method := range []string{"GET", "HEAD", "PUT", "DELETE"} {
			r := httptest.NewRequest(method, "/box/a?"+row.query, nil)
			maps.Copy(r.Header, row.header)
			if got := outcome(r, row.after); got != row.want {
				t.Errorf("%s %s %v after %v: got %q; want %q", method, row.query, row.header, row.after, got, row.want)
			}
		}
	}
}

// The journal is repeated later, when the links in it may have expired.
func TestTheJournalHasNoSignatures(t *testing.T) {
	link := fmt.Sprint("/box/a?AWSAccessKeyId=any&Signature=0&Expires=", signedAt.Unix())
	r, no := read(httptest.NewRequest("PUT", link, nil), signedAt)
	if no != nil || strings.Contains(string(r.encode()), "Expires") {
		t.Errorf("the request is %v, and is refused with %v", r, no)
	}
}

// form returns an upload of "hello" whose policy ends an hour after signedAt. Each field is a name, "=" and a value.
func form(conditions string, fields ...string) *http.Request {
	var body strings.Builder
	w := multipart.NewWriter(&body)
	policy := `{"expiration": "2030-01-01T01:00:00.000Z", "conditions": [{"bucket": "box"}, ` + conditions + `]}`
	signature := []string{"X-Amz-Signature=0", "policy=" + base64.StdEncoding.EncodeToString([]byte(policy))}
	if conditions == "" {
		signature = nil
	}
	for _, field := range slices.Concat(fields, signature) {
		name, value, _ := strings.Cut(field, "=")
		w.WriteField(name, value)
	}
	file, _ := w.CreateFormFile("file", "cat.png")
	file.Write([]byte("hello"))
	w.WriteField("submit", "comes after the file")
	w.Close()
	r := httptest.NewRequest("POST", "/box", strings.NewReader(body.String()))
	r.Header.Set("Content-Type", w.FormDataContentType())
	return r
}

func TestPoliciesOfForms(t *testing.T) {
	const key, denied = `["starts-with", "$key", "user/"], `, "AccessDenied"
	for _, row := range []struct{ conditions, field, want string }{
		{key, "x-ignore-this=1", ""},
		{`{"key": "user/cat.png"}`, "x-ignore-this=\\$", ""},
		{`["eq", "$key", "user/"]`, "x-ignore-this=1", denied},
		{`["starts-with", "$key", "admin/"]`, "x-ignore-this=1", denied},
		{key + `{"bucket": "other"}`, "x-ignore-this=1", denied},
		{key + `{"acl": "private"}`, "x-ignore-this=1", denied},
		{key, "x-amz-meta-unnamed=1", denied},
		{key + `["starts-with", "$x-amz-meta-any", ""]`, "X-Amz-Meta-Any=1", ""},
		{key + `{"x-amz-meta-price": "\$5,]"}`, "x-amz-meta-price=$5,]", ""},
		{key + `["starts-with", "$Content-Type", "image/"]`, "content-type=image/png, image/gif", ""},
		{key + `["starts-with", "$Content-Type", "image/"]`, "content-type=image/png,text/html", denied},
		{key + `["content-length-range", 5, "5"]`, "x-ignore-this=1", ""},
		{key + `["content-length-range", 6, 9]`, "x-ignore-this=1", "EntityTooSmall"},
		{key + `["content-length-range", 0, 4]`, "x-ignore-this=1", "EntityTooLarge"},
		{key + `["content-length-range", -1, 9]`, "x-ignore-this=1", "InvalidPolicyDocument"},
		{key + `["ends-with", "$key", "png"]`, "x-ignore-this=1", "InvalidPolicyDocument"},
		{key, "key=second", "InvalidArgument"},
		{"", "x-amz-signature=0", "InvalidArgument"},
		{"", "tagging=<Tagging/>", "NotImplemented"},
	} {
		if got := outcome(form(row.conditions, "key=user/${filename}", row.field), time.Hour); got != row.want {
			t.Errorf("%s with %s: got %q; want %q", row.conditions, row.field, got, row.want)
		}
	}
	if got := outcome(form(key, "key=user/a"), time.Hour+time.Second); got != denied {
		t.Errorf("a policy that has expired: got %q; want %q", got, denied)
	}
}

func TestUploadsOfForms(t *testing.T) {
	c := newClient(t)
	c.serve(form("", "key=${filename}", "Content-Type=image/png"), "a form").is("204").has(hello)
	c.send("GET /box/cat.png", "").has("image/png").body("hello")
	c.serve(form("", "key=a", "success_action_status=201"), "a form with a status").is("201").has("<Key>a<")
	c.serve(form("", "key=a", "success_action_redirect=http://shop/done?user=1"), "a form with a next page").
		is("303").has("http://shop/done?user=1&bucket=box&etag=%22" + hello + "%22&key=a")
}
