//go:build linux

package system

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

var options = []program{
	optionsOfTCP, noDelay, keepAlive, keepAliveConfig, bufferSizes, reuseAddress, reusePort,
	socketKinds, pendingError, infoOfTCP, userTimeout, onlyIPv6, lingerOption, optionErrors,
	checkIdleConn, peekAtData, rawReadAndWrite, rawClosed, controlOrder, socketsByHand,
	datagramsByHand, bytesWaiting, namesOfSockets, ttl, messagesByHand, quickAck, callsInWrongOrder,
	waitingTimes, urgentData,
}

// control calls f with the descriptor of a connection or listener.
func control(c syscall.Conn, f func(fd int)) {
	check(must(c.SyscallConn()).Control(func(fd uintptr) { f(int(fd)) }))
}

func optionsOfTCP(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	for _, conn := range []*net.TCPConn{c, s} {
		control(conn, func(fd int) {
			for _, o := range []struct {
				name         string
				level, value int
			}{
				{"no delay", unix.IPPROTO_TCP, unix.TCP_NODELAY},
				{"keep alive", unix.SOL_SOCKET, unix.SO_KEEPALIVE},
				{"idle", unix.IPPROTO_TCP, unix.TCP_KEEPIDLE},
				{"interval", unix.IPPROTO_TCP, unix.TCP_KEEPINTVL},
				{"count", unix.IPPROTO_TCP, unix.TCP_KEEPCNT},
				{"broadcast", unix.SOL_SOCKET, unix.SO_BROADCAST},
				{"reuse", unix.SOL_SOCKET, unix.SO_REUSEADDR},
				{"cork", unix.IPPROTO_TCP, unix.TCP_CORK},
			} {
				v, err := unix.GetsockoptInt(fd, o.level, o.value)
				report(out, fmt.Sprint(o.name, " ", v), err)
			}
		})
	}
}

func noDelay(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	for _, on := range []bool{false, true} {
		report(out, "set", c.SetNoDelay(on))
		control(c, func(fd int) {
			fmt.Fprintln(out, must(unix.GetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY)))
		})
	}
}

func keepAlive(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	c := must((&net.Dialer{KeepAlive: -1}).Dial("tcp", l.Addr().String())).(*net.TCPConn)
	defer c.Close()
	show := func() {
		control(c, func(fd int) {
			on := must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_KEEPALIVE))
			interval := must(unix.GetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_KEEPINTVL))
			fmt.Fprintln(out, on, interval)
		})
	}
	show()
	report(out, "on", c.SetKeepAlive(true))
	report(out, "period", c.SetKeepAlivePeriod(90*time.Second))
	show()
}

func keepAliveConfig(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	report(out, "set", c.SetKeepAliveConfig(net.KeepAliveConfig{
		Enable: true, Idle: 10 * time.Second, Interval: 1500 * time.Millisecond, Count: 4}))
	control(c, func(fd int) {
		for _, o := range []int{unix.TCP_KEEPIDLE, unix.TCP_KEEPINTVL, unix.TCP_KEEPCNT} {
			fmt.Fprintln(out, must(unix.GetsockoptInt(fd, unix.IPPROTO_TCP, o)))
		}
	})
}

func bufferSizes(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	report(out, "read buffer", c.SetReadBuffer(20_000))
	report(out, "write buffer", c.SetWriteBuffer(30_000))
	control(c, func(fd int) {
		// Linux doubles the numbers.
		fmt.Fprintln(out, must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF)),
			must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_SNDBUF)))
	})
	report(out, "tiny", c.SetReadBuffer(1))
	must(s.Write(make([]byte, 1000)))
	n, err := io.ReadFull(c, make([]byte, 1000))
	report(out, fmt.Sprint(n), err)
}

func reuseAddress(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener)
	defer l.Close()
	control(l, func(fd int) {
		fmt.Fprintln(out, must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEADDR)),
			must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ACCEPTCONN)),
			must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEPORT)))
	})
}

func reusePort(out io.Writer) {
	config := net.ListenConfig{Control: func(network, address string, c syscall.RawConn) error {
		fmt.Fprintln(out, network, address)
		var err error
		return errors.Join(c.Control(func(fd uintptr) {
			err = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_REUSEPORT, 1)
		}), err)
	}}
	a, err := config.Listen(context.Background(), "tcp", "127.0.0.1:0")
	report(out, "first", err)
	defer a.Close()
	b, err := config.Listen(context.Background(), "tcp", a.Addr().String())
	report(out, "second", err)
	_, err = net.Listen("tcp", a.Addr().String())
	report(out, "without the option", err)
	check(a.Close())
	c, err := net.Dial("tcp", b.Addr().String())
	report(out, "the second serves", err)
	check(errors.Join(c.Close(), b.Close()))
}

func socketKinds(out io.Writer) {
	kinds := func(name string, c syscall.Conn) {
		control(c, func(fd int) {
			fmt.Fprintln(out, name, must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TYPE)),
				must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_DOMAIN)))
		})
	}
	u := packetConn()
	defer u.Close()
	kinds("udp", u)
	l := must(net.Listen("tcp", ":0")).(*net.TCPListener)
	defer l.Close()
	kinds("tcp", l)
	s := must(net.Listen("unix", "s")).(*net.UnixListener)
	defer s.Close()
	kinds("unix", s)
}

func pendingError(out io.Writer) {
	c, s := connect()
	defer s.Close()
	check(c.SetLinger(0))
	check(c.Close())
	settle()
	control(s, func(fd int) {
		for range 2 {
			v := must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ERROR))
			fmt.Fprintln(out, unix.ErrnoName(unix.Errno(v)))
		}
	})
	n, err := s.Read(make([]byte, 1))
	report(out, fmt.Sprint(n), err)
}

func infoOfTCP(out io.Writer) {
	c, s := connect()
	defer c.Close()
	state := func() {
		control(c, func(fd int) {
			info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
			report(out, "info", err)
			fmt.Fprintln(out, info.State, info.Retransmits, info.Snd_mss > 0)
		})
	}
	state()
	check(s.Close())
	settle()
	state()
}

// userTimeout sets what gRPC sets.
func userTimeout(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	control(c, func(fd int) {
		fmt.Fprintln(out, must(unix.GetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT)))
		report(out, "set", unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, 20_000))
		fmt.Fprintln(out, must(unix.GetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT)))
	})
}

func onlyIPv6(out io.Writer) {
	for _, network := range []string{"tcp", "tcp6"} {
		l := must(net.Listen(network, "[::]:0")).(*net.TCPListener)
		control(l, func(fd int) {
			fmt.Fprintln(out, network, must(unix.GetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_V6ONLY)))
		})
		c, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", l.Addr().(*net.TCPAddr).Port))
		report(out, "dial", err)
		if err == nil {
			check(c.Close())
		}
		check(l.Close())
	}
}

func lingerOption(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	for _, seconds := range []int{5, 0, -1} {
		report(out, fmt.Sprint(seconds), c.SetLinger(seconds))
		control(c, func(fd int) {
			l, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_LINGER)
			report(out, fmt.Sprint("on: ", l), err)
		})
	}
}

func optionErrors(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	control(c, func(fd int) {
		_, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, 9999)
		report(out, "unknown", err)
		report(out, "unknown", unix.SetsockoptInt(fd, unix.IPPROTO_TCP, 9999, 1))
		report(out, "read only", unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TYPE, 1))
	})
	_, err := unix.GetsockoptInt(-1, unix.SOL_SOCKET, unix.SO_TYPE)
	report(out, "closed", err)
	r, w := must2(syscallPipe())
	_, err = unix.GetsockoptInt(r, unix.SOL_SOCKET, unix.SO_TYPE)
	report(out, "no socket", err)
	check(errors.Join(unix.Close(r), unix.Close(w)))
}

func syscallPipe() (r, w int, err error) {
	var p [2]int
	err = unix.Pipe2(p[:], unix.O_CLOEXEC)
	return p[0], p[1], err
}

// checkIdleConn looks whether a pooled connection still lives, as drivers of Redis and MySQL do.
func checkIdleConn(out io.Writer) {
	c, s := connect()
	defer c.Close()
	alive := func() error {
		var err error
		readErr := must(c.SyscallConn()).Read(func(fd uintptr) bool {
			var n int
			n, err = syscall.Read(int(fd), make([]byte, 1))
			switch {
			case n == 0 && err == nil:
				err = io.EOF
			case n > 0:
				err = errors.New("unexpected read from socket")
			case err == syscall.EAGAIN || err == syscall.EWOULDBLOCK:
				err = nil
			}
			return true
		})
		return errors.Join(readErr, err)
	}
	report(out, "idle", alive())
	must(s.Write([]byte("x")))
	settle()
	report(out, "data", alive())
	report(out, "idle", alive())
	check(s.Close())
	settle()
	report(out, "closed", alive())
}

func peekAtData(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	must(s.Write([]byte("GET /")))
	b := make([]byte, 3)
	check(must(c.SyscallConn()).Read(func(fd uintptr) bool {
		n, _, err := unix.Recvfrom(int(fd), b, unix.MSG_PEEK)
		if err == unix.EAGAIN {
			return false
		}
		report(out, string(b[:n]), err)
		return true
	}))
	all := make([]byte, 5)
	must(io.ReadFull(c, all))
	fmt.Fprintf(out, "%s\n", all)
}

func rawReadAndWrite(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	raw := must(c.SyscallConn())
	report(out, "write", raw.Write(func(fd uintptr) bool {
		must(unix.Write(int(fd), []byte("raw")))
		return true
	}))
	b := make([]byte, 3)
	must(io.ReadFull(s, b))
	fmt.Fprintf(out, "%s\n", b)
	check(c.SetReadDeadline(time.Now().Add(20 * time.Millisecond)))
	report(out, "read", raw.Read(func(uintptr) bool { return false }))
}

func rawClosed(out io.Writer) {
	c, s := connect()
	defer s.Close()
	raw := must(c.SyscallConn())
	check(c.Close())
	never := func(uintptr) { fmt.Fprintln(out, "called") }
	report(out, "control", raw.Control(never))
	report(out, "read", raw.Read(func(uintptr) bool { never(0); return true }))
	_, err := c.SyscallConn()
	report(out, "conn", err)
}

func controlOrder(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	d := net.Dialer{Control: func(network, address string, c syscall.RawConn) error {
		fmt.Fprintln(out, network, address == l.Addr().String())
		return c.Control(func(fd uintptr) {
			peer, err := unix.Getpeername(int(fd))
			report(out, fmt.Sprint(peer), err)
		})
	}}
	c := must(d.Dial("tcp", l.Addr().String()))
	check(c.Close())
	d.Control = func(string, string, syscall.RawConn) error { return errors.New("not allowed") }
	_, err := d.Dial("tcp", l.Addr().String())
	report(out, "refused by the program", err)
}

func socketsByHand(out io.Writer) {
	l, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	report(out, "socket", err)
	report(out, "bind", unix.Bind(l, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	report(out, "listen", unix.Listen(l, 5))
	where := must(unix.Getsockname(l)).(*unix.SockaddrInet4)
	c := must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0))
	report(out, "connect", unix.Connect(c, where))
	report(out, "connect again", unix.Connect(c, where))
	s, from, err := unix.Accept(l)
	report(out, fmt.Sprint(from.(*unix.SockaddrInet4).Addr), err)
	must(unix.Write(c, []byte("by hand")))
	b := make([]byte, 20)
	n, err := unix.Read(s, b)
	report(out, string(b[:n]), err)
	report(out, "shutdown", unix.Shutdown(c, unix.SHUT_RDWR))
	n, err = unix.Read(s, b)
	report(out, fmt.Sprint(n), err)
	check(errors.Join(unix.Close(c), unix.Close(s), unix.Close(l)))
	_, err = unix.Socket(unix.AF_INET, 77, 0)
	report(out, "unknown type", err)
}

func datagramsByHand(out io.Writer) {
	a := must(unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK, 0))
	b := must(unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0))
	check(unix.Bind(a, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	_, _, err := unix.Recvfrom(a, make([]byte, 1), 0)
	report(out, "nothing", err)
	report(out, "send", unix.Sendto(b, []byte("hello"), 0, must(unix.Getsockname(a))))
	settle()
	buffer := make([]byte, 3)
	n, from, err := unix.Recvfrom(a, buffer, unix.MSG_TRUNC)
	report(out, fmt.Sprint(n, from.(*unix.SockaddrInet4).Addr), err)
	report(out, "listen", unix.Listen(a, 1))
	_, _, err = unix.Accept(a)
	report(out, "accept", err)
	check(errors.Join(unix.Close(a), unix.Close(b)))
}

func bytesWaiting(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	must(s.Write(bytes.Repeat([]byte("x"), 321)))
	settle()
	control(c, func(fd int) {
		n, err := unix.IoctlGetInt(fd, unix.TIOCINQ)
		report(out, fmt.Sprint(n), err)
	})
}

func namesOfSockets(out io.Writer) {
	fd := must(unix.Socket(unix.AF_INET6, unix.SOCK_STREAM, 0))
	name, err := unix.Getsockname(fd)
	report(out, fmt.Sprintf("%+v", name.(*unix.SockaddrInet6).Addr[:2]), err)
	_, err = unix.Getpeername(fd)
	report(out, "peer", err)
	check(unix.Close(fd))
	_, err = unix.Getsockname(fd)
	report(out, "closed", err)
}

func ttl(out io.Writer) {
	s := packetConn()
	defer s.Close()
	control(s, func(fd int) {
		fmt.Fprintln(out, must(unix.GetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_TTL)))
		report(out, "set", unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_TTL, 7))
		fmt.Fprintln(out, must(unix.GetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_TTL)))
		report(out, "too much", unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_TTL, 300))
		report(out, "service", unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_TOS, 0x10))
	})
}

func messagesByHand(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	control(c, func(fd int) {
		n, err := unix.SendmsgBuffers(fd, [][]byte{[]byte("a"), []byte("bc")}, nil, nil,
			unix.MSG_NOSIGNAL)
		report(out, fmt.Sprint(n), err)
	})
	b := make([]byte, 3)
	must(io.ReadFull(s, b))
	fmt.Fprintf(out, "%s\n", b)
	control(s, func(fd int) {
		_, _, _, _, err := unix.Recvmsg(fd, b, nil, unix.MSG_DONTWAIT)
		report(out, "receive", err)
	})
}

func quickAck(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	control(c, func(fd int) {
		report(out, "quick", unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_QUICKACK, 1))
		report(out, "cork", unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_CORK, 1))
		report(out, "uncork", unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_CORK, 0))
		report(out, "unsent", unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, 1<<14))
	})
}

func callsInWrongOrder(out io.Writer) {
	l := must(net.Listen("tcp4", "127.0.0.1:0"))
	port := l.Addr().(*net.TCPAddr).Port
	fd := must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0))
	_, err := unix.Read(fd, make([]byte, 1))
	report(out, "read unconnected", err)
	_, err = unix.Write(fd, make([]byte, 1))
	report(out, "write unconnected", err)
	_, err = unix.Getpeername(fd)
	report(out, "peer unconnected", err)
	report(out, "shutdown unconnected", unix.Shutdown(fd, unix.SHUT_WR))
	report(out, "listen unbound", unix.Listen(fd, 1))
	report(out, "connect listening", unix.Connect(fd, &unix.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}))
	fd = must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0))
	report(out, "connect", unix.Connect(fd, &unix.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}))
	report(out, "connect again", unix.Connect(fd, &unix.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}))
	report(out, "bind connected", unix.Bind(fd, &unix.SockaddrInet4{Port: 0, Addr: [4]byte{127, 0, 0, 1}}))
	report(out, "listen connected", unix.Listen(fd, 1))
	_, _, err = unix.Accept(fd)
	report(out, "accept", err)
	_, err = unix.Socket(unix.AF_INET, 77, 0)
	report(out, "type", err)
	_, err = unix.Socket(unix.AF_INET, unix.SOCK_STREAM, unix.IPPROTO_UDP)
	report(out, "proto", err)
	_, err = unix.Socket(200, unix.SOCK_STREAM, 0)
	report(out, "family", err)
	fd = must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0))
	report(out, "connect v6", unix.Connect(fd, &unix.SockaddrInet6{Port: port}))
	report(out, "bind foreign", unix.Bind(fd, &unix.SockaddrInet4{Port: 0, Addr: [4]byte{8, 8, 8, 8}}))
	report(out, "bind", unix.Bind(fd, &unix.SockaddrInet4{Port: 0, Addr: [4]byte{127, 0, 0, 1}}))
	report(out, "bind twice", unix.Bind(fd, &unix.SockaddrInet4{Port: 0, Addr: [4]byte{127, 0, 0, 1}}))
	u := must(unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0))
	_, err = unix.Write(u, []byte("x"))
	report(out, "udp write unconnected", err)
	report(out, "udp listen", unix.Listen(u, 1))
	report(out, "udp connect", unix.Connect(u, &unix.SockaddrInet4{Port: 9, Addr: [4]byte{127, 0, 0, 1}}))
	report(out, "udp connect again", unix.Connect(u, &unix.SockaddrInet4{Port: 10, Addr: [4]byte{127, 0, 0, 1}}))
	report(out, "udp shutdown", unix.Shutdown(u, unix.SHUT_RD))
	n, err := unix.Read(u, make([]byte, 1))
	report(out, fmt.Sprint("udp read ", n), err)
}

// waitingTimes sets how long calls on blocking sockets may take.
func waitingTimes(out io.Writer) {
	limit := func(fd, option int) {
		report(out, "limit", unix.SetsockoptTimeval(fd, unix.SOL_SOCKET, option, &unix.Timeval{Usec: 20000}))
	}
	pair := must(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0))
	limit(pair[0], unix.SO_RCVTIMEO)
	_, err := unix.Read(pair[0], make([]byte, 1))
	report(out, "read", err)
	must(unix.Write(pair[1], []byte("x")))
	n, err := unix.Read(pair[0], make([]byte, 1))
	report(out, fmt.Sprint("read ", n), err)
	limit(pair[0], unix.SO_SNDTIMEO)
	for err = nil; err == nil; {
		_, err = unix.Write(pair[0], make([]byte, 4096))
	}
	report(out, "write", err)
	l := must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0))
	check(unix.Listen(l, 1))
	limit(l, unix.SO_RCVTIMEO)
	_, _, err = unix.Accept(l)
	report(out, "accept", err)
	u := must(unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0))
	check(unix.Bind(u, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	limit(u, unix.SO_RCVTIMEO)
	_, _, err = unix.Recvfrom(u, make([]byte, 1), 0)
	report(out, "datagram", err)
}

func urgentData(out io.Writer) {
	c, s := connect()
	r := must(s.SyscallConn())
	r.Control(func(fd uintptr) {
		_, _, err := unix.Recvfrom(int(fd), make([]byte, 1), unix.MSG_OOB|unix.MSG_DONTWAIT)
		report(out, "oob", err)
	})
	c.Close()
}
