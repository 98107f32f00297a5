// Command finding measures how well Terrella finds and explains bugs. Run it from the module's root:
//
//	go run -C test ./finding SCORE [flags]
//
// Each score is a package below this one, whose comment has its method. All of them print as they go. With -dir they
// keep their results, so that an interrupted run resumes.
package main

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/test/finding/corpus"
	"github.com/terrella-go/terrella/test/finding/firstfailure"
	"github.com/terrella-go/terrella/test/finding/flakytable"
	"github.com/terrella-go/terrella/test/finding/minimize"
	"github.com/terrella-go/terrella/test/finding/planted"
	"github.com/terrella-go/terrella/test/finding/scoreboard"
	"github.com/terrella-go/terrella/test/finding/sight"
	"github.com/terrella-go/terrella/test/measure"
)

// A score is one thing that can be measured.
type score interface {
	// DefineFlags defines the score's flags, beside -dir and -only.
	DefineFlags(*corpus.Choice)
	Run(context.Context, *corpus.Choice) error
}

var scores = map[string]score{
	"planted":      new(planted.Score),
	"firstfailure": new(firstfailure.Score),
	"scoreboard":   new(scoreboard.Score),
	"flakytable":   new(flakytable.Score),
	"minimize":     new(minimize.Score),
	"sight":        new(sight.Score),
}

func main() { measure.Main("finding", run) }

func run(ctx context.Context) error {
	if len(os.Args) < 2 || scores[os.Args[1]] == nil {
		return fmt.Errorf("name a score first: %s", strings.Join(slices.Sorted(maps.Keys(scores)), ", "))
	}
	s := scores[os.Args[1]]
	choice := corpus.Choice{Only: regexp.MustCompile("")}
	dir := flag.String("dir", "", "keep the results in this `directory`, and resume from the ones that it has")
	flag.TextVar(choice.Only, "only", choice.Only, "score the bugs whose name matches this `pattern`")
	s.DefineFlags(&choice)
	if err := flag.CommandLine.Parse(os.Args[2:]); err != nil {
		return err
	}
	if _, takesPackages := s.(*planted.Score); flag.NArg() > 0 && !takesPackages {
		return fmt.Errorf("%q is no flag; see -help", flag.Arg(0))
	}
	work, cleanup, err := measure.Dir(*dir)
	if err != nil {
		return err
	}
	defer cleanup()
	choice.Dir = work
	return s.Run(ctx, &choice)
}
