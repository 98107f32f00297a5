package routes

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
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
	budget int // of further values in the present sample
	// prefersExamples says that a sample has those of its schemas.
	prefersExamples bool
}

// mostValues bounds a sample, since a few schemas that refer to each other can describe millions.
const mostValues = 200

// FromOpenAPI returns the routes of an OpenAPI document, which is given as JSON. References to other files are not followed.
func FromOpenAPI(file string, text []byte) ([]Route, error) {
	d := new(document)
	if err := json.Unmarshal(text, &d.object); err != nil {
		return nil, err
	}
	if d.object["openapi"] == nil && d.object["swagger"] == nil {
		return nil, errors.New("it has neither the field openapi nor swagger")
	}
	prefixes := []string{d.text("basePath")}
	for _, server := range d.list("servers") {
		if u, err := url.Parse(objectOf(server).text("url")); err == nil {
			prefixes = slices.Insert(prefixes, len(prefixes)-1, u.Path)
		}
	}
	var all []Route
	paths := d.object.object("paths")
	for _, pattern := range slices.Sorted(maps.Keys(paths)) {
		item := d.resolve(paths[pattern])
		for _, method := range methods {
			if operation := item.object(strings.ToLower(method)); operation != nil {
				parameters := slices.Concat(item.list("parameters"), operation.list("parameters"))
				query, header, body := d.inputOf(operation, parameters)
				if r, ok := newRoute(method, pattern+query, file, bodiesOf(body), append(prefixes, "")); ok {
					r.Header = header
					all = append(append(all, r), d.examplesOf(r, operation, parameters)...)
				}
			}
		}
	}
	return sorted(all), nil
}

// inputOf returns the query and the headers that an operation requires, and its body.
func (d *document) inputOf(operation object, parameters []any) (query string, header []string, body any) {
	d.budget = mostValues
	for _, p := range parameters {
		p := d.resolve(p)
		schema := any(map[string]any(p)) // in version 2, a parameter is its own schema
		if p["schema"] != nil {
			schema = p["schema"]
		}
		switch name := p.text("name"); {
		case p.text("in") == "header" && p["required"] == true && headerName.MatchString(name):
			if value := fmt.Sprint(d.sample(name, schema, 0)); !strings.EqualFold(name, "Authorization") {
				header = append(header, name+": "+strings.Join(strings.Fields(value), " "))
			}
		case p.text("in") == "body":
			body = d.sample("", p["schema"], 0)
		case p.text("in") == "query" && p["required"] == true:
			value := url.QueryEscape(fmt.Sprint(d.sample(name, schema, 0)))
			query += "&" + url.QueryEscape(name) + "=" + strings.ReplaceAll(value, "%24", "$")
		}
	}
	content := d.resolve(operation["requestBody"]).object("content")
	for _, mediaType := range slices.Sorted(maps.Keys(content)) {
		if strings.Contains(mediaType, "json") || mediaType == "*/*" {
			body = d.sample("", content.object(mediaType)["schema"], 0)
		}
	}
	return strings.Replace(query, "&", "?", 1), header, body
}

// resolve follows the references of an object within the document.
func (d *document) resolve(v any) object {
	o := objectOf(v)
	for range deepest {
		pointer, ok := strings.CutPrefix(o.text("$ref"), "#/")
		if !ok {
			break
		}
		o = d.object
		for key := range strings.SplitSeq(pointer, "/") {
			o = o.object(strings.NewReplacer("~1", "/", "~0", "~").Replace(key))
		}
	}
	return o
}

// sample returns a value that a schema allows, or nil. Name is that of its field.
func (d *document) sample(name string, v any, depth int) any {
	schema := d.resolve(v)
	if d.budget--; schema == nil || depth > deepest || d.budget < 0 {
		return nil
	}
	if d.prefersExamples && schema["example"] != nil {
		return schema["example"]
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
	if kinds := schema.list("type"); len(kinds) > 0 {
		kind = fmt.Sprint(kinds[0])
	}
	switch kind {
	case "string":
		// An example would be the same in each request, so it is used only where a text has a form of its own.
		text := sampleText(schema.text("format") + " " + name)
		if example := schema.text("example"); example != "" && text == "$value" && schema["pattern"] != nil {
			return example
		} else if strings.HasSuffix(schema.text("format"), "int64") {
			return "1"
		}
		return text
	case "integer", "number":
		for _, key := range []string{"example", "default", "minimum"} {
			if n, ok := schema[key].(float64); ok && n != 0 {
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

var headerName = regexp.MustCompile(`^[\w-]+$`)
