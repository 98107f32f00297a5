// Package hooks has what the simulator needs of packages net, disk and clock, and their users don't. It keeps those
// methods, and their internal types, out of the public API:
//
//	hooks.OfHost(h).HideNames(true)
//
// Each of the three packages implements its interfaces, and sets the variables that lead to them. They import this
// package, so it can't name their types.
package hooks

// These return the inside of a *simnet.Network, a *simnet.Host, a *disk.Disk and a *clock.Skewed.
var (
	OfNetwork func(network any) Network
	OfHost    func(host any) Host
	OfDisk    func(disk any) Disk
	OfClock   func(clock any) Clock
)

// Images is set by package disk.
var Images ImageMaker
