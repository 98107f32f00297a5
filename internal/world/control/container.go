package control

import (
	"context"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Container is all that a deployment says about one node.
type Container struct {
	Name     string
	Aliases  []string // further names, which other nodes may have too
	Hostname string   // "" for Name
	Hosts    []string // further lines of /etc/hosts

	// Steps run one after the other at each start, each as a process of its own. The last is the service.
	Steps []Step
	Env   []string     // as "NAME=value"
	Dir   string       // the working directory, which is made; "" for the usual one
	Files *hooks.Image // what the node's new disks have; may be nil
	Tmpfs []string     // directories that are emptied at each start
	// Image is nil unless Files are those of a container image.
	Image *Image
	// Composed says that it is a container of a compose file. Its names resolve only while it runs, and an upgrade
	// keeps only the directories in Volumes.
	Composed bool
	Volumes  []string
	// Bound are those of the volumes whose files come from the repository, and so change with its revision.
	Bound []string
	// Programs are the absolute paths of the scripts and guests on its disk.
	Programs []string
	// Inherited are the volumes that it takes over from jobs.
	Inherited []Inherited
	// Sharing is nil unless it has a volume in common with other containers.
	Sharing *Sharing
	// Address is a fixed IPv4 address, if it is valid.
	Address netip.Addr
	// Spared says that storms leave it alone, unless they name it.
	Spared bool
	// Internal says that it is a part of the simulator. No fault reaches it or its links, even through * in a plan.
	Internal bool
	// Faults are the kinds of faults that its program carries out itself. FaultsAt names the node whose program does
	// that in its place; "" for none.
	Faults   []string
	FaultsAt string
	// Sink says that what is sent to it explains no failure, and stays out of reports.
	Sink bool
	// SinkPort says the same of one of its TCP ports; 0 for none.
	SinkPort int
	// Started, unless it is nil, is called once its node exists.
	Started func(node any)
	// Printed, unless it is nil, gets each line of its output. It is called inside a system call, and must not wait.
	Printed func(line string)
	// OnEnd, unless it is nil, is called when its process has ended and no policy starts it again. No exit code fails
	// the world then, and neither does a server that never answers: the test has started it, and judges it.
	OnEnd func(code int)
	// Advice, unless it is nil, returns a line that may explain why its process has given up, or "".
	Advice func() string
	// Listen has the ports that it names.
	Listen Listen
	// Server says that it is a service, not the user's program. Its disks have ext4, as real servers expect,
	// unless the test or a storm chooses another. It may give up by a panic when its disk fails.
	Server bool

	// Daemon says that it never ends by itself. If it does so right after an error of its disk,
	// it has given up, whatever its exit code says.
	Daemon bool

	// RestartAtHeal is for a server that an error of its disk can leave stuck. World.Heal restarts it after such
	// faults, as an operator would.
	RestartAtHeal bool
	// SettlesBeforeFaults is for a server that leaves it to the kernel to write back what the test has set up in
	// it. The first call of World.Inject makes its disk durable, as if that had been done long ago.
	SettlesBeforeFaults bool

	// Console is how a user looks inside the node.
	Console Console
	// Storage is how workload.Serial reads its data.
	Storage Storage
	// Changes may be nil. It reads a database's own log of changes from the files that a world has left.
	Changes func(files *hooks.Image) []trace.ChangeLog
	// Recycles may be "". It is a pattern for the absolute paths of log files that the database removes or renames
	// when it is done with them. A recorded run keeps those outside of the node's disk, and Changes gets them back.
	// With Replicable every run keeps them, for Node.AddRecycled and Node.Snapshot.
	Recycles   string
	Replicable bool

	// Endless says that its program runs again after each fault, even if it has finished.
	Endless bool

	Restart     api.Restart
	MaxRestarts int            // 0 for any number
	StopSignal  syscall.Signal // 0 for SIGTERM
	StopGrace   time.Duration  // 0 for the usual time
}

// MergeEnv returns the variables of some lists. The last of a name holds, and a name without "=" removes that
// variable.
func MergeEnv(lists ...[]string) (all []string) {
	for _, v := range slices.Concat(lists...) {
		name, _, hasValue := strings.Cut(v, "=")
		if all = slices.DeleteFunc(all, func(old string) bool { return strings.HasPrefix(old, name+"=") }); hasValue {
			all = append(all, v)
		}
	}
	return all
}

// An Image is a container image as one container runs it.
type Image struct {
	Name, Digest string
	// RootName tells the container's Files from others.
	RootName string
	User     *users.Credentials
	// Init says that a process such as tini is process 1, and passes signals on.
	Init bool
}

// An Inherited volume begins with what the job on a node has left in a directory.
type Inherited struct{ Node, From, To string }

// A Sharing says how a container uses a disk that others have too.
type Sharing struct {
	// Nodes names all that are going to have the disk. Server says that one of them is a server, and Image that one
	// runs an image. These three are the same for all of them.
	Nodes         []string
	Server, Image bool
	Mounts        []hooks.Mount
}

// Covers reports whether an absolute path lies in a shared volume. The sharing may be nil.
func (s *Sharing) Covers(name string) (is bool) {
	if s == nil {
		return false
	}
	for _, m := range s.Mounts { // the innermost comes last
		if strings.HasPrefix(name+"/", m.Path+"/") {
			is = m.Volume != 0
		}
	}
	return is
}

// A Console prepares the commands that a user runs on a node, so that they reach its server without flags. The
// node's own processes see nothing of it.
type Console struct {
	Client  string   // the command that runs if the user names none; "" for a shell
	Env     []string // in addition to the node's
	Prelude string   // lines for the shell that come before the command
}

// Replicas returns so many containers like c. Several have numbers after the name, and the name as an alias.
func (c Container) Replicas(count int) (all []Container) {
	if count == 1 {
		return []Container{c}
	}
	for i := range count {
		replica := c
		replica.Name, replica.Aliases = fmt.Sprintf("%s-%d", c.Name, i+1), append([]string{c.Name}, c.Aliases...)
		all = append(all, replica)
	}
	return all
}

// A Step is one process of a container. It has a Program, a Script or a Func, or is InImage.
type Step struct {
	Program Program
	Script  *Script
	// InImage says that a program of the container's image carries out the arguments.
	InImage bool
	// Func runs with the variables of the test's packages, like the boot function of a node. An error is the same
	// as an exit code other than 0.
	Func       func(ctx context.Context) error
	Args       []string  // os.Args
	Output     io.Writer // gets the standard output of a step InImage that runs beside the container's; may be nil
	Executable string    // the absolute path at which a Program finds itself; "" for the usual one
	Env        []string  // in addition to the container's
	Unset      []string  // names of variables that it lacks
	Dir        string    // "" for the container's
	Until      bool      // it is repeated each second until it succeeds
	MayFail    bool      // the next step runs even if it fails
}

// IsProgram reports whether the step is a linked Go program.
func (s Step) IsProgram() bool { return s.Func == nil && s.Script == nil && !s.InImage }

// Programs returns those that the step may run.
func (s Step) Programs() (all []Program) {
	s.WithPrograms(func(p Program) Program {
		all = append(all, p)
		return p
	})
	return all
}

// WithPrograms returns the step with another program in the place of each.
func (s Step) WithPrograms(other func(Program) Program) Step {
	if s.IsProgram() {
		s.Program = other(s.Program)
	} else if s.Script != nil {
		script := *s.Script
		script.Guests = slices.Clone(script.Guests)
		for i, g := range script.Guests {
			script.Guests[i] = g.WithPrograms(other)
		}
		s.Script = &script
	}
	return s
}

// A Command is a step that runs beside those of a container, with its own standard streams. They are called inside
// system calls, and must not wait.
type Command struct {
	Step
	User           string // of an image; "" for the container's
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Limit          time.Duration // after which it is killed; 0 for none
}

// A Script says that the installed shell and tools carry out the arguments of a step, or those of the container's
// image.
type Script struct {
	// Guests are the Go programs and functions that it can start. A file at the Executable of each stands for it.
	// They get their arguments, variables and directory from the script.
	Guests []Step
	// Files has small scripts that stand in for tools, and Links has symbolic links. Both are by absolute path.
	Files, Links map[string]string
	// Init says that a process such as tini is process 1, and passes signals on. With Group it passes them to the
	// script's children too.
	Init, Group bool
	// Leads says that the script only leads up to a Go program, or to its own end. So it is still waiting for
	// something as long as no Go program runs.
	Leads bool
}

// A Program names a main package, as World.Main of package sim does.
type Program struct {
	Path  string
	Tags  string // build tags, with commas between them
	Files string // the same for its Go files, if it has only some of those in its directory
}

// Killed is the exit code of a process that SIGKILL has ended.
const Killed = 128 + 9

// OwnProgram returns a main package in one of Terrella's nested modules, by its directory in the
// repository, such as "sim/services/servers/kafka". It has the version of the Terrella that runs.
func OwnProgram(dir string) Program { return Program{Path: "github.com/terrella-go/terrella/" + dir} }

// A Refusal is the error of a guest that can't do what the real program would.
type Refusal string

func (r Refusal) Error() string { return "terrella: " + string(r) }

// CommandLine returns arguments as a setting; see World.AddSettings.
func CommandLine(args []string) string { return strings.Join(args, "\x00") }
