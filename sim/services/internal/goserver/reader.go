package goserver

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// Images returns the kind of some images, whose services a function reads.
func Images(read func(*Reader), names ...string) image.Kind {
	return image.Kind{Names: names, Prepare: func(s *stack.Service, tag string) image.Server {
		r := newReader(s, tag)
		read(r)
		return r.Result
	}}
}

// A Reader turns a service of a compose file into a server that is a Go program.
type Reader struct {
	*stack.Service
	Tag    string
	Before [][]string // the commands that run before the server's
	Args   []string   // the server's command; empty if the image decides
	Vars   map[string]string
	Result image.Server
}

func newReader(s *stack.Service, tag string) *Reader {
	r := &Reader{Service: s, Tag: tag, Args: slices.Concat(s.Entrypoint, s.Command), Vars: make(map[string]string)}
	env := s.Env
	for i, step := range s.Steps {
		if i == len(s.Steps)-1 {
			r.Args, env = step.Args, slices.Concat(env, step.Env)
		} else if len(step.Args) > 0 && step.Args[0] != "sleep" && step.Args[0] != "echo" {
			r.Before = append(r.Before, step.Args)
		}
	}
	for _, variable := range env {
		name, value, _ := strings.Cut(variable, "=")
		r.Vars[name] = value
	}
	return r
}

// Problem records what a world can't honour. Key is the part of the service that asks for it.
func (r *Reader) Problem(key, format string, args ...any) {
	r.Result.Problems = append(r.Result.Problems, stack.Problem{Key: key, Text: fmt.Sprintf(format, args...)})
}

// Note records how the server differs from the image.
func (r *Reader) Note(format string, args ...any) {
	r.Result.Notes = append(r.Result.Notes, fmt.Sprintf(format, args...))
}

// NoteIgnored says which settings have no effect.
func (r *Reader) NoteIgnored(names []string) {
	if len(names) > 0 {
		r.Note("these settings have no effect: %s", strings.Join(names, ", "))
	}
}

// NoteVersion says so if the tag names another version than the one that runs.
func (r *Reader) NoteVersion(title, version string) {
	asked, _, _ := strings.Cut(strings.TrimPrefix(r.Tag, "v"), "-")
	if asked != "" && asked[0] >= '0' && asked[0] <= '9' && !strings.HasPrefix(version+".", asked+".") {
		r.Note("the tag is %s, but %s %s runs", r.Tag, title, version)
	} else if asked != version {
		r.Result.Version = title + " " + version
	}
}

// Arguments returns the command without the names of the image's own programs and scripts. Other commands
// before it, and a shell, are problems.
func (r *Reader) Arguments(programs ...string) []string {
	args := r.Args
	for len(args) > 0 && slices.Contains(programs, path.Base(args[0])) {
		args = args[1:]
	}
	for _, other := range r.Before {
		r.RefuseCommand(other)
	}
	if len(args) > 0 && slices.Contains([]string{"sh", "bash"}, path.Base(args[0])) {
		r.RefuseCommand(args)
		return nil
	}
	return args
}

// RefuseCommand records that a command can't run.
func (r *Reader) RefuseCommand(args []string) {
	r.Problem("command", "the command %q can't run, since the image's programs are not there", strings.Join(args, " "))
}

// File returns the text of the last of the service's files that has one of some names, in any directory.
func (r *Reader) File(names ...string) (text string, ok bool) {
	for _, f := range slices.Backward(r.Files) {
		if f.Mode.IsRegular() && slices.Contains(names, path.Base(f.Path)) {
			return r.Text(f), true
		}
	}
	return "", false
}

// Text returns the contents of one of the service's files.
func (r *Reader) Text(f stack.File) string {
	data, err := contentsOf(f)
	if err != nil {
		r.Problem("volumes", "%v", err)
	}
	return string(data)
}

func contentsOf(f stack.File) ([]byte, error) {
	if f.Source != "" {
		return outside.ReadFile(f.Source, 1<<30)
	}
	return f.Data, nil
}

// Runs has the service start a kind of server. Each start gets a kind of its own, and may add variables.
func (r *Reader) Runs(p control.Program, fresh func(*control.Container) server.Kind) {
	r.Result.Programs = []control.Program{p}
	if len(r.Result.Problems) == 0 {
		sample := &server.Instance{Kind: fresh(new(control.Container))}
		r.Result.Login.Port = sample.Kind.Port(sample)
		r.Result.Login.Scheme, _, _ = strings.Cut(sample.Kind.URL(sample), ":")
	}
	r.Result.Start = func(w *sim.World, c control.Container) *sim.Node {
		if len(r.Steps) > 0 {
			c.Env = slices.Concat(c.Env, r.Steps[len(r.Steps)-1].Env)
		}
		k := fresh(&c)
		return server.Start(w, c, k).Node
	}
}

// ContainsAny reports whether a text contains one of some words, which have spaces between them.
func ContainsAny(text, words string) bool {
	return slices.ContainsFunc(strings.Fields(words), func(word string) bool { return strings.Contains(text, word) })
}

// IsPort reports whether a text is the number of a port.
func IsPort(text string) bool {
	n, err := strconv.ParseUint(text, 10, 16)
	return err == nil && n > 0
}

// ParseProperties reads a file such as server.properties.
func ParseProperties(text string) map[string]string {
	p := make(map[string]string)
	for line := range strings.Lines(strings.NewReplacer("\\\r\n", "", "\\\n", "").Replace(text)) {
		line = strings.TrimSpace(line)
		if at := strings.IndexAny(line, "=:"); at > 0 && line[0] != '#' && line[0] != '!' {
			p[strings.TrimSpace(line[:at])] = strings.TrimSpace(line[at+1:])
		}
	}
	return p
}
