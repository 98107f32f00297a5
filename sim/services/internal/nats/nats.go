// Package nats starts the real nats-server, which is built from its Go code.
package nats

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/pinned"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim/services/internal/goserver"
	"github.com/terrella-go/terrella/sim/services/internal/server"
	"github.com/terrella-go/terrella/sim/services/internal/tools"
)

const version = pinned.NATSVersion

var program = control.Program{Path: pinned.NATS}

// usualSyncInterval is the server's own default.
const usualSyncInterval = "2m"

// portsDir is where the server puts a file when it listens. Only the server knows the port that a
// configuration gives it.
const portsDir = "/run/nats"

// New returns the server of services.NATS.
func New() server.Kind { return new(kind) }

type kind struct{ goserver.Base }

func (k *kind) Takes() (string, []string)          { return "NATS", []string{"Setting"} }
func (k *kind) Step(*server.Instance) control.Step { return k.StepOf(program, "nats-server") }

func (k *kind) Prepare(s *server.Instance) (_ *hooks.Image, err error) {
	s.Container.RestartAtHeal = true       // a stream that has met an error of the disk takes no more messages
	s.Container.SettlesBeforeFaults = true // the server never syncs the definition of a stream
	o := &s.Options
	if err := o.Refuse("c", "config", "p", "ports_file_dir"); err != nil {
		return nil, err
	}
	if k.At = o.Value("port", "4222"); k.Files == nil { // no image has set the server up
		// Without a limit the server takes the room that is free at its start, which may be none.
		const format = "jetstream { max_file_store: 1TB, sync_interval: %q }\n"
		config := fmt.Appendf(nil, format, o.Value("sync_interval", usualSyncInterval))
		if k.Files, err = diskWith([]stack.File{{Path: "/etc/nats.conf", Mode: 0o644, Data: config}}); err != nil {
			return nil, err
		}
		k.Args = []string{"--config=/etc/nats.conf", "--store_dir=/var/lib/nats", "--name=" + s.Name}
	}
	flags := goserver.AsFlags(o.Settings, "sync_interval")
	k.Args = slices.Concat([]string{"--ports_file_dir=" + portsDir}, k.Args, flags)
	return k.Supervise(s)
}

func diskWith(files []stack.File) (*hooks.Image, error) {
	return image.Disk(append(slices.Clip(files), stack.File{Path: portsDir, Mode: fs.ModeDir | 0o755}))
}

func (k *kind) URL(s *server.Instance) string {
	u := url.URL{Scheme: "nats", Host: s.Addr()}
	if user := s.Options.Value("user", ""); user != "" {
		u.User = url.UserPassword(user, s.Options.Value("pass", ""))
	} else if token := s.Options.Value("auth", ""); token != "" {
		u.User = url.User(token)
	}
	return u.String()
}

func (k *kind) Answers(_ context.Context, s *server.Instance) bool {
	files, _ := s.Node.Disk().ReadDir(portsDir[1:])
	return len(files) > 0
}

// Read reads a service with the image nats.
func Read(r *goserver.Reader) {
	r.NoteVersion("nats-server", version)
	args := r.Arguments("docker-entrypoint.sh", "nats-server")
	if len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		r.RefuseCommand(args)
		args = nil
	}
	// The image has a file of this name, in one of two places. Its command reads that.
	const usual = "nats-server.conf"
	var files []stack.File
	for _, name := range []string{"/" + usual, "/etc/nats/" + usual} {
		files = append(files, stack.File{Path: name, Mode: 0o644, Data: []byte("monitor_port: 8222\n")})
		if len(args) == 0 && slices.ContainsFunc(r.Files, func(f stack.File) bool { return f.Path == name }) {
			args = []string{"--config", name}
		}
	}
	if len(args) == 0 {
		args = []string{"--config", "/" + usual}
	}
	a := tools.Parse(args, "js jetstream")
	config, _ := r.File(path.Base(a.Value("c", "config")))
	if hasStreams := a.Value("js", "jetstream") != "" || strings.Contains(config, "jetstream"); hasStreams {
		if !strings.Contains(config, "sync_interval") {
			r.Note(`JetStream syncs every two minutes, so a power failure loses messages; see its "sync_interval"`)
		}
	}
	k := kind{goserver.Base{Args: args}}
	var err error
	if k.Files, err = diskWith(append(files, r.Files...)); err != nil {
		r.Problem("volumes", "%v", err)
	}
	r.Runs(program, func(c *control.Container) server.Kind {
		c.Dir = cmp.Or(c.Dir, "/")
		fresh := k
		return &fresh
	})
}
