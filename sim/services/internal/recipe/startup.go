package recipe

import (
	"slices"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
)

// ServerArguments returns what a real image gives to a server that has one of some names. Serves is false if the image
// runs something else, such as a client, or if a script of the user hides the arguments.
func ServerArguments(s *image.Startup, names ...string) (args []string, serves bool) {
	if !s.HasProgram(names...) {
		return nil, false
	}
	isServer := func(word string) bool { return slices.Contains(names, program([]string{word})) }
	if i := slices.IndexFunc(s.Args, isServer); i >= 0 {
		return s.Args[i+1:], true
	}
	if s.HasOwnCommand { // its scripts start the server, with settings from its variables
		return nil, true
	}
	r := NewReader(&stack.Service{Command: s.Args, Env: s.Env}, "")
	args, serves = r.Arguments(names...)
	return args, serves && r.Problems == nil
}

// StartupVariable is like [Reader.Variable], for a real image.
func StartupVariable(s *image.Startup, names ...string) string {
	service := &stack.Service{Env: s.Env}
	for _, name := range names {
		at := LookUp(s.Env, name+"_FILE")
		if text, ok := s.ReadFile(at); ok {
			service.Files = append(service.Files, stack.File{Path: at, Mode: 0o644, Data: []byte(text)})
		}
	}
	return NewReader(service, "").Variable(names...)
}
