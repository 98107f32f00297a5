package simnet

import "github.com/terrella-go/terrella/internal/world/hooks"

// These types have the methods that the simulator needs, and that are no part of the public API. Package hooks documents
// them.
type (
	networkInside struct{ n *Network }
	hostInside    struct{ h *Host }
)

func init() {
	hooks.OfNetwork = func(network any) hooks.Network { return networkInside{network.(*Network)} }
	hooks.OfHost = func(host any) hooks.Host { return hostInside{host.(*Host)} }
}
