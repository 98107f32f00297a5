package recording

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

// read returns a line for each request of a recording. Its curl commands have their words between spaces.
func read(name, text string) (lines []string, _ error) {
	dir := fstest.MapFS{
		"order.json":           {Data: []byte("{\n\"n\": 2}")},
		"http-client.env.json": {Data: []byte(`{"a": {"env": "x.example/a"}, "b": {"env": "localhost/b"}}`)},
	}
	all, err := File{name, []byte(text), dir, func(text string) (found []Command, _ error) {
		input := "in\nput"
		for i, line := range strings.Split(text, "\n") {
			if args, ok := strings.CutPrefix(line, "curl "); ok {
				found = append(found, Command{Line: i + 1, Args: strings.Fields(args), Input: &input})
			}
		}
		return found, nil
	}}.Read()
	brief := strings.NewReplacer("Content-Type: ", "", "application/", "", "x-www-form-", "", "\r\n", "|")
	for _, r := range all {
		line := fmt.Sprintf("%d %s %s %s %s", r.Line, r.Method, r.Target, r.Header, r.Body)
		if r.Problem != nil {
			line = fmt.Sprint(r.Line, " ", r.Problem)
		}
		lines = append(lines, strings.TrimSpace(brief.Replace(line)))
	}
	return lines, err
}

const multipartOfMug = `[multipart/form-data; boundary=next-field] --next-field|` +
	`Content-Disposition: form-data; name="item"||mug|--next-field--|`

var recordings = []struct {
	name, text string
	want       []string
}{
	{"editors.http", `@id =
@api = http://localhost/v1
POST {{api}}
    /stores/{{id}}
    ?n={{$randomInt 5 9}} HTTP/1.1
authorization: Basic ann secret

{"n": {{$randomInt}}, "key": "{{$guid}}"}
// a comment

> {% client.log("done") %}
### The latest definition holds.
@api = http://localhost/v2
curl {{api}}/a
###
< {%
   client.log("first")
%}
PUT {{env}}/form
Content-Type: application/x-www-form-urlencoded

item = red mug &
n=2
&m=3
###
POST /file

< ./order.json
###
POST /file

< ../order.json
###
POST /hasty
{"n": 2}
###
run #login`, []string{
		`3 POST /v1/stores/{{id}}?n=5 [Authorization: Basic YW5uOnNlY3JldA==] {"n": $number, "key": "$value.uuid"}`,
		"14 GET /v2/a []",
		"19 PUT /b/form [urlencoded] item=red%20mug&n=2&m=3",
		"26 POST /file [] {\n\"n\": 2}",
		"30 the directory of the recording has no file ../order.json",
		"34 one of its headers does not have the form Name: value",
		"37 it does not begin with a method and a URL",
	}},
	{"script.sh", `curl -sXPUT -o out -HX-A:1 -b jar ann:secret@localhost:1/a#top --json @-
curl h/a -d @order.json --data-raw @b --data-urlencode c=&{{D}}
curl -sG h/a?b -d c=1
curl --form item="mug" {{API}}/a
curl -F file=@order.json h/a
curl --digest h/a
curl {{API}}a/b
curl https://get.example/install.sh`, []string{
		"1 PUT /a [X-A: 1 json Accept: json Authorization: Basic YW5uOnNlY3JldA==] in\nput",
		`2 POST /a [urlencoded] {"n": 2}&@b&c=%26{{D}}`,
		"3 GET /a?b&c=1 []",
		"4 POST /a " + multipartOfMug,
		"5 it uploads a file",
		"6 init does not know its option --digest",
		"7 its URL begins with {{API}}, which has no value",
		"8 it goes to get.example; if that is your service, write localhost instead",
	}},
	{"session.har", `{"log": {"entries": [
		{"request": {"url": "https://pay.example/a", "headers": [{"name": "origin", "value": "https://www.shop.example"}]}},
		{"request": {"url": "data:,"}},
		{"request": {"method": "POST", "url": "https://eu.shop.example/a", "headers": [{"name": ":path", "value": "/a"}],
			"postData": {"params": [{"name": "item", "value": "a&b"}]}}},
		{"request": {"url": "https://shop.example", "postData": {"mimeType": "multipart/mixed", "text": "; filename=a"}}},
		{"request": {"url": "https://shop.example", "bodySize": 9}}]}}`, []string{
		"2 it goes to pay.example; if that is your service, write localhost instead",
		"4 POST /a [urlencoded] item=a%26b",
		"6 it uploads a file",
		"7 its body was not recorded",
	}},
	{"literal.har", `{"log": {"entries": [
		{"request": {"method": "PUT", "url": "http://h/{id}/$value?q={{q}}", "postData": {"text": "{{$guid}} ${a.b}"},
			"headers": [{"name": "cookie", "value": "a=$number"}, {"name": "cookie", "value": "b=2"}]}},
		{"request": {"method": "PUT", "url": "http://h/a", "postData": {"params": [{"name": "a", "value": "{{b}}"}]}}},
		{"request": {"url": "ws://h/a"}}]}}`, []string{
		"2 PUT /%7Bid%7D/${$}value?q=%7B%7Bq%7D%7D [Cookie: a=${$}number; b=2] {{$guid}} ${$}{a.b}",
		"4 PUT /a [urlencoded] a=%7B%7Bb%7D%7D",
		"5 its URL is not one of HTTP",
	}},
	{"headers.sh", "curl h/a -e http://h/form;auto -A shop -H If-Match:1 -H if-match:2", []string{
		"1 GET /a [Referer: http://h/form User-Agent: shop If-Match: 1, 2]",
	}},
	{"comments.json", `{"item": [
		{"request": {"url": "h/a", "body": {"mode": "raw", "options": {"raw": {"language": "json"}},
			"raw": "[/* \"a\n*/\"http://b/*c*/\\\"//\"]// {{d}}"}}},
		{"request": {"url": "h/a", "header": [{"key": "Content-Type", "value": "application/json"}],
			"body": {"mode": "raw", "raw": "1 // one"}}},
		{"request": {"url": "h/a", "body": {"mode": "raw", "raw": "http://b"}}}]}`, []string{
		`2 GET /a [json] ["http://b/*c*/\"//"]`,
		"4 GET /a [json] 1",
		"6 GET /a [text/plain] http://b",
	}},
	{"postman.json", `{"variable": [{"key": "api", "value": "localhost/v{{n}}"}, {"key": "n", "value": 2}], "item": [
		{"auth": {"type": "bearer", "bearer": [{"key": "token", "value": "{{token}}"}]}, "item": [
			{"request": {"method": "PUT", "url": {"raw": "{{api}}/:a/:b", "variable": [{"key": "a", "value": "7"}]},
				"header": [{"key": "X-Off", "value": "1", "disabled": true}],
				"body": {"mode": "raw", "raw": "[{{n}}]", "options": {"raw": {"language": "json"}}}}}]},
		{"request": "h/a"},
		{"request": {"method": "POST", "url": "h/a",
			"body": {"mode": "formdata", "formdata": [{"key": "item", "value": "mug"}]}}},
		{"request": {"url": "h/a", "auth": {"type": "basic", "basic": {"username": "ann", "password": "secret"}}}},
		{"request": {"url": "h/a", "auth": {"type": "hawk"}}}]}`, []string{
		"3 PUT /v2/7/{{b}} [json Authorization: Bearer {{token}}] [2]",
		"6 GET /a []",
		"7 POST /a " + multipartOfMug,
		"9 GET /a [Authorization: Basic YW5uOnNlY3JldA==]",
		"10 its authorization has the type hawk",
	}},
}

func TestFormats(t *testing.T) {
	for _, c := range recordings {
		for name, text := range map[string]string{c.name: c.text, "notes": strings.ReplaceAll(c.text, "\n", "\r\n")} {
			got, err := read(name, text)
			if diff := cmp.Diff(c.want, got); diff != "" || err != nil {
				t.Errorf("%s as %s: %v\n%s", c.name, name, err, diff)
			}
		}
	}
}

func TestFilesWithoutRequests(t *testing.T) {
	for text, want := range map[string]string{
		"": "no request", "Some notes.": "no request", "{\n\"log\": ]": "line 2", `{"requests": []}`: "in version 2",
	} {
		if got, err := read("notes", text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives %q, %v; want an error with %q", text, got, err, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, c := range recordings {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		lines, _ := read("notes", text)
		for _, line := range lines {
			var number int
			if _, err := fmt.Sscan(line, &number); err != nil || number < 1 || number > strings.Count(text, "\n")+1 {
				t.Errorf("the text has no line for %q", line)
			}
		}
	})
}
