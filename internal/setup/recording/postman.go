package recording

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
)

// This file reads versions 2.0 and 2.1 of Postman's collections. Their scripts are not run.

// A postmanItem is a collection, a folder or a request.
type postmanItem struct {
	Item     []postmanItem
	Request  json.RawMessage
	Auth     *postmanAuth
	Variable postmanPairs
}

type postmanRequest struct {
	Method string
	URL    postmanURL
	Header postmanPairs
	Auth   *postmanAuth
	Body   struct {
		Mode, Raw            string
		URLEncoded, FormData postmanPairs
		GraphQL              struct{ Query, Variables string }
		Options              struct{ Raw struct{ Language string } }
		Disabled             bool
	}
}

type postmanAuth struct {
	Type                  string
	Basic, Bearer, APIKey postmanPairs
}

// A postmanURL is written as a text or as an object.
type postmanURL struct {
	Raw      string
	Variable postmanPairs
}

func (u *postmanURL) UnmarshalJSON(text []byte) error {
	type object postmanURL
	if json.Unmarshal(text, &u.Raw) == nil {
		return nil
	}
	return json.Unmarshal(text, (*object)(u))
}

// postmanPairs are written as a list, or in version 2.0 sometimes as an object. Those that are disabled are left out.
type postmanPairs struct {
	list    []field
	byName  variables
	hasFile bool
}

func (p *postmanPairs) UnmarshalJSON(text []byte) error {
	p.byName = make(variables)
	var object map[string]json.RawMessage
	if json.Unmarshal(text, &object) == nil {
		for name, value := range object {
			p.byName[name] = scalar(value)
		}
		return nil
	}
	var list []struct {
		Key, Type string
		Value     json.RawMessage
		Disabled  bool
	}
	err := json.Unmarshal(text, &list)
	for _, pair := range list {
		if !pair.Disabled && pair.Key != "" {
			p.list = append(p.list, field{pair.Key, scalar(pair.Value)})
			p.byName[pair.Key] = scalar(pair.Value)
			p.hasFile = p.hasFile || pair.Type == "file"
		}
	}
	return err
}

// scalar returns a string of JSON without its quotes, and any other value as it is written.
func scalar(value json.RawMessage) (text string) {
	if json.Unmarshal(value, &text) != nil {
		return string(value)
	}
	return text
}

func (p postmanPairs) expanded(known variables) (all []field) {
	for _, f := range p.list {
		all = append(all, field{known.expand(f.name), known.expand(f.value)})
	}
	return all
}

// requests returns those of a collection.
func (collection *postmanItem) requests(lines *lineFinder) (all []Request) {
	known := collection.Variable.byName
	for _, v := range collection.Variable.list {
		known[v.name] = known.expand(v.value)
	}
	var visit func(item postmanItem, inherited *postmanAuth)
	visit = func(item postmanItem, inherited *postmanAuth) {
		if item.Request != nil {
			r, recorded := Request{Line: lines.find(item.Request)}, new(postmanRequest)
			if json.Unmarshal(item.Request, &recorded.URL.Raw) != nil {
				r.refuse(json.Unmarshal(item.Request, recorded))
			}
			recorded.fill(&r, known)
			cmp.Or(recorded.Auth, inherited).fill(&r, known)
			all = append(all, r)
		}
		for _, child := range item.Item {
			visit(child, cmp.Or(item.Auth, inherited))
		}
	}
	visit(*collection, new(postmanAuth))
	return all
}

var pathVariable = regexp.MustCompile(`/:(\w+)`)

func (p *postmanRequest) fill(r *Request, known variables) {
	r.Method = cmp.Or(p.Method, http.MethodGet)
	r.Target = pathVariable.ReplaceAllString(p.URL.Raw, "/{{$1}}")
	r.Target = known.expand(p.URL.Variable.byName.expand(r.Target))
	if r.Target == "" {
		r.refuse(errNoURL)
	}
	for _, h := range p.Header.expanded(known) {
		r.Header = append(r.Header, h.name+": "+h.value)
	}
	switch body := p.Body; {
	case body.Disabled || body.Mode == "":
	case body.Mode == "raw":
		types := map[string]string{"json": "application/json", "xml": "application/xml", "html": "text/html"}
		r.setDefault("Content-Type", cmp.Or(types[body.Options.Raw.Language], "text/plain"))
		if body.Options.Raw.Language == "json" || strings.Contains(r.header("Content-Type"), "json") {
			body.Raw = withoutComments(body.Raw)
		}
		r.Body = known.expand(body.Raw)
	case body.Mode == "urlencoded":
		r.setForm(body.URLEncoded.expanded(known))
	case body.Mode == "formdata" && !body.FormData.hasFile:
		r.setMultipart(body.FormData.expanded(known))
	case body.Mode == "graphql":
		query, _ := json.Marshal(known.expand(body.GraphQL.Query)) // any string can be encoded
		r.Body = fmt.Sprintf(`{"query":%s,"variables":%s}`, query, cmp.Or(known.expand(body.GraphQL.Variables), "{}"))
	default:
		r.refuse(errUpload)
	}
}

// stringOrComment matches both, so that the slashes in a string begin no comment.
var stringOrComment = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|//[^\r\n]*|(?s:/\*.*?\*/)`)

// withoutComments removes the comments from a text in JSON, as Postman does before it sends a body.
func withoutComments(text string) string {
	return stringOrComment.ReplaceAllStringFunc(text, func(found string) string {
		if found[0] == '"' {
			return found
		}
		return ""
	})
}

func (a *postmanAuth) fill(r *Request, known variables) {
	switch key := a.APIKey.byName; {
	case a.Type == "" || a.Type == "noauth":
	case a.Type == "basic":
		r.setDefault("Authorization", basic(known.expand(a.Basic.byName["username"]+":"+a.Basic.byName["password"])))
	case a.Type == "bearer":
		r.setDefault("Authorization", "Bearer "+known.expand(a.Bearer.byName["token"]))
	case a.Type == "apikey" && key["in"] == "query":
		r.addQuery(key["key"] + "=" + escape(known.expand(key["value"])))
	case a.Type == "apikey":
		r.setDefault(key["key"], known.expand(key["value"]))
	default:
		r.refuse(fmt.Errorf("its authorization has the type %s", a.Type))
	}
}
