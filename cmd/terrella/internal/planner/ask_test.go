package planner

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// The plans of real compose files are tested by init_plan.txtar in cmd/terrella/e2e.

// fakePlans has a stack whose service search needs an image, and whose file needs the variable REGION.
func fakePlans(pulled *bool) func(stackplan.Request) (*stackplan.Plan, error) {
	return func(q stackplan.Request) (*stackplan.Plan, error) {
		p := &stackplan.Plan{Services: []stackplan.Service{{Name: "api", Kind: stackplan.Program}}}
		p.Unset = []string{"REGION"}
		skipped := false
		for _, o := range q.Options {
			switch {
			case o.Name == "Variable":
				p.Unset = nil
			case o.Name == "Skip" && o.Args[0] == "search":
				skipped = true
			case o.Name == "Skip":
				p.Problems = append(p.Problems, stackplan.Problem{Text: "there is no " + o.Args[0]})
			case o.Name != "Setup":
				return nil, stackplan.BadOption("no such option")
			}
		}
		if !*pulled && !skipped {
			p.Problems = append(p.Problems, stackplan.Problem{
				Service: "search", Text: "search lacks its image", Pull: "search:1", Harms: true,
				Option: stackplan.Call("Skip", "search"),
			})
		}
		return p, nil
	}
}

func TestDialogue(t *testing.T) {
	for _, c := range []struct {
		typed, given, said string
		pullFails, blocked bool
	}{
		{typed: "1\neu west\n\n", given: `[compose.Variable("REGION", "eu west")]`, said: "1. run terrella pull"},
		{typed: "1\n2\n\n\n", given: `[compose.Skip("search")]`, said: "no registry", pullFails: true},
		{typed: "\n\ncompose.Setup(`make`, \"up\"),\n\n", given: `[compose.Setup("make", "up")]`, blocked: true},
		{typed: "3\n", given: "[]", said: `"3" is none of the numbers`, blocked: true},
		{typed: "compose.Skip(\"serach\")\n", given: "[]", said: "not taken: there is no serach", blocked: true},
		{typed: "compose.Skp(\"search\")\n", given: "[]", said: "no such option", blocked: true},
	} {
		pulled := false
		stackplan.Make = fakePlans(&pulled)
		s := &Stack{Dir: t.TempDir(), Files: []string{"compose.yaml"}}
		if err := s.Settle(); err != nil {
			t.Fatal(err)
		}
		var said strings.Builder
		s.Ask(Terminal{In: strings.NewReader(c.typed), Out: &said, Pull: func(args []string) error {
			if pulled = !c.pullFails && slices.Equal(args, []string{"search:1"}); !pulled {
				return errors.New("no registry")
			}
			return nil
		}})
		given := fmt.Sprint(s.Given)
		if given != c.given || s.Blocked() != c.blocked || !strings.Contains(said.String(), c.said) {
			t.Errorf("after %q the options are %s, and blocked is %t:\n%s", c.typed, given, s.Blocked(), &said)
		}
	}
}
