package engine

import (
	"fmt"
	"os"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// sharing says which package-level variables the processes of a test's worlds share.
type sharing struct {
	asked   []string // by TERRELLA_SHARED, when the test began
	helpers []string // packages through which the test was seen to observe its nodes
}

func newSharing() sharing {
	return sharing{asked: strings.FieldsFunc(os.Getenv("TERRELLA_SHARED"), func(r rune) bool { return r == ',' })}
}

// share is called before each world.
func (p *program) share() {
	if dormant := kernel.Share(p.sharing.asked, p.sharing.helpers); len(dormant) > 0 {
		p.t.Fatalf("sim: TERRELLA_SHARED names %s, which the test does not import. "+
			"Import it, or set the variable before go test starts", dormant[0])
	}
}

// unsharedProperty is the property of a test that looks for what only another process has.
const unsharedProperty = "unshared variable"

// judgeVariables fails a world whose test counts on a variable or a gob type that is not shared, because it
// would pass without checking anything. If the world has failed anyway, its log says this instead.
func (p *program) judgeVariables(o *outcome) {
	w := o.world
	tell := func(text string, at kernel.Frame) {
		if o.failure != nil {
			w.lines = append(w.lines, fmt.Sprintf("%12v -: terrella: %s", o.result.Elapsed, text))
			return
		}
		o.failure = &failure{Failure: results.Failure{
			Property: unsharedProperty, Message: refusalMark + text, Refusal: true, Step: o.result.Steps,
			At:   o.result.Elapsed,
			Site: plan.Site{Func: at.Func, File: source.ShortFile(at.File), Line: at.Line},
		}}
	}
	for _, u := range o.result.Unshared {
		node, _ := w.nodes.Owner(u.Group)
		text := readInVain(u, "only nodes, such as "+node+", have changed it")
		if u.Set {
			text = setInVain(u, node)
		}
		wantsOwnCopy := u.Useful && !u.Helper
		if !wantsOwnCopy || o.failure != nil {
			tell(text, u.Where)
		}
	}
	if asked := p.sharing.asked; o.failure != nil && len(asked) > 0 {
		tell("nodes share "+strings.Join(asked, ", ")+" (TERRELLA_SHARED), so they lack what its initialization "+
			"registers elsewhere, such as flags and drivers", kernel.Frame{})
	}
	if u := o.result.Unregistered; u.Name != "" {
		node, _ := w.nodes.Owner(u.Group)
		tell(fmt.Sprintf("node %s needs the type %s in the registry of encoding/gob, but the program has registered "+
			"it only for the test's function. Each process has a registry of its own. If the node's program should call "+
			"gob.Register, this is its bug. If not, call gob.Register in a _test.go file, whose types all nodes find",
			node, u.Name), kernel.Frame{})
	}
}

// judgeReadsAfterWorlds does the same at the end of the test, for code that follows the call of Test.
func (p *program) judgeReadsAfterWorlds() {
	for _, u := range kernel.ReadAfterWorlds() {
		p.t.Errorf("sim: %s: %s", p.t.Name(), readInVain(u, "it was changed only inside of worlds"))
	}
}

func readInVain(u kernel.Unshared, changed string) string {
	return fmt.Sprintf("the test reads the variable %s, but %s. Each process has its own package-level variables, "+
		"so the test does not see those changes, and checking the variable proves nothing. Move it into a _test.go "+
		"file, or %s", placed(u), changed, remedy(u))
}

func setInVain(u kernel.Unshared, node string) string {
	user := "node " + node
	if u.Group == 0 {
		user = "the test's function"
	}
	return fmt.Sprintf("the test sets the variable %s, but %s uses it without that change. Each process has its own "+
		"package-level variables. Make the change where the function of that process begins, or %s",
		placed(u), user, remedy(u))
}

func placed(u kernel.Unshared) string {
	return fmt.Sprintf("%s at %s:%d", u.Name, source.ShortFile(u.Where.File), u.Where.Line)
}

func remedy(u kernel.Unshared) string {
	return fmt.Sprintf("share its package with all nodes by t.Setenv(\"TERRELLA_SHARED\", %q) before the call "+
		"of Test. Nodes then lack what that package's initialization registers elsewhere, such as flags",
		u.Name[:strings.LastIndexByte(u.Name, '.')])
}
