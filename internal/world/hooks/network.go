package hooks

import (
	"net/netip"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Network is the inside of a *simnet.Network.
type Network interface {
	// Configure connects the network, which has no hosts yet, to its world.
	Configure(to NetworkConfig)
	// PacketsSent returns how many packets the hosts of the network have sent to others, by name.
	PacketsSent() map[string]int64
	// EndHalfOpen times out the TCP connections of the network on which nothing can come any more, as keep-alive would
	// some day. It returns the names of each one's host and peer.
	EndHalfOpen() [][2]string
	// Waiters describes the TCP connections of the network that goroutines wait for, by kernel.Wait's Channel.
	Waiters() map[uintptr]trace.Socket
}

// A Host is the inside of a *simnet.Host.
type Host interface {
	// Heard returns the host's counts. Its world is over.
	Heard() Heard
	// ClientAt returns the name of the host that has a TCP connection from an address to this one. It returns ""
	// unless that connection works, and the client has not closed it.
	ClientAt(remote netip.AddrPort) string
	// Flow returns the name of the packets that the host sends on a TCP connection, or "" if it has none such.
	Flow(local, remote netip.AddrPort) string
	// ReusePorts has the host give the lowest port that is free to who asks for any: it may just have been closed.
	ReusePorts()
	// AddName gives the host a further name. A name of several hosts leads to those that are up, in turn.
	AddName(name string) error
	// RemoveName undoes AddName.
	RemoveName(name string)
	// Reached returns the names of the other hosts that no fault cuts off from this one, in either direction.
	Reached() []string
	// Ports returns the ports of the host.
	Ports() Ports
	// WatchDemand has the host note its [Demand] until it has opened all of some ports, or any if the list is empty.
	// It is called for each new process. ForMain reports whether the calling goroutine works for the main goroutine of
	// that process.
	WatchDemand(ports []int, forMain func() bool)
	// Demand returns what the host has noted.
	Demand() Demand
	// WatchStart has the host note for some time whom the main goroutine of a new process tries to reach. ForMain is as
	// for WatchDemand.
	WatchStart(lasts time.Duration, forMain func() bool)
	// TurnedAway returns how the latest of these attempts has failed. It returns the zero value if that has succeeded,
	// if its peer has served the process before, or if the time is over.
	TurnedAway() Rejection
	// NewSocket makes a socket on the host.
	NewSocket(kind SocketKind) Socket
	// Reaches reports whether an address belongs to the host's network.
	Reaches(to netip.Addr) bool
	// Serves reports whether the host finds a TCP server at a loopback address. If not, others are the names of the
	// hosts that have one on that port.
	Serves(at netip.AddrPort) (found bool, others []string)
	// Unanswered returns the TCP ports that the host has dialled and that were never open, as in "db:5432".
	Unanswered() []string
	// Share has all hosts reach the servers that listen on a loopback address of the host, at that address. Where a
	// host has a server of its own on the port, it reaches that.
	Share()
	// Contain makes the host a container: its loopback addresses lead to no published port. If it is a sink, traces
	// keep nothing of what its packets say.
	Contain(sink bool)
	// SinkPort has traces keep nothing of what is said on the connections to a TCP port of the host.
	SinkPort(port uint16)
	// Publish has a TCP port of the loopback addresses lead to a port of the host, for all hosts that are no
	// containers and don't serve it themselves. With the port 0, all ports that the host serves lead there.
	Publish(published, port uint16)
	// Unpublish undoes all calls of Publish for the host.
	Unpublish()
	// TakePublished has the ports that lead to another host lead to this one.
	TakePublished(from string)
	// SwapAddresses exchanges the addresses of the host with those of another.
	SwapAddresses(with string)
	// KeepAddress has the host keep its IPv4 address when it moves.
	KeepAddress()
	// Others returns the names of all other hosts.
	Others() []string
	// AdmitOnly has the host ignore new TCP connections, except those of some hosts. Nil admits all.
	AdmitOnly(hosts []string)
	// Screen has a function see what the host sends to clients on other hosts. If that says to hang up, the
	// connection is closed after so many of those bytes. The function must not use the network.
	Screen(f func(response []byte) (keep int, hangUp bool))
	// HideNames says whether the name service denies the names of the host.
	HideNames(hidden bool)
	// Avoid says whether a name that the host has in common with others leads only to those, as long as one is up.
	Avoid(avoided bool)
	// IsHidden reports whether a name is that of a hidden host in the same network.
	IsHidden(name string) bool
	// FixAddress gives the new host an IPv4 address, which it keeps when it moves.
	FixAddress(address netip.Addr) error
	// SocketPair makes two Unix sockets on the host that are connected.
	SocketPair(kind SocketKind) (a, b Socket)
	// Pipe makes the ends of a pipe on the host. It holds size bytes, and a write of up to atomic bytes is never
	// split.
	Pipe(size, atomic int) (reader, writer Socket)
}

// A NetworkConfig is what a world gives to its network.
type NetworkConfig struct {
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

// Heard counts what a host has asked for and got.
type Heard struct {
	Dialled, Answered int // TCP connections, and those of them that brought data
	// FoundServer says that it has dialled a port at which somebody has ever listened.
	FoundServer bool
	// Astray is the first name or address at which it has found no server, or empty.
	Astray string
	// AstrayAtPeer says that this address is a port of another host.
	AstrayAtPeer bool
	// Served says that a server has sent it anything but the responses that Missed counts.
	Served bool
	// Missed counts the HTTP responses by which no handler has done its work, and Status is that of the last one.
	Missed, Status int
	// Listened has the ports that it has ever opened itself.
	Listened  []Port
	Datagrams int
}
