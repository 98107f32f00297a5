package docker

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A port is one of a container.
type port struct {
	number   int
	protocol string
}

func (p port) String() string { return strconv.Itoa(p.number) + "/" + p.protocol }

// parsePort reads a port such as "5432/tcp" or "5432".
func parsePort(text string) (port, error) {
	digits, protocol, _ := strings.Cut(text, "/")
	number, err := strconv.ParseUint(digits, 10, 16)
	if err != nil || number == 0 {
		return port{}, failure(http.StatusBadRequest, "invalid port specification: %q", text)
	}
	return port{int(number), strings.ToLower(cmp.Or(protocol, "tcp"))}, nil
}

func setOf(ports []port) object {
	set := make(object)
	for _, p := range ports {
		set[p.String()] = object{}
	}
	return set
}

// A binding leads from a port of the host to one of a container.
type binding struct {
	port
	published int
}

// firstPort is the first that the engine chooses by itself. The kernel of a node chooses lower ones.
const firstPort, lastPort = 61000, 65535

// readPorts works out which ports the container exposes and publishes.
func (c *container) readPorts() error {
	host := &c.config.HostConfig
	c.exposed = slices.Clone(c.image.ports)
	exposed, bound := slices.Sorted(maps.Keys(c.config.ExposedPorts)), slices.Sorted(maps.Keys(host.PortBindings))
	for _, text := range slices.Concat(exposed, bound) {
		p, err := parsePort(text)
		if err != nil {
			return err
		}
		if !slices.Contains(c.exposed, p) {
			c.exposed = append(c.exposed, p)
		}
		if slices.ContainsFunc(c.wanted, func(b binding) bool { return b.port == p }) {
			continue
		}
		for _, to := range host.PortBindings[text] {
			published, err := strconv.ParseUint(cmp.Or(to.HostPort, "0"), 10, 16)
			if err != nil {
				return refusal("publishing a container's port at %q", to.HostPort)
			}
			if p.protocol != "tcp" {
				return refusal("publishing the port %v of a container", p)
			}
			c.wanted = append(c.wanted, binding{p, int(published)})
		}
	}
	for _, p := range c.exposed {
		isWanted := slices.ContainsFunc(c.wanted, func(b binding) bool { return b.port == p })
		if host.PublishAllPorts && !isWanted && p.protocol == "tcp" {
			c.wanted = append(c.wanted, binding{p, 0})
		}
	}
	return nil
}

// allocate returns the bindings of a container's next start. As under Docker, each start gets other free ports.
func (e *engine) allocate(c *container) ([]binding, error) {
	all := slices.Clone(c.wanted)
	for i := range all {
		b := &all[i]
		if b.published == 0 {
			if e.lastPort++; e.lastPort > lastPort {
				e.lastPort = firstPort
			}
			b.published = e.lastPort
		}
		taken := slices.ContainsFunc(hooks.OfHost(e.host.Net()).Ports().Open, func(p hooks.Port) bool {
			return p.Number == b.published && !p.UDP
		})
		for _, other := range e.containers {
			same := func(o binding) bool { return o.published == b.published }
			taken = taken || other.isRunning() && slices.ContainsFunc(other.run.bindings, same)
		}
		if taken {
			return nil, fmt.Errorf("bind for 0.0.0.0:%d failed: port is already allocated", b.published)
		}
	}
	return all, nil
}
