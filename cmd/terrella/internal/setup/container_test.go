package setup

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
)

func FuzzParsePackages(f *testing.F) {
	const list = "api fmt\napi.test testing\ne2e.test " + self.Module + "/sim " + self.Module + "/sim/compose\n"
	if got := fmt.Sprint(parsePackages(list)); got != "{[e2e] [api] true}" {
		f.Errorf("the packages are %s", got)
	}
	f.Add(list)
	f.Fuzz(func(t *testing.T, list string) {
		if found := parsePackages(list); found.compose && found.tests == nil {
			t.Errorf("%q gives %v", list, found)
		}
	})
}

func TestVariablesInNamesAfterAByteOrderMark(t *testing.T) {
	if got := variablesInNames([]byte("\ufeffname: $TEAM\r\n")); !slices.Equal(got, []string{"TEAM"}) {
		t.Errorf("the variables are %q; want TEAM", got)
	}
}

func FuzzVariablesInNames(f *testing.F) {
	const file = "name: $TEAM\nservices:\n  api:\n    image: api:${TAG:-$SHA}\n    environment: [KEY=$SECRET]\n"
	if got := variablesInNames([]byte(file)); !slices.Equal(got, []string{"TEAM", "TAG", "SHA"}) {
		f.Errorf("the variables are %q", got)
	}
	f.Add(file)
	f.Fuzz(func(t *testing.T, text string) {
		for _, name := range variablesInNames([]byte(text)) {
			if name == "" || strings.Contains(name, "=") {
				t.Errorf("%q has the variable %q", text, name)
			}
		}
	})
}
