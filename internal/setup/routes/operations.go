package routes

// This file makes the query, the headers and the body for one operation of an OpenAPI document.

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// An operation is one method of a path.
type operation struct {
	object
	method, pattern string
	// parameters include the parameters of the path, unless the operation overrides them.
	parameters []object
	mediaType  mediaType
	media      object // has the schema and the examples of the body
}

// operationOf returns the operation for a method of a path item, or nil.
func (d *document) operationOf(item object, method, pattern string) *operation {
	op := &operation{object: d.resolve(item[strings.ToLower(method)]), method: method, pattern: pattern}
	if op.object == nil {
		return nil
	}
	for _, v := range slices.Concat(item.list("parameters"), op.list("parameters")) {
		p := d.resolve(v)
		op.parameters = slices.DeleteFunc(op.parameters, func(earlier object) bool {
			return earlier.text("in") == p.text("in") && earlier.text("name") == p.text("name")
		})
		op.parameters = append(op.parameters, p)
	}
	if content := d.resolve(op.object["requestBody"]).object("content"); content != nil {
		op.mediaType = bestType(slices.Sorted(maps.Keys(content)))
		op.media = content.object(string(op.mediaType))
	} else {
		op.mediaType, op.media = d.bodyInVersion2(op)
	}
	return op
}

// bodyInVersion2 describes a body that is given as parameters in the way of OpenAPI 3.
func (d *document) bodyInVersion2(op *operation) (mediaType, object) {
	consumes := op.list("consumes")
	if consumes == nil {
		consumes = d.list("consumes")
	}
	var formTypes, otherTypes []string
	for _, v := range consumes {
		if name := mediaType(asText(v)); name.is(requests.FormType) || name.is(multipartType) {
			formTypes = append(formTypes, string(name))
		} else {
			otherTypes = append(otherTypes, string(name))
		}
	}
	fields := make(map[string]any)
	var required []any
	for _, p := range op.parameters {
		switch p.text("in") {
		case "body":
			return bestType(otherTypes), p
		case "formData":
			fields[p.text("name")] = map[string]any(p)
			if p["required"] == true {
				required = append(required, p.text("name"))
			}
		}
	}
	if len(fields) == 0 {
		return "", nil
	}
	schema := map[string]any{"properties": fields, "required": required}
	if formTypes == nil {
		return requests.FormType, object{"schema": schema}
	}
	return bestType(formTypes), object{"schema": schema}
}

// routeOf returns the route of an operation with a sample for its body, and false if a test should not use it.
func (d *document) routeOf(op *operation, body any) (Route, bool) {
	query, header := d.parametersOf(op)
	r, ok := newRoute(op.method, op.pattern+query, d.name, op.mediaType.bodiesOf(body), d.prefixes)
	r.Header = header
	if r.Body != "" {
		r.Header = append(r.Header, op.mediaType.header()...)
	}
	return r, ok
}

// sampleBody returns a value that the schema of an operation's body allows, or nil.
func (d *document) sampleBody(op *operation) any {
	d.budget = maxValues
	d.omitsFiles = op.mediaType.is(multipartType)
	return d.sample("", op.media["schema"], 0)
}

var headerName = regexp.MustCompile(`^[\w-]+$`)

// parametersOf returns the query and the headers that an operation requires. An idempotency key is sent even if it is
// optional, so that the test checks it.
func (d *document) parametersOf(op *operation) (query string, header []string) {
	for _, p := range op.parameters {
		name := p.text("name")
		isHeader := p.text("in") == "header" && headerName.MatchString(name)
		switch {
		case isHeader && requests.IdempotencyKey(http.Header{http.CanonicalHeaderKey(name): {"key"}}, "") != "":
			if p["required"] == true || op.method != http.MethodGet {
				header = append(header, name+": "+requests.UUID)
			}
		case p["required"] != true:
		case isHeader && !strings.EqualFold(name, "Authorization"):
			header = append(header, name+": "+oneLine(d.sampleParameter(p)))
		case p.text("in") == "query":
			query += "&" + encodePair(name, d.sampleParameter(p))
		}
	}
	return strings.Replace(query, "&", "?", 1), header
}

func (d *document) sampleParameter(p object) string {
	schema := p["schema"]
	if schema == nil { // in version 2, a parameter is its own schema
		schema = map[string]any(p)
	}
	d.budget = maxValues
	value := d.sample(p.text("name"), schema, 0)
	if examples := d.examplesIn(p); d.prefersExamples && len(examples) > 0 {
		value = examples[0]
	}
	if items, isList := value.([]any); isList && len(items) > 0 {
		value = items[0]
	}
	return asText(value)
}
