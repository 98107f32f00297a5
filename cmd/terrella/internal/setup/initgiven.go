package setup

import (
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/routes"
	"github.com/terrella-go/terrella/internal/stackplan"
)

// given is what the user has told init.
type given struct {
	dir, name string   // of the test
	files     []string // compose files
	recorded  []routes.Route
	options   []stackplan.Option

	args     []string // of the command, without --with, --plan and --json
	onlyPlan bool
	asks     bool // a user sits at the terminal
}

// giveTo hands it to the test, which is nil unless it is one of a stack.
func (g given) giveTo(s *stackTest) error {
	switch {
	case s == nil && g.recorded != nil:
		return console.Usage("--requests is for a compose file or the programs under cmd, and init has found neither")
	case s == nil && g.onlyPlan:
		return console.Usage("--plan is for a compose file or the programs under cmd, and init has found neither")
	case (s == nil || s.Files == nil) && g.options != nil:
		return console.Usage("--with is for a compose file, and init has found none")
	case s != nil:
		s.recorded, s.Given, s.named = g.recorded, g.options, g.files != nil
	}
	return nil
}

// readOptions returns those of --with.
func readOptions(texts []string) (all []stackplan.Option, _ error) {
	for _, text := range texts {
		option, err := stackplan.ParseOption(text)
		if err != nil {
			return nil, console.Usage("--with is %q; %w", text, err)
		}
		all = append(all, option)
	}
	return all, nil
}
