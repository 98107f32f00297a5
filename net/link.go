package simnet

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// A Link says how packets travel from one host to another, in one direction. On the zero value they
// arrive at once, and none is lost.
//
// Ratios are probabilities from 0 to 1, which are drawn for each packet.
type Link struct {
	// Latency is the time that a packet takes, without waiting for bandwidth; nil means none. The
	// packets of one flow (one direction of a connection, or the datagrams from one socket to one
	// address) stay in order, except for those that Reorder picks.
	Latency Latency
	// Loss is the ratio of packets that are lost.
	Loss float64
	// LossRun is the mean number of packets lost in a row, if losses come in bursts (the model of
	// Gilbert, 1960). Up to 1, losses are independent.
	LossRun float64
	// Duplicate is the ratio of packets that arrive twice.
	Duplicate float64
	// Reorder is the ratio of packets that take up to ReorderBy longer and don't hold up those
	// behind them.
	Reorder float64
	// ReorderBy is the maximum delay of a reordered packet; 0 means 10 ms.
	ReorderBy time.Duration
	// Corrupt is the ratio of packets in which one bit flips. Checksums detect that, and the packet
	// is lost.
	Corrupt float64
	// Uncaught is the ratio of corrupt packets that checksums miss. They arrive with the flipped
	// bit.
	Uncaught float64
	// Reset is the ratio of TCP segments that something on the way, such as a firewall, answers
	// with a reset to both ends.
	Reset float64
	// Bandwidth is in bytes per second; 0 means unlimited.
	Bandwidth int64
	// Queue is how many bytes may wait for bandwidth; further packets are lost. 0 means 256 KiB.
	Queue int64
	// MTU is the size of the largest packet in bytes, with its IP header; 0 means 1500. TCP
	// segments fit it. Oversize says what happens to larger datagrams.
	MTU int
	// Oversize says what happens to datagrams that are larger than the MTU.
	Oversize Oversize
	// LoseOver loses all packets of more bytes than this silently, like a path whose real MTU is
	// unknown to its users; 0 loses none.
	LoseOver int
	// FlapUp and FlapDown make the link work for the first time span and lose everything for the
	// second, in turn. Set both or neither.
	FlapUp, FlapDown time.Duration
}

// Oversize says what happens to a datagram that is larger than a link's MTU.
type Oversize uint8

const (
	// Fragment sends it in fragments. It arrives if none of them is lost.
	Fragment Oversize = iota
	// Discard loses it.
	Discard
	// Truncate cuts off the rest, as broken tunnels do.
	Truncate
)

const (
	defaultMTU       = 1500
	minMTU           = 68 // RFC 791
	defaultQueue     = 256 << 10
	defaultReorderBy = 10 * time.Millisecond
)

// validate returns an error that names each field that is out of range.
func (l *Link) validate() error {
	var errs []error
	ratio := func(name string, x float64) {
		if !(x >= 0 && x <= 1) { // also catches NaN
			errs = append(errs, fmt.Errorf("%s is %v, which is not a ratio from 0 to 1", name, x))
		}
	}
	size := func(name string, x int64) {
		if x < 0 {
			errs = append(errs, fmt.Errorf("%s is %d, below 0", name, x))
		}
	}
	ratio("Loss", l.Loss)
	ratio("Duplicate", l.Duplicate)
	ratio("Reorder", l.Reorder)
	ratio("Corrupt", l.Corrupt)
	ratio("Uncaught", l.Uncaught)
	ratio("Reset", l.Reset)
	size("Bandwidth", l.Bandwidth)
	size("Queue", l.Queue)
	size("LoseOver", int64(l.LoseOver))
	if !(l.LossRun >= 0) || math.IsInf(l.LossRun, 0) {
		errs = append(errs, fmt.Errorf("LossRun is %v, which is not a number of packets", l.LossRun))
	}
	if l.ReorderBy < 0 {
		errs = append(errs, fmt.Errorf("ReorderBy is %v, below 0", l.ReorderBy))
	}
	if l.MTU != 0 && l.MTU < minMTU {
		errs = append(errs, fmt.Errorf("MTU is %d; the least that IP allows is %d", l.MTU, minMTU))
	}
	if l.Oversize > Truncate {
		errs = append(errs, fmt.Errorf("Oversize is %d, which is none of its values", l.Oversize))
	}
	if l.FlapUp < 0 || l.FlapDown < 0 || (l.FlapUp == 0) != (l.FlapDown == 0) {
		errs = append(errs, fmt.Errorf("FlapUp is %v and FlapDown %v; set both or neither",
			l.FlapUp, l.FlapDown))
	}
	errs = append(errs, validLatency(l.Latency))
	return errors.Join(errs...)
}

func (l *Link) mtu() int {
	if l.MTU == 0 {
		return defaultMTU
	}
	return l.MTU
}

// uniform reports whether it makes no difference how TCP cuts a stream into segments. It may then
// send large ones, as real senders do that leave the cutting to the network card.
func (l *Link) uniform() bool {
	return l.MTU == 0 && l.Bandwidth == 0 && l.Loss == 0 && l.Duplicate == 0 && l.Reorder == 0 &&
		l.Corrupt == 0 && l.Reset == 0 && l.LoseOver == 0
}

// down reports whether a flapping link is in its lossy phase.
func (l *Link) down(at time.Duration) bool {
	return l.FlapDown > 0 && at%(l.FlapUp+l.FlapDown) >= l.FlapUp
}

// link is the state of one direction between two hosts.
type link struct {
	*Link          // as the faults in force make it; links share these two, so neither is ever changed
	base     *Link // as SetLink or SetLinks has set it
	from, to *Host
	key      prng.Key
	uniform  bool         // see Link.uniform
	perfect  bool         // packets pass untouched and at once, worth a short cut
	faults   []*linkFault // in force, the oldest first
	cut      condition
	clog     condition
	slow     condition
	factor   float64       // latencies are multiplied by it
	held     []*packet     // while clogged, or while the receiver is paused; in order of arrival
	busy     time.Duration // until when its bandwidth is taken
	latest   time.Duration // no packet under way arrives after this
	burst    bool          // losing a run of packets
}

// linkBetween returns the link from one host to another, making it on first use.
func (n *Network) linkBetween(from, to *Host) *link {
	id := [2]int{from.id, to.id}
	l := n.links[id]
	if l == nil {
		key := n.key.Name("link").Name(from.name).Name(to.name)
		l = &link{from: from, to: to, key: key, factor: 1, base: n.usual}
		if from == to {
			l.base = new(Link)
		}
		l.set(l.base)
		n.links[id] = l
	}
	return l
}

func (l *link) set(to *Link) {
	l.Link = to
	l.burst = l.burst && to.LossRun > 1 && to.Loss > 0
	l.uniform = to.uniform()
	l.perfect = l.uniform && to.Latency == nil && to.FlapDown == 0
}

// SetLink replaces the link from one host to another, in that direction only. Packets under way are
// not affected. From a host to itself it is the loopback. Faults in force change the new link too.
//
// An unknown host and a value that is out of range are errors. Then nothing changes.
func (n *Network) SetLink(from, to string, l Link) error {
	n.lock()
	defer n.unlock()
	k, err := n.linkNamed(from, to)
	if err != nil {
		return err
	}
	if err := l.validate(); err != nil {
		return fmt.Errorf("simnet: link from %s to %s: %w", from, to, err)
	}
	k.base = &l
	k.set(n.changed(k))
	n.pathsChanged()
	return nil
}

// SetLinks replaces the links between all different hosts, also for hosts that are added later. A
// value that is out of range is an error.
func (n *Network) SetLinks(l Link) error {
	if err := l.validate(); err != nil {
		return fmt.Errorf("simnet: links: %w", err)
	}
	n.lock()
	defer n.unlock()
	n.usual = &l
	for _, k := range n.sortedLinks() {
		if k.from != k.to {
			k.base = &l
			k.set(n.changed(k))
		}
	}
	n.pathsChanged()
	return nil
}

// Link returns the link from one host to another as it was set, without the effects of faults.
func (n *Network) Link(from, to string) (Link, error) {
	n.lock()
	defer n.unlock()
	k, err := n.linkNamed(from, to)
	if err != nil {
		return Link{}, err
	}
	return *k.base, nil
}

// sortedLinks returns the links that were used, ordered by the names of their hosts.
func (n *Network) sortedLinks() []*link {
	return slices.SortedFunc(maps.Values(n.links), func(a, b *link) int {
		return cmp.Or(cmp.Compare(a.from.name, b.from.name), cmp.Compare(a.to.name, b.to.name))
	})
}

func (n *Network) linkNamed(from, to string) (*link, error) {
	a, err := n.find(from)
	if err != nil {
		return nil, err
	}
	b, err := n.find(to)
	if err != nil {
		return nil, err
	}
	return n.linkBetween(a, b), nil
}

// String lists the fields that are set.
func (l Link) String() string {
	var b strings.Builder
	field := func(set bool, name string, value any) {
		if set {
			if b.Len() > 0 {
				b.WriteString(", ")
			}
			fmt.Fprintf(&b, "%s %v", name, value)
		}
	}
	field(l.Latency != nil, "latency", l.Latency)
	field(l.Loss > 0, "loss", l.Loss)
	field(l.LossRun > 1, "in runs of", l.LossRun)
	field(l.Duplicate > 0, "duplicate", l.Duplicate)
	field(l.Reorder > 0, "reorder", l.Reorder)
	field(l.Corrupt > 0, "corrupt", l.Corrupt)
	field(l.Uncaught > 0, "uncaught", l.Uncaught)
	field(l.Reset > 0, "reset", l.Reset)
	field(l.Bandwidth > 0, "bytes/s", l.Bandwidth)
	field(l.Queue > 0, "queue", l.Queue)
	field(l.MTU > 0, "MTU", l.MTU)
	field(l.LoseOver > 0, "loses over", l.LoseOver)
	field(l.FlapUp > 0, "up", l.FlapUp)
	field(l.FlapDown > 0, "down", l.FlapDown)
	if b.Len() == 0 {
		return "perfect"
	}
	return b.String()
}
