//go:build linux

package system

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"
)

var names = []program{
	lookupLocalhost, lookupAddresses, lookupPorts, resolveAddresses, lookupBadNames, ownNameServer,
	nameServerRecords, nameServerErrors, nameServerSilent, loopbackInterface, interfaceErrors,
	allInterfaces, addressFromInterfaces, ownHostName, hostsFile, dialOwnName, interfaceOfRoute,
}

func lookupLocalhost(out io.Writer) {
	addresses, err := net.LookupHost("localhost")
	report(out, fmt.Sprint(slices.Contains(addresses, "127.0.0.1")), err)
	ips, err := net.DefaultResolver.LookupNetIP(context.Background(), "ip4", "localhost")
	report(out, fmt.Sprint(ips), err)
}

func lookupAddresses(out io.Writer) {
	for _, name := range []string{"127.0.0.1", "::1", "10.1.2.3", "fe80::1%lo", "::ffff:1.2.3.4"} {
		addresses, err := net.LookupHost(name)
		report(out, fmt.Sprint(addresses), err)
		ips, err := net.LookupIP(name)
		report(out, fmt.Sprint(ips), err)
	}
	names, err := net.LookupAddr("127.0.0.1")
	report(out, fmt.Sprint(slices.Contains(names, "localhost")), err)
	_, err = net.LookupAddr("no address")
	report(out, "nonsense", err)
}

func lookupPorts(out io.Writer) {
	for _, p := range [][2]string{{"tcp", "http"}, {"tcp", "https"}, {"udp", "domain"}, {"tcp",
		"8080"},
		{"tcp", "HTTP"}, {"tcp", "nosuch"}, {"tcp", "70000"}, {"tcp", ""}, {"sctp", "80"}, {"ip",
			"ssh"}} {
		port, err := net.LookupPort(p[0], p[1])
		report(out, fmt.Sprint(p, port), err)
	}
}

func resolveAddresses(out io.Writer) {
	for _, address := range []string{"127.0.0.1:80", "[::1]:http", ":53", "localhost:1",
		"[fe80::1%lo]:2", "x"} {
		a, err := net.ResolveTCPAddr("tcp", address)
		report(out, fmt.Sprint(a), err)
	}
	u, err := net.ResolveUDPAddr("udp4", "127.0.0.1:domain")
	report(out, fmt.Sprint(u), err)
	n, err := net.ResolveUnixAddr("unix", "/run/s")
	report(out, fmt.Sprint(n), err)
	i, err := net.ResolveIPAddr("ip", "127.0.0.1")
	report(out, fmt.Sprint(i), err)
}

func lookupBadNames(out io.Writer) {
	for _, name := range []string{"", " ", "a..b", "-", strings.Repeat("a", 64) + ".test"} {
		_, err := net.LookupHost(name)
		var d *net.DNSError
		fmt.Fprintf(out, "%q %t\n", name, errors.As(err, &d) && d.IsNotFound)
	}
}

// nameServer answers questions about a few names, and returns a resolver that asks it.
func nameServer() *net.Resolver {
	s := packetConn()
	go func() {
		b := make([]byte, 1000)
		for {
			n, from, err := s.ReadFrom(b)
			if err != nil {
				return
			}
			if answer := nameServerAnswer(b[:n]); answer != nil {
				must(s.WriteTo(answer, from))
			}
		}
	}()
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "udp", s.LocalAddr().String())
	}
	return &net.Resolver{PreferGo: true, Dial: dial}
}

func nameServerAnswer(question []byte) []byte {
	var labels []string
	i := 12
	for question[i] != 0 {
		labels = append(labels, string(question[i+1:i+1+int(question[i])]))
		i += 1 + int(question[i])
	}
	name := strings.ToLower(strings.Join(labels, "."))
	kind := binary.BigEndian.Uint16(question[i+1:])
	const a, aaaa, txt, mx = 1, 28, 16, 15
	answer := slices.Clone(question[:i+5])
	answer[2], answer[3] = 0x84, 0x80 // an answer from the authority, which also asks others
	clear(answer[6:12])
	var data []byte
	switch {
	case name == "silent.test":
		return nil
	case name == "broken.test":
		answer[3] |= 2
	case !strings.HasSuffix(name, "here.test"):
		answer[3] |= 3
	case kind == a:
		data = []byte{192, 0, 2, 7}
	case kind == aaaa:
		data = netip.MustParseAddr("2001:db8::7").AsSlice()
	case kind == txt:
		data = append([]byte{5}, "hello"...)
	case kind == mx:
		data = append([]byte{0, 10, 4}, "mail\xc0\x0c"...)
	}
	if data != nil {
		answer[7] = 1
		answer = append(answer, 0xc0, 12)
		answer = binary.BigEndian.AppendUint16(answer, kind)
		answer = append(answer, 0, 1, 0, 0, 0, 60)
		answer = binary.BigEndian.AppendUint16(answer, uint16(len(data)))
		answer = append(answer, data...)
	}
	return answer
}

func ownNameServer(out io.Writer) {
	r := nameServer()
	addresses, err := r.LookupHost(context.Background(), "here.test.")
	slices.Sort(addresses)
	report(out, fmt.Sprint(addresses), err)
	ips, err := r.LookupIP(context.Background(), "ip4", "here.test.")
	report(out, fmt.Sprint(ips), err)
	_, err = r.LookupHost(context.Background(), "gone.test.")
	var d *net.DNSError
	fmt.Fprintln(out, errors.As(err, &d), d.Name, d.IsNotFound, d.IsTimeout, d.Err)
}

func nameServerRecords(out io.Writer) {
	r := nameServer()
	texts, err := r.LookupTXT(context.Background(), "here.test.")
	report(out, fmt.Sprint(texts), err)
	mails, err := r.LookupMX(context.Background(), "here.test.")
	report(out, fmt.Sprint(mails[0].Host, mails[0].Pref), err)
	_, err = r.LookupNS(context.Background(), "gone.test.")
	fmt.Fprintln(out, err != nil)
}

func nameServerErrors(out io.Writer) {
	_, err := nameServer().LookupHost(context.Background(), "broken.test.")
	var d *net.DNSError
	fmt.Fprintln(out, errors.As(err, &d), d.Err, d.IsTemporary, d.IsNotFound)
	r := &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("no way to the name server")
	}}
	_, err = r.LookupHost(context.Background(), "here.test.")
	fmt.Fprintln(out, errors.As(err, &d), d.Err, d.IsTemporary, d.IsNotFound)
}

func nameServerSilent(out io.Writer) {
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	_, err := nameServer().LookupHost(ctx, "silent.test.")
	var d *net.DNSError
	fmt.Fprintln(out, errors.As(err, &d), d.IsTimeout, d.Name)
}

func loopbackInterface(out io.Writer) {
	lo, err := net.InterfaceByName("lo")
	report(out, fmt.Sprint(lo.Name, lo.Index, lo.MTU, lo.Flags), err)
	fmt.Fprintf(out, "%q\n", lo.HardwareAddr)
	addresses, err := lo.Addrs()
	report(out, fmt.Sprint(addresses[0], addresses[0].Network()), err)
	again, err := net.InterfaceByIndex(lo.Index)
	report(out, again.Name, err)
}

func interfaceErrors(out io.Writer) {
	_, err := net.InterfaceByName("nosuch0")
	report(out, "name", err)
	_, err = net.InterfaceByName("")
	report(out, "no name", err)
	_, err = net.InterfaceByIndex(9999)
	report(out, "index", err)
	_, err = net.InterfaceByIndex(0)
	report(out, "index 0", err)
}

func allInterfaces(out io.Writer) {
	interfaces, err := net.Interfaces()
	report(out, interfaces[0].Name, err)
	for _, i := range interfaces {
		found := must(net.InterfaceByIndex(i.Index))
		if found.Name != i.Name {
			fmt.Fprintln(out, "the index belongs to another", i, found)
		}
	}
	addresses, err := net.InterfaceAddrs()
	report(out, fmt.Sprint(addresses[0]), err)
}

// addressFromInterfaces finds the address under which others reach this machine, as clusters do.
func addressFromInterfaces(out io.Writer) {
	var found []netip.Addr
	for _, i := range must(net.Interfaces()) {
		if i.Flags&net.FlagUp == 0 || i.Flags&net.FlagLoopback != 0 {
			continue
		}
		for _, a := range must(i.Addrs()) {
			prefix := must(netip.ParsePrefix(a.String()))
			if prefix.Addr().Is4() {
				found = append(found, prefix.Addr())
			}
		}
	}
	fmt.Fprintln(out, "has one:", len(found) > 0)
	l, err := net.Listen("tcp", net.JoinHostPort(found[0].String(), "0"))
	report(out, "listen", err)
	c, err := net.Dial("tcp", l.Addr().String())
	report(out, "dial", err)
	fmt.Fprintln(out, c.LocalAddr().(*net.TCPAddr).IP.String() == found[0].String())
	check(errors.Join(c.Close(), l.Close()))
}

func ownHostName(out io.Writer) {
	name, err := os.Hostname()
	report(out, fmt.Sprint(name != "", strings.TrimSpace(name) == name), err)
	proc, err := os.ReadFile("/proc/sys/kernel/hostname")
	report(out, fmt.Sprint(strings.TrimSpace(string(proc)) == name), err)
}

func hostsFile(out io.Writer) {
	data, err := os.ReadFile("/etc/hosts")
	report(out, "hosts", err)
	var found bool
	for line := range strings.Lines(string(data)) {
		fields := strings.Fields(line)
		found = found || len(fields) > 1 && fields[0] == "127.0.0.1" && slices.Contains(fields,
			"localhost")
	}
	fmt.Fprintln(out, found)
	data, err = os.ReadFile("/etc/resolv.conf")
	report(out, fmt.Sprint(strings.Contains(string(data), "nameserver")), err)
}

func dialOwnName(out io.Writer) {
	l := must(net.Listen("tcp", ":0"))
	defer l.Close()
	address := net.JoinHostPort(must(os.Hostname()), fmt.Sprint(l.Addr().(*net.TCPAddr).Port))
	c, err := net.Dial("tcp", address)
	report(out, "dial", err)
	if err == nil {
		check(c.Close())
	}
}

// interfaceOfRoute asks which address packets to another machine would have, without sending any.
func interfaceOfRoute(out io.Writer) {
	c, err := net.Dial("udp", "127.0.0.1:9")
	report(out, "dial", err)
	defer c.Close()
	fmt.Fprintln(out, c.LocalAddr().(*net.UDPAddr).IP)
}
