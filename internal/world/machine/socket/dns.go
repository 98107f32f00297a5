//go:build linux

package socket

import (
	"context"
	"encoding/binary"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine"
	simnet "github.com/terrella-go/terrella/net"
)

// A resolver answers the queries that programs send to the name server of /etc/resolv.conf. It runs on
// their own machine, and asks the network's name service. So its faults are those that Go programs see.
type resolver struct {
	at netip.AddrPort // where it really listens; not valid before the first query
}

var usualServer, dockersServer = netip.MustParseAddrPort(machine.NameServer + ":53"),
	netip.MustParseAddrPort(machine.DockerNameServer + ":53")

// nameServer returns the address in /etc/resolv.conf.
func (n *Stack) nameServer() netip.AddrPort {
	if n.Machine.FromImage {
		return dockersServer
	}
	return usualServer
}

// divert returns where a datagram really goes.
func (n *Stack) divert(to hooks.SocketAddr) hooks.SocketAddr {
	if to.Inet != n.nameServer() {
		return to
	}
	if n.Machine.Dials != nil {
		n.Machine.Dials()
	}
	if host := n.Machine.Network(); !n.resolver.at.IsValid() {
		conn, err := host.ListenPacket("udp4", "127.0.0.53:0")
		if err != nil {
			return to
		}
		n.resolver.at = conn.LocalAddr().(*net.UDPAddr).AddrPort()
		go serveNames(host, conn)
	}
	to.Inet = n.resolver.at
	return to
}

// shown returns the address by which programs know another.
func (n *Stack) shown(a netip.AddrPort) netip.AddrPort {
	if a == n.resolver.at && a.IsValid() {
		return n.nameServer()
	}
	return a
}

func serveNames(host *simnet.Host, conn net.PacketConn) {
	for {
		b := make([]byte, mostDatagram)
		n, from, err := conn.ReadFrom(b)
		if err != nil {
			return
		}
		go func() {
			if answer := answerQuery(host, b[:n]); answer != nil {
				conn.WriteTo(answer, from) // the program asks again if this is lost
			}
		}()
	}
}

// The parts of RFC 1035 that the resolver needs.
const (
	headerSize, recordSize      = 12, 12
	longestLabel, mostDatagram  = 63, 512
	typeAddress, typePointer    = 1, 12
	serverFailure, unknownName  = 2, 3
	answerFlags, recursionFlags = 0x81, 0x80
)

// A nameService knows the machines of a network.
type nameService interface {
	LookupHost(ctx context.Context, host string) ([]string, error)
	LookupAddr(ctx context.Context, addr string) ([]string, error)
}

// answerQuery returns the answer to a query, nil if there is none. Machines have only IPv4 addresses
// there, as on Docker's default network: many servers listen on no other.
func answerQuery(service nameService, query []byte) []byte {
	labels, end := readQuestion(query)
	if end == 0 {
		return nil
	}
	kind := binary.BigEndian.Uint16(query[end-4:])
	records, err := findRecords(service, labels, kind)
	answer := slices.Clone(query[:end])
	copy(answer[2:], []byte{answerFlags, recursionFlags, 0, 1, 0, 0, 0, 0, 0, 0})
	var failure *net.DNSError
	switch {
	case errors.As(err, &failure) && failure.IsTimeout:
		return nil
	case failure != nil && failure.IsNotFound:
		answer[3] |= unknownName
	case err != nil:
		answer[3] |= serverFailure
	}
	for _, data := range records {
		if len(answer)+recordSize+len(data) > mostDatagram {
			break
		}
		answer[7]++
		answer = append(answer, 0xc0, headerSize) // the name of the question
		answer = append(answer, query[end-4:end]...)
		answer = append(answer, 0, 0, 0, 0) // no time to live: the name service has its own cache
		answer = append(binary.BigEndian.AppendUint16(answer, uint16(len(data))), data...)
	}
	return answer
}

// readQuestion returns the name that a query asks about, and where its question ends. That is 0 for no query.
func readQuestion(query []byte) (labels []string, end int) {
	if len(query) < headerSize || query[2]&0xf8 != 0 || binary.BigEndian.Uint16(query[4:]) != 1 {
		return nil, 0
	}
	for at := headerSize; at < len(query); {
		size := int(query[at])
		if at++; size > longestLabel || at+size+4 > len(query) {
			break
		} else if size == 0 {
			return labels, at + 4
		}
		labels, at = append(labels, string(query[at:at+size])), at+size
	}
	return nil, 0
}

// findRecords returns the data of a name's records of one kind.
func findRecords(service nameService, labels []string, kind uint16) (records [][]byte, err error) {
	if kind == typePointer && len(labels) == 6 { // 4.3.2.1.in-addr.arpa
		slices.Reverse(labels)
		names, err := service.LookupAddr(context.Background(), strings.Join(labels[2:], "."))
		for _, name := range names {
			if data := encodeName(name); data != nil {
				records = append(records, data)
			}
		}
		return records, err
	}
	addrs, err := service.LookupHost(context.Background(), strings.Join(labels, "."))
	for _, text := range addrs {
		if a, _ := netip.ParseAddr(text); a.Is4() && kind == typeAddress {
			records = append(records, a.AsSlice())
		}
	}
	return records, err
}

// encodeName returns a name as a record has it, nil if none can.
func encodeName(name string) (data []byte) {
	for label := range strings.SplitSeq(strings.TrimSuffix(name, "."), ".") {
		if label == "" || len(label) > longestLabel {
			return nil
		}
		data = append(append(data, byte(len(label))), label...)
	}
	return append(data, 0)
}
