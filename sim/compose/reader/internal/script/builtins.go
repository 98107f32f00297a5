package script

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// call follows a simple command.
func (sh *shell) call(c *syntax.CallExpr) int {
	args := sh.fields(c.Args...)
	if len(args) == 0 {
		code := 0
		for _, a := range c.Assigns {
			if sh.assign(a); a.Value != nil && strings.Contains(printed(a.Value), "$(") {
				code = sh.last
			}
		}
		return code
	}
	var old []saved
	for _, a := range c.Assigns {
		old = append(old, saved{a.Name.Value, sh.vars[a.Name.Value]})
		sh.assign(a)
		sh.export(a.Name.Value)
	}
	defer sh.restore(old)
	if sh.err != nil {
		return 1
	}
	if body := sh.funcs[args[0]]; body != nil {
		outer := sh.locals
		sh.locals = nil
		defer func() { sh.restore(sh.locals); sh.locals = outer }()
		return sh.within(args[1:], func() int { return sh.stmt(body) })
	}
	return sh.builtin(args)
}

// within calls f with other arguments, as a function or a sourced file.
func (sh *shell) within(args []string, f func() int) int {
	old := sh.args
	sh.args = append([]string{old[0]}, args...)
	code := sh.nested(f)
	if sh.args = old; sh.leaving == outOfFunction {
		sh.leaving = none
	}
	return code
}

// builtin follows the commands that change the shell itself, and hands on the others.
func (sh *shell) builtin(args []string) int {
	rest := args[1:]
	count := func(otherwise int) int {
		if n, err := strconv.Atoi(first(rest)); err == nil && n >= 0 {
			return n
		}
		return otherwise
	}
	switch args[0] {
	case ":", "trap", "umask", "ulimit", "shopt", "alias":
	case "wait":
		sh.behind = ""
		return sh.awaited
	case "exit":
		sh.leaving = outOfShell
		return count(sh.last)
	case "return":
		sh.leaving = outOfFunction
		return count(sh.last)
	case "break", "continue":
		if count(1) != 1 {
			return sh.refuse("it uses %s, which can't be followed", brief(args))
		}
		if sh.leaving = outOfLoop; args[0] == "continue" {
			sh.leaving = toNextRound
		}
	case "exec":
		if first(rest) == "--" {
			rest = rest[1:]
		}
		if len(rest) > 0 {
			sh.leaving = outOfShell
			return sh.spawn(rest)
		}
	case "shift":
		if count(1) >= len(sh.args) {
			return 1
		}
		sh.args = append([]string{sh.args[0]}, after(sh.args, 1+count(1))...)
	case "cd", "pushd":
		return sh.cd(first(operands(rest)))
	case "popd":
		return sh.cd("-")
	case "export":
		sh.export(rest...)
	case "unset":
		for _, name := range rest {
			delete(sh.vars, name)
		}
	case "set":
		if rest = sh.options(rest); len(rest) > 0 || slices.Contains(args, "--") {
			sh.args = append([]string{sh.args[0]}, rest...)
		}
	case "eval":
		if !known(rest...) {
			return sh.foreign(args, "it evaluates text that is not known before the run")
		}
		return sh.eval(strings.Join(rest, " "))
	case ".", "source":
		text, ok := sh.read(first(rest))
		if !ok || !known(text) {
			return sh.foreign(args, "it reads the script "+first(rest)+", which is not among the known files")
		}
		if len(rest) == 1 {
			rest = sh.args
		}
		return sh.within(rest[1:], func() int { return sh.eval(text) })
	case "read":
		return sh.readLine(args)
	case "command", "type", "hash":
		if args[0] == "command" && !strings.HasPrefix(first(rest), "-") {
			return sh.spawn(rest)
		}
		return sh.which(args)
	case "getopts":
		if len(sh.args) > 1 && strings.HasPrefix(sh.args[1], "-") {
			return sh.refuse("it uses getopts, which can't be followed")
		}
		sh.set("OPTIND", "1")
		return 1
	default:
		return sh.spawn(args)
	}
	return 0
}

// foreign passes over a command during a build, and else refuses it.
func (sh *shell) foreign(args []string, why string) int {
	if sh.mode == building {
		return sh.skip(args)
	}
	return sh.refuse("%s", why)
}

// options takes the options of "set" or of a new shell, and returns the words after them.
func (sh *shell) options(args []string) []string {
	for len(args) > 0 && len(args[0]) > 1 && strings.ContainsAny(args[0][:1], "-+") {
		word, on := args[0], args[0][0] == '-'
		if args = args[1:]; word == "--" {
			break
		}
		if strings.HasPrefix(word, "--") {
			continue
		}
		long := ""
		if strings.HasSuffix(word, "o") {
			long, args = first(args), after(args, 1)
		}
		if strings.Contains(word, "e") || long == "errexit" {
			sh.errexit = on
		}
		if strings.Contains(word, "a") || long == "allexport" {
			sh.allexport = on
		}
		if long == "pipefail" {
			sh.pipefail = on
		}
	}
	return args
}

func (sh *shell) cd(dir string) int {
	switch dir {
	case "":
		dir = sh.get("HOME")
	case "-":
		dir = sh.get("OLDPWD")
	}
	if dir = sh.abs(dir); !sh.Files.Get(dir).IsDir() {
		if !sh.mayExist(dir) {
			sh.said = "cd: " + dir + " does not exist"
			return 1
		}
		sh.Files.Mkdir(dir).Open = true
	}
	sh.set("OLDPWD", sh.dir)
	sh.dir = dir
	return 0
}

// readLine follows the command "read".
func (sh *shell) readLine(args []string) int {
	names := operands(args[1:])
	if sh.in == nil || *sh.in == "" {
		for _, name := range names {
			sh.set(name, "")
		}
		return 1
	}
	if !known(*sh.in) {
		return sh.foreign(args, "it reads input that is not known before the run")
	}
	line, rest, whole := strings.Cut(*sh.in, "\n")
	*sh.in = rest
	separators := " \t"
	if sh.vars["IFS"].Set {
		separators = sh.get("IFS")
	}
	for i, name := range names {
		value := line
		if at := strings.IndexAny(line, separators); at >= 0 && i < len(names)-1 {
			value, line = line[:at], line[at+1:]
		} else {
			line = ""
		}
		sh.set(name, value)
	}
	return status(whole)
}

// which follows the commands that ask whether a program is installed.
func (sh *shell) which(args []string) int {
	name := first(operands(args[1:]))
	if file := sh.lookPath(name); file != "" {
		return sh.print(file + "\n")
	}
	sh.print(path.Join("/usr/bin", name) + "\n")
	if name == "go" {
		return 0
	}
	return sh.assume(args)
}

// first returns the first word, or "".
func first(words []string) string {
	if len(words) == 0 {
		return ""
	}
	return words[0]
}

// after returns the words after the first n.
func after(words []string, n int) []string { return words[min(n, len(words)):] }

// operands returns the words that are no options.
func operands(words []string) []string {
	return slices.DeleteFunc(slices.Clone(words), func(w string) bool { return strings.HasPrefix(w, "-") })
}

// flags holds the values of options by their names without dashes.
type flags map[string][]string

// get returns the last value of the option with one of these names.
func (f flags) get(names ...string) string {
	for _, name := range names {
		if values := f[name]; len(values) > 0 {
			return values[len(values)-1]
		}
	}
	return ""
}

// parse takes options off the front of args. The options that are named in valued take a value.
func parse(args []string, valued string) (flags, []string) {
	f := flags{}
	for len(args) > 0 && len(args[0]) > 1 && args[0][0] == '-' {
		word := args[0]
		if args = args[1:]; word == "--" {
			break
		}
		name, value, ok := strings.Cut(strings.TrimLeft(word, "-"), "=")
		if !ok && among(name, valued) {
			value, args = first(args), after(args, 1)
		} else if !ok {
			value = "true"
		}
		f[name] = append(f[name], value)
	}
	return f, args
}

// parseAll is like parse, but takes options after other words too.
func parseAll(args []string, valued string) (all flags, words []string) {
	for all = (flags{}); len(args) > 0; {
		f, rest := parse(args, valued)
		for name, values := range f {
			all[name] = append(all[name], values...)
		}
		words, args = append(words, rest[:min(1, len(rest))]...), after(rest, 1)
	}
	return all, words
}

// among reports whether word is one of the words of list.
func among(word, list string) bool { return slices.Contains(strings.Fields(list), word) }
