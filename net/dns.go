package simnet

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// DNS is how the name service behaves. The zero value answers correctly and at once. Addresses,
// "localhost" and a host's own name need no name service.
type DNS struct {
	// Latency is how long an answer takes; nil means no time.
	Latency Latency
	// Loss is the ratio of queries without an answer. Each is sent again after 5 s, and the look-up
	// times out after the second (the defaults of resolv.conf).
	Loss float64
	// Fail is the ratio of look-ups that fail with a temporary error (SERVFAIL).
	Fail float64
	// Lag is how long the name service returns the old addresses of a host that restarted with new
	// ones.
	Lag time.Duration
	// TTL is how long each host caches an answer.
	TTL time.Duration
}

func (d *DNS) validate() error {
	var errs []error
	for _, r := range []struct {
		name string
		x    float64
	}{{"Loss", d.Loss}, {"Fail", d.Fail}} {
		if !(r.x >= 0 && r.x <= 1) {
			errs = append(errs, fmt.Errorf("%s is %v, which is not a ratio from 0 to 1", r.name, r.x))
		}
	}
	errs = append(errs, notNegative("Lag", d.Lag), notNegative("TTL", d.TTL))
	errs = append(errs, validLatency(d.Latency))
	return errors.Join(errs...)
}

// SetDNS replaces the behaviour of the name service. A value that is out of range is an error.
func (n *Network) SetDNS(d DNS) error {
	if err := d.validate(); err != nil {
		return fmt.Errorf("simnet: DNS: %w", err)
	}
	n.lock()
	defer n.unlock()
	n.dns = d
	return nil
}

// DNS returns the behaviour of the name service.
func (n *Network) DNS() DNS {
	n.lock()
	defer n.unlock()
	return n.dns
}

// FailLookups has a ratio of look-ups fail until end is called, in addition to [DNS.Fail]. The
// ratios of several faults add up. A ratio that is not from 0 to 1 is an error.
func (n *Network) FailLookups(ratio float64) (end func(), err error) {
	if !(ratio >= 0 && ratio <= 1) {
		return nil, fmt.Errorf("simnet: FailLookups: %v is not a ratio from 0 to 1", ratio)
	}
	n.lock()
	defer n.unlock()
	n.dnsFaults = append(n.dnsFaults, &ratio)
	return func() {
		n.lock()
		defer n.unlock()
		n.dnsFaults = without(n.dnsFaults, &ratio)
	}, nil
}

// failingLookups returns the ratio of a host's look-ups that fail, with the faults in force.
func (h *Host) failingLookups() float64 {
	ratio := h.net.dns.Fail
	if !h.net.spared[h] {
		for _, more := range h.net.dnsFaults {
			ratio += *more
		}
	}
	return ratio
}

const (
	dnsTimeout  = 5 * time.Second
	dnsAttempts = 2
)

// loopback4 and loopback6 are the addresses of each host for itself.
var (
	loopback4 = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	loopback6 = netip.IPv6Loopback()
)

// services are the port names that package net knows without a file.
var services = map[string]uint16{
	"domain": 53, "ftp": 21, "ftps": 990, "gopher": 70, "http": 80, "https": 443, "imap2": 143,
	"imap3": 220, "imaps": 993, "pop3": 110, "pop3s": 995, "smtp": 25, "submissions": 465,
	"ssh": 22, "telnet": 23,
}

// LookupHost returns the addresses of a host, IPv4 first. For an unknown name it returns a
// [*net.DNSError] with IsNotFound set.
func (h *Host) LookupHost(ctx context.Context, host string) ([]string, error) {
	addrs, err := h.lookup(ctx, host)
	if err != nil {
		return nil, err
	}
	texts := make([]string, len(addrs))
	for i, a := range addrs {
		texts[i] = a.String()
	}
	return texts, nil
}

// LookupAddr returns the names of an address, with a dot at the end, as package net does.
func (h *Host) LookupAddr(ctx context.Context, addr string) ([]string, error) {
	ip, err := netip.ParseAddr(addr)
	if err != nil {
		return nil, &net.DNSError{Err: "unrecognized address", Name: addr}
	}
	if ip.IsLoopback() {
		return []string{"localhost"}, nil
	}
	h.net.lock()
	defer h.net.unlock()
	if err := h.question(ctx, addr); err != nil {
		return nil, err
	}
	if o := h.net.byAddr[ip.Unmap()]; o != nil {
		return []string{o.name + "."}, nil
	}
	return nil, notFound(addr)
}

func notFound(name string) *net.DNSError {
	return &net.DNSError{Err: "no such host", Name: name, IsNotFound: true}
}

func lookupError(name string, err error) *net.DNSError {
	timeout := errors.Is(err, errTimeout)
	return &net.DNSError{
		Err: err.Error(), Name: name, UnwrapErr: err, IsTimeout: timeout, IsTemporary: timeout,
	}
}

// An answer is a cached look-up.
type answer struct {
	addrs []netip.Addr
	until time.Duration
}

func (h *Host) lookup(ctx context.Context, name string) ([]netip.Addr, error) {
	if addrs := h.known(name); addrs != nil {
		return addrs, nil
	}
	n := h.net
	n.lock()
	defer n.unlock()
	key := canonical(name)
	h.noteAttempt(key, nil)
	if a, ok := h.answers[key]; ok && n.now() < a.until {
		h.noteFound(key)
		return a.addrs, nil
	}
	if err := h.question(ctx, name); err != nil {
		return nil, err
	}
	addrs := n.addressesOf(key, uint64(h.id)+h.questions[name], n.dns.Lag)
	if addrs == nil {
		h.noteAstray(key)
		return nil, notFound(name)
	}
	h.noteReached(key)
	h.noteFound(key)
	if n.dns.TTL > 0 {
		h.answers[key] = answer{addrs, n.now() + n.dns.TTL}
	}
	return addrs, nil
}

// lookupNow is lookup without the name service's delays and failures.
func (h *Host) lookupNow(_ context.Context, name string) ([]netip.Addr, error) {
	if addrs := h.known(name); addrs != nil {
		return addrs, nil
	}
	h.net.lock()
	defer h.net.unlock()
	if addrs := h.net.addressesOf(canonical(name), 0, 0); addrs != nil {
		return addrs, nil
	}
	return nil, notFound(name)
}

func canonical(name string) string { return strings.ToLower(strings.TrimSuffix(name, ".")) }

// known returns the addresses that need no name service, or nil.
func (h *Host) known(name string) []netip.Addr {
	if ip, err := netip.ParseAddr(name); err == nil {
		return []netip.Addr{ip.Unmap()}
	}
	switch canonical(name) {
	case "localhost":
		return []netip.Addr{loopback4, loopback6}
	case strings.ToLower(h.name):
		return h.Addrs()
	}
	return nil
}

// question asks the name service, which may be slow or fail.
func (h *Host) question(ctx context.Context, name string) error {
	n := h.net
	h.questions[name]++
	key := n.redrawn(n.key.Name("dns").Name(h.name).Name(name).Num(h.questions[name]))
	for attempt := range uint64(dnsAttempts) {
		wait, lost := time.Duration(0), chance(key.Num(attempt), drawLoss, n.dns.Loss)
		switch {
		case lost:
			wait = dnsTimeout
		case n.dns.Latency != nil:
			wait = max(0, n.dns.Latency.Quantile(fraction(key.Num(attempt), drawLatency)))
		}
		if err := n.sleep(ctx, wait); err != nil {
			return lookupError(name, err)
		}
		if err := n.ended(ctx); err != nil {
			return lookupError(name, contextError(err))
		}
		if !lost {
			if chance(key, drawFail, h.failingLookups()) {
				return &net.DNSError{Err: "server misbehaving", Name: name, IsTemporary: true}
			}
			return nil
		}
	}
	return lookupError(name, errTimeout)
}

// ended returns the error of a context that has ended. It is called with the network locked, and
// unlocks it meanwhile, because the methods of a context may wait. A context that has not ended costs
// no scheduling point.
func (n *Network) ended(ctx context.Context) error {
	n.unlock()
	defer n.lock()
	done := false
	kernel.Unmarked(0, func() {
		select {
		case <-ctx.Done():
			done = true
		default:
		}
	})
	if !done {
		return nil
	}
	return ctx.Err()
}

// resolve translates "host:port" to addresses of the families that a network allows. An empty host
// stands for all addresses of the machine itself.
func (h *Host) resolve(ctx context.Context, network, address string,
	lookup func(context.Context, string) ([]netip.Addr, error)) ([]netip.AddrPort, error) {
	name, service, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	port, err := parsePort(network, service)
	if err != nil {
		return nil, err
	}
	four, six := families(network)
	var addrs []netip.Addr
	if name == "" {
		addrs = []netip.Addr{netip.IPv6Unspecified()}
		if !six {
			addrs[0] = netip.IPv4Unspecified()
		}
	} else if addrs, err = lookup(ctx, name); err != nil {
		return nil, err
	}
	var out []netip.AddrPort
	for _, a := range addrs {
		if a.Is4() && four || a.Is6() && six {
			out = append(out, netip.AddrPortFrom(a, port))
		}
	}
	if len(out) == 0 {
		return nil, &net.AddrError{Err: "no suitable address found", Addr: name}
	}
	return out, nil
}

// families returns the address families that a network such as "tcp4" allows.
func families(network string) (four, six bool) {
	return !strings.HasSuffix(network, "6"), !strings.HasSuffix(network, "4")
}

func parsePort(network, service string) (uint16, error) {
	if service == "" {
		return 0, nil
	}
	if n, err := strconv.Atoi(service); err == nil {
		if n < 0 || n > 65535 {
			return 0, &net.AddrError{Err: "invalid port", Addr: service}
		}
		return uint16(n), nil
	}
	if n, ok := services[strings.ToLower(service)]; ok {
		return n, nil
	}
	return 0, &net.DNSError{Err: "unknown port", Name: network + "/" + service, IsNotFound: true}
}
