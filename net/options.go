package simnet

import (
	"net/netip"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// options are the settings of a socket. It shares them with its connection or its listener. A
// connection that a listener answers gets a copy.
type options [hooks.SocketOptions]int64

// linuxOptions are those of a new socket (tcp(7), ip(7)).
var linuxOptions = options{
	hooks.KeepAliveIdle:     int64(2 * time.Hour),
	hooks.KeepAliveInterval: int64(75 * time.Second),
	hooks.KeepAliveProbes:   keepAliveProbes,
	hooks.SynRetries:        synRetries,
	hooks.QuickAck:          1,
	hooks.Hops:              64, hooks.Hops6: 64,
	hooks.MulticastHops: 1, hooks.MulticastHops6: 1,
	hooks.MulticastLoop: 1, hooks.MulticastLoop6: 1,
}

// goOptions are those that package net leaves a socket with. The sockets that Host returns have
// them.
var goOptions = func() options {
	o := linuxOptions
	o[hooks.KeepAlive], o[hooks.NoDelay], o[hooks.Broadcast] = 1, 1, 1
	o[hooks.KeepAliveIdle], o[hooks.KeepAliveInterval] = int64(keepAliveEvery), int64(keepAliveEvery)
	return o
}()

func (o *options) clone() *options {
	c := *o
	return &c
}

func (o *options) on(name hooks.SocketOption) bool { return o[name] != 0 }

func (o *options) turn(name hooks.SocketOption, on bool) {
	o[name] = 0
	if on {
		o[name] = 1
	}
}

func (o *options) span(name hooks.SocketOption) time.Duration { return time.Duration(o[name]) }

// size returns a number of bytes, or the usual one if none is set.
func (o *options) size(name hooks.SocketOption, usual int) int {
	if o[name] == 0 {
		return usual
	}
	return int(o[name])
}

// towards returns a setting of IPv4, or its twin if the address is one of IPv6.
func (o *options) towards(a netip.Addr, name hooks.SocketOption) int64 {
	if a.Is6() {
		name++
	}
	return o[name]
}

// boundTo notes that a socket on one address of IPv6 takes no IPv4.
func (o *options) boundTo(a netip.Addr) {
	if a.Is6() && !a.IsUnspecified() {
		o.turn(hooks.OnlyIPv6, true)
	}
}
