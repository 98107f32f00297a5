package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// clientsDid returns what the clients of a world have got done. The world is over.
func (p *progress) clientsDid() results.Clients {
	c := results.Clients{Failed: p.declined, Unknown: max(p.called-p.answered-p.declined, 0)}
	c.NoneBegan = p.w.clients.count > 0 && !p.w.clients.began.Load()
	for _, heard := range p.heardByClients() {
		c.Dialled += heard.Dialled
		c.Heard += heard.Answered
		c.Datagrams += heard.Datagrams
		c.FoundServer = c.FoundServer || heard.FoundServer
		c.Served = c.Served || heard.Served
		c.Missed += heard.Missed
		c.Status = cmp.Or(c.Status, heard.Status)
		if c.Astray == "" {
			c.Astray, c.AstrayAtNode = heard.Astray, heard.AstrayAtPeer
		}
	}
	if c.Astray != "" {
		c.Listening = p.firstServer()
	}
	return c
}

// heardByClients returns what each client has got from the network.
func (p *progress) heardByClients() (all []hooks.Heard) {
	w := p.w
	for _, n := range w.nodes.All() {
		if n.Client && n.Host != nil {
			all = append(all, hooks.OfHost(n.Host).Heard())
		}
	}
	switch {
	case w.clients.count > 0:
	case w.machine == nil, w.machine.Host == nil:
	case w.injector.Stormy(): // so the test's function has to put up with errors, as clients do
		all = append(all, hooks.OfHost(w.machine.Host).Heard())
	}
	return all
}

// firstServer returns an address at which a node has listened for connections, or "".
func (p *progress) firstServer() string {
	for _, n := range p.w.nodes.All() {
		if n.Client || n.Host == nil {
			continue
		}
		ports := hooks.OfHost(n.Host).Heard().Listened
		switch i := slices.IndexFunc(ports, func(port hooks.Port) bool { return !port.UDP }); {
		case i < 0:
		case ports[i].Loopback:
			return fmt.Sprintf("localhost:%d on %s", ports[i].Number, n.Name)
		default:
			return fmt.Sprint(n.Name, ":", ports[i].Number)
		}
	}
	return ""
}
