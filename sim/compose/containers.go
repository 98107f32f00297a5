package compose

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/docker"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// containers decides what runs for the containers that a test starts through Docker's API. As with a compose file, a
// server stands in for an image with a recipe, and any other image runs as it is. It implements [docker.Runtime].
type containers struct{ *servers }

// standInFor returns the kind that may stand in for an image, or nil.
func (c containers) standInFor(ref string) *image.Kind {
	name, _ := splitImage(ref)
	if slices.Contains(reaper.Names, name) {
		return &reaper
	} else if c.options.allImages {
		return nil
	} else if slices.Contains(catcherImages.Names, name) && !c.isPulled(ref) {
		return &catcherImages
	}
	return kindOf(name)
}

func (c containers) isPulled(ref string) bool {
	_, err := c.load(ref)
	return !errors.Is(err, image.ErrMissing)
}

func (c containers) load(ref string) (real *image.Real, err error) {
	w := control.OfWorld(c.world)
	w.Outside(func() { real, err = image.Load(ref, w.ImageDigest(ref), &stack.Overrides{Command: []string{"any"}}) })
	return real, err
}

func (c containers) Inspect(ref string) (ports []int, standIn bool, err error) {
	if kind := c.standInFor(ref); kind != nil {
		return kind.Ports, true, nil
	}
	real, err := c.load(ref)
	if err != nil {
		return nil, false, c.refuseIfMissing(withRemedy(ref, err))
	}
	return real.Ports, false, nil
}

func withRemedy(ref string, err error) error {
	if errors.Is(err, image.ErrMissing) {
		return unpulled(ref)
	}
	return err
}

// unpulled is the error for an image of that name which the cache lacks.
type unpulled string

func (ref unpulled) Error() string {
	return fmt.Sprintf("the image %s has not been pulled; run `%s`", string(ref), image.PullCommand(string(ref)))
}

// refuseIfMissing ends a test whose image has to be pulled first, and returns any other error.
func (c containers) refuseIfMissing(err error) error {
	if errors.As(err, new(unpulled)) {
		control.OfWorld(c.world).Refuse(err.Error())
	}
	return err
}

// A preparation is what has come of a container's settings. All worlds of a process share it.
type preparation struct {
	*docker.Prepared
	programs []control.Program
	notes    []string
	err      error
}

var preparations sync.Map // by the settings

func (c containers) Prepare(s *stack.Service) (*docker.Prepared, error) {
	w := control.OfWorld(c.world)
	kind, digest := c.standInFor(s.Image), w.ImageDigest(s.Image)
	var p *preparation
	kernel.Unmarked(0, func() {
		key, _ := json.Marshal([]any{s, kind != nil, digest}) // these are plain data
		known, ok := preparations.Load(string(key))
		if !ok {
			w.Outside(func() { known = prepareContainer(s, kind, digest) })
			preparations.Store(string(key), known)
		}
		p = known.(*preparation)
	})
	for _, note := range p.notes {
		w.NoteDifference(s.Image + ": " + note)
	}
	w.Need(p.programs...)
	return p.Prepared, c.refuseIfMissing(p.err)
}

func (c containers) Up(n *sim.Node) { c.strike(n) }

// prepareContainer prefers a stand-in, unless that can't honour the settings, or a failure was found with the image.
func prepareContainer(s *stack.Service, kind *image.Kind, digest string) *preparation {
	base := control.Container{Env: s.Env, Dir: s.Dir, Tmpfs: s.Tmpfs, Composed: true, Spared: kind == &reaper}
	var problems []stack.Problem
	if _, tag := splitImage(s.Image); kind != nil && (digest == "" || kind == &reaper) {
		server := kind.Prepare(s, tag)
		if problems = server.Problems; server.NeedsOthers != "" {
			text := server.NeedsOthers + ", and only the brokers of a compose file form a cluster"
			problems = append(problems, stack.Problem{Text: text})
		}
		if problems == nil {
			p := &preparation{programs: server.Programs, Prepared: &docker.Prepared{
				Container: base, Shell: shellOfStandIn(), Health: image.HealthOf(s.Overrides),
				Log: *cmp.Or(server.Log, &kind.Log), Missing: server.Missing,
				Start: func(w *sim.World, c control.Container) { server.Start(w, c) },
			}}
			if kind != &reaper {
				p.notes = append(server.Notes, server.Caveat())
			}
			return p
		}
	}
	real, err := loadImage(s, digest)
	if err != nil && problems != nil {
		err = fmt.Errorf("no server can stand in for %s, since %s; and %w", s.Image, problems[0].Text, err)
	}
	if err != nil {
		return &preparation{err: err}
	}
	return &preparation{Prepared: &docker.Prepared{
		Container: real.Fill(base), Shell: control.Step{InImage: true}, Health: real.Health,
		Start: func(w *sim.World, c control.Container) { control.OfWorld(w).StartContainer(c) },
	}}
}

// loadImage returns the image of a container. Unlike a stand-in, that may need what the service's problems are about.
func loadImage(s *stack.Service, digest string) (*image.Real, error) {
	if s.Problems != nil {
		return nil, fmt.Errorf("a container of %s can't run: %s", s.Image, s.Problems[0].Text)
	}
	real, err := image.Load(s.Image, digest, s.Overrides)
	return real, withRemedy(s.Image, err)
}

// shellOfStandIn returns the step that runs a command beside a server, with the installed programs and the fakes of
// clients.
var shellOfStandIn = sync.OnceValue(func() control.Step {
	script := &stack.Script{Shell: "dash", Init: true}
	for _, name := range slices.Sorted(maps.Keys(image.Tools)) {
		script.Commands = append(script.Commands, name, name+".sh")
	}
	step, _ := scriptStep(script, nil, []string{"PATH=" + image.SystemPath}, "")
	return step
})

// reaper stands in for the container by which testcontainers removes the others after a test. The end of the world
// does that here, so it only confirms each line that it gets.
var reaper = image.Kind{
	Names: []string{"testcontainers/ryuk"},
	Signs: image.Signs{Ports: []int{reaperPort}, Log: image.Log{Ready: []string{"Started!"}}},
	Prepare: func(*stack.Service, string) image.Server {
		return image.Server{Start: func(w *sim.World, c control.Container) *sim.Node {
			c.Steps, c.Sink, c.Server = []control.Step{{Func: confirmLines}}, true, true
			return control.OfWorld(w).StartContainer(c)
		}}
	},
}

const reaperPort = 8080

func confirmLines(ctx context.Context) error {
	return serveTCP(ctx, []int{reaperPort}, func(c net.Conn) {
		defer c.Close()
		for lines := bufio.NewScanner(c); lines.Scan(); {
			fmt.Fprintln(c, "ACK")
		}
	})
}
