package graphql

import (
	"encoding/json"
	"errors"
)

// IntrospectionRequest is the body by which a server is asked for what a [Schema] has.
const IntrospectionRequest = `{"query":"{__schema{mutationType{name} types{kind name enumValues{name} ` +
	`inputFields{name type{...T}} fields{name type{...T} args{name type{...T}}}}}} ` +
	`fragment T on __Type{kind name ofType{kind name ofType{kind name ofType{kind name ` +
	`ofType{kind name ofType{kind name}}}}}}"}`

type introspectedType struct {
	Kind, Name          string
	OfType              *introspectedType
	Fields, InputFields []introspectedField
	EnumValues          []struct{ Name string }
}

type introspectedField struct {
	Name string
	Type *introspectedType
	Args []introspectedField
}

// ParseIntrospection reads the response to [IntrospectionRequest].
func ParseIntrospection(body []byte) (*Schema, error) {
	var response struct {
		Data struct {
			Schema *struct {
				MutationType struct{ Name string }
				Types        []introspectedType
			} `json:"__schema"`
		}
	}
	if err := json.Unmarshal(body, &response); err != nil {
		return nil, err
	}
	described := response.Data.Schema
	if described == nil {
		return nil, errors.New("the response has no schema")
	}
	s := &Schema{mutationType: described.MutationType.Name}
	for _, t := range described.Types {
		if t.Kind == "SCALAR" {
			continue
		}
		own := Type{Fields: fieldsOf(append(t.Fields, t.InputFields...))}
		for _, value := range t.EnumValues {
			own.Values = append(own.Values, value.Name)
		}
		s.extend(t.Name, own)
	}
	return s, nil
}

func fieldsOf(described []introspectedField) (all []Field) {
	for _, f := range described {
		all = append(all, Field{Name: f.Name, Type: f.Type.reference(), Arguments: fieldsOf(f.Args)})
	}
	return all
}

func (t *introspectedType) reference() Reference {
	switch {
	case t == nil:
		return ""
	case t.Kind == "NON_NULL":
		return t.OfType.reference() + "!"
	case t.Kind == "LIST":
		return "[" + t.OfType.reference() + "]"
	}
	return Reference(t.Name)
}
