package recipe

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
)

// entrypoints are the scripts of images that set a server up, and then run their arguments.
var entrypoints = []string{"docker-entrypoint.sh", "entrypoint.sh"}

// Arguments returns what the service's command gives to a server, which has one of some names. If the
// command runs something else, such as a client that loads data, that becomes the recipe's command, and
// serves is false.
func (r *Reader) Arguments(names ...string) (args []string, serves bool) {
	whole := slices.Concat(r.Service.Entrypoint, r.Service.Command)
	words := r.unwrap(whole)
	if n := len(r.Service.Steps); n == 1 && slices.Contains(names, program(r.unwrap(r.Service.Steps[0].Args))) {
		words = r.unwrap(slices.Clone(r.Service.Steps[0].Args))
		r.Env = append(r.Env, r.Service.Steps[0].Env...)
		own := *r.Service
		own.Env = control.MergeEnv(own.Env, own.Steps[0].Env)
		r.Service = &own
	}
	switch {
	case len(words) == 0 || strings.HasPrefix(words[0], "-") || strings.HasSuffix(words[0], ".conf"):
		return words, true
	case slices.Contains(names, program(words)):
		return words[1:], true
	case r.mayStart(words, names):
		r.Problem("command", "its command does more than start %s, and only the server's arguments can be honoured",
			names[0])
		return nil, true
	}
	r.Command = words
	return nil, false
}

func program(words []string) string {
	if len(words) == 0 {
		return ""
	}
	return path.Base(words[0])
}

// unwrap leaves out what only hands on to the rest of a command.
func (r *Reader) unwrap(words []string) []string {
	for len(words) > 0 {
		_, own := r.script(words[0])
		switch name := program(words); {
		case name == "exec" || slices.Contains(entrypoints, name) && !own:
			words = words[1:]
		case slices.Contains([]string{"sh", "bash", "ash"}, name) && len(words) == 3 &&
			slices.Contains([]string{"-c", "-ec", "-ce"}, words[1]):
			inner, err := split(words[2], r.Service.Env)
			if err != nil || len(inner) == 0 || strings.Contains(inner[0], "=") || strings.Contains(words[2], "*") {
				return words
			}
			words = inner
		default:
			return words
		}
	}
	return words
}

// script returns the text of a command that is one of the service's files.
func (r *Reader) script(name string) (text string, ok bool) {
	if strings.Contains(name, "/") {
		return r.Read(name)
	}
	for dir := range strings.SplitSeq(image.SystemPath+":.", ":") {
		if text, ok := r.Read(dir + "/" + name); ok {
			return text, true
		}
	}
	return "", false
}

// mayStart reports whether a command, or a script that it names, has a server's name where a command stands.
func (r *Reader) mayStart(words, names []string) bool {
	var all []string
	for _, name := range slices.Concat(names, entrypoints) {
		all = append(all, regexp.QuoteMeta(name))
	}
	starts := regexp.MustCompile(`(?m)(^|[;&|(]|\b(exec|then|else|do|gosu \S+)\s)\s*(\w+=\S*\s+)*(/[\w/.-]*)?\b(` +
		strings.Join(all, "|") + `)($|[\s;&])`)
	for i, word := range words {
		text, _ := r.script(word)
		inline := i > 0 && strings.HasPrefix(words[i-1], "-") && strings.Contains(word, " ")
		// A script that ends in its arguments is an entrypoint.
		wraps := i == 0 && strings.Contains(text, `"$@"`) && slices.Contains(names, program(words[1:]))
		if wraps || starts.MatchString(text) || inline && starts.MatchString(word) {
			return true
		}
	}
	return false
}
