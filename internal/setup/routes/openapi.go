package routes

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// An object is one of JSON. Reading a field that is missing, or of another type, gives the zero value.
type object map[string]any

func objectOf(v any) object {
	o, _ := v.(map[string]any)
	return o
}

func (o object) object(key string) object { return objectOf(o[key]) }

func (o object) text(key string) string {
	s, _ := o[key].(string)
	return s
}

func (o object) list(key string) []any {
	l, _ := o[key].([]any)
	return l
}

// A document is one of OpenAPI 2 or 3.
type document struct {
	object
	references
	name     string   // of its first file
	prefixes []string // below which its paths may lie
	budget   int      // of further values in the present sample
	// prefersExamples says that a sample has the examples of its schemas.
	prefersExamples bool
	// omitsFiles says that a sample has no fields for uploads.
	omitsFiles bool
}

// maxValues bounds a sample, since a few schemas that refer to each other can describe millions.
const maxValues = 200

// FromOpenAPI returns the routes of an OpenAPI document, which is given as JSON. It calls load for the files that the
// document refers to, and returns a warning for each reference that it can't follow.
func FromOpenAPI(file string, text []byte, load Loader) (all []Route, warnings []string, _ error) {
	d := &document{name: file, references: references{load: load, files: make(map[string]loadedFile)}}
	first := d.parse(file, text)
	if first.err != nil {
		return nil, nil, first.err
	}
	d.object = objectOf(first.root)
	if d.object["openapi"] == nil && d.object["swagger"] == nil {
		return nil, nil, errors.New("it has neither the field openapi nor swagger")
	}
	for _, server := range d.list("servers") {
		if u, err := url.Parse(objectOf(server).text("url")); err == nil {
			d.prefixes = append(d.prefixes, u.Path)
		}
	}
	d.prefixes = append(d.prefixes, d.text("basePath"), "")
	paths := d.resolve(d.object["paths"])
	for _, pattern := range slices.Sorted(maps.Keys(paths)) {
		item := d.resolve(paths[pattern])
		for _, method := range methods {
			op := d.operationOf(item, method, pattern)
			if op == nil {
				continue
			}
			if r, ok := d.routeOf(op, d.sampleBody(op)); ok {
				all = append(all, r)
				all = append(all, d.examplesOf(r, op)...)
			}
		}
	}
	return sorted(all), d.warnings, nil
}

// isFile reports whether a schema describes the contents of a file.
func isFile(schema object) bool {
	return schema.text("type") == "file" || schema.text("format") == "binary" || schema["contentMediaType"] != nil
}

// sample returns a value that a schema allows, or nil. Name is that of its field.
func (d *document) sample(name string, v any, depth int) any {
	schema := d.resolve(v)
	if d.budget--; schema == nil || depth > deepest || d.budget < 0 {
		return nil
	}
	if d.omitsFiles && isFile(schema) {
		return nil
	}
	if constant, ok := schema["const"]; ok {
		return constant
	}
	example := exampleOf(schema)
	if d.prefersExamples && example != nil {
		return example
	}
	if choices := schema.list("enum"); len(choices) > 0 {
		return choices[0]
	}
	choices := slices.Concat(schema.list("oneOf"), schema.list("anyOf"))
	for i, choice := range choices { // an empty object is the last resort
		v := d.sample(name, choice, depth+1)
		if o, isObject := v.(map[string]any); !isObject || len(o) > 0 || i == len(choices)-1 {
			return v
		}
	}
	kind := schema.text("type")
	for _, listed := range slices.Backward(schema.list("type")) {
		if listed != "null" {
			kind = fmt.Sprint(listed)
		}
	}
	switch kind {
	case "string":
		// An example would be the same in each request, so it is used only where a text has a form of its own.
		text := sampleText(schema.text("format") + " " + name)
		if example != nil && text == "$value" && schema["pattern"] != nil {
			return example
		} else if strings.HasSuffix(schema.text("format"), "int64") {
			return "1"
		}
		return text
	case "integer", "number":
		for _, v := range []any{example, schema["default"], schema["minimum"]} {
			if n, ok := v.(float64); ok && n != 0 {
				return n
			}
		}
		return 1
	case "boolean":
		return schema["default"] == true
	case "array":
		if item := d.sample(name, schema["items"], depth+1); item != nil {
			return []any{item}
		}
		return []any{}
	}
	return d.sampleObject(name, schema, depth)
}

// sampleObject returns an object with the properties of a schema. If that requires none, all count as required.
func (d *document) sampleObject(name string, schema object, depth int) any {
	sample, properties, required := make(map[string]any), schema.object("properties"), schema.list("required")
	for _, part := range schema.list("allOf") {
		v := d.sample(name, part, depth+1)
		if v != nil && objectOf(v) == nil {
			return v
		}
		maps.Copy(sample, objectOf(v))
	}
	for _, wanted := range []bool{true, false} { // the optional ones get what is left of the budget
		for _, key := range slices.Sorted(maps.Keys(properties)) {
			isRequired := len(required) == 0 || slices.ContainsFunc(required, func(r any) bool { return r == key })
			if isRequired != wanted || d.resolve(properties[key])["readOnly"] == true || !isRequired && depth > 1 {
				continue
			}
			if v := d.sample(key, properties[key], depth+1); v != nil && isRequired {
				sample[key] = v
			} else if v != nil {
				sample[key] = optional{v}
			}
		}
	}
	return sample
}
