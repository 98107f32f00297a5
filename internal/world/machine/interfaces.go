//go:build linux

package machine

import (
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A Link is a network interface.
type Link struct {
	Index            int
	Name             string
	Kind, Flags, MTU uint32
	Hardware         net.HardwareAddr
	Addresses        [2]netip.Prefix // of IPv4 and IPv6
}

// The indices of the links.
const Loopback, Ethernet = 1, 2

// QueueLength is how many packets each link says that it can queue.
const QueueLength = 1000

// Links returns the interfaces of the machine.
func (m *Machine) Links() []Link {
	const up = syscall.IFF_UP | syscall.IFF_RUNNING
	own := m.Network().Addrs()
	return []Link{
		{Loopback, "lo", syscall.ARPHRD_LOOPBACK, up | syscall.IFF_LOOPBACK, 65536, make([]byte, 6),
			[2]netip.Prefix{netip.MustParsePrefix("127.0.0.1/8"), netip.MustParsePrefix("::1/128")}},
		{Ethernet, "eth0", syscall.ARPHRD_ETHER, up | syscall.IFF_BROADCAST | syscall.IFF_MULTICAST, 1500,
			append([]byte{2, 0}, own[0].AsSlice()...), // 02: locally administered
			[2]netip.Prefix{netip.PrefixFrom(own[0], 8), netip.PrefixFrom(own[1], 64)}},
	}
}

// Broadcast returns the last IPv4 address of the link's network.
func (l Link) Broadcast() netip.Addr {
	return netip.AddrFrom4([4]byte{l.Addresses[0].Addr().As4()[0], 255, 255, 255})
}

// A Route says through which link the machine reaches some addresses. Gateway and Source may be missing.
type Route struct {
	To              netip.Prefix
	Gateway, Source netip.Addr
	Link            int
	Local           bool // the addresses are the machine's own
}

// Routes returns the table of routes, with the more specific ones last. Scripts look for the default route to learn
// the name of the interface, so there is one, although no node is a gateway.
func (m *Machine) Routes() []Route {
	links := m.Links()
	eth := links[Ethernet-1]
	four, six := eth.Addresses[0], eth.Addresses[1]
	routes := []Route{
		{To: netip.PrefixFrom(netip.IPv4Unspecified(), 0), Gateway: eth.Broadcast().Prev(), Link: Ethernet},
		{To: four.Masked(), Source: four.Addr(), Link: Ethernet},
		{To: six.Masked(), Link: Ethernet},
	}
	for _, l := range links {
		for _, to := range l.Addresses {
			a := to.Addr()
			if l.Index == Ethernet {
				to = netip.PrefixFrom(a, a.BitLen())
			}
			routes = append(routes, Route{To: to.Masked(), Source: a, Link: l.Index, Local: true})
		}
	}
	return routes
}

// networkFiles adds /proc/net and /sys/class/net. Nothing counts packets.
func networkFiles(files hostFiles) {
	const sockets = " st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n"
	const four, six = "  sl  local_address rem_address  " + sockets,
		"  sl  local_address                         remote_address                       " + sockets
	const counters = "       0       0    0    0    0     0          0         0" +
		"        0       0    0    0    0     0       0          0\n"
	files.addFixed("proc/net/", map[string]string{
		"tcp6": six, "udp6": six, "raw": four, "raw6": six,
		"unix": "Num       RefCount Protocol Flags    Type St Inode Path\n",
		"arp":  "IP address       HW type     Flags       HW address            Mask     Device\n",
		"dev": "Inter-|   Receive                                                |  Transmit\n" +
			" face |bytes    packets errs drop fifo frame compressed multicast|" +
			"bytes    packets errs drop fifo colls carrier compressed\n    lo: " + counters + "  eth0: " + counters,
	})
	files["proc/net/tcp"] = func(r reader) string { return four + r.listenersText(false) }
	files["proc/net/udp"] = func(r reader) string { return four + r.listenersText(true) }
	files["proc/net/route"], files["proc/net/ipv6_route"] = reader.routesText, reader.routes6Text
	files["proc/net/if_inet6"] = func(r reader) (text string) {
		for _, l := range r.Links() {
			a, scope := l.Addresses[1], map[bool]int{true: 0x10}[l.Index == Loopback]
			text += fmt.Sprintf("%x %02x %02x %02x 80 %8s\n", a.Addr().AsSlice(), l.Index, a.Bits(), scope, l.Name)
		}
		return text
	}
	for i, name := range []string{"lo", "eth0"} {
		dir := "sys/class/net/" + name + "/"
		files.addFixed(dir, map[string]string{
			"operstate": []string{"unknown", "up"}[i], "carrier": "1", "tx_queue_len": fmt.Sprint(QueueLength),
			"ifindex": fmt.Sprint(i + 1), "iflink": fmt.Sprint(i + 1), "addr_len": "6",
		})
		files[dir+"address"] = func(r reader) string { return fmt.Sprintln(r.Links()[i].Hardware) }
		files[dir+"mtu"] = func(r reader) string { return fmt.Sprintln(r.Links()[i].MTU) }
		files[dir+"type"] = func(r reader) string { return fmt.Sprintln(r.Links()[i].Kind) }
		files[dir+"flags"] = func(r reader) string {
			return fmt.Sprintf("%#x\n", r.Links()[i].Flags&^syscall.IFF_RUNNING)
		}
	}
}

// number returns an IPv4 address as /proc/net prints it, and 0 for none.
func number(a netip.Addr) uint32 {
	if !a.IsValid() {
		return 0
	}
	return binary.NativeEndian.Uint32(a.AsSlice())
}

func (r reader) routesText() string {
	const line = "%-127s\n"
	text := fmt.Sprintf(line, "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT")
	for _, to := range r.Routes() {
		if to.Local || !to.To.Addr().Is4() {
			continue
		}
		flags, mask := syscall.RTF_UP, binary.NativeEndian.Uint32(net.CIDRMask(to.To.Bits(), 32))
		if to.Gateway.IsValid() {
			flags |= syscall.RTF_GATEWAY
		}
		text += fmt.Sprintf(line, fmt.Sprintf("eth0\t%08X\t%08X\t%04X\t0\t0\t0\t%08X\t0\t0\t0",
			number(to.To.Addr()), number(to.Gateway), flags, mask))
	}
	return text
}

func (r reader) routes6Text() (text string) {
	for _, to := range r.Routes() {
		if a := to.To.Addr(); a.Is6() {
			flags := uint32(syscall.RTF_UP)
			if to.Local {
				flags |= syscall.RTF_LOCAL | syscall.RTF_NONEXTHOP
			}
			text += fmt.Sprintf("%x %02x %032x 00 %032x 00000000 00000001 00000000 %08x %8s\n",
				a.AsSlice(), to.To.Bits(), 0, 0, flags, r.Links()[to.Link-1].Name)
		}
	}
	return text
}

// listenersText returns the lines of /proc/net/tcp or udp, with only the sockets that wait for others. In an image
// without tools, a health check may look for its port there.
func (m *Machine) listenersText(udp bool) (text string) {
	const line = "%4d: %08X:%04X 00000000:0000 %02X 00000000:00000000 00:00000000 00000000     0        0 0 1 0 0\n"
	state := 10 // TCP_LISTEN
	if udp {
		state = 7 // TCP_CLOSE
	}
	other := func(p hooks.Port) bool { return p.UDP != udp }
	for i, p := range slices.DeleteFunc(hooks.OfHost(m.Network()).Ports().Open, other) {
		var address netip.Addr
		if p.Loopback {
			address = netip.AddrFrom4([4]byte{127, 0, 0, 1})
		}
		text += fmt.Sprintf(line, i, number(address), p.Number, state)
	}
	return text
}
