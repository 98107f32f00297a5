//go:build linux

package system

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/user"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// A node is compared with Linux, not with what an administrator has made of it. So programs on the
// machine get a resolver of their own, and those that need a usual setting are skipped without it.

// fileResolver returns Go's own resolver without a name server: it answers from /etc/hosts. The C
// library's, which some lines of /etc/nsswitch.conf would bring in, has other errors.
func fileResolver() *net.Resolver {
	return &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("the tests ask no name server")
	}}
}

// requirements are the settings of the machine that some programs need.
var requirements = []struct {
	what     string
	check    func() error
	programs []program
}{
	{"IPv6 on the loopback interface", hasIPv6,
		[]program{tcpFamilies, tcpWildcard, udpFamilies, udpWildcard, onlyIPv6, namesOfSockets}},
	{"the usual localhost", hasLocalhost, []program{
		lookupLocalhost, lookupAddresses, resolveAddresses, hostsFile, lookupCancelled, dialManyAddresses,
		tcpRefused, tcpWildcard}},
	{"a name server in /etc/resolv.conf", hasNameServer, []program{hostsFile}},
	{"a host name that /etc/hosts leads back here", hasOwnName, []program{dialOwnName}},
	{"an IPv4 address besides the loopback", hasAddress, []program{addressFromInterfaces}},
	{"an entry for the current user", func() error { _, err := user.Current(); return err }, []program{currentUser}},
}

// skipIfUnmet skips the test of a program that needs what this machine lacks.
func skipIfUnmet(t *testing.T, p program) {
	t.Helper()
	if err := unmet(p); err != nil {
		t.Skip(err)
	}
}

func unmet(p program) error {
	for _, r := range requirements {
		if slices.ContainsFunc(r.programs, func(q program) bool { return q.String() == p.String() }) {
			if err := r.check(); err != nil {
				return fmt.Errorf("the comparison needs a machine with %s: %w", r.what, err)
			}
		}
	}
	return nil
}

func hasIPv6() error {
	l, err := net.Listen("tcp6", "[::1]:0")
	if err != nil {
		return err
	}
	return l.Close()
}

// hasLocalhost wants 127.0.0.1 first, and no other IPv4 address.
func hasLocalhost() error {
	found, err := fileResolver().LookupHost(context.Background(), "localhost")
	if err != nil {
		return err
	}
	if found[0] != "127.0.0.1" || slices.ContainsFunc(found[1:], func(a string) bool { return a != "::1" }) {
		return fmt.Errorf("localhost is %v", found)
	}
	return nil
}

func hasNameServer() error {
	text, err := os.ReadFile("/etc/resolv.conf")
	if err == nil && !strings.Contains(string(text), "nameserver") {
		err = errors.New("it names none")
	}
	return err
}

func hasOwnName() error {
	found, err := fileResolver().LookupHost(context.Background(), must(os.Hostname()))
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", net.JoinHostPort(found[0], "0"))
	if err != nil {
		return err
	}
	return l.Close()
}

func hasAddress() error {
	for _, i := range must(net.Interfaces()) {
		if i.Flags&net.FlagUp == 0 || i.Flags&net.FlagLoopback != 0 {
			continue
		}
		for _, a := range must(i.Addrs()) {
			if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil {
				return nil
			}
		}
	}
	return errors.New("no interface that is up has one")
}

// hostPorts returns the first and the last port that this machine chooses from.
var hostPorts = sync.OnceValues(func() (first, last int) {
	if text, err := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range"); err == nil {
		fmt.Sscan(string(text), &first, &last)
	}
	return first, last
})

// hidePorts replaces the ports that a node chooses from, and those from first to last.
func hidePorts(text string, first, last int) string {
	return portAfterColon.ReplaceAllStringFunc(text, func(match string) string {
		port, _ := strconv.Atoi(match[1:])
		if port >= 32768 && port <= 65535 || port >= first && port <= last {
			return ":PORT"
		}
		return match
	})
}
