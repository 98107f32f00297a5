// Package simnet simulates a network for tests: hosts, links and names in one process, with sockets
// that behave like those of package net.
//
//	n, err := simnet.New(simnet.Config{Seed: 1})
//	a, err := n.AddHost("a")
//	b, err := n.AddHost("b")
//	l, err := b.Listen("tcp", ":80")            // like net.Listen
//	c, err := a.Dial("tcp", "b:80")             // like net.Dial
//	err = n.SetLink("a", "b", simnet.WAN)       // a now reaches b over a slow link
//	end, err := n.Partition([]string{"a"})      // a reaches nobody, until end is called
//
// # Terms
//
// A host is a machine with a name, an IPv4 and an IPv6 address, and a kernel that holds sockets. A
// link carries packets from one host to another, in one direction. A flow is one direction of a
// connection, or the datagrams from one socket to one address. A packet is a TCP segment, a UDP
// datagram or an ICMP message.
//
// # Time
//
// The network uses package time. In a world of package sim, and in a bubble of [testing/synctest],
// time is virtual. Elsewhere it is real, and everything works in real time. In a world, each operation
// on a socket is a scheduling point.
//
// On a perfect link (the zero [Link]) a packet arrives before the call that sends it returns. All
// other packets are delivered by two goroutines of the network. Idle connections have no timers, so
// a world whose goroutines are all stuck is recognized as a deadlock.
//
// # Random decisions
//
// Whether a packet is lost, late or damaged follows from the seed and from what the packet is: its
// link, its connection or socket, and its place in the stream or its number. One fault less
// therefore changes nothing for the other packets. Losses in bursts ([Link.LossRun]) are the
// exception: each depends on the packet before.
//
// # Sockets
//
// TCP has handshakes with retries, backlogs, bounded buffers and windows, segments that fit the
// MTU, cumulative and delayed acknowledgements, retransmission, fast recovery (RFC 5681, RFC 6582),
// Nagle's algorithm, probes of closed windows, half-close, FIN, RST, TIME-WAIT and keep-alive, with
// the times of Linux. Errors have the types and values that package net returns on Linux.
// Connections and listeners also have the setters and half-closes of *net.TCPConn, which a program
// reaches through an interface of its own.
//
// UDP has bounded receive buffers, fragments, truncation by short reads, ICMP errors for dialled
// sockets, broadcast and multicast. Unix sockets (unix and unixgram) connect the processes of one
// host.
//
// # Faults
//
//	what goes wrong                    how to cause it
//	loss, alone or in bursts           Link.Loss, Link.LossRun
//	duplicates, reordering             Link.Duplicate, Link.Reorder
//	damaged packets                    Link.Corrupt, Link.Uncaught
//	resets, half-open connections      Link.Reset, ResetConns, ForgetConns
//	high latency, little bandwidth     Link.Latency, Slow, Link.Bandwidth, Link.Queue
//	only small packets pass            Link.MTU, Link.Oversize, Link.LoseOver
//	a link that comes and goes         Link.FlapUp, Link.FlapDown
//	partitions                         Partition; Cut with OneWay, BothWays, Isolate, Bridge or Ring
//	packets that are held back         Clog
//	slow or wrong DNS                  SetDNS, FailLookups, Host.RestartElsewhere
//	machines that fail                 Host.Crash, Host.Kill, Host.Pause
//
// Change applies any of the Link fields for a limited time.
//
// # Limits
//
// There is no routing: each host reaches each other host over one link. Selective acknowledgements,
// window scaling, ECN, simultaneous open and urgent data are missing, and so are raw sockets,
// unixpacket and file descriptors (SyscallConn). Code that needs a *net.TCPConn can't use these
// connections.
package simnet

// How the package is built
//
// The network simulates packets rather than streams of bytes. So a partition or a lossy link has the
// effects that it has on Linux, such as retransmissions, closed windows and half-open connections,
// without special code for each.
//
// The file path.go decides what happens to a packet on its link, and wire.go keeps all packets under
// way and all socket timers on one agenda. The files tcp*.go, udp*.go and unix*.go implement the
// protocols, which have two front ends. Host returns connections that block, like those of the
// standard library. The sockets in socket*.go never block, and serve the system calls of
// internal/world/machine.
//
// One lock guards the whole network, and a packet without latency is delivered just before that lock
// is released. The two goroutines that run the agenda belong to no node, so they survive crashes.
//
// When you add a random decision, derive it from the packet's key, and never draw from a shared
// generator. Minimizing relies on this, since leaving out one fault must not change which other
// packets are lost. TestOneFaultMovesNothingElse guards that rule.
