package graphql

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
)

// An Operation is what a request asks a server to do. The zero value stands for a request of another protocol.
type Operation struct {
	// Kind is "query", "mutation" or "subscription".
	Kind string
	// Name has its outermost fields, which the schema names, as in "addNote, addTag". If it has only fragments, it is
	// the name that the client has given the operation.
	Name string
}

// Mutation returns the name of the operation if it is a mutation, and otherwise "".
func (o Operation) Mutation() string {
	if o.Kind != "mutation" {
		return ""
	}
	return o.Name
}

// OperationOf reads the body of a request, which is an object of JSON or a bare mutation.
func OperationOf(body string) Operation {
	if strings.HasPrefix(body, "mutation") {
		return operationIn(body, "")
	}
	var request struct{ Query, OperationName string }
	if !strings.Contains(body, `"query"`) || json.Unmarshal([]byte(body), &request) != nil {
		return Operation{}
	}
	return operationIn(request.Query, request.OperationName)
}

// operationIn returns the operation of a document that has the wanted name, or the first if that is "".
func operationIn(document, wanted string) Operation {
	for s := newScanner(document); s.token != ""; {
		kind, name := "query", ""
		if s.token != "{" {
			kind = s.next()
		}
		if !slices.Contains([]string{"query", "mutation", "subscription", "fragment"}, kind) {
			break // it is some other query, such as the words of a search
		}
		if isName(s.token) {
			name = s.next()
		}
		s.skipGroup("(")
		s.skipTypeCondition()
		s.skipDirectives()
		if !s.accept("{") {
			break
		}
		fields := s.selections()
		if kind != "fragment" && (wanted == "" || wanted == name) {
			return Operation{Kind: kind, Name: cmp.Or(strings.Join(fields, ", "), name)}
		}
	}
	return Operation{}
}

func (s *scanner) skipTypeCondition() {
	if s.accept("on") {
		s.next()
	}
}

// selections returns the outermost fields up to the closing brace, each once and without its alias.
func (s *scanner) selections() (fields []string) {
	for s.until("}") {
		switch field := s.next(); {
		case field == "." && s.token == "on":
			s.skipTypeCondition()
		case field == "." && isName(s.token): // the name of a fragment
			s.next()
		case s.accept(":"): // it was an alias
		case isName(field) && field != "__typename" && !slices.Contains(fields, field):
			fields = append(fields, field)
		}
		s.skipGroup("(")
		s.skipDirectives()
		s.skipGroup("{")
	}
	return fields
}

// IsRefusal reports whether the body of a response has errors and no result. Servers send that with the status 200.
func IsRefusal(body []byte) bool {
	var response struct {
		Data   map[string]any
		Errors []any
	}
	if json.Unmarshal(body, &response) != nil || len(response.Errors) == 0 {
		return false
	}
	for _, result := range response.Data {
		if result != nil {
			return false
		}
	}
	return true
}

// RouteName returns a name such as "POST /graphql (addNote)". Without a mutation, it returns the route.
func RouteName(route, mutation string) string {
	if mutation == "" {
		return route
	}
	return route + " (" + mutation + ")"
}
