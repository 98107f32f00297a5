package docker

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	simnet "github.com/terrella-go/terrella/net"
)

// A network is a set of containers that reach each other.
type network struct {
	id, name string
	created  time.Time
	labels   map[string]string
}

const defaultNetwork = "bridge"

// An endpoint joins a container to a network.
type endpoint struct {
	*network
	aliases []string
}

func (e *engine) findNetwork(name string) (*network, error) {
	for _, n := range e.networks {
		if n.name == name || len(name) >= shortID && strings.HasPrefix(n.id, name) {
			return n, nil
		}
	}
	return nil, failure(http.StatusNotFound, "network %s not found", name)
}

// shortID is the length of an id as Docker prints it.
const shortID = 12

func onNetwork(h func(*engine, *network, *request) (any, error)) handler {
	return func(e *engine, r *request) (any, error) {
		n, err := e.findNetwork(r.name)
		if err != nil {
			return nil, err
		}
		return h(e, n, r)
	}
}

func (e *engine) createNetwork(r *request) (any, error) {
	var config struct {
		Name, Driver string
		Labels       map[string]string
	}
	if err := r.decode(&config); err != nil {
		return nil, err
	}
	if _, err := e.findNetwork(config.Name); err == nil {
		return nil, failure(http.StatusConflict, "network with name %s already exists", config.Name)
	}
	if config.Driver != "" && config.Driver != "bridge" {
		return nil, refusal("Docker's network driver %s", config.Driver)
	}
	n := &network{e.newID(), config.Name, e.world.Now(), config.Labels}
	e.networks = append(e.networks, n)
	return created{"Id": n.id, "Warning": ""}, nil
}

func (e *engine) removeNetwork(n *network, _ *request) (any, error) {
	if n.name == defaultNetwork || slices.ContainsFunc(e.containers, n.isUsedBy) {
		return nil, failure(http.StatusForbidden, "network %s has active endpoints", n.name)
	}
	e.networks = slices.DeleteFunc(e.networks, func(other *network) bool { return other == n })
	return nil, nil
}

func (n *network) isUsedBy(c *container) bool { return c.isRunning() && c.isIn(n) }

func (c *container) isIn(n *network) bool {
	return slices.ContainsFunc(c.endpoints, func(p endpoint) bool { return p.network == n })
}

// joinNetworks gives a new container its endpoints.
func (e *engine) joinNetworks(c *container) error {
	configs, mode := c.config.NetworkingConfig.EndpointsConfig, c.config.HostConfig.NetworkMode
	names := slices.Sorted(maps.Keys(configs))
	switch {
	case mode == "none":
		return nil
	case mode != "" && mode != "default":
		names = append(names, mode)
	case len(names) == 0:
		names = []string{defaultNetwork}
	}
	for _, name := range names {
		n, err := e.findNetwork(name)
		if err == nil && !c.isIn(n) {
			err = c.join(n, configs[name])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// join adds an endpoint, whose configuration may be nil.
func (c *container) join(n *network, config *endpointConfig) error {
	config = cmp.Or(config, new(endpointConfig))
	if fixed := config.IPAMConfig; fixed.IPv4Address+fixed.IPv6Address != "" || len(config.Links) > 0 {
		return refusal("a fixed address or a link in one of Docker's networks")
	}
	c.endpoints = append(c.endpoints, endpoint{n, config.Aliases})
	return nil
}

// addNames lets other nodes find the container's node by all its names.
func (c *container) addNames() {
	names := []string{c.name, c.id[:shortID], c.config.Hostname}
	for _, p := range c.endpoints {
		names = append(names, p.aliases...)
	}
	for _, name := range names {
		hooks.OfHost(c.node.Net()).AddName(name) // nobody can look up one that is no host name
	}
}

// A change is the body of a request that connects or disconnects a container.
type change struct {
	Container      string
	EndpointConfig *endpointConfig
}

func (e *engine) readChange(r *request) (c *container, config *endpointConfig, err error) {
	var body change
	if err = r.decode(&body); err == nil {
		if c = e.find(body.Container); c == nil {
			err = noSuchContainer(body.Container)
		}
	}
	return c, body.EndpointConfig, err
}

func (e *engine) connect(n *network, r *request) (any, error) {
	c, config, err := e.readChange(r)
	if err != nil {
		return nil, err
	}
	if c.isIn(n) {
		return nil, failure(http.StatusForbidden, "endpoint with name %s already exists in network %s", c.name, n.name)
	}
	if err := c.join(n, config); err != nil {
		return nil, err
	}
	if c.node != nil {
		c.addNames()
	}
	e.rewire()
	return status(http.StatusOK), nil
}

func (e *engine) disconnect(n *network, r *request) (any, error) {
	c, _, err := e.readChange(r)
	if err != nil {
		return nil, err
	}
	if !c.isIn(n) {
		return nil, failure(http.StatusForbidden, "container %s is not connected to network %s", c.id, n.name)
	}
	c.endpoints = slices.DeleteFunc(c.endpoints, func(p endpoint) bool { return p.network == n })
	e.rewire()
	return status(http.StatusOK), nil
}

// rewire cuts the links between containers that share no network, and between the host and those that have none.
func (e *engine) rewire() {
	var cuts []simnet.Direction
	cut := func(a, b string) {
		cuts = append(cuts, simnet.Direction{From: a, To: b}, simnet.Direction{From: b, To: a})
	}
	for i, c := range e.containers {
		if c.node != nil && len(c.endpoints) == 0 {
			cut(c.nodeName, e.host.Name())
		}
		for _, other := range e.containers[:i] {
			isShared := func(p endpoint) bool { return other.isIn(p.network) }
			if c.node != nil && other.node != nil && !slices.ContainsFunc(c.endpoints, isShared) {
				cut(c.nodeName, other.nodeName)
			}
		}
	}
	endBefore := e.endCuts
	if e.endCuts = func() {}; cuts != nil {
		e.endCuts, _ = e.world.Net().Cut(cuts) // these hosts exist
	}
	endBefore()
}
