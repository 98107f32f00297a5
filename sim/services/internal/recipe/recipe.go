// Package recipe has what the installed servers share. A [Recipe] says how to make a server's disk and how to run
// the server. A [Reader] helps to write one from the variables, the command and the files of a service, as the
// entrypoint of its image would.
//
// A function such as services.Postgres writes the recipe from its options instead, and a [Runner]
// follows either kind. Package machine/provision caches the data directory, so that initdb does not
// run for each world. A migration in Go is the test's function of the world that makes this
// directory. A recipe also has an image.Login, from which a stack makes URLs and runs queries.
package recipe

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// A Recipe says how to run a server.
type Recipe struct {
	Problems []stack.Problem
	Notes    []string
	// NotInstalled says that a problem is a program that this machine lacks.
	NotInstalled bool
	// Version and Log are those of [image.Server].
	Version string
	Log     *image.Log

	Command []string // nil if a problem leaves nothing to run
	Quiet   []string // arguments that turn its housekeeping off; they go before all others
	Env     []string // that the image sets, as "NAME=value"; it has the PATH
	Dir     string
	Tmpfs   []string
	Stop    syscall.Signal

	Login    image.Login                                // it may be set even if the server is not installed
	Console  control.Console                            // for a user's commands on the node
	Changes  func(files *hooks.Image) []trace.ChangeLog // see control.Container
	Recycles string                                     // the same

	// Replication and Auditor are nil unless the server can have standbys, or invariants.
	Replication server.Replication
	Auditor     server.Auditor

	// Migration may be nil. It runs while the script of the last step waits in provision.AwaitClient.
	Migration *server.Migration

	Dirs  []string // that must be there at each start
	Stale []string // files to remove before each start; a name may have a star

	// The server is ready when the first of these that is set says so. With none it is ready at once.
	Ready   func() bool // this function reports true
	PidFile string      // this file is there
	Port    string      // this port takes connections

	// Await may be nil. It runs on the node before each start, and its error has the process exit with code 1.
	Await func(context.Context) error
	// BeforeStart may be nil. It runs on the node before each start, and returns the command for that start.
	BeforeStart func(s *server.Instance, command []string) ([]string, error)
	// Repair may be nil. It runs when the server has exited with code 1, and reports whether to start it again.
	Repair func(context.Context, *sim.Node) bool
	// NeedsOthers says that a start fails while the names of other nodes are not found. It is then tried again.
	NeedsOthers bool

	files []file           // what the disk has besides the data directory
	input []provision.File // what only the last step reads
	steps []provision.Step // that make the data directory, one from the result of the other
	disk  struct {
		mu    turn.Lock
		image *hooks.Image
		err   error
	}
}

// A Reader makes the recipe of a service.
type Reader struct {
	*Recipe
	Service *stack.Service
	Tag     string
	asked   map[string]bool // the variables that have been looked at
}

// NewReader begins the recipe of a service, whose image has a tag.
func NewReader(s *stack.Service, tag string) *Reader {
	r := &Reader{&Recipe{Dir: s.Dir, Tmpfs: slices.Clone(s.Tmpfs), Stop: syscall.SIGTERM}, s, tag, map[string]bool{}}
	for _, f := range s.Files {
		r.Add(f)
	}
	return r
}

// Problem records what a world can't honour. Key is the part of the service that asks for it.
func (r *Reader) Problem(key, format string, args ...any) {
	r.Problems = append(r.Problems, stack.Problem{Key: key, Text: fmt.Sprintf(format, args...)})
}

// Note records how the server differs from the image.
func (r *Reader) Note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(r.Notes, text) {
		r.Notes = append(r.Notes, text)
	}
}

// Fail returns the recipe of a service that can't run at all.
func (r *Reader) Fail(err error) *Recipe {
	r.Problem("", "%v", err)
	r.NotInstalled = errors.Is(err, installed.ErrMissing)
	return r.Recipe
}

// Done returns the recipe. The service's own choices replace the image's.
func (r *Reader) Done() *Recipe {
	if r.Service.StopSignal != 0 {
		r.Stop = syscall.Signal(r.Service.StopSignal)
	}
	if r.Dir == "" {
		r.Dir = "/"
	}
	r.Dirs = append(r.Dirs, r.Dir)
	return r.Recipe
}

// PlainPath is the only variable that a server without an image needs.
const PlainPath = "PATH=/usr/bin:/bin"

// SetPath puts the directories of an installation on the PATH. They come first, since Debian has slow
// wrappers in /usr/bin.
func (r *Reader) SetPath(dirs ...string) {
	var all []string
	for _, dir := range slices.Concat(dirs, strings.Split(r.Getenv("PATH")+":"+image.SystemPath, ":")) {
		if path.IsAbs(dir) && !slices.Contains(all, dir) {
			all = append(all, dir)
		}
	}
	r.Env = append(r.Env, "PATH="+strings.Join(all, ":"))
}

// Environment returns the variables of the server, given those of its container.
func (r *Recipe) Environment(container []string) []string {
	// The machine may lack the locale that they name.
	own := slices.DeleteFunc(slices.Clone(container), isLocale)
	return control.MergeEnv([]string{"HOME=/home", "TZ=UTC", "LC_ALL=C"}, own, r.Env)
}

func isLocale(variable string) bool {
	return strings.HasPrefix(variable, "LC_") || strings.HasPrefix(variable, "LANG=")
}
