package conform

import (
	"context"
	"net"
	"slices"
	"testing"
)

// skipIfUnmet skips a case on a real machine that lacks a setting which the case needs.
func skipIfUnmet(t *testing.T, name string) {
	t.Helper()
	switch name {
	case "stream/IPv6", "listen/all addresses", "listen/IPv4 alone", "listen/both families on one port",
		"ports/dialled over IPv6":
		l, err := net.Listen("tcp6", "[::1]:0")
		if err != nil {
			t.Skipf("this machine has no IPv6 on the loopback interface: %v", err)
		}
		l.Close()
	case "dial/localhost", "lookup/localhost":
		found, err := net.DefaultResolver.LookupHost(context.Background(), "localhost")
		if !slices.Contains(found, "127.0.0.1") {
			t.Skipf("on this machine localhost is not 127.0.0.1: %v, %v", found, err)
		}
	}
}
