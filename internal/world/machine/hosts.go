package machine

import (
	"net/netip"
	"strings"
)

// readHosts returns the addresses in a file such as /etc/hosts, by name.
func readHosts(text string) map[string][]netip.Addr {
	hosts := make(map[string][]netip.Addr)
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		fields := strings.Fields(line)
		if len(fields) < 2 {
			continue
		}
		if a, err := netip.ParseAddr(fields[0]); err == nil {
			for _, name := range fields[1:] {
				name = canonical(name)
				hosts[name] = append(hosts[name], a)
			}
		}
	}
	return hosts
}

func canonical(name string) string { return strings.ToLower(strings.TrimSuffix(name, ".")) }

// Hosts returns the addresses of a name in the /etc/hosts that the machine's disk was given.
func (m *Machine) Hosts(name string) []netip.Addr { return m.hosts[canonical(name)] }
