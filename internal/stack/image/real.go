package image

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// A Real image runs as it is, with its own files and programs.
type Real struct {
	Ports  []int         // the TCP ports that it exposes
	Health *stack.Health // nil without a check
	// Serves says that it has to open one of its ports. They bind only the image's own command, without a health check.
	Serves bool
	// Storage says how its data is read, if it runs a server that one of Storages knows.
	Storage control.Storage

	image     *images.Image
	container control.Container // what the image decides of one
}

// ErrMissing is wrapped by the error for an image that has to be pulled first.
var ErrMissing = images.ErrMissing

// PullCommand returns the command that puts an image into the cache.
func PullCommand(name string) string { return "terrella pull " + shell.Quote(name) }

// CanRun returns why this machine can't run real programs in a world, and nil if it can.
var CanRun = sync.OnceValue(func() error {
	if err := stub.Probe(); err != nil {
		return installed.NoRealPrograms(err)
	}
	return nil
})

// loaded has a function for each result of Load.
var loaded sync.Map

// Forget makes Load look at the cache again, into which images may have been pulled.
func Forget() { loaded.Clear() }

// Load returns an image with some overrides. Digest, unless it is "", says which image the name stood for when a
// failure was found. Load uses the real machine, once in a process.
func Load(name, digest string, o *stack.Overrides) (*Real, error) {
	key, _ := json.Marshal([]any{name, digest, o}) // these are plain data
	get, _ := loaded.LoadOrStore(string(key), sync.OnceValues(func() (*Real, error) { return load(name, digest, o) }))
	return get.(func() (*Real, error))()
}

func load(name, digest string, o *stack.Overrides) (*Real, error) {
	m, err := find(name, digest)
	if err != nil {
		return nil, err
	}
	if err := CanRun(); err != nil {
		return nil, fmt.Errorf("the image %s can't run: %w", name, err)
	}
	r, err := configure(m, o)
	if err != nil {
		return nil, fmt.Errorf("the image %s can't start: %w", name, err)
	}
	r.container.Image.Name = name
	return r, nil
}

// find returns the image with a digest or, if that can't be had, the one that the name stands for now.
func find(name, digest string) (*images.Image, error) {
	reexec.KeepFromCache()
	puller := func() (string, error) { return reexec.Tool(control.OwnProgram(images.Puller).Path) }
	if digest == "" {
		return images.Find(name, puller)
	}
	pinned := images.Pinned(name, digest)
	m, missing := images.Find(pinned, puller)
	if missing == nil {
		return m, nil
	}
	m, err := images.Find(name, puller)
	if err != nil {
		return nil, missing
	}
	reexec.Notify(name + " is not the image with which the failure was found. To replay with that one, run\n    " +
		PullCommand(pinned) + "\n")
	return m, nil
}

// configure applies overrides to an image, as docker run does.
func configure(m *images.Image, o *stack.Overrides) (*Real, error) {
	from := m.Config
	args := commandOf(from, o)
	if len(args) == 0 {
		return nil, errors.New("it has no command")
	}
	stop, err := SignalOf(cmp.Or(o.StopSignal, from.StopSignal, "TERM"))
	if err != nil {
		return nil, err
	}
	root, err := mount(m, o)
	if err != nil {
		return nil, err
	}
	r := &Real{image: m, Health: healthOf(from.Healthcheck, o), container: control.Container{
		Steps: []control.Step{{InImage: true, Args: args}}, Dir: root.dir, Files: root.files, StopSignal: stop,
		Env:   control.MergeEnv([]string{"PATH=" + SystemPath, "HOME=" + root.home}, from.Env, o.Env),
		Image: &control.Image{Digest: m.Digest, RootName: root.name, User: root.user, Init: o.Init},
	}}
	for _, exposed := range from.ExposedPorts {
		if port, err := strconv.Atoi(strings.TrimSuffix(exposed, "/tcp")); err == nil {
			r.Ports = append(r.Ports, port)
		}
	}
	slices.Sort(r.Ports)
	hasOwnCommand := o.Entrypoint == nil && o.Command == nil
	r.Serves = r.Ports != nil && r.Health == nil && hasOwnCommand
	startup := Startup{Args: args, HasOwnCommand: hasOwnCommand, Env: r.container.Env, Ports: r.Ports, image: m, root: root}
	r.Storage = startup.storage()
	return r, nil
}

// SystemPath is the PATH of an image that sets none, and of most others.
const SystemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// Fill returns a container that runs the image. It keeps what the image says nothing about, such as the name.
func (r *Real) Fill(c control.Container) control.Container {
	own := r.container
	c.Image, c.Files, c.Dir = own.Image, own.Files, own.Dir
	c.Steps, c.Env, c.StopSignal = own.Steps, own.Env, own.StopSignal
	c.Server, c.Daemon, c.Programs = true, len(r.Ports) > 0, nil
	return c
}

// Digest returns what stands for exactly this image.
func (r *Real) Digest() string { return r.image.Digest }

// Check returns the step of the image's health check, which has to have one.
func (r *Real) Check() control.Step { return control.Step{InImage: true, Args: r.Health.Args} }

// commandOf returns the entrypoint and its arguments. Another entrypoint does not get the image's arguments.
func commandOf(c images.Config, o *stack.Overrides) []string {
	if o.Entrypoint != nil {
		if c.Entrypoint, c.Cmd = o.Entrypoint, nil; slices.Equal(c.Entrypoint, []string{""}) {
			c.Entrypoint = nil
		}
	}
	if o.Command != nil {
		c.Cmd = o.Command
	}
	return slices.Concat(c.Entrypoint, c.Cmd)
}

// HealthOf returns the health check that some overrides give to an image without one, or nil.
func HealthOf(o *stack.Overrides) *stack.Health { return healthOf(nil, o) }

// healthOf returns the health check of a container, with Docker's defaults. It returns nil if there is none.
func healthOf(image *images.Healthcheck, o *stack.Overrides) *stack.Health {
	const usualTime, usualRetries = 30 * time.Second, 3
	from := cmp.Or(image, new(images.Healthcheck))
	h := &stack.Health{
		Interval: cmp.Or(o.Interval, from.Interval, usualTime), Timeout: cmp.Or(o.Timeout, from.Timeout, usualTime),
		StartPeriod: cmp.Or(o.StartPeriod, from.StartPeriod), Retries: cmp.Or(o.Retries, from.Retries, usualRetries),
	}
	test := o.Test
	if len(test) == 0 {
		test = from.Test
	}
	switch {
	case len(test) > 1 && test[0] == "CMD":
		h.Args = test[1:]
	case len(test) > 1 && test[0] == "CMD-SHELL":
		h.Args = append([]string{"/bin/sh", "-c"}, test[1:]...)
	default:
		return nil
	}
	return h
}

// SignalOf reads a signal of Linux, such as "SIGINT", "INT", "2" or "SIGRTMIN+3".
func SignalOf(text string) (syscall.Signal, error) {
	const firstRealTime, last = 34, 64
	name := strings.TrimPrefix(strings.ToUpper(text), "SIG")
	number, err := strconv.Atoi(name)
	if more, ok := strings.CutPrefix(name, "RTMIN"); ok {
		if number, err = strconv.Atoi(cmp.Or(more, "0")); err == nil {
			number += firstRealTime
		}
	} else if err != nil {
		number = slices.Index(strings.Fields(stack.Signals), name) + 1
	}
	if number < 1 || number > last {
		return 0, fmt.Errorf("its stop signal %q is none that a node knows", text)
	}
	return syscall.Signal(number), nil
}
