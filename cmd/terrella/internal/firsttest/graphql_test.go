package firsttest

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/setup/routes"
)

func mutationsOf(all []routes.Route) (names []string) {
	for _, r := range all {
		names = append(names, explore.Mutation(r.Body))
	}
	return names
}

func TestMutationsComeFromFilesAndFromServers(t *testing.T) {
	var s stackTest
	s.Top = t.TempDir()
	for name, text := range map[string]string{
		"notes.graphqls": "type Mutation { addNote(text: String!): ID }",
		"tags.graphql":   "extend type Mutation { addTag: ID }",
		"client.gql":     "mutation Other { other }",
	} {
		if err := os.WriteFile(filepath.Join(s.Top, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	guessed := s.guessRequests(io.Discard).Routes
	if got, want := mutationsOf(guessed), []string{"addNote", "addTag"}; !slices.Equal(got, want) {
		t.Errorf("the files have the mutations %q; want %q", got, want)
	}
	const response = `{"data":{"__schema":{"types":[` +
		`{"name":"Mutation","fields":[{"name":"addTag"},{"name":"like"}]}]}}}`
	for path, want := range map[string][]string{"/graphql": {"like"}, "/elsewhere": {"addTag", "like"}} {
		more := newMutations([]explore.Schema{{Path: path, Response: response}}, guessed)
		if got := mutationsOf(more); !slices.Equal(got, want) {
			t.Errorf("a server at %s adds %q; want %q", path, got, want)
		}
	}
}
