package firsttest

// This file finds the mutations of GraphQL. Their schema is in files, or else only the running server can tell it.

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/terrella-go/terrella/internal/base/graphql"
	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/setup/routes"
)

var isGraphQL = regexp.MustCompile(`(?i)\.(graphqls?|gql)$`)

// schemaFiles has the definitions of all such files of a repository, since one may extend the types of another.
type schemaFiles struct {
	graphql.Schema
	isPresent bool
	// mutationsIn is the first file that has any mutations.
	mutationsIn string
}

func (s *schemaFiles) add(file string) {
	s.isPresent = true
	s.AddDefinitions(string(textOf(file)))
	if s.mutationsIn == "" && s.Mutations() != nil {
		s.mutationsIn = file
	}
}

// mentionsGraphQL reports whether some Go files may import a library for it.
func mentionsGraphQL(code map[string][]byte) bool {
	for _, text := range code {
		if bytes.Contains(text, []byte("graphql")) || bytes.Contains(text, []byte("gqlgen")) {
			return true
		}
	}
	return false
}

// newMutations returns the routes for the mutations that servers have told of, and that have not been guessed yet.
func newMutations(schemas []explore.Schema, tried []routes.Route) (more []routes.Route) {
	guessed := make(map[string][]string) // the paths of each mutation
	for _, r := range tried {
		if r.Source == explore.Guessed {
			guessed[explore.Mutation(r.Body)] = r.Paths
		}
	}
	for _, s := range schemas {
		schema, err := graphql.ParseIntrospection([]byte(s.Response))
		if err != nil {
			continue
		}
		for _, r := range routes.FromGraphQL(schema, "the schema at "+s.Path, []string{s.Path}) {
			if !slices.Contains(guessed[explore.Mutation(r.Body)], s.Path) {
				more = append(more, r)
			}
		}
	}
	return more
}
