package recording

import (
	"fmt"
	"io/fs"
	"mime/multipart"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A field is one of a form.
type field struct{ name, value string }

// setForm gives a request the body of an ordinary HTML form.
func (r *Request) setForm(fields []field) {
	encode := escape
	if r.IsLiteral {
		encode = url.QueryEscape
	}
	var parts []string
	for _, f := range fields {
		parts = append(parts, encode(f.name)+"="+encode(f.value))
	}
	r.Body = strings.Join(parts, "&")
	r.setDefault("Content-Type", requests.FormType)
}

// escape encodes a text for a form, apart from its variables.
func escape(text string) string {
	var b strings.Builder
	done := 0
	for _, at := range Variable.FindAllStringIndex(text, -1) {
		b.WriteString(url.QueryEscape(text[done:at[0]]) + text[at[0]:at[1]])
		done = at[1]
	}
	return b.String() + url.QueryEscape(text[done:])
}

// setMultipart gives a request a body of the type multipart/form-data.
func (r *Request) setMultipart(fields []field) {
	var body strings.Builder
	w := multipart.NewWriter(&body)
	r.refuse(w.SetBoundary("next-field"))
	for _, f := range fields {
		r.refuse(w.WriteField(f.name, f.value))
	}
	r.refuse(w.Close())
	isType := func(line string) bool { return strings.HasPrefix(strings.ToLower(line), "content-type:") }
	r.Header = append(slices.DeleteFunc(r.Header, isType), "Content-Type: "+w.FormDataContentType())
	r.Body = body.String()
}

// beside returns the text of a file that a recording names. It has to be in or below the recording's directory,
// since it ends up in a test that others will read.
func (f File) beside(name string) (string, error) {
	name = path.Clean(strings.ReplaceAll(name, `\`, "/"))
	switch info, err := fs.Stat(f.Dir, name); {
	case err != nil || !info.Mode().IsRegular():
		return "", fmt.Errorf("the directory of the recording has no file %s", name)
	case info.Size() > largestBody:
		return "", errTooLarge
	}
	text, err := fs.ReadFile(f.Dir, name)
	if err == nil {
		text, err = outside.Text(text)
	}
	return string(text), err
}
