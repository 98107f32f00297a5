// Package provision makes the files that a real server begins with, such as the result of initdb.
//
// A step runs in a world of its own. So it works as root, needs no port and no directory of the real
// machine, and makes the same bytes wherever the same programs are installed.
//
// The first start of a container's image is rehearsed in the same way (container.go). The cache keeps
// the disk at the last exec at which nothing else holds any state. Worlds always begin from that
// copy, so they can't tell whether the cache had it already.
package provision

import (
	"context"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine"
	simnet "github.com/terrella-go/terrella/net"
)

// A Step is a script that makes a directory.
type Step struct {
	Script    string // for sh -e
	Args, Env []string
	Program   string       // one of the installation that the script uses
	Before    *hooks.Image // what the disk has at first; may be nil
	Files     []File       // what it has besides
	Keep      string       // the directory

	// First, unless it is nil, makes Before. It is called only if the step has to run.
	First func() (*hooks.Image, error)
	// Around, unless it is nil, writes files outside the directory. The script sees them, and the result has them.
	Around func(*disk.Disk) error
	// Client, unless it is nil, runs on another machine while the script waits in AwaitClient. It reaches the script's
	// servers at Host. Nobody knows which files it reads, so the user's cache does not keep the result of such a step.
	Client func(context.Context) error

	driver Driver
}

// A Driver is the function of [Drive].
type Driver func(ctx context.Context, d *disk.Disk, host *simnet.Host) error

// Host is the name of the machine on which a script runs.
const Host = "setup"

// The script and the client tell each other by these files how far they have come.
const asked, answered = "tmp/client-asked", "tmp/client-answered"

// AwaitClient is the part of a script that lets the step's client run.
const AwaitClient = ": >/" + asked + "\nuntil [ -e /" + answered + " ]; do sleep 0.2; done\n"

// A File is one that a step reads. Its name is absolute.
type File struct {
	Name string
	Data []byte
}

// A Container is all that decides how a container starts for the first time.
type Container struct {
	Root     *hooks.Image
	RootName string // tells roots apart
	Hostname string
	Hosts    []string // further lines of /etc/hosts
	Start    machine.Start
	Init     bool      // a program such as tini passes signals on
	Time     time.Time // at which its world begins
}

// A Shortcut skips the part of a container's first start in which an entry script only prepares the disk.
type Shortcut struct {
	Files *hooks.Image  // the disk after that part
	Start machine.Start // how the main process goes on
	Takes time.Duration // in virtual time
	Lines []string      // that the script has printed
}
