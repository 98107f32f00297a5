//go:build linux

package system

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

var udp = []program{
	udpEcho, udpConnected, udpRefused, udpTooBig, udpTruncated, udpEmpty, udpAddressMistakes,
	udpDeadline, udpMessageFlags, udpWrongPeer, udpClosed, udpFamilies, udpAddrPort, udpPortInUse,
	udpOrder, udpReadNothing, udpWildcard, udpSamePortAsTCP, udpMulticast, udpFullBuffer,
	udpControlMessages, udpManyMessages,
}

func packetConn() *net.UDPConn {
	return must(net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
}

func udpEcho(out io.Writer) {
	s, err := net.ListenPacket("udp", "127.0.0.1:0")
	report(out, "listen", err)
	defer s.Close()
	go func() {
		b := make([]byte, 100)
		n, from := must2(s.ReadFrom(b))
		must(s.WriteTo(b[:n], from))
	}()
	c := packetConn()
	defer c.Close()
	n, err := c.WriteTo([]byte("hello"), s.LocalAddr())
	report(out, fmt.Sprint(n), err)
	b := make([]byte, 100)
	n, from, err := c.ReadFrom(b)
	report(out, string(b[:n]), err)
	fmt.Fprintln(out, from.String() == s.LocalAddr().String(), from.Network(), from,
		len(from.(*net.UDPAddr).IP))
}

func udpConnected(out io.Writer) {
	s := packetConn()
	defer s.Close()
	c, err := net.Dial("udp", s.LocalAddr().String())
	report(out, "dial", err)
	defer c.Close()
	must(c.Write([]byte("ping")))
	b := make([]byte, 100)
	n, from := must2(s.ReadFromUDP(b))
	fmt.Fprintln(out, string(b[:n]), from.String() == c.LocalAddr().String())
	must(s.WriteToUDP([]byte("pong"), from))
	n, err = c.Read(b)
	report(out, string(b[:n]), err)
	fmt.Fprintln(out, c.RemoteAddr().String() == s.LocalAddr().String(), s.RemoteAddr())
}

func udpRefused(out io.Writer) {
	s := packetConn()
	c := must(net.Dial("udp", s.LocalAddr().String()))
	defer c.Close()
	check(s.Close())
	n, err := c.Write([]byte("x"))
	report(out, fmt.Sprint("write ", n), err)
	settle()
	check(c.SetReadDeadline(time.Now().Add(20 * time.Millisecond)))
	_, err = c.Read(make([]byte, 1))
	report(out, "read", err)
	fmt.Fprintln(out, errors.Is(err, syscall.ECONNREFUSED))
	_, err = c.Read(make([]byte, 1))
	report(out, "read again", err)
	// A socket that isn't connected is not told.
	u := packetConn()
	defer u.Close()
	must(u.WriteTo([]byte("x"), s.LocalAddr()))
	check(u.SetReadDeadline(time.Now().Add(20 * time.Millisecond)))
	_, _, err = u.ReadFrom(make([]byte, 1))
	report(out, "not connected", err)
}

func udpTooBig(out io.Writer) {
	s, c := packetConn(), packetConn()
	defer s.Close()
	defer c.Close()
	for _, size := range []int{65507, 65508, 100_000} {
		n, err := c.WriteTo(make([]byte, size), s.LocalAddr())
		report(out, fmt.Sprint(size, n), err)
	}
	n, _, err := s.ReadFrom(make([]byte, 70_000))
	report(out, fmt.Sprint(n), err)
}

func udpTruncated(out io.Writer) {
	s, c := packetConn(), packetConn()
	defer s.Close()
	defer c.Close()
	must(c.WriteTo([]byte("0123456789"), s.LocalAddr()))
	must(c.WriteTo([]byte("next"), s.LocalAddr()))
	b := make([]byte, 4)
	for range 2 {
		n, _, err := s.ReadFrom(b)
		report(out, string(b[:n]), err)
	}
}

func udpEmpty(out io.Writer) {
	s, c := packetConn(), packetConn()
	defer s.Close()
	defer c.Close()
	n, err := c.WriteTo(nil, s.LocalAddr())
	report(out, fmt.Sprint("write ", n), err)
	n, from, err := s.ReadFrom(make([]byte, 10))
	report(out, fmt.Sprint("read ", n, from != nil), err)
	d := must(net.Dial("udp", s.LocalAddr().String()))
	defer d.Close()
	n, err = d.Write([]byte{})
	report(out, fmt.Sprint("write ", n), err)
	check(s.SetReadDeadline(time.Now().Add(time.Minute)))
	n, err = s.Read(make([]byte, 10))
	report(out, fmt.Sprint("read ", n), err)
}

func udpAddressMistakes(out io.Writer) {
	s := packetConn()
	defer s.Close()
	_, err := s.Write([]byte("x"))
	report(out, "write without an address", err)
	c := must(net.Dial("udp", s.LocalAddr().String())).(*net.UDPConn)
	defer c.Close()
	_, err = c.WriteTo([]byte("x"), s.LocalAddr())
	report(out, "write to, connected", err)
	fmt.Fprintln(out, errors.Is(err, net.ErrWriteToConnected))
	_, err = s.WriteTo([]byte("x"), &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 5})
	report(out, "another kind of address", err)
	_, err = s.WriteToUDP([]byte("x"), nil)
	report(out, "nobody", err)
	_, err = s.WriteTo([]byte("x"), &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	report(out, "port 0", err)
	_, err = s.WriteTo([]byte("x"), &net.UDPAddr{IP: net.IPv6loopback, Port: 5})
	report(out, "another family", err)
	_, err = net.ListenPacket("tcp", "127.0.0.1:0")
	report(out, "listen for tcp", err)
	_, err = net.ListenPacket("udp", "203.0.113.5:0")
	report(out, "listen at an address of others", err)
}

func udpDeadline(out io.Writer) {
	s := packetConn()
	defer s.Close()
	check(s.SetReadDeadline(time.Now().Add(20 * time.Millisecond)))
	_, _, err := s.ReadFrom(make([]byte, 1))
	report(out, "read", err)
	check(s.SetDeadline(time.Unix(1, 0)))
	_, err = s.WriteTo([]byte("x"), s.LocalAddr())
	report(out, "write", err)
	check(s.SetDeadline(time.Time{}))
	must(s.WriteTo([]byte("to myself"), s.LocalAddr()))
	b := make([]byte, 20)
	n, _, err := s.ReadFrom(b)
	report(out, string(b[:n]), err)
}

func udpMessageFlags(out io.Writer) {
	s, c := packetConn(), packetConn()
	defer s.Close()
	defer c.Close()
	to := s.LocalAddr().(*net.UDPAddr)
	n, control, err := c.WriteMsgUDP([]byte("0123456789"), nil, to)
	report(out, fmt.Sprint(n, control), err)
	b := make([]byte, 4)
	n, control, flags, from, err := s.ReadMsgUDP(b, make([]byte, 100))
	report(out, fmt.Sprint(string(b[:n]), control, flags&unix.MSG_TRUNC != 0), err)
	fmt.Fprintln(out, from.String() == c.LocalAddr().String())
}

func udpWrongPeer(out io.Writer) {
	s, stranger := packetConn(), packetConn()
	defer s.Close()
	defer stranger.Close()
	c := must(net.Dial("udp", s.LocalAddr().String()))
	defer c.Close()
	must(stranger.WriteTo([]byte("from a stranger"), c.LocalAddr()))
	must(s.WriteTo([]byte("from the peer"), c.LocalAddr()))
	b := make([]byte, 20)
	n, err := c.Read(b)
	report(out, string(b[:n]), err)
	check(c.SetReadDeadline(time.Now().Add(20 * time.Millisecond)))
	_, err = c.Read(b)
	report(out, "nothing else", err)
}

func udpClosed(out io.Writer) {
	s := packetConn()
	read := make(chan error)
	go func() {
		_, _, err := s.ReadFrom(make([]byte, 1))
		read <- err
	}()
	settle()
	report(out, "close", s.Close())
	report(out, "read", <-read)
	_, err := s.WriteTo([]byte("x"), s.LocalAddr())
	report(out, "write", err)
	_, _, err = s.ReadFromUDPAddrPort(make([]byte, 1))
	report(out, "read", err)
	report(out, "close", s.Close())
}

func udpFamilies(out io.Writer) {
	s, err := net.ListenPacket("udp6", "[::1]:0")
	report(out, "listen", err)
	defer s.Close()
	c := must(net.Dial("udp", s.LocalAddr().String()))
	defer c.Close()
	must(c.Write([]byte("six")))
	b := make([]byte, 10)
	n, from, err := s.ReadFrom(b)
	report(out, fmt.Sprint(string(b[:n]), from), err)
	_, err = net.Dial("udp4", s.LocalAddr().String())
	report(out, "udp4", err)
}

func udpAddrPort(out io.Writer) {
	s, c := packetConn(), packetConn()
	defer s.Close()
	defer c.Close()
	to := s.LocalAddr().(*net.UDPAddr).AddrPort()
	n, err := c.WriteToUDPAddrPort([]byte("abc"), to)
	report(out, fmt.Sprint(n, to.Addr()), err)
	n, from, err := s.ReadFromUDPAddrPort(make([]byte, 10))
	report(out, fmt.Sprint(n, from.Addr(), from.Addr().Is4(), from.Port() != 0), err)
	_, err = c.WriteToUDPAddrPort([]byte("abc"), netip.AddrPort{})
	report(out, "nowhere", err)
}

func udpPortInUse(out io.Writer) {
	s := packetConn()
	_, err := net.ListenPacket("udp", s.LocalAddr().String())
	report(out, "listen", err)
	check(s.Close())
	s2, err := net.ListenPacket("udp", s.LocalAddr().String())
	report(out, "listen", err)
	check(s2.Close())
}

func udpOrder(out io.Writer) {
	s, c := packetConn(), packetConn()
	defer s.Close()
	defer c.Close()
	for i := range 50 {
		must(c.WriteTo([]byte{byte(i)}, s.LocalAddr()))
	}
	b := make([]byte, 2)
	for range 50 {
		n, _ := must2(s.ReadFrom(b))
		fmt.Fprint(out, b[:n])
	}
	fmt.Fprintln(out)
}

func udpReadNothing(out io.Writer) {
	s := packetConn()
	defer s.Close()
	c := must(net.Dial("udp", s.LocalAddr().String()))
	defer c.Close()
	must(s.WriteTo([]byte("x"), c.LocalAddr()))
	n, err := c.Read(nil)
	report(out, fmt.Sprint("a connected one: ", n), err)
	n, err = c.Read(make([]byte, 5))
	report(out, fmt.Sprint("what was there: ", n), err)
}

func udpWildcard(out io.Writer) {
	s := must(net.ListenPacket("udp", ":0"))
	defer s.Close()
	fmt.Fprintln(out, s.LocalAddr())
	port := s.LocalAddr().(*net.UDPAddr).Port
	b := make([]byte, 10)
	// The answer to 127.0.0.3 comes from 127.0.0.1, which a connected socket does not listen to.
	for _, host := range []string{"127.0.0.1", "::1", "127.0.0.3"} {
		patience := time.Minute
		if host == "127.0.0.3" {
			patience = 50 * time.Millisecond
		}
		c := must(net.Dial("udp", net.JoinHostPort(host, fmt.Sprint(port))))
		must(c.Write([]byte(host)))
		n, from := must2(s.ReadFrom(b))
		must(s.WriteTo([]byte("answer"), from))
		fmt.Fprintln(out, string(b[:n]), from)
		check(c.SetReadDeadline(time.Now().Add(patience)))
		n, err := c.Read(b)
		report(out, string(b[:n]), err)
		check(c.Close())
	}
}

// udpSamePortAsTCP binds one port twice, as memberlist and DNS servers do.
func udpSamePortAsTCP(out io.Writer) {
	l := must(net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	defer l.Close()
	port := l.Addr().(*net.TCPAddr).Port
	s, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
	report(out, "listen", err)
	fmt.Fprintln(out, s.LocalAddr().(*net.UDPAddr).Port == port)
	report(out, "buffer", s.SetReadBuffer(64<<10))
	check(s.Close())
}

func udpMulticast(out io.Writer) {
	lo := must(net.InterfaceByName("lo"))
	group := &net.UDPAddr{IP: net.IPv4(224, 0, 0, 251)}
	s, err := net.ListenMulticastUDP("udp4", lo, group)
	report(out, "listen", err)
	fmt.Fprintln(out, s.LocalAddr())
	check(s.Close())
	_, err = net.ListenMulticastUDP("udp4", lo, &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	report(out, "no group", err)
}

func udpFullBuffer(out io.Writer) {
	s, c := packetConn(), packetConn()
	defer s.Close()
	defer c.Close()
	check(s.SetReadBuffer(8 << 10))
	for range 500 {
		must(c.WriteTo(make([]byte, 1000), s.LocalAddr()))
	}
	settle()
	check(s.SetReadDeadline(time.Now().Add(50 * time.Millisecond)))
	var got int
	for {
		if _, _, err := s.ReadFrom(make([]byte, 1000)); err != nil {
			report(out, "end", err)
			break
		}
		got++
	}
	fmt.Fprintln(out, "some are lost:", got > 0 && got < 100)
}

// udpControlMessages asks for the address that a packet was sent to, as QUIC and DNS servers do.
func udpControlMessages(out io.Writer) {
	s := must(net.ListenUDP("udp4", nil))
	defer s.Close()
	check(must(s.SyscallConn()).Control(func(fd uintptr) {
		report(out, "ask", unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_PKTINFO, 1))
	}))
	c := packetConn()
	defer c.Close()
	to := &net.UDPAddr{IP: net.IPv4(127, 0, 0, 8), Port: s.LocalAddr().(*net.UDPAddr).Port}
	must(c.WriteTo([]byte("x"), to))
	control := make([]byte, 100)
	_, n, _, _, err := s.ReadMsgUDP(make([]byte, 10), control)
	report(out, "read", err)
	messages, err := unix.ParseSocketControlMessage(control[:n])
	report(out, fmt.Sprint(len(messages)), err)
	for _, m := range messages {
		fmt.Fprintln(out, m.Header.Level, m.Header.Type, m.Data[len(m.Data)-4:])
	}
}

// messageOfMany is struct mmsghdr of sys/socket.h.
type messageOfMany struct {
	unix.Msghdr
	n uint32
}

func udpManyMessages(out io.Writer) {
	a := must(net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	b := must(net.DialUDP("udp4", nil, a.LocalAddr().(*net.UDPAddr)))
	mk := func(k, size int) ([]messageOfMany, [][]byte) {
		ms := make([]messageOfMany, k)
		var bufs [][]byte
		for i := range ms {
			buf := bytes.Repeat([]byte{byte('a' + i)}, size+i)
			bufs = append(bufs, buf)
			ms[i].Iov = &unix.Iovec{Base: &buf[0]}
			ms[i].Iov.SetLen(len(buf))
			ms[i].SetIovlen(1)
		}
		return ms, bufs
	}
	ms, _ := mk(3, 2)
	r := must(b.SyscallConn())
	r.Write(func(fd uintptr) bool {
		n, _, e := unix.Syscall6(unix.SYS_SENDMMSG, fd, uintptr(unsafe.Pointer(&ms[0])), 3, 0, 0, 0)
		fmt.Fprintln(out, n, e, ms[0].n, ms[1].n, ms[2].n)
		return true
	})
	time.Sleep(20 * time.Millisecond)
	ms, bufs := mk(5, 10)
	r = must(a.SyscallConn())
	for range 2 {
		r.Read(func(fd uintptr) bool {
			n, _, e := unix.Syscall6(unix.SYS_RECVMMSG, fd, uintptr(unsafe.Pointer(&ms[0])), 5, 0, 0, 0)
			fmt.Fprintln(out, int(n), e)
			return true
		})
		for i := range ms {
			fmt.Fprintf(out, "%d %q\n", ms[i].n, bufs[i][:ms[i].n])
		}
	}
}
