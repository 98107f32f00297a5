package routes

// This file takes the examples of an OpenAPI document. They often have values that only the team knows, such as the
// name of a product which its database begins with.

import (
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/setup/explore"
)

// examplesOf returns a guessed route once more for each body that its operation gives as an example. These routes also
// have the examples of their parameters.
func (d *document) examplesOf(guessed Route, op *operation) (all []Route) {
	const most = 3
	d.prefersExamples = true
	defer func() { d.prefersExamples = false }()
	for _, sample := range append(d.examplesIn(op.media), d.sampleBody(op)) {
		literal, _ := d.routeOf(op, sample)
		hasGuessedParameters := literal.Paths[0] == guessed.Paths[0] && slices.Equal(literal.Header, guessed.Header)
		if hasGuessedParameters && literal.Body == guessed.Body || len(all) == most {
			continue
		}
		literal.Source = explore.Example
		literal.Fuller = nil
		r := literal
		r.Body = withNewAccount(literal.Body)
		if literal.Body != r.Body {
			literal.Secrets = secretsIn(literal)
			r.Fallbacks = []Route{literal}
		}
		all = append(all, r)
	}
	return all
}

// examplesIn returns the examples of a media type or of a parameter.
func (d *document) examplesIn(o object) []any {
	all := []any{o["example"]}
	named := o.object("examples")
	for _, name := range slices.Sorted(maps.Keys(named)) {
		all = append(all, d.resolve(named[name])["value"])
	}
	return slices.DeleteFunc(all, func(example any) bool { return example == nil })
}

// exampleOf returns the first example of a schema, or nil.
func exampleOf(schema object) any {
	if list := schema.list("examples"); len(list) > 0 {
		return list[0]
	}
	return schema["example"]
}
