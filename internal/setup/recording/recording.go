// Package recording reads HTTP requests as other tools write them down: HAR files, .http files, collections of
// Postman, and curl commands. A request is either read as its tool would send it, or left out with a reason.
package recording

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A Request is one of a recording. Its target is a path. A variable without a value remains as {{name}}, and a random
// value has become a placeholder of package requests.
type Request struct {
	requests.Request
	Line int
	// Problem says why it must not be sent, and is nil for most.
	Problem error
	// IsLiteral says that its format has no variables, so text such as {{name}} or /:id is sent as it is.
	IsLiteral bool
	// Authority is the host and the port of its URL, or "".
	Authority string

	host string
}

// A File is a recording, with what it takes to read that.
type File struct {
	Name string
	Text []byte
	// Dir is its directory, in which it may name further files.
	Dir fs.FS
	// FindCurl returns the curl commands of a text. That takes a shell's parser, which the main module lacks.
	FindCurl func(text string) ([]Command, error)
}

// Read returns the requests of a recording, in their order.
func (f File) Read() (all []Request, err error) {
	text := strings.ReplaceAll(string(f.Text), "\r\n", "\n")
	switch ext := strings.ToLower(filepath.Ext(f.Name)); {
	case ext == ".http" || ext == ".rest" || beginsLikeHTTPFile(text):
		all, err = f.readHTTPFile(text)
	case bytes.HasPrefix(bytes.TrimSpace(f.Text), []byte("{")):
		all, err = readJSON(f.Text)
	default:
		all, err = f.readCurl(text)
		if all == nil && err == nil && slices.ContainsFunc(strings.Split(text, "\n"), requestLine.MatchString) {
			all, err = f.readHTTPFile(text)
		}
	}
	if all == nil && err == nil {
		err = errors.New("it has no request; want a HAR file, an .http file, a collection of Postman, or curl commands")
	}
	for i := range all {
		all[i].finish()
	}
	excludeOtherHosts(all)
	return all, err
}

// FromTest returns a request that is written as in a test.
func FromTest(written requests.Request) Request {
	r := Request{Request: written, Line: 1}
	if strings.HasPrefix(r.Target, "${") { // it is a link, and no host
		r.Target = "/" + r.Target
	}
	r.finish()
	return r
}

// largestBody is what a line of a test can reasonably hold, in bytes.
const largestBody = 32 << 10

var (
	errTooLarge = fmt.Errorf("its body has more than %d KiB", largestBody>>10)
	errUpload   = errors.New("it uploads a file")
	headerLine  = regexp.MustCompile(`^[\w-]+:[^\r\n]*$`)
)

// finish does what all formats have in common.
func (r *Request) finish() {
	switch {
	case strings.HasPrefix(r.header("Content-Type"), "multipart/") && strings.Contains(r.Body, "; filename"):
		r.refuse(errUpload)
	case len(r.Body) > largestBody:
		r.refuse(errTooLarge)
	case !utf8.ValidString(r.Body) || strings.ContainsRune(r.Body, 0):
		r.refuse(errors.New("its body is not text"))
	}
	asInTest := withPlaceholders
	if r.IsLiteral {
		asInTest = requests.Literal
	}
	r.Target, r.Body = asInTest(r.Target), asInTest(r.Body)
	r.splitURL()
	for i, line := range r.Header {
		if !headerLine.MatchString(line) {
			r.refuse(errors.New("one of its headers does not have the form Name: value"))
		}
		name, value, _ := strings.Cut(line, ":")
		r.Header[i] = http.CanonicalHeaderKey(name) + ": " + asInTest(strings.TrimSpace(value))
	}
	r.Header = joinRepeated(r.Header)
}

// joinRepeated returns one line for each name of a header, since a test would send only the last of several.
func joinRepeated(header []string) (joined []string) {
	indexOf := make(map[string]int)
	for _, line := range header {
		name, value, _ := strings.Cut(line, ": ")
		i, isRepeated := indexOf[name]
		switch {
		case !isRepeated:
			indexOf[name] = len(joined)
			joined = append(joined, line)
		case joined[i] == line:
		case name == "Content-Type" || name == "Authorization" || name == "Host": // these can't be lists
			joined[i] = line
		case name == "Cookie":
			joined[i] += "; " + value
		default:
			joined[i] += ", " + value
		}
	}
	return joined
}

// refuse keeps the first error that is not nil.
func (r *Request) refuse(err error) { r.Problem = cmp.Or(r.Problem, err) }

// header returns the value of the last one with a name, or "".
func (r *Request) header(name string) string {
	for _, line := range slices.Backward(r.Header) {
		if own, value, _ := strings.Cut(line, ":"); strings.EqualFold(own, name) {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// setDefault adds a header unless the request has it.
func (r *Request) setDefault(name, value string) {
	if r.header(name) == "" {
		r.Header = append(r.Header, name+": "+value)
	}
}

// basic returns the value of Authorization for "name:password". A variable without a value stays visible, and so does
// a placeholder, whose account the test's client encodes.
func basic(account string) string {
	if Variable.MatchString(account) || requests.Varies(account) || requests.Needs(account) != nil {
		return "Basic " + account
	}
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(account))
}
