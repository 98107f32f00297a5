package services

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// Image adds a node that runs a container image, such as "rabbitmq:3.13", and returns when that has come up. The
// image's files are the node's root file system, and what it writes goes to the node's disk. It needs no Docker,
// but `terrella pull` has to put the image into the cache first. It needs Linux; see
// https://github.com/terrella-go/terrella/blob/main/docs/stacks.md.
//
// The node has come up when the image's health check succeeds. Without one, it has to listen on its [Port], or on the
// ports that the image exposes. If it never does, the world fails at its end. Image takes the options [Variable],
// [Command] and [Port].
//
// [Server.Addr] has that port, or the only one that the image exposes. [Server.URL] is the same, after "tcp://".
func Image(w *sim.World, name, reference string, options ...Option) *Server {
	s, digest := &server.Instance{Name: name}, control.OfWorld(w).ImageDigest(reference)
	k := &imageKind{world: w}
	err := s.Options.Apply(k, listOf(options))
	if err == nil {
		kernel.Outside(func() { k.real, err = image.Load(reference, digest, overridesOf(&s.Options)) })
	}
	if errors.Is(err, image.ErrMissing) {
		err = fmt.Errorf("the image %s has not been pulled; run\n    %s", reference, image.PullCommand(reference))
	}
	if err != nil {
		control.OfWorld(w).Refuse(fmt.Sprintf("services: node %s: %v", name, err))
	}
	s.Kind, s.Container = k, k.real.Fill(control.Container{Name: name, Storage: k.real.Storage})
	ports := portsOf(&s.Options)
	if s.Container.Listen = (control.Listen{Service: name, Ports: ports, Required: true}); ports == nil {
		s.Container.Listen.Ports, s.Container.Listen.Required = k.real.Ports, k.real.Serves
	}
	s.Node = control.OfWorld(w).StartContainer(s.Container)
	if err := k.real.Await(w, s.Node, ports, true, false); err != nil {
		control.OfNode(s.Node).Fail("services: " + err.Error())
	}
	control.OfNode(s.Node).ForgetLines() // a start that has worked explains no failure
	return &Server{Node: s.Node, instance: s}
}

// What the options of an image add.
type (
	variable string
	command  []string
	port     int
)

// Variable sets a variable in the environment of an [Image], as docker run -e does.
func Variable(name, value string) Option {
	return newOption("Variable", func(o *server.Options) error {
		if name == "" || strings.Contains(name, "=") || strings.Contains(name+value, "\x00") {
			return fmt.Errorf("the option Variable can't set %q to that value", name)
		}
		o.More = append(o.More, variable(name+"="+value))
		return nil
	})
}

// Command replaces the command of an [Image], as the arguments of docker run do. The entrypoint stays.
func Command(args ...string) Option {
	return newOption("Command", func(o *server.Options) error {
		if len(args) == 0 {
			return errors.New("the option Command has no argument")
		}
		o.More = append(o.More, command(slices.Clone(args)))
		return nil
	})
}

// Port says at which TCP port an [Image] serves its clients.
func Port(number int) Option {
	return newOption("Port", func(o *server.Options) error {
		if number < 1 || number > 65535 {
			return fmt.Errorf("the option Port has %d; want a number from 1 to 65535", number)
		}
		o.More = append(o.More, port(number))
		return nil
	})
}

func overridesOf(o *server.Options) *stack.Overrides {
	overrides := new(stack.Overrides)
	for _, v := range server.Given[variable](o) {
		overrides.Env = append(overrides.Env, string(v))
	}
	for _, c := range server.Given[command](o) {
		overrides.Command = c
	}
	return overrides
}

func portsOf(o *server.Options) (ports []int) {
	for _, p := range server.Given[port](o) {
		ports = append(ports, int(p))
	}
	return ports
}

// An imageKind is the [server.Described] of an image.
type imageKind struct {
	world *sim.World
	real  *image.Real
}

func (k *imageKind) Takes() (string, []string) {
	return "an image", []string{"Variable", "Command", "Port"}
}

func (k *imageKind) URL(s *server.Instance) string { return "tcp://" + s.Addr() }

func (k *imageKind) Port(s *server.Instance) string {
	ports := portsOf(&s.Options)
	if ports == nil && len(k.real.Ports) != 1 {
		k.world.Fatalf("services: node %s has no one address, since its image exposes the ports %v; add the option Port",
			s.Name, k.real.Ports)
	}
	return strconv.Itoa(append(ports, k.real.Ports...)[0])
}
