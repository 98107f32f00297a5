package routes

import (
	"io/fs"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

const splitDocument = `{"openapi": "3.1.0", "x-loop": {"$ref": "#/x-loop"}, "x-list": [{"const": "first"}], "paths": {
	"/a": {"$ref": "paths/a%20b.json"}, "/gone": {"$ref": "gone.json"}, "/loop": {"$ref": "#/x-loop"},
	"/remote": {"$ref": "https://shop.example/a.json"}, "/typo": {"$ref": "types.json#/note"}}}`

var otherFiles = map[string]string{
	"paths/a b.json": `{"post": {"requestBody": {"content": {"application/json": {
		"schema": {"$ref": "../types.json#/Note"}}}}}}`,
	"types.json": `{"Text": {"type": "string"}, "Note": {"properties": {"title": {"$ref": "#/Text"},
		"kind": {"$ref": "#/Text", "const": "memo"}, "rank": {"$ref": "api.json#/x-list/0"}}}}`,
}

func loadOtherFile(name string) ([]byte, error) {
	if text, ok := otherFiles[filepath.ToSlash(name)]; ok {
		return []byte(text), nil
	}
	return nil, fs.ErrNotExist
}

func fromDocument(text []byte) ([]Route, error) {
	all, _, err := FromOpenAPI("api.json", text, loadOtherFile)
	return all, err
}

func TestReferencesOfOpenAPI(t *testing.T) {
	all, warnings, err := FromOpenAPI("api.json", []byte(splitDocument), loadOtherFile)
	want := []string{
		`POST /a {"kind":"memo","rank":"first","title":"$value"}`,
		`the reference "gone.json" in api.json can't be followed: file does not exist`,
		`the reference "#/x-loop" in api.json can't be followed: it is part of a cycle`,
		`the reference "https://shop.example/a.json" in api.json can't be followed: ` +
			"init reads only files with a relative path",
		`the reference "types.json#/note" in api.json can't be followed: the file has no such place`,
	}
	if diff := cmp.Diff(want, append(lines(all), warnings...)); diff != "" || err != nil {
		t.Error(diff, err)
	}
}

func documentWith(operation string) string {
	return `{"openapi": "3.1.0", "paths": {"/a": {"post": {` + operation + `}}}}`
}

func withBody(mediaType, properties string) string {
	return `"requestBody": {"content": {"` + mediaType + `": {"schema": {"properties": {` + properties + `}}}}}`
}

const multipartOfTitle = "POST /a|Content-Type: multipart/form-data; boundary=next-field||" +
	`--next-field|Content-Disposition: form-data; name="title"||$value|--next-field--`

var operations = []struct {
	operation string
	want      []string
}{
	{withBody(requests.FormType, `"email": {"type": "string"}, "tags": {"type": "array", "items": {"const": "a&b"}}`),
		[]string{"POST /a|Content-Type: " + requests.FormType + "||email=$value@example.com&tags=a%26b"}},
	{withBody("multipart/form-data", `"title": {"type": "string"}, "logo": {"type": "string", "format": "binary"}`),
		[]string{multipartOfTitle}},
	{withBody("application/merge-patch+json", `"on": {"type": "boolean", "const": true}`),
		[]string{`POST /a|Content-Type: application/merge-patch+json||{"on":true}`}},
	{withBody("application/json", `"currency": {"type": ["null", "string"], "examples": ["EUR"]}`),
		[]string{`POST /a {"currency":"USD"}`, `POST /a {"currency":"EUR"}`}},
	{`"parameters": [{"name": "title", "in": "formData", "type": "string"}]`,
		[]string{"POST /a|Content-Type: " + requests.FormType + "||title=$value"}},
	{`"consumes": ["multipart/form-data"], "parameters": [{"name": "title", "in": "formData", "type": "string"},
		{"name": "logo", "in": "formData", "type": "file"}]`, []string{multipartOfTitle}},
	{`"parameters": [{"name": "idempotency-key", "in": "header"}, {"name": "X-Trace", "in": "header"}]`,
		[]string{"POST /a|idempotency-key: $value.uuid"}},
	{`"parameters": [{"name": "shop", "in": "query", "required": true, "schema": {"type": "string"}, "example": "eu"}]`,
		[]string{"POST /a?shop=$value", "POST /a?shop=eu"}},
}

func TestOperationsOfOpenAPI(t *testing.T) {
	onOneLine := strings.NewReplacer("\r\n", "|", "\n", "|")
	for _, c := range operations {
		all, err := fromDocument([]byte(documentWith(c.operation)))
		var got []string
		for _, r := range all {
			sent := requests.Request{Method: r.Method, Target: r.Paths[0], Header: r.Header, Body: r.Body}
			got = append(got, onOneLine.Replace(sent.String()))
		}
		if diff := cmp.Diff(c.want, got); diff != "" || err != nil {
			t.Errorf("%s: %v\n%s", c.operation, err, diff)
		}
	}
}

func TestBrokenDocumentNamesItsLine(t *testing.T) {
	_, _, err := FromOpenAPI("api.json", []byte("{\n\"openapi\": \"3.1.0\",\n\"paths\": {},}\n"), nil)
	if err == nil || !strings.HasPrefix(err.Error(), "line 3: ") {
		t.Errorf("got %v; want an error in line 3", err)
	}
}
