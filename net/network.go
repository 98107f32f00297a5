package simnet

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Config describes a network. On the zero value packets arrive at once and none is lost.
type Config struct {
	// Seed decides everything random: the same seed and the same traffic lose the same packets.
	Seed uint64
	// Link is the link between two different hosts, until SetLink or SetLinks replaces it. A host's
	// link to itself is perfect.
	Link Link
	// DNS is how the name service behaves.
	DNS DNS
}

// A Network is a set of hosts and the links between them. Its methods, and those of its hosts and
// sockets, may be called from several goroutines at once.
type Network struct {
	mu     kernel.Lock
	key    prng.Key
	log    *trace.Log    // nil records nothing
	redraw func() uint64 // see hooks.NetworkConfig; may be nil
	keep   func()        // see hooks.NetworkConfig.KeepCuts; may be nil
	start  time.Time
	clock  time.Duration // what now returns; -1 if the clock has not been read
	closed bool

	hosts  []*Host // in order of creation
	shared *Host   // see hooks.Share

	published []publication
	byName    map[string]*Host
	aliases   map[string][]*Host // further names
	byAddr    map[netip.Addr]*Host

	usual     *Link // between hosts without a link of their own
	links     map[[2]int]*link
	dns       DNS
	dnsFaults []*float64     // further ratios of look-ups that fail
	partition *partition     // nil if none is in force
	spared    map[*Host]bool // see HealAmong

	stats      LinkStats // without InFlight, which follows from the other counts
	agenda     agenda
	ready      []*packet  // arrive at once, when the caller is done
	untimed    []*tcpConn // have sent since the network was locked
	free       []*packet
	forPackets alarm
	forTimers  alarm
	wire       sync.WaitGroup // its two goroutines
	aim        site.Aim       // nil outside of worlds
	lastSerial uint64         // of addresses

	sent func(from, to string, data []byte) // see hooks.NetworkConfig

	details [128][]trace.Attr // of recent departures, by size: their events share them
}

func (in networkInside) PacketsSent() map[string]int64 { return in.n.packetsSent() }

func (in networkInside) Configure(to hooks.NetworkConfig) {
	n := in.n
	n.lock()
	defer n.unlock()
	n.log, n.keep, n.aim, n.sent = to.Log, to.KeepCuts, to.Aim, to.Sent
	n.redraw = to.Redraw
}

func (in hostInside) ReusePorts() { in.h.reuses = true }

// New returns a network without hosts. It starts two goroutines, which end when the network is
// closed. An error names the setting that is out of range.
func New(c Config) (*Network, error) {
	if err := c.Link.validate(); err != nil {
		return nil, fmt.Errorf("simnet: Config.Link: %w", err)
	}
	if err := c.DNS.validate(); err != nil {
		return nil, fmt.Errorf("simnet: Config.DNS: %w", err)
	}
	n := &Network{
		dns:    c.DNS,
		key:    prng.Key(c.Seed),
		start:  kernel.WorldTime(),
		byName: make(map[string]*Host),
		byAddr: make(map[netip.Addr]*Host),
		usual:  &c.Link,
		links:  make(map[[2]int]*link),

		forPackets: alarm{never, time.NewTimer(never)},
		forTimers:  alarm{never, time.NewTimer(never)},
	}
	n.wire.Go(func() { n.carry(&n.forPackets) })
	n.wire.Go(func() { n.carry(&n.forTimers) })
	return n, nil
}

// Close closes all sockets on the network, drops the packets under way, and waits for the network's
// goroutines to end. Closing again does nothing.
func (n *Network) Close() {
	n.lock()
	if !n.closed {
		for _, h := range n.hosts {
			h.destroySockets()
		}
		n.closed = true
		n.agenda = agenda{}
		n.forPackets.by(n, 0)
		n.forTimers.by(n, 0)
	}
	n.unlock()
	n.wire.Wait()
}

// AddHost adds a host. Others reach it by its name, in upper or lower case, and by its addresses:
// the next ones of 10.0.0.0/8 and fd00::/8. A name that is empty or taken, or that could be an
// address, is an error.
func (n *Network) AddHost(name string) (*Host, error) {
	if err := checkHostName(name); err != nil {
		return nil, err
	}
	n.lock()
	defer n.unlock()
	if n.closed {
		return nil, fmt.Errorf("simnet: host %q: %w", name, errNetworkClosed)
	}
	if n.byName[strings.ToLower(name)] != nil {
		return nil, fmt.Errorf("simnet: there is a host %q already", name)
	}
	h := newHost(n, name, len(n.hosts))
	n.hosts = append(n.hosts, h)
	n.byName[strings.ToLower(name)] = h
	n.assignAddresses(h)
	return h, nil
}

var errNetworkClosed = errors.New("the network is closed")

func checkHostName(name string) error {
	switch {
	case name == "":
		return errors.New("simnet: a host needs a name")
	case strings.EqualFold(name, "localhost"):
		return errors.New("simnet: localhost is every host's name for itself")
	case strings.ContainsAny(name, ":/%[]@, \t\n"):
		return fmt.Errorf("simnet: host name %q has a character that addresses use", name)
	}
	if _, err := netip.ParseAddr(name); err == nil {
		return fmt.Errorf("simnet: host name %q is an address", name)
	}
	return nil
}

// assignAddresses gives h the next addresses. None is used twice, so an old address never leads to
// another host.
func (n *Network) assignAddresses(h *Host) {
	var s uint32
	for taken := true; taken; taken = n.byAddr[h.ip4] != nil { // by a fixed address
		n.lastSerial++
		s = uint32(n.lastSerial)
		h.ip4 = netip.AddrFrom4([4]byte{10, byte(s >> 16), byte(s >> 8), byte(s)})
	}
	if h.fixed.IsValid() {
		h.ip4 = h.fixed
	}
	h.ip6 = netip.AddrFrom16([16]byte{0: 0xfd, 13: byte(s >> 16), 14: byte(s >> 8), 15: byte(s)})
	n.byAddr[h.ip4] = h
	n.byAddr[h.ip6] = h
}

// assigned reports whether an address is a host's, or was before the host moved.
func (n *Network) assigned(a netip.Addr) bool {
	if b := a.Unmap().AsSlice(); len(b) > 0 && (b[0] == 10 || b[0] == 0xfd) {
		last := b[len(b)-3:]
		serial := int(last[0])<<16 | int(last[1])<<8 | int(last[2])
		return serial > 0 && serial <= int(n.lastSerial)
	}
	return false
}

// Host returns the host of that name, or nil if there is none.
func (n *Network) Host(name string) *Host {
	n.lock()
	defer n.unlock()
	return n.byName[strings.ToLower(name)]
}

// find returns the host of that name, or an error that lists the hosts.
func (n *Network) find(name string) (*Host, error) {
	if h := n.byName[strings.ToLower(name)]; h != nil {
		return h, nil
	}
	names := make([]string, len(n.hosts))
	for i, h := range n.hosts {
		names[i] = h.name
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("simnet: no host %q: the network has none yet", name)
	}
	if len(names) > 10 {
		names = append(names[:10:10], fmt.Sprintf("and %d more", len(n.hosts)-10))
	}
	return nil, fmt.Errorf("simnet: no host %q: there are %s", name, strings.Join(names, ", "))
}

func (n *Network) lock() {
	n.mu.Lock()
	n.clock = -1
}

// unlock delivers the packets without latency before it releases the lock. They can't be delivered
// where they are sent, as a delivery may send more.
func (n *Network) unlock() {
	n.settle()
	n.mu.Unlock()
}

// settle delivers the packets without latency, and those that are sent meanwhile. Then it starts
// the timers of connections that still wait for an acknowledgement.
func (n *Network) settle() {
	if len(n.ready) == 0 && len(n.untimed) == 0 {
		return
	}
	for i := 0; i < len(n.ready); i++ {
		p := n.ready[i]
		n.ready[i] = nil
		n.arrive(p)
	}
	n.ready = n.ready[:0]
	for i, c := range n.untimed {
		n.untimed[i] = nil
		c.startTimer(n)
	}
	n.untimed = n.untimed[:0]
}

// now returns the time since the network was made. It reads the clock only once while the network
// is locked.
func (n *Network) now() time.Duration {
	if n.clock < 0 {
		n.clock = kernel.Since(n.start)
	}
	return n.clock
}

// at translates a time of the caller's package time to the network's. If the caller's node has a
// wrong clock, the result follows from what that shows now. Later changes of the clock don't
// matter.
func (n *Network) at(t time.Time) time.Duration {
	now := n.now()
	return now + min(kernel.ToWorld(time.Until(t)), never-now)
}
