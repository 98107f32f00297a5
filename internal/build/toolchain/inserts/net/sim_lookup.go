//go:build ignore

package net

import (
	"context"
	"net/netip"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simHosted
//go:nosplit
func runtime_simHosted() bool

//go:linkname runtime_simAddOffer runtime.simAddOffer
func runtime_simAddOffer(name string, value any)

func init() {
	runtime_simAddOffer("net.simLookup", &simLookup)
	runtime_simAddOffer("net.simLookupAddr", &simLookupAddr)
	runtime_simAddOffer("net.simLookupPort", &simLookupPort)
}

// The name service of a simulated machine. Package machine sets these.
var (
	simLookup     func(ctx context.Context, host string) ([]netip.Addr, error)
	simLookupAddr func(ctx context.Context, addr string) ([]string, error)
	simLookupPort func(network, service string) (int, error)
)

// simResolves reports whether the current goroutine's machine answers what r is asked. A resolver
// that dials servers of its own does that on a machine too.
func (r *Resolver) simResolves() bool {
	return runtime_simHosted() && (r == nil || r.Dial == nil)
}

func simLookupIPAddr(ctx context.Context, network, host string) ([]IPAddr, error) {
	if host == "" {
		return nil, newDNSError(errNoSuchHost, host, "")
	}
	if ip, err := netip.ParseAddr(host); err == nil {
		return []IPAddr{{IP: IP(ip.AsSlice()).To16(), Zone: ip.Zone()}}, nil
	}
	found, err := simLookup(ctx, host)
	if err != nil {
		return nil, err
	}
	var addrs []IPAddr
	for _, a := range found {
		if network != "ip4" && network != "ip6" || a.Is4() == (network == "ip4") {
			addrs = append(addrs, IPAddr{IP: IP(a.AsSlice()).To16()})
		}
	}
	return addrs, nil
}

func simLookupHost(ctx context.Context, host string) ([]string, error) {
	found, err := simLookupIPAddr(ctx, "ip", host)
	var texts []string
	for _, a := range found {
		texts = append(texts, a.String())
	}
	return texts, err
}

// simLookupCNAME returns the canonical name of a machine: its own, with a dot.
func simLookupCNAME(ctx context.Context, name string) (string, error) {
	if _, err := simLookup(ctx, name); err != nil {
		return "", err
	}
	return absDomainName(name), nil
}

// simNoRecord is the answer to questions for services, mail servers and the like: the simulated name
// service knows the addresses of machines and nothing else.
func simNoRecord(name string) error { return newDNSError(errNoSuchHost, name, "") }
