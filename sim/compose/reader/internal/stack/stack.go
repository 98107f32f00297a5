// Package stack is a copy of that package of the main module, which this module can't import.
package stack

import (
	"io/fs"
	"time"
)

// A Stack is a compose file with all that it refers to.
type Stack struct {
	Services []Service // each after those that it depends on, and otherwise by name
	Inactive []Service // those whose profiles are off, with Name, Profiles, Published, Dockerfile and OwnCommand only
	Notes    []string  // like those of a service, but about the whole file
	Settings []string  // that may hold secrets; see control.World.AddSettings
	Unset    []string  // the variables that the file uses, and that nothing sets
	// Omissions are listed only on request.
	Omissions []Omission `json:",omitempty"`
}

// An Omission is something that the team's stack may have, and that a world lacks or replaces.
type Omission struct {
	Service string // "" if it is about none
	Text    string // a sentence without a full stop
	// Options would bring it back. Each is a name followed by the arguments, in which a package is absolute.
	Options [][]string
	// Variable is the name of one that needs a value, or "".
	Variable string
	// Absent says that it is a service, which another compose file may have.
	Absent bool
}

// A Service is one of a compose file. Its fields hold what the compose file, the Dockerfile and the
// entrypoint script say together.
type Service struct {
	Name string
	// Image is the published image that the service runs, as written. For a service with "build" it is
	// the base of the last stage, with variables filled in.
	Image string
	// Built says that the service has "build", or runs the image of one that has.
	Built bool
	// HasGo says that its build or its container has a Go module, so it is likely meant to run a Go program.
	HasGo bool
	// Entrypoint and Command are nil where only the published image could say.
	Entrypoint, Command []string
	// Steps are the commands that run at each start, in order, once shell scripts are taken apart. They
	// are nil if the published image's own entrypoint decides, or if a problem says why they are not known.
	// They are empty, but not nil, if nothing is left to run, as of "echo done".
	Steps []Step
	// Unfollowed says why the command can't be taken apart, and StepNotes say how Steps differ from it.
	Unfollowed string
	StepNotes  []string
	// Script, unless it is nil, lets a real shell run the command. It then replaces the fields above, and Files.
	Script *Script
	// Overrides are nil if the service is built.
	Overrides *Overrides
	// ImageNames are those under which Docker or Podman may keep its image, if it is built. The first is Docker's.
	ImageNames []string
	// OnImage is nil unless one of these was offered, and has a program of the repository.
	OnImage *OnImage
	// JobOf names the service of which it is a copy by the option Before. It is [Host] for a job of the option Setup,
	// and else "".
	JobOf string
	// OnHost says that it is no service of the file, but a program that runs beside them.
	OnHost bool

	Env   []string // as "NAME=value", sorted
	Dir   string   // absolute; "" if the published image decides
	Files []File   // from COPY, bind mounts, configs and secrets; a later one replaces an earlier one
	Tmpfs []string // directories that are empty at each start

	Volumes   []string    // the paths that outlast the container
	Inherited []Inherited // in the order in which they were written
	Attached  []Attached  // all that is mounted; an outer one comes before those in it
	After     []string    // the jobs that have ended when it starts

	Address  string    // a fixed IPv4 address, or ""
	Mappings []Mapping // the TCP ports that it publishes
	Mentions []string  // the other services that its settings name as hosts
	// MayMention are those that the files of its module name, if it runs on the host. It may not read those files.
	MayMention []string `json:",omitempty"`
	// Unbuilt are those of its notes that tell of steps of its build which were not followed.
	Unbuilt []string `json:",omitempty"`
	// LeftOutSteps are all commands of its Dockerfile that are not applied, each between backquotes.
	LeftOutSteps []string `json:",omitempty"`

	Hostname string   // "" for the node's name
	Aliases  []string // further names: aliases, container_name, hostname and the links of others
	Hosts    []string // lines for /etc/hosts
	Ports    []int    // TCP ports of the container, from "ports", "expose" and EXPOSE
	Replicas int
	// StartsFirst says that an update starts a new container before it stops the old one.
	StartsFirst bool `json:",omitempty"`
	Profiles    []string

	// Served are its TCP and UDP ports, without those of debuggers.
	Served []int
	// Published says that the compose file names one of them: by "ports", by "expose", or as an address in the
	// settings of another service. Otherwise they come from EXPOSE alone.
	Published bool
	// Promised are the ports that the compose file names in these ways.
	Promised []int
	// Dockerfile is the same for all services that are built from one. It is "" unless the service is built.
	Dockerfile string
	// Guessed says that the compose file only names an image, which is taken to be the repository's.
	Guessed bool
	// OwnCommand says that the compose file leaves the entrypoint and the command of the image as they are.
	OwnCommand bool

	Restart     string // "no", "on-failure" or "always"
	MaxRestarts int    // 0 for any number
	StopSignal  int    // 0 for SIGTERM
	StopGrace   time.Duration

	DependsOn []Dependency
	Health    *Health // nil without a check

	Problems []Problem
	Notes    []string // differences from Docker that are worth one line, and stop nothing
}

// Host stands for the Docker host, and is no valid name of a service.
const Host = "the host"

// Overrides are what a compose file changes about a published image. They count if the image itself runs, and then
// replace what the reader has made of the service's command, files and health check.
type Overrides struct {
	Entrypoint, Command []string // nil where the image decides
	Env                 []string // as "NAME=value"; a name alone removes the image's variable
	Dir, User           string   // "" where the image decides
	Groups              []string // further ones of the user
	Init                bool
	StopSignal          string

	Mounts []Mount // an outer one comes before those in it
	Files  []File  // that mounts bring

	// Test is the health check as the compose file has it, with its first word: NONE, CMD or CMD-SHELL. It is nil,
	// and the numbers are 0, where the image decides.
	Test                           []string
	Interval, Timeout, StartPeriod time.Duration
	Retries                        int

	Notes []string
}

// An Offer is an image in the cache, which may be that of a built service.
type Offer struct {
	Name        string
	Executables []File // that are large enough to be Go programs
}

// OnImage says how a built service runs on the image that the team has made of it.
type OnImage struct {
	Name      string
	Overrides *Overrides
	// Programs replace the image's binaries. The only argument of each is its absolute path.
	Programs []Step
	// Copied are the files of the repository that the Dockerfile copies into the image, as far as it can be followed.
	Copied []File
	// Problems replace those of the service.
	Problems []Problem
}

// A Mount is a volume, a bind mount, a tmpfs, a config or a secret.
type Mount struct {
	Path            string
	Hides           bool // it does not start with what the image has at its place
	ReadOnly, Tmpfs bool
}

// A Step is one command.
type Step struct {
	Args []string // with the command's name
	// Program is the directory of the main package, on the real machine, if the command is a Go program
	// that is built from source. It is "path@version" for go install of a release, and else "".
	Program string
	Tags    []string // build tags of Program
	GoFiles []string // the files in Program that make it up, if the build names only some of them
	Stdin   string   // from a here-document, a pipe or a file
	Env     []string // that a script has set or changed, as "NAME=value"
	Unset   []string // names of the service's variables that a script has removed
	Dir     string   // if a script has changed it
	Until   bool     // it is repeated until it succeeds
	MayFail bool     // the next step runs even if it fails
}

// A Script is a command for a real shell.
type Script struct {
	Args []string
	Path string // the image's PATH
	// Shell is "dash" or "bash", whichever is more like the image's /bin/sh.
	Shell string
	// Programs are the Go programs of the image. The only argument of each is its absolute path.
	Programs []Step
	Scripts  []string // the absolute paths of those that it may run
	// Commands are those that the script names, apart from what the shell and the image have. One with a slash is
	// an absolute path.
	Commands []string
	Files    []File // before the first start; nil for a health check
	// Init says that a process such as tini passes signals on to it. With Group, its children get them too.
	Init, Group bool
}

// An Inherited volume begins with what a job has left in a directory.
type Inherited struct{ Service, From, To string }

// An Attached is a mount, as far as it matters to other services.
type Attached struct {
	Path string
	// Source is the absolute path of a bind mount, or the name of a volume with its subpath. It is "" if no other
	// container can have it.
	Source   string
	ReadOnly bool
	// Copied says that a bind mount has files, so each service gets a copy of it.
	Copied bool
	// Notes count only if it is shared.
	Notes []string
}

// A Mapping is a port of the Docker host, and the port of the container that it leads to.
type Mapping struct{ Published, Port int }

// A File is a file, a directory or a symbolic link of a container.
type File struct {
	Path   string // absolute
	Mode   fs.FileMode
	Source string // the file of the real machine that has the contents; "" if Data has them
	Data   []byte // for a link, its target
}

// A Dependency is an entry of "depends_on".
type Dependency struct {
	Service   string
	Condition string // "service_started", "service_healthy" or "service_completed_successfully"
}

// Health is a health check. Its numbers have Docker's defaults where none are given.
type Health struct {
	Args   []string // as written; a shell command is "/bin/sh", "-c" and the text
	Steps  []Step   // Args taken apart; nil if that is not possible, and empty if the check always passes
	Why    string   // why Steps are nil
	Script *Script  // nil if it is one plain command

	Interval, Timeout, StartPeriod time.Duration
	Retries                        int
}

// A Problem keeps a service from running as it would under Docker.
type Problem struct {
	// Key is the key of the service that a test may choose to ignore, such as "network_mode". It is ""
	// if the service can only be replaced or skipped.
	Key string
	// Variable is the name of one that would solve the problem if it were set, or "".
	Variable string
	Text     string // a sentence without the service's name and without a full stop
	// Docker says that the service mounts Docker's socket. A server that stands in for its image has no use for that.
	Docker bool `json:",omitempty"`
}

// DebugPorts are those that debuggers and profilers of Go have by convention. Compose files publish them for the day
// on which somebody turns the tool on.
var DebugPorts = []int{2345, 6060, 40000}

// Signals are the names of those of Linux, from number 1 on.
const Signals = `HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT
	STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS`

// An Answer is an option by which a test says how a service runs.
type Answer struct {
	Option  string   // "Package", "Command", "Env", "Before" or "Setup"
	Service string   // "" for Setup
	Package string   // the absolute directory of a main package, or ""
	Args    []string // for Env, the name and the value
}
