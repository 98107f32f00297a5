package script

import (
	"cmp"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/expand"
)

// textTool follows the commands that print text which can be worked out.
func (sh *shell) textTool(name string, args []string) (int, bool) {
	rest := args[1:]
	words := operands(rest)
	line := func(text string) (int, bool) { return sh.print(text + "\n"), true }
	switch name {
	case "echo":
		end, escapes := "\n", false
		for ; among(first(rest), "-n -e -ne -en"); rest = rest[1:] {
			if escapes = escapes || strings.Contains(rest[0], "e"); strings.Contains(rest[0], "n") {
				end = ""
			}
		}
		text := strings.Join(rest, " ")
		if escapes {
			text, _, _ = expand.Format(&expand.Config{}, text, nil)
		}
		return sh.print(text + end), true
	case "printf":
		for values := after(rest, 1); ; {
			text, n, err := expand.Format(&expand.Config{}, first(rest), append([]string{}, values...))
			if err != nil {
				text = unknown
			}
			if sh.print(text); n == 0 || n >= len(values) {
				return 0, true
			}
			values = values[n:]
		}
	case "pwd":
		return line(sh.dir)
	case "dirname":
		return line(path.Dir(strings.TrimSuffix(first(words), "/")))
	case "basename":
		return line(strings.TrimSuffix(path.Base(first(words)), first(after(words, 1))))
	case "realpath", "readlink":
		return line(sh.abs(first(words)))
	case "hostname":
		if len(rest) > 0 {
			return line(unknown)
		}
		return line(sh.Get("HOSTNAME").Str)
	case "id":
		if user, _, _ := strings.Cut(cmp.Or(sh.user, "0"), ":"); slices.Equal(rest, []string{"-u"}) {
			if _, err := strconv.Atoi(user); err != nil {
				user = map[bool]string{true: "0", false: "1000"}[user == "root"]
			}
			return line(user)
		}
	case "uname", "arch":
		if name == "arch" || first(rest) == "-m" {
			return line(cmp.Or(map[string]string{"amd64": "x86_64", "arm64": "aarch64"}[runtime.GOARCH], unknown))
		}
		return line(cmp.Or(map[string]string{"": "Linux", "-s": "Linux"}[first(rest)], unknown))
	case "seq":
		return line(sequence(words))
	case "expr":
		if len(rest) == 3 && among(rest[1], "+ - *") && known(rest...) {
			return sh.eval("echo $((" + strings.Join(rest, " ") + "))"), true
		}
		return line(unknown)
	case "ls":
		if dir := sh.Files.Get(sh.abs(first(words))); len(words) == len(rest) && len(words) < 2 &&
			dir.IsDir() && !dir.Open && !dir.Volume && sh.mode != checking {
			hidden := func(name string) bool { return name[0] == '.' }
			return line(strings.Join(slices.DeleteFunc(dir.Names(), hidden), "\n"))
		}
	case "tee":
		text, _ := sh.input(nil)
		for _, file := range words {
			old := ""
			if slices.Contains(rest, "-a") {
				old, _ = sh.read(file)
			}
			sh.write(file, old+text)
		}
		return sh.print(text), true
	case "cat", "grep", "sed", "envsubst", "tr", "cut", "head", "xargs":
		if sh.mode != checking || sh.in != nil || sh.out != nil { // A health check may look for a file.
			return sh.filter(name, args), true
		}
	}
	return 0, false
}

func sequence(words []string) string {
	if len(words) == 1 {
		words = []string{"1", words[0]}
	}
	from, errFrom := strconv.Atoi(first(words))
	to, errTo := strconv.Atoi(first(after(words, 1)))
	if len(words) != 2 || errFrom != nil || errTo != nil || from < 0 || to > 100000 {
		return unknown
	}
	var lines []string
	for i := from; i <= to; i++ {
		lines = append(lines, strconv.Itoa(i))
	}
	return strings.Join(lines, "\n")
}

// input returns the contents of files, or the shell's input without any.
func (sh *shell) input(files []string) (all string, ok bool) {
	if len(files) == 0 && sh.in != nil {
		return *sh.in, true
	}
	for _, file := range files {
		text, ok := sh.read(file)
		if !ok {
			return "", false
		}
		all += text
	}
	return all, true
}

// filter follows the plain uses of the commands that turn one text into another.
func (sh *shell) filter(name string, args []string) int {
	if name == "sed" {
		return sh.sed(args)
	}
	f, words := parseAll(args[1:], map[string]string{"cut": "d f", "head": "n"}[name])
	files := words
	if name == "grep" {
		files = after(words, 1)
	} else if among(name, "tr envsubst xargs") {
		files = nil
	}
	text, ok := sh.input(files)
	if !ok {
		return 2
	}
	result, code := unknown, 0
	switch {
	case name == "cat":
		result = text
	case name == "xargs" && len(words) > 0:
		return sh.foreign(args, "it uses "+brief(args)+", which can't be followed")
	case !known(text):
	case name == "xargs":
		result = strings.Join(strings.Fields(strings.NewReplacer(`"`, "", "'", "").Replace(text)), " ") + "\n"
	case name == "envsubst":
		result = reference.ReplaceAllStringFunc(text, func(ref string) string {
			name := strings.Trim(ref, "${}")
			listed := func(ref string) bool { return strings.Trim(ref, "${}") == name }
			if len(words) > 0 && !slices.ContainsFunc(reference.FindAllString(words[0], -1), listed) {
				return ref
			}
			return sh.get(name)
		})
	case name == "grep":
		result, code = grep(f, first(words), text)
	case name == "tr" && f.get("d") != "" && among(first(words), `\r \n " '`):
		result = strings.ReplaceAll(text, strings.NewReplacer(`\r`, "\r", `\n`, "\n").Replace(words[0]), "")
	case name == "head" && among(f.get("n", "1"), "1 true"):
		result, _, _ = strings.Cut(text, "\n")
	case name == "cut":
		result = cut(args[1:], text)
	}
	if sh.print(result); !known(result) && name == "grep" {
		return sh.guess(args)
	}
	return code
}

var reference = regexp.MustCompile(`\$\{[A-Za-z_]\w*\}|\$[A-Za-z_]\w*`)

var cutOptions = regexp.MustCompile(`^-d ?(.) -f ?([1-9])(-?)(?: [^-].*)?$`)

func cut(args []string, text string) (result string) {
	m := cutOptions.FindStringSubmatch(strings.Join(args, " "))
	if m == nil {
		return unknown
	}
	for line := range strings.Lines(text) {
		parts := strings.Split(strings.TrimSuffix(line, "\n"), m[1])
		if len(parts) > 1 {
			parts = after(parts, int(m[2][0]-'1'))
		}
		if m[3] == "" {
			parts = []string{first(parts)}
		}
		result += strings.Join(parts, m[1]) + "\n"
	}
	return result
}

func grep(f flags, expr, text string) (result string, code int) {
	options := ""
	for name := range f {
		options += name
	}
	re := compile(expr, strings.Contains(options, "E"))
	if re == nil || strings.Trim(options, "Evqs") != "" {
		return unknown, 0
	}
	for line := range strings.Lines(text) {
		if re.MatchString(strings.TrimSuffix(line, "\n")) != strings.Contains(options, "v") {
			result += line
		}
	}
	if code = status(result != ""); strings.Contains(options, "q") {
		result = ""
	}
	return result, code
}

var basicSyntax = regexp.MustCompile(`\\.|[(){}+?|]`)

// compile returns a regular expression of grep or sed, or nil.
func compile(expr string, extended bool) *regexp.Regexp {
	if !extended {
		// In the basic syntax these characters are special only with a backslash.
		expr = basicSyntax.ReplaceAllStringFunc(expr, func(s string) string {
			if len(s) == 1 {
				return `\` + s
			} else if strings.ContainsAny(s, "(){}+?|") {
				return s[1:]
			}
			return s
		})
	}
	re, _ := regexp.Compile(expr)
	return re
}

func (sh *shell) sed(args []string) int {
	f, files := parseAll(args[1:], "e")
	scripts := f["e"]
	if len(scripts) == 0 {
		scripts, files = []string{first(files)}, after(files, 1)
	}
	edit := func(files []string) string {
		text, _ := sh.input(files)
		for _, script := range scripts {
			text = substitute(script, text, f.get("E", "r") != "")
		}
		for name := range f {
			if !among(name, "e E r i i.bak") {
				return unknown
			}
		}
		return text
	}
	if f.get("i", "i.bak") == "" {
		return sh.print(edit(files))
	}
	for _, file := range files {
		old, _ := sh.read(file)
		if text := edit([]string{file}); !known(text) && !IsSystemFile(sh.abs(file)) {
			sh.note("%s is not changed by %s", sh.abs(file), brief(args))
		} else if known(text) && text != old {
			sh.write(file, text)
		}
	}
	return 0
}

var backReference = regexp.MustCompile(`\\.|[&$]`)

// substitute applies a script of sed, if that is a single s command.
func substitute(script, text string, extended bool) (result string) {
	if len(script) < 2 || script[0] != 's' || !known(script, text) {
		return unknown
	}
	mark := script[1:2]
	parts := strings.Split(strings.ReplaceAll(script[2:], `\`+mark, "\x00"), mark)
	if len(parts) != 3 || parts[2] != "" && parts[2] != "g" {
		return unknown
	}
	re := compile(strings.ReplaceAll(parts[0], "\x00", mark), extended)
	if re == nil {
		return unknown
	}
	template := backReference.ReplaceAllStringFunc(parts[1], func(s string) string {
		if len(s) == 2 && s[1] >= '0' && s[1] <= '9' {
			return "${" + s[1:] + "}"
		}
		return cmp.Or(map[string]string{"&": "${0}", "$": "$$", `\$`: "$$", `\n`: "\n", `\t`: "\t"}[s], s[1:])
	})
	template = strings.ReplaceAll(template, "\x00", mark)
	var b strings.Builder
	for whole := range strings.Lines(text) {
		line := strings.TrimSuffix(whole, "\n")
		end := whole[len(line):]
		if parts[2] == "g" {
			line = re.ReplaceAllString(line, template)
		} else if m := re.FindStringSubmatchIndex(line); m != nil {
			line = line[:m[0]] + string(re.ExpandString(nil, template, line, m)) + line[m[1]:]
		}
		b.WriteString(line + end)
	}
	return b.String()
}
