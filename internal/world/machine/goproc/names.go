//go:build linux

package goproc

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
	"github.com/terrella-go/terrella/internal/world/machine"
)

func init() {
	*patched.Func("net.simLookup", new(func(context.Context, string) ([]netip.Addr, error))) = lookUp
	*patched.Func("net.simLookupAddr", new(func(context.Context, string) ([]string, error))) =
		func(ctx context.Context, addr string) ([]string, error) {
			return current().Machine.Network().LookupAddr(ctx, addr)
		}
	*patched.Func("net.simLookupPort", new(func(network, service string) (int, error))) = lookUpPort
}

// lookUp returns the addresses of a machine: those in the /etc/hosts that its disk was
// given come first.
func lookUp(ctx context.Context, host string) ([]netip.Addr, error) {
	p := current()
	if p.Machine.MoreHosts != nil {
		p.FS.Disk() // its first use writes and reads /etc/hosts
	}
	if addrs := p.Machine.Hosts(host); addrs != nil {
		return addrs, nil
	}
	texts, err := p.Machine.Network().LookupHost(ctx, host)
	var missing *net.DNSError
	if errors.As(err, &missing) && missing.IsNotFound && !hooks.OfHost(p.Machine.Network()).IsHidden(host) && p.Machine.First(host) {
		p.Machine.Refuse("looking up " + strconv.Quote(host) + ", which is no node's name,")
		p.Machine.Miss(machine.MissingHost, host)
	}
	if err == nil {
		p.Machine.Find(machine.MissingHost, host)
	}
	addrs := make([]netip.Addr, len(texts))
	for i, t := range texts {
		addrs[i] = netip.MustParseAddr(t)
	}
	return addrs, err
}

// services are the names of ports that package net knows without a file.
var services = map[string]int{
	"domain": 53, "ftp": 21, "ftps": 990, "gopher": 70, "http": 80, "https": 443, "imap2": 143,
	"imap3": 220, "imaps": 993, "pop3": 110, "pop3s": 995, "smtp": 25, "submissions": 465,
	"ssh": 22, "telnet": 23,
}

func lookUpPort(network, service string) (int, error) {
	if port, err := strconv.Atoi(service); err == nil {
		return port, nil
	}
	if port, ok := services[strings.ToLower(service)]; ok {
		return port, nil
	}
	return 0, &net.DNSError{Err: "unknown port", Name: network + "/" + service, IsNotFound: true}
}
