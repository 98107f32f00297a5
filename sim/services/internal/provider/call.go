package provider

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/serial/state"
)

const maxBodyBytes = 256 << 20

// A Call is a request that has been read.
type Call struct {
	request     *http.Request
	body        []byte
	isEncrypted bool
	// table names its route, as in "POST pay.example/v1/charges/*/refunds".
	table string
	// fields has its query and its body, and any part of its path that is data.
	fields state.Row
	// ids has the fields of its response that are fresh ids.
	ids state.Row
	// operation is the name of the remote procedure, or "".
	operation string
	key       string // for idempotency
	update    updateKind
	login     http.Handler

	onlyReads bool
	// assumed says that only a convention tells that it reads.
	assumed bool
	// original is an earlier call with the same key and the same fields, or nil.
	original *Call
	// keyIsMessageID says that a later call with its key is a repeat, whatever its fields.
	keyIsMessageID bool
	// reusesKey says that an earlier call had its key, but other fields.
	reusesKey bool
	refused   bool
	number    int // of its fresh ids
}

// takeBody reads the body of a request, and leaves a copy for the handler.
func takeBody(r *http.Request) ([]byte, error) {
	body, err := outside.ReadAll(r.Body, maxBodyBytes)
	r.Body = io.NopCloser(bytes.NewReader(body))
	return body, err
}

func (a *API) newCall(r *http.Request, body []byte) *Call {
	c := &Call{request: r.Clone(context.Background()), body: body, isEncrypted: isEncrypted(r)}
	route := generalPath(r.URL.Path)
	c.table = r.Method + " " + a.Host + route
	if route != r.URL.Path {
		c.fields = c.fields.With("(path)", r.URL.Path)
	}
	if target := r.Header.Get("X-Amz-Target"); target != "" {
		c.fields = c.fields.With("(operation)", target)
	}
	c.fields = withBody(withValues(c.fields, r.URL.Query()), r.Header, body)
	c.operation = c.findOperation()
	c.key, c.keyIsMessageID = a.keyOf(c)
	c.update = a.updateKindOf(c)
	c.onlyReads, c.assumed = a.isRead(c)
	if a.Login != nil && a.explicitSample(c) == nil {
		c.login = a.Login(c)
	}
	if c.login != nil {
		c.onlyReads, c.assumed = true, false
	}
	return c
}

// Field returns a parameter of the call's query, or a field of its body, such as "order.id". It returns "" if there is
// none.
func (c *Call) Field(name string) string {
	value, _ := c.fields.Value(name)
	return value
}

func (c *Call) hasEffect() bool { return !c.onlyReads && !c.refused && c.original == nil }

// generalPath puts a star in the place of each part of a path that looks like data.
func generalPath(path string) string {
	parts := strings.Split(path, "/")
	for i, part := range parts {
		isVersion := strings.TrimRight(part, "0123456789.") == "v"
		if strings.ContainsAny(part, "0123456789") && !isVersion {
			parts[i] = "*"
		}
	}
	return strings.Join(parts, "/")
}

// withBody adds the fields of a body to a row. They are the same however a form is encoded.
func withBody(row state.Row, header http.Header, body []byte) state.Row {
	if header.Get("Content-Encoding") == "gzip" {
		body = unpacked(body)
	}
	mediaType, parameters, _ := mime.ParseMediaType(header.Get("Content-Type"))
	switch {
	case len(body) == 0:
		return row
	case mediaType == requests.FormType:
		if form, err := url.ParseQuery(string(body)); err == nil {
			return withValues(row, form)
		}
	case strings.HasPrefix(mediaType, "multipart/"):
		if form, err := partsOf(body, parameters["boundary"]); err == nil {
			return withValues(row, form)
		}
	}
	return row.With("", string(body))
}

// unpacked returns the content of a gzip stream, or the stream itself if it is damaged.
func unpacked(body []byte) []byte {
	stream, err := gzip.NewReader(bytes.NewReader(body))
	if err != nil {
		return body
	}
	content, err := outside.ReadAll(stream, maxBodyBytes)
	if err != nil {
		return body
	}
	return content
}

func partsOf(body []byte, boundary string) (url.Values, error) {
	form := make(url.Values)
	for parts := multipart.NewReader(bytes.NewReader(body), boundary); ; {
		part, err := parts.NextPart()
		if err == io.EOF {
			return form, nil
		} else if err != nil {
			return nil, err
		}
		content, err := outside.ReadAll(part, maxBodyBytes)
		if err != nil {
			return nil, err
		}
		form.Add(cmp.Or(part.FormName(), "(part)"), string(content))
	}
}

func withValues(row state.Row, values url.Values) state.Row {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		for _, value := range values[name] {
			row = row.With(name, value)
		}
	}
	return row
}
