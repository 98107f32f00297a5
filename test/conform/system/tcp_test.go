//go:build linux

package system

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

var tcp = []program{
	tcpEcho, tcpAddresses, tcpRefused, tcpPortInUse, tcpClosedConn, tcpClosedListener, tcpReset,
	tcpUnreadData, tcpPeerGone, tcpHalfClose, tcpBigTransfer, tcpBackpressure, tcpFamilies,
	tcpWildcard, tcpAcceptDeadline, tcpLocalAddress, tcpHandle, tcpBuffers, tcpManyClients,
	tcpReadNothing, tcpListenErrors, tcpDialErrors, tcpBacklog, tcpPortAgain, tcpLines,
	tcpCloseWhileReading, tcpWriteAfterCloseWrite, tcpAcceptAfterClientLeft, tcpShutListener,
	tcpPortOfConn, tcpSmallBacklog,
}

// settle gives packets on the loopback interface the time to arrive.
func settle() { time.Sleep(50 * time.Millisecond) }

// connect returns both ends of a new TCP connection.
func connect() (client, server *net.TCPConn) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	client = must(net.Dial("tcp", l.Addr().String())).(*net.TCPConn)
	return client, must(l.Accept()).(*net.TCPConn)
}

func tcpEcho(out io.Writer) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	report(out, "listen", err)
	go func() {
		c := must(l.Accept())
		defer c.Close()
		must(io.Copy(c, c))
	}()
	c, err := net.Dial("tcp", l.Addr().String())
	report(out, "dial", err)
	must(c.Write([]byte("hello")))
	b := make([]byte, 10)
	n, err := c.Read(b)
	report(out, string(b[:n]), err)
	report(out, "close", c.Close())
	report(out, "close", l.Close())
}

func tcpAddresses(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	fmt.Fprintln(out, c.LocalAddr().String() == s.RemoteAddr().String())
	fmt.Fprintln(out, s.LocalAddr().String() == c.RemoteAddr().String())
	a := c.RemoteAddr().(*net.TCPAddr)
	fmt.Fprintln(out, a.Network(), a.IP, a.Zone == "", len(a.IP), a.AddrPort().Addr().Is4())
	fmt.Fprintln(out, c.LocalAddr(), c.RemoteAddr())
}

// closedPort returns an address that refuses connections.
func closedPort() string {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	return l.Addr().String()
}

func tcpRefused(out io.Writer) {
	address := closedPort()
	_, err := net.Dial("tcp", address)
	report(out, "dial", err)
	var op *net.OpError
	fmt.Fprintln(out, errors.Is(err, syscall.ECONNREFUSED), errors.As(err, &op))
	fmt.Fprintln(out, op.Op, op.Net, op.Source, op.Addr.String() == address, op.Timeout(),
		op.Temporary())
	_, err = net.DialTimeout("tcp4", address, time.Minute)
	report(out, "dial with a time-out", err)
	_, err = net.Dial("tcp4", "localhost:1") // /etc/hosts decides whether it has an IPv6 address
	report(out, "by name", err)
}

func tcpPortInUse(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	_, err := net.Listen("tcp", l.Addr().String())
	report(out, "listen", err)
	fmt.Fprintln(out, errors.Is(err, syscall.EADDRINUSE))
	_, port, _ := net.SplitHostPort(l.Addr().String())
	_, err = net.Listen("tcp4", ":"+port)
	report(out, "on all addresses", err)
	other, err := net.Listen("tcp", "127.0.0.2:"+port)
	report(out, "on another address", err)
	check(other.Close())
	check(l.Close())
	l, err = net.Listen("tcp", l.Addr().String())
	report(out, "after it was closed", err)
	check(l.Close())
}

func tcpClosedConn(out io.Writer) {
	c, s := connect()
	defer s.Close()
	report(out, "close", c.Close())
	report(out, "close", c.Close())
	_, err := c.Read(make([]byte, 1))
	report(out, "read", err)
	_, err = c.Write([]byte("x"))
	report(out, "write", err)
	fmt.Fprintln(out, errors.Is(err, net.ErrClosed))
	report(out, "deadline", c.SetDeadline(time.Now()))
	report(out, "close write", c.CloseWrite())
	report(out, "no delay", c.SetNoDelay(true))
	report(out, "keep alive", c.SetKeepAlive(true))
	report(out, "linger", c.SetLinger(0))
	_, err = c.File()
	report(out, "file", err)
	_, err = c.ReadFrom(bytes.NewReader([]byte("x")))
	report(out, "read from", err)
	fmt.Fprintln(out, c.LocalAddr() != nil, c.RemoteAddr() != nil)
}

func tcpClosedListener(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener)
	accepted := make(chan error)
	go func() {
		_, err := l.Accept()
		accepted <- err
	}()
	settle()
	report(out, "close", l.Close())
	report(out, "accept", <-accepted)
	_, err := l.Accept()
	report(out, "accept", err)
	report(out, "close", l.Close())
	report(out, "deadline", l.SetDeadline(time.Now()))
	_, err = l.File()
	report(out, "file", err)
}

func tcpReset(out io.Writer) {
	c, s := connect()
	defer s.Close()
	report(out, "linger", c.SetLinger(0))
	report(out, "close", c.Close())
	settle()
	_, err := s.Read(make([]byte, 1))
	report(out, "read", err)
	_, err = s.Read(make([]byte, 1))
	report(out, "read again", err)
	_, err = s.Write([]byte("x"))
	report(out, "write", err)
	fmt.Fprintln(out, errors.Is(err, syscall.EPIPE))
}

// tcpUnreadData closes a connection that still has something to read, which resets it.
func tcpUnreadData(out io.Writer) {
	c, s := connect()
	defer s.Close()
	must(s.Write([]byte("never read")))
	settle()
	check(c.Close())
	settle()
	_, err := s.Read(make([]byte, 1))
	report(out, "read", err)
}

func tcpPeerGone(out io.Writer) {
	c, s := connect()
	defer c.Close()
	check(s.Close())
	settle()
	n, err := c.Write([]byte("one"))
	report(out, fmt.Sprint("write ", n), err)
	settle()
	n, err = c.Write([]byte("two"))
	report(out, fmt.Sprint("write ", n), err)
	_, err = c.Read(make([]byte, 1))
	report(out, "read", err)
}

func tcpHalfClose(out io.Writer) {
	c, s := connect()
	go func() {
		data := must(io.ReadAll(s))
		must(fmt.Fprintf(s, "%d bytes", len(data)))
		check(s.Close())
	}()
	must(c.Write(make([]byte, 100_000)))
	report(out, "close write", c.CloseWrite())
	answer, err := io.ReadAll(c)
	report(out, string(answer), err)
	report(out, "close read", c.CloseRead())
	report(out, "close", c.Close())
}

func tcpWriteAfterCloseWrite(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	check(c.CloseWrite())
	_, err := c.Write([]byte("x"))
	report(out, "write", err)
	report(out, "again", c.CloseWrite())
	n, err := s.Read(make([]byte, 1))
	report(out, fmt.Sprint(n), err)
	must(s.Write([]byte("y")))
	b := make([]byte, 1)
	must(c.Read(b))
	fmt.Fprintf(out, "%s\n", b)
	check(c.CloseRead())
	n, err = c.Read(b)
	report(out, fmt.Sprint(n), err)
}

func tcpBigTransfer(out io.Writer) {
	c, s := connect()
	sent := bytes.Repeat([]byte("0123456789abcdef"), 1<<18)
	written := make(chan error)
	go func() {
		n, err := c.Write(sent)
		written <- errors.Join(err, c.Close())
		fmt.Fprint(io.Discard, n)
	}()
	got, err := io.ReadAll(s)
	report(out, fmt.Sprint(len(got), bytes.Equal(got, sent)), err)
	report(out, "written", <-written)
	check(s.Close())
}

func tcpBackpressure(out io.Writer) {
	c, s := connect()
	defer s.Close()
	check(c.SetWriteDeadline(time.Now().Add(200 * time.Millisecond)))
	n, err := c.Write(make([]byte, 64<<20))
	report(out, fmt.Sprint("some, not all: ", n > 0 && n < 64<<20), err)
	check(c.Close())
	m, err := io.Copy(io.Discard, s)
	report(out, fmt.Sprint("all that was written: ", m == int64(n)), err)
}

func tcpFamilies(out io.Writer) {
	l, err := net.Listen("tcp6", "[::1]:0")
	report(out, "listen", err)
	defer l.Close()
	c, err := net.Dial("tcp", l.Addr().String())
	report(out, "dial", err)
	fmt.Fprintln(out, c.RemoteAddr())
	check(c.Close())
	_, err = net.Dial("tcp4", l.Addr().String())
	report(out, "tcp4", err)
	_, err = net.Dial("tcp6", "127.0.0.1:80")
	report(out, "tcp6", err)
	_, err = net.Listen("tcp4", "[::1]:0")
	report(out, "listen", err)
}

func tcpWildcard(out io.Writer) {
	l := must(net.Listen("tcp", ":0"))
	defer l.Close()
	fmt.Fprintln(out, l.Addr(), l.Addr().Network())
	port := l.Addr().(*net.TCPAddr).Port
	for _, host := range []string{"127.0.0.1", "::1", "127.0.0.9", "", "localhost", "0.0.0.0", "::"} {
		network := "tcp"
		if host == "localhost" {
			network = "tcp4" // /etc/hosts decides whether it has an IPv6 address
		}
		c, err := net.Dial(network, net.JoinHostPort(host, fmt.Sprint(port)))
		report(out, host, err)
		s := must(l.Accept())
		fmt.Fprintln(out, c.RemoteAddr(), s.LocalAddr(), len(s.RemoteAddr().(*net.TCPAddr).IP))
		check(errors.Join(c.Close(), s.Close()))
	}
	l4 := must(net.Listen("tcp4", ":0"))
	fmt.Fprintln(out, l4.Addr())
	check(l4.Close())
}

func tcpAcceptDeadline(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener)
	defer l.Close()
	check(l.SetDeadline(time.Now().Add(20 * time.Millisecond)))
	_, err := l.Accept()
	report(out, "accept", err)
	check(l.SetDeadline(time.Time{}))
	c := must(net.Dial("tcp", l.Addr().String()))
	defer c.Close()
	s, err := l.AcceptTCP()
	report(out, "accept", err)
	check(s.Close())
}

func tcpLocalAddress(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 7)}}
	c, err := d.Dial("tcp", l.Addr().String())
	report(out, "dial", err)
	defer c.Close()
	s := must(l.Accept())
	defer s.Close()
	fmt.Fprintln(out, s.RemoteAddr().(*net.TCPAddr).IP)
	d.LocalAddr = c.LocalAddr()
	_, err = d.Dial("tcp", l.Addr().String())
	report(out, "from the same port", err)
	d.LocalAddr = &net.TCPAddr{IP: net.IPv4(203, 0, 113, 5)}
	_, err = d.Dial("tcp", l.Addr().String())
	report(out, "from an address of others", err)
	d.LocalAddr = &net.UDPAddr{}
	_, err = d.Dial("tcp", l.Addr().String())
	report(out, "from another kind", err)
}

func tcpHandle(out io.Writer) {
	c, s := connect()
	f, err := c.File()
	report(out, "file", err)
	check(c.Close())
	must(f.WriteString("by the copy"))
	b := make([]byte, 20)
	n := must(s.Read(b))
	fmt.Fprintf(out, "%s\n", b[:n])
	again, err := net.FileConn(f)
	report(out, fmt.Sprintf("%T", again), err)
	fmt.Fprintln(out, again.RemoteAddr().String() == s.LocalAddr().String())
	check(f.Close())
	check(again.Close())
	_, err = s.Read(b)
	report(out, "all closed", err)
	check(s.Close())
	regular := must(os.Create("f"))
	defer regular.Close()
	_, err = net.FileConn(regular)
	report(out, "no socket", err)
}

func tcpBuffers(out io.Writer) {
	c, s := connect()
	defer s.Close()
	var buffers net.Buffers
	for i := range 2000 {
		buffers = append(buffers, fmt.Appendf(nil, "%d,", i))
	}
	n, err := buffers.WriteTo(c)
	report(out, fmt.Sprint(n, len(buffers)), err)
	check(c.Close())
	data := must(io.ReadAll(s))
	fmt.Fprintf(out, "%d %s %s\n", len(data), data[:8], data[len(data)-10:])
}

func tcpManyClients(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				io.Copy(c, c)
			}()
		}
	}()
	var wg sync.WaitGroup
	answers := make([]string, 50)
	for i := range answers {
		wg.Go(func() {
			c := must(net.Dial("tcp", l.Addr().String()))
			defer c.Close()
			must(fmt.Fprintln(c, "client", i))
			answers[i] = must(bufio.NewReader(c).ReadString('\n'))
		})
	}
	wg.Wait()
	fmt.Fprintln(out, answers)
}

func tcpReadNothing(out io.Writer) {
	c, s := connect()
	defer c.Close()
	n, err := c.Read(nil)
	report(out, fmt.Sprint("read ", n), err)
	n, err = c.Write(nil)
	report(out, fmt.Sprint("write ", n), err)
	check(s.Close())
	settle()
	n, err = c.Read(nil)
	report(out, fmt.Sprint("read ", n), err)
	n, err = c.Read(make([]byte, 1))
	report(out, fmt.Sprint("read ", n), err)
}

func tcpListenErrors(out io.Writer) {
	for _, address := range []string{"", "127.0.0.1", "127.0.0.1:99999", "127.0.0.1:-1",
		"203.0.113.5:0",
		"127.0.0.1:nosuchport", "[::1", ":0:0"} {
		l, err := net.Listen("tcp", address)
		report(out, address, err)
		if err == nil {
			check(l.Close())
		}
	}
	_, err := net.Listen("tcp5", "127.0.0.1:0")
	report(out, "tcp5", err)
	_, err = net.Listen("udp", "127.0.0.1:0")
	report(out, "udp", err)
}

func tcpDialErrors(out io.Writer) {
	for _, address := range []string{"", "127.0.0.1", "127.0.0.1:99999", "127.0.0.1:nosuchport",
		"[::1", "a:b:c"} {
		_, err := net.Dial("tcp", address)
		report(out, address, err)
	}
	_, err := net.Dial("tcp7", "127.0.0.1:80")
	report(out, "tcp7", err)
	_, err = net.DialTimeout("tcp", "127.0.0.1:80", -1)
	report(out, "no time", err)
	_, err = net.DialTCP("udp", nil, &net.TCPAddr{})
	report(out, "dial of tcp", err)
	_, err = net.DialTCP("tcp", nil, nil)
	report(out, "nowhere", err)
}

func tcpBacklog(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	var clients []net.Conn
	for i := range 20 {
		c := must(net.Dial("tcp", l.Addr().String()))
		must(c.Write([]byte{byte(i)}))
		clients = append(clients, c)
	}
	var sum int
	b := make([]byte, 1)
	for i := range clients {
		s := must(l.Accept())
		must(s.Read(b))
		fmt.Fprint(out, s.RemoteAddr().String() == clients[i].LocalAddr().String(), " ")
		sum += int(b[0])
		check(s.Close())
	}
	fmt.Fprintln(out, sum)
}

func tcpPortAgain(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	c := must(net.Dial("tcp", l.Addr().String()))
	s := must(l.Accept())
	check(errors.Join(s.Close(), l.Close()))
	_, err := c.Read(make([]byte, 1))
	report(out, "read", err)
	// The server starts again at its port while an old connection is about to end.
	l, err = net.Listen("tcp", l.Addr().String())
	report(out, "listen", err)
	check(errors.Join(c.Close(), l.Close()))
}

func tcpLines(out io.Writer) {
	c, s := connect()
	defer s.Close()
	go func() {
		w := bufio.NewWriter(c)
		for i := range 5000 {
			fmt.Fprintf(w, "line %d\r\n", i)
		}
		check(errors.Join(w.Flush(), c.Close()))
	}()
	r := bufio.NewReader(s)
	var lines int
	for {
		line, err := r.ReadString('\n')
		if err != nil {
			report(out, fmt.Sprintf("%d %q", lines, line), err)
			return
		}
		lines++
	}
}

func tcpCloseWhileReading(out io.Writer) {
	c, s := connect()
	defer s.Close()
	read := make(chan error)
	go func() {
		_, err := c.Read(make([]byte, 1))
		read <- err
	}()
	settle()
	report(out, "close", c.Close())
	report(out, "read", <-read)
	_, err := s.Read(make([]byte, 1))
	report(out, "the other end", err)
}

func tcpAcceptAfterClientLeft(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	c := must(net.Dial("tcp", l.Addr().String()))
	must(c.Write([]byte("I was here")))
	check(c.Close())
	settle()
	s, err := l.Accept()
	report(out, "accept", err)
	data, err := io.ReadAll(s)
	report(out, string(data), err)
	check(s.Close())
}

func tcpShutListener(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener)
	shut := make(chan error, 1)
	go func() {
		settle()
		must(l.SyscallConn()).Control(func(fd uintptr) { shut <- unix.Shutdown(int(fd), unix.SHUT_RDWR) })
	}()
	_, err := l.Accept()
	report(out, "shutdown", <-shut)
	fmt.Fprintln(out, errors.Is(err, syscall.EINVAL), errors.Is(err, net.ErrClosed))
	_, err = net.Dial("tcp", l.Addr().String())
	fmt.Fprintln(out, errors.Is(err, syscall.ECONNREFUSED))
}

func tcpPortOfConn(out io.Writer) {
	l := must(net.Listen("tcp4", "127.0.0.1:0"))
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 24567}}
	c, err := d.Dial("tcp4", l.Addr().String())
	fmt.Fprintln(out, err)
	_, err = d.Dial("tcp4", l.Addr().String())
	fmt.Fprintln(out, errors.Is(err, syscall.EADDRNOTAVAIL), errors.Is(err, syscall.EADDRINUSE))
	_, err = net.Listen("tcp4", "127.0.0.1:24567")
	fmt.Fprintln(out, errors.Is(err, syscall.EADDRINUSE))
	c.Close()
	time.Sleep(20 * time.Millisecond)
	_, err = d.Dial("tcp4", l.Addr().String())
	fmt.Fprintln(out, errors.Is(err, syscall.EADDRNOTAVAIL), errors.Is(err, syscall.EADDRINUSE), err == nil)
}

func tcpSmallBacklog(out io.Writer) {
	fd := must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0))
	check(unix.Bind(fd, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	check(unix.Listen(fd, 1))
	sa := must(unix.Getsockname(fd)).(*unix.SockaddrInet4)
	a := fmt.Sprintf("127.0.0.1:%d", sa.Port)
	// The first two fit into the queue, however late the goroutine is.
	for i, limit := range []time.Duration{time.Minute, time.Minute, 50 * time.Millisecond, 50 * time.Millisecond} {
		_, err := net.DialTimeout("tcp", a, limit)
		fmt.Fprintln(out, i, err == nil)
	}
}
