package script

import (
	"cmp"
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/makefile"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// make follows the recipes that make would run.
func (sh *shell) make(args []string) int {
	f, words := parseAll(args[1:], "C f directory file")
	sh.dir = sh.abs(f.get("C", "directory"))
	name := f.get("f", "file")
	for _, usual := range []string{"GNUmakefile", "makefile", "Makefile"} {
		if name == "" && sh.Files.Get(sh.abs(usual)) != nil {
			name = usual
		}
	}
	if name == "" && sh.Files.Unsure(sh.abs("Makefile")) {
		return sh.step(args, nil)
	}
	var goals, settings []string
	for _, w := range words {
		if strings.Contains(w, "=") {
			settings = append(settings, w)
		} else if _, err := strconv.Atoi(w); err != nil { // A number belongs to -j.
			goals = append(goals, w)
		}
	}
	commands, err := makefile.Plan(makeHost{sh}, cmp.Or(name, "Makefile"), sh.environ(), settings, goals)
	if err != nil {
		why := fmt.Sprintf("%s can't be followed: %v", brief(args), err)
		if sh.mode != building {
			return sh.refuse("%s", why)
		}
		add(&sh.Log.Failures, why)
	}
	for _, c := range commands {
		child := sh.child()
		child.export(c.Env...)
		if code := child.eval(c.Text); code != 0 && !c.MayFail || sh.err != nil {
			return 2
		}
	}
	return 0
}

// makeHost shows a Makefile the files of the container.
type makeHost struct{ sh *shell }

func (h makeHost) Dir() string { return h.sh.dir }

func (h makeHost) Read(name string) (string, bool) {
	text, ok := h.sh.Files.Get(h.sh.abs(name)).Text()
	return tree.Plain(text), ok
}

func (h makeHost) Glob(pattern string) []string {
	found := h.sh.Files.Glob(h.sh.abs(pattern))
	for i, name := range found {
		if !path.IsAbs(pattern) {
			found[i] = strings.TrimPrefix(name, strings.TrimSuffix(h.sh.dir, "/")+"/")
		}
		if strings.HasPrefix(pattern, "./") {
			found[i] = "./" + found[i]
		}
	}
	return found
}

// Shell works out what a command prints. The command leaves no steps and no lines in the log.
func (h makeHost) Shell(command string) string {
	child := h.sh.child()
	child.run = &run{Machine: Machine{Files: h.sh.Files}, flip: -1, fuel: 1000, depth: h.sh.depth}
	child.out = &strings.Builder{}
	if child.eval(command); child.err != nil {
		return unknown
	}
	return strings.Join(strings.Fields(child.out.String()), " ")
}
