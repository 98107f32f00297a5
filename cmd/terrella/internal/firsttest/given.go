package firsttest

import (
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// given is what the user has told init.
type given struct {
	dir, name string // of the test
	// files are compose files. These paths are absolute.
	files, recordings []string
	options           []stackplan.Option
	fakes             []fake
	answers           answers
	cluster           clusterFlags

	args     []string // of the command, without --with, --try, --plan and --json
	onlyPlan bool
	tries    bool // the command has --try, which may be empty
	asks     bool // a user sits at the terminal
}

// checkFlags returns an error if a flag is not for this kind of test, which is nil unless it is one of a stack.
func (g given) checkFlags(s *stackTest) error {
	const needsStack = "%s is for a compose file or the programs under cmd, and init has found neither"
	switch {
	case s == nil && g.recordings != nil:
		return console.Usage(needsStack, "--requests")
	case s == nil && g.tries:
		return console.Usage(needsStack, "--try")
	case s == nil && g.onlyPlan:
		return console.Usage(needsStack, "--plan")
	case s == nil && g.fakes != nil:
		return console.Usage(needsStack, "--with")
	case (s == nil || s.Files == nil) && g.options != nil:
		return console.Usage("--with is for a compose file, and init has found none")
	case g.onlyPlan && g.tries:
		return console.Usage("--try needs a world, and --plan runs none")
	}
	return nil
}

// inherit takes from an earlier run each kind of argument that this run lacks.
func (g *given) inherit(m *memory) {
	if g.files == nil {
		g.files = m.Files
	}
	if g.recordings == nil {
		g.recordings = m.Recordings
	}
	if g.options == nil {
		g.options = m.Options
	}
	g.fakes = withFakes(m.Fakes, g.fakes...)
}

// readOptions takes the options and the fakes of --with.
func (g *given) readOptions(texts []string) error {
	for _, text := range texts {
		var err error
		if strings.HasPrefix(strings.TrimSpace(text), "services.") {
			var f fake
			f, err = parseFake(text)
			g.fakes = withFakes(g.fakes, f)
		} else {
			var option stackplan.Option
			option, err = stackplan.ParseOption(text)
			g.options = append(g.options, option)
		}
		if err != nil {
			return console.Usage("--with is %q; %w", text, err)
		}
	}
	return nil
}
