package workload

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestMutationsAreNamedAfterTheirFields(t *testing.T) {
	var actions []Action[*HTTP]
	for _, document := range []string{"mutation{addNote}", "{notes}", "mutation{addTag}", "mutation{addTag}"} {
		actions = append(actions, Action[*HTTP]{Request: `POST /graphql {"query":"` + document + `"}`})
	}
	described, err := describeActions(actions)
	if err != nil {
		t.Fatal(err)
	}
	var got [][2]string
	for _, a := range described {
		got = append(got, [2]string{a.Name, a.Alias})
	}
	want := [][2]string{
		{"POST /graphql (addNote)", "POST /graphql"},
		{"POST /graphql #2", ""},
		{"POST /graphql (addTag)", "POST /graphql #3"},
		{"POST /graphql (addTag) #2", "POST /graphql #4"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
