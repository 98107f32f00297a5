package curl

import (
	"errors"
	"io"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// A shell follows the assignments of a text, and collects its commands. It implements expand.Environ.
type shell struct {
	parser    *syntax.Parser
	variables map[string]expand.Variable
	// defaulted has the names for which the present statement has a default, as in ${API:-localhost}.
	defaulted map[string]bool
	line      int // of the present statement
	budget    int // in bytes
	found     []Command
}

func newShell(budget int) *shell {
	return &shell{parser: syntax.NewParser(), budget: budget, variables: map[string]expand.Variable{
		"IFS": scalar(" \t\n"), "RANDOM": scalar("{{$randomInt}}"),
	}}
}

func scalar(text string) expand.Variable {
	return expand.Variable{Set: true, Kind: expand.String, Str: text}
}

func unknown(name string) expand.Variable { return scalar("{{" + name + "}}") }

// spend reports whether the budget has had so many bytes left.
func (s *shell) spend(bytes int) bool {
	s.budget -= bytes
	return s.budget >= 0
}

func (s *shell) Each(func(string, expand.Variable) bool) {}

func (s *shell) Get(name string) expand.Variable {
	v, known := s.variables[name]
	if !known && !s.defaulted[name] || !s.spend(len(v.Str)+len(strings.Join(v.List, " "))) {
		return unknown(name)
	}
	return v
}

// readStatement takes the one with which a text and its first line begin, and returns its length.
func (s *shell) readStatement(text, line string) (length int) {
	statement, err := s.parse(text)
	if err != nil && call.MatchString(line) {
		s.found = append(s.found, Command{Line: s.line, Problem: "a shell can't read it: " + err.Error()})
	}
	if statement == nil {
		return len(line)
	}
	s.defaulted = make(map[string]bool)
	syntax.Walk(statement, func(n syntax.Node) bool {
		p, ok := n.(*syntax.ParamExp)
		if ok && p.Exp != nil && (p.Exp.Op == syntax.DefaultUnset || p.Exp.Op == syntax.DefaultUnsetOrNull) {
			s.defaulted[p.Param.Value] = true
		}
		return true
	})
	syntax.Walk(statement, s.visit)
	return min(max(int(statement.End().Offset()), 1), len(text))
}

// parse returns the first statement of a text.
func (s *shell) parse(text string) (first *syntax.Stmt, err error) {
	from := strings.NewReader(text)
	s.parser.StmtsSeq(from)(func(statement *syntax.Stmt, failed error) bool {
		if first == nil && err == nil {
			first, err = statement, failed
		}
		return false
	})
	if err == nil {
		return first, nil
	}
	s.spend(len(text) - from.Len())
	var placed syntax.ParseError
	if errors.As(err, &placed) { // its line counts from the statement
		err = errors.New(placed.Text)
	}
	return nil, err
}

func (s *shell) visit(n syntax.Node) (descend bool) {
	switch n := n.(type) {
	case *syntax.Assign:
		if n.Value != nil { // a command in there still sees the old value
			syntax.Walk(n.Value, s.visit)
		}
		if !n.Naked {
			s.variables[n.Name.Value] = s.valueOf(n)
		}
		return false
	case *syntax.Stmt:
		if name, args := commandOf(n); name == "curl" || name == "curl.exe" {
			s.add(n, args)
		}
	}
	return true
}

func commandOf(statement *syntax.Stmt) (name string, args []*syntax.Word) {
	if c, ok := statement.Cmd.(*syntax.CallExpr); ok && len(c.Args) > 0 {
		return c.Args[0].Lit(), c.Args[1:]
	}
	return "", nil
}

func (s *shell) add(statement *syntax.Stmt, words []*syntax.Word) {
	c := Command{Line: s.line + int(statement.Pos().Line()) - 1}
	var err error
	c.Args, err = s.fields(words)
	if err == nil {
		c.Input, err = s.input(statement)
	}
	if err != nil {
		c = Command{Line: c.Line, Problem: err.Error()}
	}
	s.found = append(s.found, c)
}

func (s *shell) valueOf(a *syntax.Assign) expand.Variable {
	text, err := expand.Literal(s.config(), a.Value)
	v := scalar(text)
	if a.Array != nil {
		var words []*syntax.Word
		for _, element := range a.Array.Elems {
			if element.Value != nil {
				words = append(words, element.Value)
			}
		}
		v.Kind = expand.Indexed
		v.List, err = s.fields(words)
	}
	if err != nil || a.Append || a.Index != nil || text == unknownOutput {
		return unknown(a.Name.Value)
	}
	return v
}

func (s *shell) fields(words []*syntax.Word) ([]string, error) {
	isBraces := func(part syntax.WordPart) bool {
		_, is := part.(*syntax.BraceExp)
		return is
	}
	for _, word := range words {
		if split := *word; syntax.SplitBraces(&split) && slices.ContainsFunc(split.Parts, isBraces) {
			return nil, errors.New("a shell would expand its braces; put them in quotes")
		}
	}
	return expand.Fields(s.config(), words...)
}

// input returns the here-document or the here-string of a statement, or nil.
func (s *shell) input(statement *syntax.Stmt) (*string, error) {
	for _, r := range statement.Redirs {
		switch {
		case r.Op == syntax.RdrIn:
			return nil, errors.New("it reads a file by <, or has a placeholder such as <id>")
		case r.Op == syntax.WordHdoc:
			text, err := expand.Literal(s.config(), r.Word)
			return &text, err
		case r.Hdoc == nil:
		case r.Word.Lit() == "" || strings.Contains(r.Word.Lit(), `\`): // nothing is expanded after <<'EOF'
			text := r.Hdoc.Lit()
			return &text, nil
		default:
			text, err := expand.Document(s.config(), r.Hdoc)
			return &text, err
		}
	}
	return nil, nil
}

func (s *shell) config() *expand.Config {
	return &expand.Config{
		Env: s,
		CmdSubst: func(w io.Writer, c *syntax.CmdSubst) error {
			_, err := io.WriteString(w, s.outputOf(c.Stmts))
			return err
		},
		ProcSubst: func(*syntax.ProcSubst) (string, error) { return unknownOutput, nil },
	}
}

const unknownOutput = "{{$(…)}}"

// outputOf returns what some statements print, as far as that is known without running them.
func (s *shell) outputOf(statements []*syntax.Stmt) string {
	if len(statements) != 1 {
		return unknownOutput
	}
	name, args := commandOf(statements[0])
	if name == "uuidgen" {
		return "{{$uuid}}"
	}
	if text, err := s.input(statements[0]); name == "cat" && len(args) == 0 && text != nil && err == nil {
		return *text
	}
	return unknownOutput
}
