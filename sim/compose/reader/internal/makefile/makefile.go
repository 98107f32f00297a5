// Package makefile works out which commands make would run for a plain Makefile. It runs none.
package makefile

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A Host is the place where make would run.
type Host interface {
	Dir() string
	Read(name string) (text string, ok bool)
	Glob(pattern string) []string
	// Shell returns what a command would print. The character Unknown stands for what can't be told.
	Shell(command string) string
}

// Unknown stands in a text for a part that is not known.
const Unknown = "\x1a"

// A Command is a line of a recipe.
type Command struct {
	Text    string
	Env     []string // exported variables, as "NAME=value"
	MayFail bool
}

type variable struct {
	text     string
	expanded bool // set by ":="
	fixed    bool // set on the command line
	doubtful bool // set under a condition that can't be decided
}

type rule struct {
	needs, recipe []string
	settings      []string // assignments that hold for this target
}

type file struct {
	host      Host
	vars      map[string]variable
	exported  map[string]bool
	exportAll bool
	rules     map[string]*rule
	patterns  []string // the targets with "%", in order
	goal      string
	made      map[string]bool
	commands  []Command
	fuel      int
	err       error
}

// Plan returns the commands that make the goals. Env and settings hold "NAME=value", from the environment and
// from the command line.
func Plan(host Host, name string, env, settings, goals []string) ([]Command, error) {
	f := &file{host: host, vars: map[string]variable{}, exported: map[string]bool{}, fuel: 200000}
	f.rules, f.made = map[string]*rule{}, map[string]bool{}
	own := []string{"MAKE=make", "RM=rm -f", "CURDIR=" + host.Dir(), "PWD=" + host.Dir(), "MAKEFILE_LIST=" + name,
		"MAKECMDGOALS=" + strings.Join(goals, " ")}
	for i, list := range [][]string{own, env, settings} {
		for _, pair := range list {
			name, value, _ := strings.Cut(pair, "=")
			f.vars[name], f.exported[name] = variable{text: value, expanded: true, fixed: i == 2}, i > 0
		}
	}
	text, ok := host.Read(name)
	if !ok {
		return nil, fmt.Errorf("there is no %s in %s", name, host.Dir())
	}
	f.parse(text, 0)
	if len(goals) == 0 {
		goals = []string{cmp.Or(f.value(".DEFAULT_GOAL", 0), f.goal)}
	}
	for _, goal := range goals {
		if r, _ := f.find(goal); r == nil {
			f.fail("%s has no target %q", name, goal)
		}
		f.make(goal, 0)
	}
	if f.err != nil {
		return nil, f.err
	}
	return f.commands, nil
}

func (f *file) fail(format string, args ...any) {
	if f.err == nil {
		f.err = fmt.Errorf(format, args...)
	}
}

// A branch is an open conditional.
type branch struct{ active, taken, doubtful bool }

func (f *file) parse(text string, depth int) {
	var open []branch
	var current []*rule
	lines := logicalLines(text)
	for i := 0; i < len(lines) && f.err == nil; i++ {
		line := lines[i]
		active := !slices.ContainsFunc(open, func(b branch) bool { return !b.active && !b.doubtful })
		doubtful := slices.ContainsFunc(open, func(b branch) bool { return b.doubtful })
		if strings.HasPrefix(line, "\t") && current != nil {
			if doubtful {
				line = "\t" + Unknown
			}
			for _, r := range current {
				if active {
					r.recipe = append(r.recipe, line[1:])
				}
			}
			continue
		}
		line = strings.TrimSpace(comment.ReplaceAllString(continuation.ReplaceAllString(line, " "), "$1"))
		line = strings.ReplaceAll(line, `\#`, "#")
		word, rest := firstWord(line)
		switch {
		case line == "":
		case slices.Contains([]string{"ifeq", "ifneq", "ifdef", "ifndef"}, word):
			b := branch{taken: true}
			if active {
				b = f.decide(word, rest)
			}
			open = append(open, b)
		case (word == "else" || word == "endif") && len(open) == 0:
			f.fail("%q has no conditional before it", word)
		case word == "endif":
			open = open[:len(open)-1]
		case word == "else":
			if b := &open[len(open)-1]; b.taken || b.doubtful || rest == "" {
				b.active, b.taken = !b.taken, true
			} else {
				*b = f.decide(firstWord(rest))
			}
		case word == "define":
			start := i + 1
			for i++; i < len(lines) && strings.TrimSpace(lines[i]) != "endef"; i++ {
			}
			if name, _ := firstWord(rest); active {
				f.vars[name] = variable{text: strings.Join(lines[start:i], "\n"), doubtful: doubtful}
			}
		case !active:
		case word == "include" || word == "-include" || word == "sinclude":
			for name := range strings.FieldsSeq(f.expand(rest, 0)) {
				found := f.host.Glob(name)
				if len(found) == 0 && word == "include" || depth > 10 {
					f.fail("the included file %s can't be read", name)
					break
				}
				for _, name := range found {
					text, _ := f.host.Read(name)
					f.parse(text, depth+1)
				}
			}
		case f.assign(line, doubtful):
			current = nil
		case word == "export":
			f.exportAll = f.exportAll || rest == ""
			for name := range strings.FieldsSeq(f.expand(rest, 0)) {
				// Where the names are not known, they are as a rule those of an included file.
				f.exported[name], f.exportAll = true, f.exportAll || strings.Contains(name, Unknown)
			}
		default:
			current = f.rule(line)
		}
	}
}

var (
	continuation = regexp.MustCompile(`[ \t]*\\\n\s*`)
	comment      = regexp.MustCompile(`(^|[^\\])#.*`)
	assignment   = regexp.MustCompile(`^((?:(?:export|override)\s+)*)([^\s:=?+!]+)\s*(=|::?=|\?=|\+=|!=)\s*(.*)$`)
	quotedPair   = regexp.MustCompile(`^["'](.*)["']\s+["'](.*)["']$`)
)

// logicalLines splits text at the line ends that have no backslash before them.
func logicalLines(text string) (lines []string) {
	for line := range strings.SplitSeq(text, "\n") {
		if n := len(lines) - 1; n >= 0 && strings.HasSuffix(lines[n], `\`) {
			lines[n] += "\n" + strings.TrimPrefix(line, "\t")
		} else {
			lines = append(lines, line)
		}
	}
	return lines
}

func firstWord(line string) (word, rest string) {
	if i := strings.IndexAny(line, " \t("); i > 0 {
		return line[:i], strings.TrimSpace(line[i:])
	}
	return line, ""
}

func (f *file) decide(kind, condition string) branch {
	var sides []string
	if m := quotedPair.FindStringSubmatch(condition); m != nil {
		sides = m[1:]
	} else if kind == "ifdef" || kind == "ifndef" {
		sides = []string{"$(" + condition + ")", ""}
	} else if sides = split(strings.TrimSuffix(strings.TrimPrefix(condition, "("), ")"), ',', 2); len(sides) != 2 {
		f.fail("the condition %q can't be read", condition)
		return branch{}
	}
	a, b := strings.TrimSpace(f.expand(sides[0], 0)), strings.TrimSpace(f.expand(sides[1], 0))
	holds := (a == b) == (kind == "ifeq" || kind == "ifndef")
	return branch{active: holds, taken: holds, doubtful: strings.Contains(a+b, Unknown)}
}

// assign takes a line if it is an assignment.
func (f *file) assign(line string, doubtful bool) bool {
	m := assignment.FindStringSubmatch(line)
	if m == nil {
		return false
	}
	name, op, v := f.expand(m[2], 0), m[3], variable{text: m[4]}
	old, set := f.vars[name]
	f.exported[name] = f.exported[name] || strings.Contains(m[1], "export")
	switch {
	case old.fixed && !strings.Contains(m[1], "override"), op == "?=" && set:
		return true
	case op == "+=":
		if old.expanded {
			v.text = f.expand(v.text, 0)
		}
		if doubtful {
			v.text, doubtful = Unknown, false
		}
		old.text = strings.TrimSpace(old.text + " " + v.text)
		v = old
	case op == "!=":
		v = variable{text: f.host.Shell(f.expand(v.text, 0)), expanded: true}
	case op[0] == ':':
		v = variable{text: f.expand(v.text, 0), expanded: true}
	}
	v.doubtful = v.doubtful || doubtful
	f.vars[name] = v
	return true
}

// rule takes the first line of a rule, and returns the rules that the recipe after it belongs to.
func (f *file) rule(line string) []*rule {
	rules := []*rule{}
	parts := split(line, ':', 2)
	if len(parts) < 2 {
		f.expand(line, 0)
		return nil
	}
	rest := strings.TrimSpace(strings.TrimPrefix(parts[1], ":"))
	for target := range strings.FieldsSeq(f.expand(parts[0], 0)) {
		f.exportAll = f.exportAll || target == ".EXPORT_ALL_VARIABLES"
		r := f.rules[target]
		if r == nil {
			r = &rule{}
			if f.rules[target] = r; strings.Contains(target, "%") {
				f.patterns = append(f.patterns, target)
			} else if f.goal == "" && (target[0] != '.' || strings.Contains(target, "/")) {
				f.goal = target
			}
		}
		if assignment.MatchString(rest) {
			r.settings = append(r.settings, rest)
			continue
		}
		halves := split(rest, ';', 2)
		needs := f.expand(halves[0], 0)
		if pattern, others, static := strings.Cut(needs, ":"); static {
			stem, _ := match(strings.TrimSpace(pattern), target)
			needs, r.settings = strings.ReplaceAll(others, "%", stem), append(r.settings, "*:="+stem)
		}
		r.needs = append(r.needs, strings.Fields(strings.ReplaceAll(needs, "|", " "))...)
		r.recipe = append(r.recipe, halves[1:]...)
		rules = append(rules, r)
	}
	return rules
}

// find returns the rule for a target, and what "%" stands for in it.
func (f *file) find(target string) (*rule, string) {
	r := f.rules[target]
	for _, pattern := range f.patterns {
		p := f.rules[pattern]
		if stem, ok := match(pattern, target); ok && pattern != "%" && (r == nil || len(r.recipe) == 0) {
			found := rule{recipe: p.recipe, settings: p.settings}
			for _, need := range p.needs {
				found.needs = append(found.needs, strings.Replace(need, "%", stem, 1))
			}
			if r != nil {
				found.needs, found.settings = append(found.needs, r.needs...), slices.Concat(p.settings, r.settings)
			}
			return &found, stem
		}
	}
	return r, ""
}

func (f *file) make(target string, depth int) {
	r, stem := f.find(target)
	if r == nil || f.made[target] || f.err != nil || depth > 50 {
		return
	}
	f.made[target] = true
	phony := f.rules[".PHONY"] != nil && slices.Contains(f.rules[".PHONY"].needs, target)
	if _, exists := f.host.Read(target); exists && !phony && len(r.needs) == 0 {
		return
	}
	defer func(vars map[string]variable, exported map[string]bool) { f.vars, f.exported = vars, exported }(
		maps.Clone(f.vars), maps.Clone(f.exported))
	f.vars["*"] = variable{text: stem, expanded: true}
	for _, line := range r.settings {
		f.assign(line, false)
	}
	for _, need := range r.needs {
		f.make(need, depth+1)
	}
	all := strings.Join(r.needs, " ")
	one, _, _ := strings.Cut(all, " ")
	for name, value := range map[string]string{"@": target, "<": one, "^": all, "?": all} {
		f.vars[name] = variable{text: value, expanded: true}
	}
	var lines []string
	for _, line := range r.recipe {
		lines = append(lines, logicalLines(f.expand(line, 0))...)
	}
	if f.rules[".ONESHELL"] != nil {
		lines = []string{silent.ReplaceAllString(strings.Join(lines, "\n"), "")}
	}
	env := f.environ()
	for _, line := range lines {
		text := strings.TrimLeft(line, "@-+ \t")
		f.commands = append(f.commands, Command{text, env, strings.Contains(line[:len(line)-len(text)], "-")})
	}
}

var (
	silent     = regexp.MustCompile(`(?m)^@`)
	identifier = regexp.MustCompile(`^[A-Za-z_]\w*$`)
)

func (f *file) environ() (env []string) {
	for _, name := range slices.Sorted(maps.Keys(f.vars)) {
		exported, mentioned := f.exported[name]
		own := mentioned && (strings.HasPrefix(name, "MAKE") || slices.Contains([]string{"RM", "CURDIR", "PWD"}, name))
		if !identifier.MatchString(name) || !exported && (own || !f.exportAll) {
			continue
		}
		env = append(env, name+"="+f.value(name, 0))
	}
	return env
}
