// Package stackplan describes what a world would make of a compose file, so that terrella init can show that before
// anything is compiled.
//
// A plan comes from the very code that starts stacks, so it can't differ from what a test then does. That code is in
// sim/compose, which sets [Make]. The command links that package for nothing else.
package stackplan

import "regexp"

// Make returns the plan for a request. Its error is a [BadOption], or says why the files can't be read.
var Make func(Request) (*Plan, error)

// A BadOption says why package compose has no such option.
type BadOption string

func (b BadOption) Error() string { return string(b) }

// A Request has the arguments of compose.Up.
type Request struct {
	Dir     string   // of the test; it is absolute, and need not exist
	Files   []string // absolute
	Options []Option
}

// A Plan says what becomes of each service. Its paths are seen from the working directory.
type Plan struct {
	Services []Service `json:"services"`
	Notes    []string  `json:"notes,omitempty"` // about the whole file

	Problems  []Problem `json:"-"` // that keep the stack from starting
	Unset     []string  `json:"-"` // the variables that the files use, and that nothing sets
	Profiles  []string  `json:"-"` // that would each add a service that is built from the repository
	Databases []string  `json:"-"` // the services that answer SQL

	Omissions []Omission `json:"-"`
	Packages  []Package  `json:"-"` // the main packages that the services may run
}

// A Package is a main package. It has the fields of link.Program.
type Package struct{ Path, Tags, Files string }

// An Omission is something that the team's stack may have, and that a world would lack or replace.
type Omission struct {
	Service string // "" if it is about none
	Text    string
	// Options would bring it back together. The directory of a package is absolute in them.
	Options []Option
	// Variable is the name of one that needs a value, or "".
	Variable string
	// Absent says that it is a service which another compose file may have, and Built that the image which Docker
	// builds would have it.
	Absent, Built bool
}

// A Service is one of the compose file, or a program beside them.
type Service struct {
	Name string `json:"name"`
	Kind Kind   `json:"kind"`
	// Job says that others wait for its end.
	Job bool `json:"job,omitempty"`
	// Image is the one that runs, or that something stands in for.
	Image string `json:"image,omitempty"`
	// Commands run in this order at each start.
	Commands []Command `json:"commands,omitempty"`
	Dir      string    `json:"dir,omitempty"`
	// Files are the files and directories of the repository of which the service gets some.
	Files []string `json:"files,omitempty"`
	// From says where the commands come from, or why the service is left out.
	From  string   `json:"from,omitempty"`
	Notes []string `json:"notes,omitempty"`

	Variables []string `json:"-"` // the names of those that it has
	Sample    string   `json:"-"` // the sample of a .env that it lacks, or ""
	Strangers []Host   `json:"-"` // the hosts in its settings that no service answers to
}

// IsSample matches the name of a sample of .env.
var IsSample = regexp.MustCompile(`^(\.?env[._-]` + sampleWord + `|` + sampleWord + `\.env)$`).MatchString

const sampleWord = `(example|sample|template|dist)`

// A Kind says what runs for a service.
type Kind string

// The kinds. Program is also that of a service whose program has not been found.
const (
	Program  Kind = "program"
	Commands Kind = "commands"
	Server   Kind = "installed server"
	StandIn  Kind = "stand-in"
	Image    Kind = "image"
	LeftOut  Kind = "left out"
	Unknown  Kind = "unknown"
)

// A Command is a process of a service. Secrets in its arguments are masked.
type Command struct {
	Args    []string `json:"args"`              // with the command's name
	Package string   `json:"package,omitempty"` // the directory of the main package that it runs
	Tags    []string `json:"tags,omitempty"`
	// Optional says that it is a program that a script may start, with arguments that are not known.
	Optional bool `json:"optional,omitempty"`
}

// A Host is a name in a setting.
type Host struct {
	Name    string
	Setting string // the name of a variable, or "" for an argument
	// Meant is the service that has the port, if the name is one for the container itself. Mended is then the value
	// of the setting with that service's name, and with its secrets masked.
	Meant, Mended string
}

// A Problem keeps a stack from starting.
type Problem struct {
	Service string // "" if it is about none
	Text    string
	// Option removes it, unless it has no name. Harms says that it would do so by leaving out a secret, a program of
	// the user, a server that a world could run, or a service that such a program needs.
	Option Option
	Harms  bool
	// Pull is an image that would solve the problem if it were in the cache, or "".
	Pull string
	// NeedsProgram says that the service may be one of the user's programs, and Built that it could run on the image
	// that Docker builds.
	NeedsProgram, Built bool
}
