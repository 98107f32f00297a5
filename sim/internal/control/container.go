package control

import (
	"context"
	"fmt"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/trace"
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

	// Console is how a user looks inside the node.
	Console Console
	// Changes may be nil. It reads a database's own log of changes from the files that a world has left.
	Changes func(files *hooks.Image) []trace.ChangeLog

	Restart     Restart
	MaxRestarts int            // 0 for any number
	StopSignal  syscall.Signal // 0 for SIGTERM
	StopGrace   time.Duration  // 0 for the usual time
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

// A Step is one process of a container. It has a Program or a Func.
type Step struct {
	Program Program
	// Func runs with the variables of the test's packages, like the boot function of a node. An error is the same
	// as an exit code other than 0.
	Func       func(ctx context.Context) error
	Args       []string // os.Args
	Executable string   // the absolute path at which a Program finds itself; "" for the usual one
	Env        []string // in addition to the container's
	Unset      []string // names of variables that it lacks
	Dir        string   // "" for the container's
	Until      bool     // it is repeated each second until it succeeds
	MayFail    bool     // the next step runs even if it fails
}

// A Program names a main package, as World.Main of package sim does.
type Program struct {
	Path  string
	Tags  string // build tags, with commas between them
	Files string // the same for its Go files, if it has only some of those in its directory
}

// Restart is a restart policy.
type Restart uint8

// The policies.
const (
	RestartNever Restart = iota
	RestartOnFailure
	RestartAlways
)

// OwnProgram returns a main package in one of Terrella's nested modules, by its directory in the
// repository, such as "sim/services/servers/kafka". It has the version of the Terrella that runs.
func OwnProgram(dir string) Program { return Program{Path: "github.com/terrella-go/terrella/" + dir} }
