package explore

// GraphQL has one path for all requests. This file tells its mutations apart, and asks servers for their schemas.

import (
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/graphql"
	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A Schema is what a server has responded to [graphql.IntrospectionRequest].
type Schema struct{ Path, Response string }

// Mutation returns the name of the mutation in a body, or "".
func Mutation(body string) string {
	if !strings.Contains(body, "mutation") { // this is called for each pair of routes
		return ""
	}
	return requests.OperationOf(body).Mutation()
}

// introspect returns the schema of each server that tells it. The user's requests show further paths, and the headers
// that these need.
func (e *explorer) introspect() (all []Schema) {
	var places []requests.Request
	for _, l := range e.leads {
		if l.Source >= Recorded && l.best.Status != 0 && requests.OperationOf(l.best.Body).Kind != "" {
			places = append(places, l.best.Request)
		}
	}
	for _, path := range e.GraphQLPaths {
		places = append(places, requests.Request{Target: path})
	}
	for _, server := range e.Servers {
		for _, place := range places {
			r := Request{Request: place, Server: server}
			r.Name = ""
			r.Method = http.MethodPost
			r.Body = graphql.IntrospectionRequest
			e.send(&r, e.newValue())
			if _, err := graphql.ParseIntrospection([]byte(r.text)); err == nil {
				all = append(all, Schema{Path: r.Target, Response: r.text})
				break
			}
		}
	}
	return all
}

var (
	wordInName = regexp.MustCompile(`[A-Z]?[a-z0-9]+|[A-Z]+`)
	usualVerbs = strings.Fields("add create insert new make register save upsert update or one")
	// ownID matches a variable that has the id of the resource which the mutation is named after.
	ownID = regexp.MustCompile(`"id":("?)1("?[,}])`)
)

// resourceOf returns "note" for addNote, noteCreate and createOrUpdateNote.
func resourceOf(mutation string) (resource string) {
	for _, word := range wordInName.FindAllString(mutation, -1) {
		if word = strings.ToLower(word); !slices.Contains(usualVerbs, word) {
			resource += word
		}
	}
	return resource
}

// withOwnID gives a mutation such as publishNote(id: 1) the id from a mutation such as addNote.
func (e *explorer) withOwnID(body string) string {
	own := resourceOf(Mutation(body))
	if own == "" {
		return body
	}
	var best Request
	for _, producer := range e.producers {
		resource := resourceOf(Mutation(producer.Body))
		isCloser := len(resource) > len(resourceOf(Mutation(best.Body))) // updateNoteTag is about no note
		if isCloser && strings.Contains(own, resource) && e.reference(producer.Name, "id") != "" {
			best = producer
		}
	}
	if best.Name == "" {
		return body
	}
	return ownID.ReplaceAllString(body, `"id":${1}$$`+"{"+best.Name+".id}${2}")
}
