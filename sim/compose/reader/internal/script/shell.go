package script

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/pattern"
	"mvdan.cc/sh/v3/syntax"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// A shell is the state of one process. Its copies share the run.
type shell struct {
	*run
	vars  map[string]expand.Variable
	funcs map[string]*syntax.Stmt
	dir   string
	user  string
	args  []string // $0, $1 and so on
	in    *string  // nil without input
	out   *strings.Builder

	errexit, pipefail, allexport bool

	locals  []saved
	last    int // $?
	leaving jump
	tested  bool // the status is asked for, so that "set -e" does not apply
	blurred bool // an expansion has read something unknown
}

type jump int

const (
	none jump = iota
	toNextRound
	outOfLoop
	outOfFunction
	outOfShell
)

func newShell(r *run) *shell {
	sh := &shell{run: r, vars: map[string]expand.Variable{}, dir: tree.Abs("/", r.Dir), args: []string{"sh"}}
	sh.funcs = map[string]*syntax.Stmt{}
	sh.user = r.User
	sh.export(r.Env...)
	return sh
}

// sub returns a subshell.
func (sh *shell) sub() *shell {
	c := *sh
	c.vars, c.funcs = maps.Clone(sh.vars), maps.Clone(sh.funcs)
	return &c
}

// child returns a new process, which has only the exported variables.
func (sh *shell) child() *shell {
	c := &shell{run: sh.run, vars: maps.Clone(sh.vars), dir: sh.dir, args: []string{"sh"}, in: sh.in, out: sh.out}
	c.funcs, c.user = map[string]*syntax.Stmt{}, sh.user
	maps.DeleteFunc(c.vars, func(_ string, v expand.Variable) bool { return !v.Exported })
	return c
}

func (sh *shell) stopped() bool { return sh.leaving != none || sh.err != nil }

// nested calls f, unless calls are nested so deeply that they will never end.
func (sh *shell) nested(f func() int) int {
	if sh.depth > 100 {
		return sh.refuse("it calls itself without end")
	}
	sh.depth++
	defer func() { sh.depth-- }()
	return f()
}

// eval follows the text of a script.
func (sh *shell) eval(text string) int {
	file, err := syntax.NewParser().Parse(strings.NewReader(tree.Plain(text)), "")
	if err != nil {
		return sh.refuse("the shell can't read %s: %v", brief([]string{text}), err)
	}
	return sh.nested(func() int { return sh.list(file.Stmts) })
}

func (sh *shell) list(stmts []*syntax.Stmt) int {
	code := 0
	for _, s := range stmts {
		if sh.stopped() {
			break
		}
		code = sh.stmt(s)
	}
	return code
}

// test follows statements whose failure does not end the shell.
func (sh *shell) test(stmts ...*syntax.Stmt) int {
	defer func(old bool) { sh.tested = old }(sh.tested)
	sh.tested = true
	return sh.list(stmts)
}

func (sh *shell) stmt(s *syntax.Stmt) int {
	if sh.fuel--; sh.fuel < 0 || len(sh.steps) > 200 {
		return sh.refuse("it has a loop without end")
	}
	in, out, tested := sh.in, sh.out, sh.tested
	sh.tested = tested || s.Negated
	finish, code := sh.redirect(s.Redirs)
	switch steps := len(sh.steps); {
	case code != 0 || s.Cmd == nil:
	case s.Background:
		if awaited := sh.sub().command(s.Cmd); len(sh.steps) > steps {
			sh.behind, sh.awaited = brief(sh.steps[steps].Args), awaited
		}
	default:
		code = sh.command(s.Cmd)
	}
	finish()
	sh.in, sh.out, sh.tested = in, out, tested
	if s.Negated && !sh.stopped() {
		code = status(code != 0)
	}
	if code != 0 && sh.errexit && !tested && !s.Negated && !sh.stopped() && endsShell(s.Cmd) {
		sh.leaving = outOfShell
	}
	sh.last = code
	return code
}

// endsShell reports whether "set -e" looks at the status of c itself, and not at those of its parts.
func endsShell(c syntax.Command) bool {
	switch c := c.(type) {
	case *syntax.BinaryCmd:
		return c.Op == syntax.Pipe || c.Op == syntax.PipeAll
	case *syntax.CallExpr, *syntax.Subshell, *syntax.TestClause, *syntax.ArithmCmd:
		return true
	}
	return false
}

func (sh *shell) command(c syntax.Command) int {
	switch c := c.(type) {
	case *syntax.CallExpr:
		return sh.call(c)
	case *syntax.Block:
		return sh.list(c.Stmts)
	case *syntax.Subshell:
		return sh.sub().list(c.Stmts)
	case *syntax.BinaryCmd:
		if c.Op == syntax.Pipe || c.Op == syntax.PipeAll {
			return sh.pipe(c)
		}
		code := sh.test(c.X)
		if sh.stopped() || (code == 0) != (c.Op == syntax.AndStmt) {
			return code
		}
		return sh.stmt(c.Y)
	case *syntax.IfClause:
		return sh.branch(c)
	case *syntax.WhileClause:
		return sh.while(c)
	case *syntax.ForClause:
		return sh.each(c)
	case *syntax.CaseClause:
		return sh.cases(c)
	case *syntax.FuncDecl:
		if c.Name != nil {
			sh.funcs[c.Name.Value] = c.Body
		}
		return 0
	case *syntax.DeclClause:
		return sh.declare(c)
	case *syntax.TestClause:
		return status(sh.extended(c.X))
	case *syntax.ArithmCmd:
		return status(sh.number(c.X) != 0)
	case *syntax.LetClause:
		for _, x := range c.Exprs {
			sh.number(x)
		}
		return 0
	case *syntax.TimeClause:
		if c.Stmt != nil {
			return sh.stmt(c.Stmt)
		}
		return 0
	}
	return sh.refuse("it uses %s, which can't be followed", source(c))
}

func (sh *shell) branch(c *syntax.IfClause) int {
	before := len(sh.choices)
	code := sh.test(c.Cond...)
	if sh.mode == building && len(sh.choices) > before {
		return sh.undecided(c, sh.choices[before].what)
	}
	switch {
	case sh.stopped():
		return code
	case code == 0:
		return sh.list(c.Then)
	case c.Else != nil:
		return sh.branch(c.Else)
	}
	return 0
}

// undecided deals with a compound command whose course depends on what is not known.
func (sh *shell) undecided(c syntax.Command, what string) int {
	if sh.mode != building {
		return sh.refuse("%v", depends(choice{what: what}))
	}
	if strings.Contains(printed(c), "go build") {
		add(&sh.Log.Failures, "which program is built depends on "+what+", whose result is not known")
	}
	add(&sh.Log.Skipped, source(c))
	return 0
}

// round follows the body of a loop, and reports whether the loop goes on.
func (sh *shell) round(body []*syntax.Stmt, code *int) bool {
	*code = sh.list(body)
	more := sh.leaving <= toNextRound && sh.err == nil
	if sh.leaving <= outOfLoop {
		sh.leaving = none
	}
	return more
}

func (sh *shell) while(c *syntax.WhileClause) (code int) {
	for before := len(sh.choices); ; {
		cond := sh.test(c.Cond...)
		if sh.mode == building && len(sh.choices) > before {
			return sh.undecided(c, sh.choices[before].what)
		}
		if sh.stopped() {
			return cond
		}
		if (cond == 0) == c.Until || !sh.round(c.Do, &code) {
			return code
		}
	}
}

func (sh *shell) each(c *syntax.ForClause) (code int) {
	switch loop := c.Loop.(type) {
	case *syntax.WordIter:
		items := sh.args[1:]
		if loop.InPos.IsValid() {
			items = sh.fields(loop.Items...)
		}
		if !known(items...) {
			return sh.undecided(c, source(c))
		}
		for _, item := range items {
			sh.set(loop.Name.Value, item)
			if !sh.round(c.Do, &code) {
				break
			}
		}
	case *syntax.CStyleLoop:
		for sh.number(loop.Init); sh.number(loop.Cond) != 0 && sh.round(c.Do, &code); {
			sh.number(loop.Post)
		}
	}
	return code
}

func (sh *shell) cases(c *syntax.CaseClause) int {
	word := sh.literal(c.Word)
	if !known(word) {
		return sh.undecided(c, source(c.Word))
	}
	for _, item := range c.Items {
		if slices.ContainsFunc(item.Patterns, func(p *syntax.Word) bool { return sh.matches(p, word) }) {
			if item.Op != syntax.Break {
				return sh.refuse("it uses %s in a case, which can't be followed", item.Op)
			}
			return sh.list(item.Stmts)
		}
	}
	return 0
}

func (sh *shell) matches(w *syntax.Word, text string) bool {
	p, _ := expand.Pattern(sh.config(), w)
	expr, err := pattern.Regexp(p, pattern.EntireString)
	ok, _ := regexp.MatchString(expr, text)
	return ok && err == nil
}

func (sh *shell) pipe(c *syntax.BinaryCmd) int {
	left, right := sh.sub(), sh.sub()
	left.out = &strings.Builder{}
	first := left.test(c.X)
	text := left.out.String()
	if !known(text) && pingPong.MatchString(printed(c)) {
		return first // The status of redis-cli says the same as its answer.
	}
	right.in = &text
	if code := right.test(c.Y); code != 0 || !sh.pipefail {
		return code
	}
	return first
}

var pingPong = regexp.MustCompile(`(?i)^(redis|valkey)-cli .*ping *\| *grep (-\w+ )*['"]?pong['"]?$`)

// redirect sets the input and output of a statement. The function that it returns writes the output to its file.
func (sh *shell) redirect(list []*syntax.Redirect) (finish func(), code int) {
	finish = func() {}
	for _, r := range list {
		if r.N != nil && r.N.Value != "0" && r.N.Value != "1" && !strings.Contains(printed(r.Word), "/dev/tcp/") {
			continue
		}
		switch r.Op {
		case syntax.Hdoc, syntax.DashHdoc:
			text := sh.document(r)
			sh.in = &text
		case syntax.WordHdoc:
			text := sh.literal(r.Word) + "\n"
			sh.in = &text
		case syntax.DplOut:
			sh.out = nil
		case syntax.RdrIn, syntax.RdrInOut, syntax.RdrOut, syntax.AppOut, syntax.RdrAll, syntax.AppAll:
			name := sh.abs(sh.literal(r.Word))
			if address, ok := strings.CutPrefix(name, "/dev/tcp/"); ok {
				host, port, _ := strings.Cut(address, "/")
				code = sh.step([]string{"nc", "-z", host, port}, nil)
			} else if r.Op == syntax.RdrIn || r.Op == syntax.RdrInOut {
				text, ok := sh.read(name)
				sh.in, code = &text, status(ok)
			} else {
				finish = sh.output(name, r.Op == syntax.AppOut || r.Op == syntax.AppAll)
			}
		}
	}
	return finish, code
}

func (sh *shell) output(name string, appending bool) (finish func()) {
	out, steps := &strings.Builder{}, len(sh.steps)
	sh.out = out
	return func() {
		if strings.HasPrefix(name, "/dev/") || strings.HasPrefix(name, "/proc/") || !known(name) {
			return
		}
		if len(sh.steps) > steps {
			sh.note("the output of %s is not written to %s", brief(sh.steps[steps].Args), name)
			sh.Files.Put(name, tree.Foreign())
			return
		}
		old := ""
		if appending {
			old, _ = sh.read(name)
		}
		sh.write(name, old+out.String())
	}
}

func (sh *shell) print(text string) int {
	if sh.out != nil {
		sh.out.WriteString(text)
	} else if line := strings.TrimSpace(text); line != "" && known(line) {
		sh.said = line[strings.LastIndex(line, "\n")+1:]
	}
	return 0
}

func printed(n syntax.Node) string {
	var b strings.Builder
	syntax.NewPrinter().Print(&b, n)
	return b.String()
}

func source(n syntax.Node) string { return brief([]string{printed(n)}) }
