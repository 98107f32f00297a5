package recipe

import (
	"slices"
	"strings"
)

// plain returns a variable of the service, and "" if it has none.
func (r *reader) plain(name string) string {
	r.asked[name] = true
	return lookUp(r.service.Env, name)
}

func lookUp(env []string, name string) string {
	for _, v := range slices.Backward(env) {
		if value, ok := strings.CutPrefix(v, name+"="); ok {
			return value
		}
	}
	return ""
}

// variable returns the first of some variables that is not empty. Each may also be in a file, which the
// variable with "_FILE" at its end names.
func (r *reader) variable(names ...string) (first string) {
	for _, name := range slices.Backward(names) {
		value := r.plain(name)
		if at := r.plain(name + "_FILE"); at != "" {
			text, ok := r.read(at)
			if value = strings.TrimRight(text, "\n"); !ok {
				r.problem("environment", "%s_FILE names %s, and the service has no such file", name, at)
			}
		}
		if value != "" {
			first = value
		}
	}
	return first
}

// yes reports whether a variable is true, as Bitnami's images read it.
func yes(value string) bool {
	return slices.Contains([]string{"1", "yes", "true"}, strings.ToLower(value))
}

// flags returns the words of a variable.
func (r *reader) flags(names ...string) []string {
	words, err := split(r.variable(names...), r.service.Env)
	if err != nil {
		r.problem("environment", "%s %v", names[0], err)
	}
	return words
}

// others returns the names of the variables that begin with one of some texts, and that nobody has asked for.
// It leaves out those that turn nothing on.
func (r *reader) others(prefixes []string) (names []string) {
	for _, v := range r.service.Env {
		name, value, _ := strings.Cut(v, "=")
		begins := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
		off := slices.Contains([]string{"", "0", "no", "false"}, strings.ToLower(value))
		if !r.asked[name] && !off && slices.ContainsFunc(prefixes, begins) {
			r.asked[name], names = true, append(names, name)
		}
	}
	return names
}

// refuse makes a problem of the other variables that begin with one of some texts.
func (r *reader) refuse(prefixes ...string) {
	if names := r.others(prefixes); names != nil {
		r.problem("environment", "a world can't honour %s", strings.Join(names, ", "))
	}
}

// mention makes a note of the other variables that begin with one of some texts.
func (r *reader) mention(prefixes ...string) {
	if names := r.others(prefixes); names != nil {
		r.note("the server ignores %s", strings.Join(names, ", "))
	}
}
