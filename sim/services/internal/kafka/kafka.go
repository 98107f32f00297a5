// Package kafka starts the fake of Kafka, which is a program of the module sim/services/servers.
package kafka

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/goserver"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

var program = control.OwnProgram("sim/services/servers/kafka")

// A cluster is one broker or several, in one world. Several have a hub, as the program's comment explains.
type cluster struct {
	members   []member
	settings  []server.Setting
	topics    []topic
	hub       string
	overruled []string // the settings in which its services differ
	startHub  sync.Once
}

// A member is a broker, a controller, or both. The program gets the members as JSON.
type member struct {
	ID            int
	Name          string // of its node
	Broker, Voter bool
	PeerPort      string
	Listeners     []listener
}

// A listener is a port, and where its clients are sent. An empty host is the node.
type listener struct{ Name, Port, AdvertisedHost, AdvertisedPort string }

// The ports of the hub, and of a member without a listener for controllers.
const hubPort, peerPort = "49091", "49092"

// notePrefix begins the lines in which the program tells the user of a setting, such as one that has no effect.
const notePrefix = "note: "

// Start adds the nodes of services.Kafka.
func Start(w *sim.World, name string, list []server.Option) (all []*server.Instance) {
	c, count, err := describe(list)
	if err != nil {
		w.Fatalf("services: node %s: %v", name, err)
	}
	containers := control.Container{Name: name}.Replicas(count)
	for i, container := range containers {
		c.members = append(c.members, member{
			ID: i + 1, Name: container.Name, Broker: true, Voter: true, PeerPort: peerPort,
			Listeners: []listener{{Name: "PLAINTEXT", Port: "9092", AdvertisedPort: "9092"}},
		})
	}
	c.hub = name + "-cluster"
	for _, container := range containers {
		s := c.start(w, container)
		s.Alias, all = name, append(all, s)
	}
	return all
}

// describe returns a cluster without members, and how many the options ask for.
func describe(list []server.Option) (c *cluster, count int, err error) {
	var o server.Options
	if err := o.Apply(new(kind), list); err != nil {
		return nil, 0, err
	}
	count = 1
	for _, n := range server.Given[brokerCount](&o) {
		count = int(n)
	}
	usual := server.Setting{Name: "default.replication.factor", Value: strconv.Itoa(min(count, 3))}
	c = &cluster{settings: append([]server.Setting{usual}, o.Settings...), topics: server.Given[topic](&o)}
	for _, set := range o.Settings {
		if err := checkSetting(set); err != nil {
			return nil, 0, err
		}
	}
	return c, count, c.check(count, count)
}

// check returns an error if the settings don't suit a cluster of so many members, some of which are brokers.
func (c *cluster) check(members, brokers int) error {
	o := server.Options{Settings: c.settings}
	for _, name := range []string{"default.replication.factor", "offsets.topic.replication.factor"} {
		if n, _ := strconv.Atoi(o.Value(name, "1")); n > brokers {
			return fmt.Errorf("%s is %d, but the number of brokers is %d", name, n, brokers)
		}
	}
	// Members poll each other only once a second, so they could miss a shorter timeout while all is well.
	for _, name := range []string{"broker.session.timeout.ms", "replica.lag.time.max.ms"} {
		if n, err := strconv.Atoi(o.Value(name, "")); err == nil && n < 3000 && members > 1 {
			return fmt.Errorf("%s is %d, but a cluster needs at least 3000", name, n)
		}
	}
	return nil
}

// start adds the node of the member with the container's name.
func (c *cluster) start(w *sim.World, container control.Container) *server.Instance {
	i := slices.IndexFunc(c.members, func(m member) bool { return m.Name == container.Name })
	m, k := c.members[i], &kind{goserver.Base{Args: c.flags()}}
	if k.At = m.PeerPort; m.Broker {
		k.At = m.Listeners[len(m.Listeners)-1].Port // the last one is opened last
		container.Faults = []string{"move-leader", "move-coordinator", "produce-timeout", "partial-produce", "retention"}
	}
	world := control.OfWorld(w)
	note := func(text string) {
		text = c.members[0].Name + ": " + text
		world.Announce("services: " + text)
		world.NoteDifference(text)
	}
	passNote := func(line string) {
		if text, ok := strings.CutPrefix(line, notePrefix); ok {
			note(strings.TrimSpace(text))
		}
	}
	printed := container.Printed
	container.Printed = func(line string) {
		if passNote(line); printed != nil {
			printed(line)
		}
	}
	if len(c.members) > 1 {
		c.startHub.Do(func() {
			if c.overruled != nil {
				note("all brokers share their settings, so the values of the first service count for " +
					strings.Join(c.overruled, ", "))
			}
			hub := control.Container{Name: c.hub, Internal: true, Spared: true, Composed: true, Sink: true}
			hub.Printed = passNote
			server.Start(w, hub, &kind{goserver.Base{Args: k.Args, At: hubPort}})
		})
		k.Args = slices.Concat(k.Args, []string{"--member=" + strconv.Itoa(i), "--hub=" + c.hub})
		container.SinkPort, _ = strconv.Atoi(m.PeerPort)
		if container.FaultsAt = c.hub; m.Broker {
			container.Faults = append(container.Faults, "few-replicas")
		}
	}
	return server.Start(w, container, k)
}

// flags returns those that all members have. A single broker has the ID 0.
func (c *cluster) flags() []string {
	members := slices.Clone(c.members)
	for i := range members {
		m := &members[i]
		if m.Listeners = slices.Clone(m.Listeners); len(members) == 1 {
			m.ID = 0
		}
		for k, l := range m.Listeners {
			m.Listeners[k].AdvertisedHost = cmp.Or(l.AdvertisedHost, m.Name)
		}
	}
	var text []byte
	kernel.Unmarked(0, func() { text, _ = json.Marshal(members) }) // these are plain data
	flags := append(goserver.AsFlags(c.settings), "--members="+string(text))
	for _, t := range c.topics {
		flags = append(flags, t.flag())
	}
	return flags
}

type kind struct{ goserver.Base }

func (k *kind) Takes() (string, []string)          { return "Kafka", []string{"Topic", "Brokers", "Setting"} }
func (k *kind) URL(s *server.Instance) string      { return "kafka://" + s.Addr() }
func (k *kind) Step(*server.Instance) control.Step { return k.StepOf(program, "kafka") }

func (k *kind) Answers(ctx context.Context, s *server.Instance) bool { return s.Listens(ctx, k.At) }

func (k *kind) Prepare(s *server.Instance) (*hooks.Image, error) {
	if s.Container.Internal { // a new hub would know nothing, so the end of this one fails the world
		return nil, nil
	}
	return k.Supervise(s)
}
