// Package hooks has what the simulator needs of packages simnet, disk and clock, and their users
// don't. It keeps internal types out of their public API. Each variable is set by the one of these three
// that it belongs to.
package hooks

import (
	"io/fs"
	"net/netip"

	"github.com/terrella-go/terrella/internal/hooks/site"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/trace"
)

// A Network is what a world gives to its network.
type Network struct {
	Log *trace.Log // of events; nil records nothing
	// Redraw, unless it is nil, is called for each packet and each DNS query. What it returns,
	// unless it is 0, changes all random decisions about it. So the same past can have another
	// future.
	Redraw func() uint64
	// KeepCuts, unless it is nil, makes cuts and partitions last for ever. It is called whenever
	// one should have ended, and must not use the network. `terrella mutate` tests tests with it.
	KeepCuts func()
	// Aim, unless it is nil, is told of reads and writes on the connections of hosts.
	Aim site.Aim
	// Sent, unless it is nil, is told of the data that a host writes for another. It must not use the network.
	Sent func(from, to string, data []byte)
}

// SetNetwork connects a *simnet.Network, which has no hosts yet, to its world.
var SetNetwork func(network any, to Network)

// PacketsSent returns how many packets the hosts of a *simnet.Network have sent to others, by name.
var PacketsSent func(network any) map[string]int64

// Heard counts what a host has asked for and got.
type Heard struct {
	Dialled, Answered int // TCP connections, and those of them that brought data
	Datagrams         int
}

// HeardBy returns the counts of a *simnet.Host whose world is over.
var HeardBy func(host any) Heard

// ClientAt returns the name of the host that has a TCP connection from an address to a *simnet.Host. It returns "" unless
// that connection works, and the client has not closed it.
var ClientAt func(host any, remote netip.AddrPort) string

// EndHalfOpen times out the TCP connections of a *simnet.Network on which nothing can come any more, as keep-alive would
// some day. It returns the names of each one's host and peer.
var EndHalfOpen func(network any) [][2]string

// Flow returns the name of the packets that a *simnet.Host sends on a TCP connection, or "" if it has none such.
var Flow func(host any, local, remote netip.AddrPort) string

// Waiters describes the TCP connections of a *simnet.Network that goroutines wait for, by kernel.Wait's Channel.
var Waiters func(network any) map[uintptr]trace.Socket

// ReusePorts has a *simnet.Host give the lowest port that is free to who asks for any: it may just
// have been closed.
var ReusePorts func(host any)

// AddName gives a *simnet.Host a further name. A name of several hosts leads to those that are up, in turn.
var AddName func(host any, name string) error

// A Disk is what a world gives to a disk.
type Disk struct {
	Log  *trace.Log // of events; nil records nothing
	Node string     // the machine that it belongs to, in events
	Weak Weakness
	// Spare, unless it is nil, says whether what the current goroutine is about to change will be durable
	// when the machine next sends data or renames a file, and whether all others' changes will. It must
	// not use the disk.
	Spare func() (own, others bool)
	// Aim, unless it is nil, is told of the calls that faults can be aimed at. It must not use the disk.
	Aim site.Aim
	// Changes, unless it is nil, is called just before an operation changes something. It must not use the disk.
	Changes func()
	// Immune, unless it is nil, reports whether a file is a program that faults leave alone. It must not use the disk.
	Immune func(name string) bool
}

// Sends tells a *disk.Disk with Disk.Spare that its machine is about to send data.
var Sends func(disk any)

// SetDisk connects a new *disk.Disk to its world.
var SetDisk func(disk any, to Disk)

// An Image holds files that many new disks have, which get it as disk.Options.Files. Disks share what
// they don't change.
type Image struct {
	fs.FS     // nil
	State any // package disk's own
}

// NewImage returns an image with the files that fill writes to a *disk.Disk.
var NewImage func(fill func(disk any) error) (*Image, error)

// ImageOf returns an image with the files of a file system.
var ImageOf func(files fs.FS) (*Image, error)

// ImageOfDisk returns an image with the files that a program would see on a *disk.Disk, which nobody uses any more.
var ImageOfDisk func(disk any) *Image

// MakeSpecialFile makes the file of a Unix socket or a named pipe on a *disk.Disk.
var MakeSpecialFile func(disk any, name string, mode fs.FileMode) error

// OpenUnnamed opens a new file of a *disk.Disk that has no name. It is a disk.File.
var OpenUnnamed func(disk any, dir string, flag int, perm fs.FileMode) (any, error)

// Exchange has two names of a *disk.Disk lead to what the other did.
var Exchange func(disk any, a, b string) error

// Equip calls f, which writes to a *disk.Disk what it has held for ever: that is durable.
var Equip func(disk any, f func())

// BeginEquip is Equip for all that anybody writes until end is called. Faults still strike.
var BeginEquip func(disk any) (end func())

// A Weakness is a set of promises that a disk breaks. `terrella mutate` tests tests with it: one
// that relies on a promise must fail without it.
type Weakness struct {
	Sync    bool   // syncs of files succeed and do nothing
	SyncDir bool   // syncs of directories succeed and do nothing
	Rename  bool   // replacing a file by a rename is no longer atomic for crashes
	Used    func() // called whenever a promise is broken; it must not use the disk
}

// GovernTime makes package time follow a *clock.Skewed for the goroutines of a group. A clock
// governs one group, the latest.
var GovernTime func(clock any, g kernel.Group)

// ShareTime is GovernTime for a further group. That holds until end is called, or until the clock governs another.
var ShareTime func(clock any, g kernel.Group) (end func())
