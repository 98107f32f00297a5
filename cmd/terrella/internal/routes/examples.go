package routes

// This file takes the examples of an OpenAPI document. They often have values that only the team knows, such as the
// name of a product which its database begins with.

import (
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/requests/explore"
)

// examplesOf returns a guessed route once more for each body that its operation gives as an example.
func (d *document) examplesOf(guessed Route, operation object, parameters []any) (all []Route) {
	const most = 3
	var samples []any
	content := d.resolve(operation["requestBody"]).object("content")
	for _, mediaType := range slices.Sorted(maps.Keys(content)) {
		if media := content.object(mediaType); strings.Contains(mediaType, "json") {
			samples = append(samples, media["example"])
			for _, name := range slices.Sorted(maps.Keys(media.object("examples"))) {
				samples = append(samples, d.resolve(media.object("examples")[name])["value"])
			}
		}
	}
	d.prefersExamples = true
	_, _, ofFields := d.inputOf(operation, parameters)
	d.prefersExamples = false
	for _, sample := range append(samples, ofFields) {
		bodies := bodiesOf(sample)
		if sample == nil || bodies[0] == guessed.Body || len(all) == most {
			continue
		}
		r := guessed
		r.Source, r.Body, r.Fuller = explore.Example, withNewAccount(bodies[0]), nil
		if literal := r; bodies[0] != r.Body {
			literal.Body = bodies[0]
			literal.Secrets = secretsIn(literal)
			r.Fallbacks = []Route{literal}
		}
		all = append(all, r)
	}
	return all
}
