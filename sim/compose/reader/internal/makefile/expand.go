package makefile

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// expand fills in the variables and functions of a text.
func (f *file) expand(text string, depth int) string {
	var b strings.Builder
	for f.err == nil {
		before, rest, found := strings.Cut(text, "$")
		if b.WriteString(before); !found || rest == "" {
			break
		}
		if f.fuel -= 1 + b.Len()/1000; f.fuel < 0 || depth > 100 {
			f.fail("a variable refers to itself")
		}
		switch end := closing(rest); {
		case rest[0] == '$':
			b.WriteByte('$')
			text = rest[1:]
		case end < 0:
			f.fail("a bracket is not closed in %q", text)
		case end == 0:
			b.WriteString(f.value(rest[:1], depth+1))
			text = rest[1:]
		default:
			b.WriteString(f.reference(rest[1:end], depth+1))
			text = rest[end+1:]
		}
	}
	return b.String()
}

// closing returns the index of the bracket that closes the one at the start of text. It is 0 if text starts with
// no bracket, and -1 if the bracket is not closed.
func closing(text string) int {
	kind := strings.IndexByte("({", text[0])
	if kind < 0 {
		return 0
	}
	level := 0
	for i := range len(text) {
		if text[i] == text[0] {
			level++
		} else if text[i] == ")}"[kind] {
			if level--; level == 0 {
				return i
			}
		}
	}
	return -1
}

// split cuts text into at most n parts, at the marks that are outside of brackets.
func split(text string, mark byte, n int) (parts []string) {
	for i := 0; i < len(text) && len(parts) < n-1; i++ {
		if text[i] == mark {
			parts, text, i = append(parts, text[:i]), text[i+1:], -1
		} else {
			i += max(closing(text[i:]), 0)
		}
	}
	return append(parts, text)
}

func (f *file) value(name string, depth int) string {
	switch v := f.vars[name]; {
	case v.doubtful || strings.Contains(name, Unknown):
		return Unknown
	case name == "@D":
		return path.Dir(f.vars["@"].text)
	case name == "@F":
		return path.Base(f.vars["@"].text)
	case v.expanded:
		return v.text
	default:
		return f.expand(v.text, depth)
	}
}

// reference returns the value of what stands between "$(" and ")".
func (f *file) reference(text string, depth int) string {
	if name, rest, ok := strings.Cut(text, " "); ok && !strings.ContainsAny(name, "$:") {
		return f.function(name, strings.TrimLeft(rest, " \t"), depth)
	}
	name, change, _ := strings.Cut(f.expand(text, depth), ":")
	from, to, ok := strings.Cut(change, "=")
	if !ok {
		return f.value(name, depth)
	}
	if !strings.Contains(from, "%") {
		from, to = "%"+from, "%"+to
	}
	return replace(from, to, f.value(name, depth))
}

func (f *file) function(name, text string, depth int) string {
	args := split(text, ',', 10)
	arg := func(i int) string {
		if i >= len(args) {
			return ""
		}
		return f.expand(args[i], depth)
	}
	rest := func(i int) string { return f.expand(strings.Join(args[min(i, len(args)):], ","), depth) }
	switch name {
	case "shell":
		return f.host.Shell(rest(0))
	case "info", "warning", "error":
		return ""
	case "eval":
		if line := strings.TrimSpace(rest(0)); strings.Contains(line, "\n") || !f.assign(line, false) {
			f.parse(line, 10)
		}
		return ""
	case "strip":
		return each(rest(0), func(w string) string { return w })
	case "subst":
		return strings.ReplaceAll(rest(2), arg(0), arg(1))
	case "patsubst":
		return replace(arg(0), arg(1), rest(2))
	case "addprefix":
		return replace("%", arg(0)+"%", rest(1))
	case "addsuffix":
		return replace("%", "%"+arg(0), rest(1))
	case "notdir":
		return each(rest(0), func(w string) string { return w[strings.LastIndex(w, "/")+1:] })
	case "dir":
		return each(rest(0), func(w string) string { return path.Dir(w) + "/" })
	case "basename":
		return each(rest(0), func(w string) string { return strings.TrimSuffix(w, path.Ext(w)) })
	case "abspath", "realpath":
		return each(rest(0), func(w string) string {
			if path.IsAbs(w) {
				return path.Clean(w)
			}
			return path.Join(f.host.Dir(), w)
		})
	case "wildcard":
		return each(rest(0), func(w string) string { return strings.Join(f.host.Glob(w), " ") })
	case "sort":
		return strings.Join(slices.Compact(slices.Sorted(strings.FieldsSeq(rest(0)))), " ")
	case "firstword", "lastword":
		words := strings.Fields(rest(0))
		if name == "lastword" {
			slices.Reverse(words)
		}
		return strings.Join(words[:min(1, len(words))], "")
	case "filter", "filter-out":
		patterns := strings.Fields(arg(0))
		return each(rest(1), func(w string) string {
			found := slices.ContainsFunc(patterns, func(p string) bool { _, ok := match(p, w); return ok })
			if found == (name == "filter") || strings.Contains(w, Unknown) {
				return w
			}
			return ""
		})
	case "findstring":
		if within := rest(1); strings.Contains(within, arg(0)) {
			return arg(0)
		} else if !strings.Contains(within, Unknown) {
			return ""
		}
	case "if":
		if condition := strings.TrimSpace(arg(0)); condition == "" {
			return rest(2)
		} else if condition != Unknown {
			return arg(1)
		}
	case "or":
		for i := range args {
			if value := strings.TrimSpace(arg(i)); value != "" {
				return value
			}
		}
		return ""
	case "foreach":
		defer func(vars map[string]variable) { f.vars = vars }(maps.Clone(f.vars))
		return each(arg(1), func(w string) string {
			f.vars[strings.TrimSpace(arg(0))] = variable{text: w, expanded: true}
			return rest(2)
		})
	case "call":
		inner := maps.Clone(f.vars)
		for i := range 10 {
			inner[strconv.Itoa(i)] = variable{text: arg(i), expanded: true}
		}
		defer func(vars map[string]variable) { f.vars = vars }(f.vars)
		f.vars = inner
		return f.value(strings.TrimSpace(inner["0"].text), depth)
	}
	return Unknown
}

// each maps the words of a text, and drops those that become empty.
func each(text string, f func(string) string) string {
	var words []string
	for w := range strings.FieldsSeq(text) {
		if w = f(w); w != "" {
			words = append(words, w)
		}
	}
	return strings.Join(words, " ")
}

// match returns what the "%" of a pattern stands for in a word.
func match(pattern, word string) (stem string, ok bool) {
	prefix, suffix, wild := strings.Cut(pattern, "%")
	if !wild {
		return "", pattern == word
	}
	if stem, ok = strings.CutPrefix(word, prefix); !ok {
		return "", false
	}
	return strings.CutSuffix(stem, suffix)
}

func replace(from, to, text string) string {
	return each(text, func(w string) string {
		if stem, ok := match(strings.TrimSpace(from), w); ok {
			return strings.Replace(strings.TrimSpace(to), "%", stem, 1)
		}
		return w
	})
}
