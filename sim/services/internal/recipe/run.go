package recipe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// Images returns the kind of some images, whose services a function reads.
func Images(read func(s *stack.Service, tag string) *Recipe, names ...string) image.Kind {
	return image.Kind{Names: names, Prepare: func(s *stack.Service, tag string) image.Server {
		if err := image.CanRun(); err != nil {
			return image.Server{Problems: []stack.Problem{{Text: err.Error()}}}
		}
		r := read(s, tag)
		start := func(w *sim.World, c control.Container) *sim.Node { return server.Start(w, c, &Runner{r}).Node }
		return image.Server{
			Problems: r.Problems, Notes: r.Notes, NotInstalled: r.NotInstalled, Version: r.Version, Log: r.Log,
			Login: r.Login, Start: start, Kind: &Runner{r},
		}
	}}
}

// A Runner is the [server.RealKind] that follows a recipe. A server that has options embeds it, and writes its
// recipe in a Prepare of its own.
type Runner struct{ *Recipe }

func (r *Runner) Port(*server.Instance) string    { return r.Recipe.Port }
func (r *Runner) URL(*server.Instance) string     { return "" }
func (r *Runner) Replication() server.Replication { return r.Recipe.Replication }
func (r *Runner) Auditor() server.Auditor         { return r.Recipe.Auditor }
func (r *Runner) Twin() server.Kind               { return &Runner{r.Recipe} }

func (r *Runner) Takes() (title string, options []string) {
	if r.Recipe.Replication != nil {
		options = append(options, "Standbys", "SynchronousStandbys", "Platform")
	}
	if r.Recipe.Auditor != nil {
		options = append(options, "Invariant")
	}
	return "its image", options
}

func (r *Runner) Prepare(s *server.Instance) (*hooks.Image, error) {
	if r.Command == nil {
		return nil, errors.New(r.Problems[len(r.Problems)-1].Text)
	}
	c := &s.Container
	c.Env, c.Dir, c.Tmpfs, c.Console = control.MergeEnv(c.Env, r.Env), r.Dir, r.Tmpfs, r.Console
	c.Changes, c.Recycles, c.Daemon = r.Changes, r.Recycles, r.serves()
	if c.Daemon {
		c.Storage = r.Login.Storage
	}
	return r.Disk()
}

// serves reports whether the command is a server, and no job that uses its image.
func (r *Runner) serves() bool { return r.Ready != nil || r.PidFile+r.Recipe.Port != "" }

func (r *Runner) Serve(ctx context.Context, s *server.Instance, n *sim.Node) error {
	if !r.serves() {
		s.CountAsReady() // it may end before it is asked
	}
	role, err := s.Role(ctx)
	if err != nil {
		return err
	}
	if err := r.tidy(); err != nil {
		return err
	}
	if r.Await != nil {
		err = r.Await(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil { // a real exit, to which the restart policy applies
			return r.Run(ctx, s, r.Stop, "/bin/sh", "-c", `echo "$1"; exit 1`, "sh", err.Error())
		}
	}
	command := r.Command
	if s.IsQuiet {
		command = slices.Concat(command[:1], r.Quiet, command[1:])
	}
	if r.BeforeStart != nil {
		if command, err = r.BeforeStart(s, slices.Clip(command)); err != nil {
			return err
		}
	}
	serve := func() error { return r.Run(ctx, s, r.Stop, slices.Concat(command, role)...) }
	err = serve()
	refused := func() bool {
		var exit *exec.ExitError
		return errors.As(err, &exit) && exit.ExitCode() == 1
	}
	if r.Repair != nil && refused() && r.Repair(ctx, n) {
		return serve()
	}
	const firstTries = 30 // after these, the settings are likely wrong
	for try := 1; r.NeedsOthers && refused() && ctx.Err() == nil && (try < firstTries || s.HasAnswered()); try++ {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Second):
			err = serve()
		}
	}
	return err
}

// Run runs a command on the node, with the server's variables, and with the node's log as its output. The end of
// the context sends it a signal.
func (r *Runner) Run(ctx context.Context, s *server.Instance, stop os.Signal, command ...string) error {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	log := os.NewFile(1, "log") // the test may have replaced os.Stdout
	cmd.Stdout, cmd.Stderr, cmd.Env = log, log, r.Environment(s.Container.Env)
	cmd.Cancel = func() error { return cmd.Process.Signal(stop) }
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", filepath.Base(command[0]), err)
	}
	return nil
}

// tidy makes the directories that a start needs, and removes what the last run has left behind.
func (r *Runner) tidy() error {
	for _, dir := range r.Dirs {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return err
		}
	}
	for _, pattern := range r.Stale {
		names := []string{pattern}
		if strings.Contains(pattern, "*") {
			names, _ = filepath.Glob(pattern) // a wrong one matches nothing
		}
		for _, name := range names {
			if err := os.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
	}
	return nil
}

func (r *Runner) Answers(ctx context.Context, s *server.Instance) bool {
	switch {
	case r.Ready != nil:
		return r.Ready()
	case r.PidFile != "":
		_, err := os.Stat(r.PidFile)
		return err == nil
	}
	for _, host := range []string{"127.0.0.1", s.Name} { // it may listen on only one
		if conn, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(host, r.Recipe.Port)); err == nil {
			conn.Close()
			return true
		}
	}
	return false
}

// WriteDurably replaces a file of the node. A crash or a full disk leaves the old one or the new one.
func WriteDurably(name, text string) error {
	f, err := os.OpenFile(name+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	if err = cmp.Or(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), name); err != nil {
		return err
	}
	return SyncDirectoryOf(name)
}

// SyncDirectoryOf makes the name of a file durable.
func SyncDirectoryOf(name string) error {
	dir, err := os.Open(filepath.Dir(name))
	if err != nil {
		return err
	}
	defer dir.Close()
	return dir.Sync()
}
