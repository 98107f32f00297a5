package services

import (
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// parseAddress reads the address of an outside service, which is a host or a URL with one of some schemes.
func parseAddress(address string, schemes ...string) (*url.URL, error) {
	text := address
	if !strings.Contains(text, "://") {
		text = "//" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return nil, fmt.Errorf("%q is no host, and no URL without an account and a query", address)
	}
	if u.Scheme != "" && !slices.Contains(schemes, u.Scheme) {
		return nil, fmt.Errorf("%q has the scheme %s; want %s, or none",
			address, u.Scheme, strings.Join(schemes, " or "))
	}
	if _, err := netip.ParseAddr(u.Hostname()); err == nil {
		return nil, fmt.Errorf("%q is an IP address; give the program a name for that host", address)
	}
	if port, err := strconv.ParseUint(u.Port(), 10, 16); u.Port() != "" && (err != nil || port == 0) {
		return nil, fmt.Errorf("%q has no valid port", address)
	}
	u.Host = strings.ToLower(u.Host)
	return u, nil
}

var portOfScheme = map[string]int{"http": 80, "https": 443, "smtps": 465}

// portsAt returns the port that an address names, or else the usual ones.
func portsAt(address *url.URL, usual ...int) []int {
	if port, err := strconv.Atoi(address.Port()); err == nil {
		return []int{port}
	}
	if port, ok := portOfScheme[address.Scheme]; ok {
		return []int{port}
	}
	return usual
}

// isOnHost reports whether an address is one of the developer's machine, where several services may run.
func isOnHost(address *url.URL) bool {
	return address.Hostname() == "localhost" || address.Hostname() == "host.docker.internal"
}

// nodeName returns the name of the node for an outside service with some ports.
func nodeName(address *url.URL, ports []int) string {
	if isOnHost(address) {
		return fmt.Sprint("localhost-", ports[0])
	}
	return address.Hostname()
}

// markOutside lets programs find the node of an outside service, and keeps faults from ending it.
func markOutside(n *sim.Node, address *url.URL, ports []int) {
	n.MarkExternal()
	if isOnHost(address) {
		kernel.Unmarked(0, func() {
			for _, port := range ports {
				hooks.OfHost(n.Net()).Publish(uint16(port), uint16(port))
			}
		})
	}
}
