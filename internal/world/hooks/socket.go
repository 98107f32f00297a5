package hooks

import (
	"net/netip"
	"syscall"
	"time"
)

// A Socket is what a simulated machine's kernel has for a socket of a program. No method waits,
// except for Wait: what can't be done yet fails with EAGAIN or EINPROGRESS. Errors are syscall.Errno.
type Socket interface {
	// Bind gives the socket an address.
	Bind(at SocketAddr) error
	Listen(backlog int) error
	Accept() (Socket, error)
	// Connect begins a connection. After EINPROGRESS, a later call says how that has ended.
	Connect(to SocketAddr) error
	// Read takes data that has arrived. size is that of the datagram, which may be larger than b. With
	// peek the data stays, and size is all that a stream has.
	Read(b []byte, peek bool) (n, size int, from SocketAddr, err error)
	// Queued returns how many bytes FIONREAD reports, how many the peer has not taken, and how many of
	// those were not even sent.
	Queued() (unread, untaken, unsent int)
	// Write sends data, to the peer if no address is given.
	Write(b []byte, to SocketAddr) (int, error)
	// Shutdown closes one direction or both.
	Shutdown(read, write bool) error
	Close()

	Local() SocketAddr
	// Peer returns false if the socket is not connected.
	Peer() (SocketAddr, bool)
	// TakeError returns the error that SO_ERROR reports, and forgets it.
	TakeError() syscall.Errno
	// Option returns a setting, and Set changes it.
	Option(o SocketOption) int64
	Set(o SocketOption, value int64) error
	// Join adds the socket to a multicast group, or takes it out.
	Join(group netip.Addr, in bool) error

	// Events returns what poll says of the socket.
	Events() Events
	// Wait waits until a read, or a write, would not wait, until its deadline, or until Evict is called
	// with the same pointer. It is nil for a system call that waits, which no deadline ends.
	Wait(write bool, evicted *bool) Woken
	// Ready reports whether a system call that reads, or writes, would not wait.
	Ready(write bool) bool
	// Expired returns why Wait would not wait at all, or IsReady.
	Expired(write bool, evicted *bool) Woken
	// SetDeadline limits how long Wait waits; the zero time stands for ever.
	SetDeadline(t time.Time, read, write bool)
	// Evict sets evicted, and so ends all waiting with that pointer, for good. Several files of a program
	// can share a socket, each with a pointer of its own.
	Evict(evicted *bool)
	// Watch has f called whenever something happens that epoll takes for an edge. f is told which
	// events that may have caused. It must not use the socket.
	Watch(f func(Events))
}

// Events are the conditions of a file, as the bits of poll(2).
type Events uint32

// The conditions.
const (
	Readable  Events = 0x1    // POLLIN
	Writable  Events = 0x4    // POLLOUT
	Failed    Events = 0x8    // POLLERR
	HungUp    Events = 0x10   // POLLHUP
	PeerEnded Events = 0x2000 // POLLRDHUP

	AnyEvent = ^Events(0)
)

// If returns e if a condition holds, and otherwise no event.
func (e Events) If(condition bool) Events {
	if condition {
		return e
	}
	return 0
}

// A Stream is a socket that does in one call what takes a program three: it looks at the deadline, finds
// no data, and waits.
type Stream interface {
	Socket
	// Receive is Read, but waits for data as Wait does.
	Receive(b []byte, evicted *bool) (int, Woken, error)
	// Send is Write. If there is no room, it waits for some as Wait does, and has sent nothing.
	Send(b []byte, evicted *bool) (int, Woken, error)
	// Info describes the connection.
	Info() TCPInfo
	// PeerHost returns the name of the host at the other end, or "". Nothing happens in the network meanwhile.
	PeerHost() string
	// ClientPort returns the port of the end that has dialled, or 0. Nothing happens in the network meanwhile.
	ClientPort() uint16
}

// TCPInfo is the part of Linux's struct tcp_info that the network knows.
type TCPInfo struct {
	State                 uint8 // as Linux numbers it
	Retries               int   // time-outs since the last progress
	Retransmitted         int   // segments, in all
	Segment               int   // bytes
	Window                int   // the congestion window, in segments
	RTO, RTT, RTTVariance time.Duration
}

// Woken says why a wait has ended.
type Woken uint8

// The reasons.
const (
	IsReady Woken = iota
	IsClosed
	IsLate
)

// A SocketAddr is an address of the Internet, or the path of a Unix socket.
type SocketAddr struct {
	Inet netip.AddrPort
	Path string
	// At is the local address of a datagram of the Internet: where it arrived, or where it is to
	// come from.
	At netip.Addr
	// Class and Hops are the traffic class and the time to live of such a datagram. For one that is
	// sent, 0 stands for the socket's own.
	Class, Hops uint8
	// More says that more data follows, so that TCP may hold back a small segment.
	More bool
	// Rights is what else comes with the data of a Unix socket: open files.
	Rights any
}

// A SocketOption is a setting of a socket.
type SocketOption uint8

// The settings. Spans of time are in nanoseconds, and switches are 0 or 1.
const (
	ReadBuffer  SocketOption = iota // bytes; 0 for the usual size
	WriteBuffer                     // the same
	ReuseAddr
	ReusePort
	OnlyIPv6
	Lingers    // Close waits for LingerTime; if that is 0, it resets the connection
	LingerTime // a span

	KeepAlive
	KeepAliveIdle     // a span
	KeepAliveInterval // a span
	KeepAliveProbes   // a number
	UserTimeout       // a span; 0 for none
	SynRetries        // a number
	NoDelay
	Cork
	QuickAck    // setting it sends an acknowledgement that is owed
	MaxSegment  // bytes; 0 for what fits the link
	UnsentLimit // bytes; 0 for none
	DeferAccept // a span

	Broadcast

	// Each of these is for IPv4. The one after it is for IPv6.
	Class // the traffic class
	Class6
	Hops // the time to live
	Hops6
	MulticastHops
	MulticastHops6
	MulticastLoop
	MulticastLoop6
	MulticastLocal // the interface for multicast is the loopback
	MulticastLocal6
	DontFragment
	DontFragment6

	// The network only keeps the settings from here on, and passes them on to accepted sockets.
	FirstKept
	SocketOptions = FirstKept + 24
)

// A SocketKind is the protocol of a socket.
type SocketKind uint8

// The kinds.
const (
	TCP4 SocketKind = iota
	TCP6            // IPv6 only
	TCP             // both
	UDP4
	UDP6
	UDP
	UnixStream
	UnixDatagram
	UnixPacket // a stream that keeps messages apart
)
