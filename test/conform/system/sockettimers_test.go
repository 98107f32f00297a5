//go:build linux

package system

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// These tests run only on nodes: on a real kernel they would take minutes, or need a network
// that fails. The times are virtual, and follow from tcp(7).

// A twoNodes is a client with a listener of its peer, which reads nothing unless the test does.
type twoNodes struct {
	*sim.World
	server   *sim.Node
	listener net.Listener
}

func onTwoNodes(t *testing.T, link simnet.Link, client func(w twoNodes)) {
	sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
		check(w.Net().SetLinks(link))
		server := w.Node("server", func(ctx context.Context, _ *sim.Node) error { <-ctx.Done(); return nil })
		time.Sleep(time.Second)
		l, done := must(server.Net().Listen("tcp", ":80")), make(chan struct{})
		w.Node("client", func(context.Context, *sim.Node) error {
			defer close(done)
			client(twoNodes{w, server, l})
			return nil
		})
		<-done
	})
}

// withTCP returns a dialer without keep-alive that sets options of TCP: a name, a value, and so on.
func withTCP(options ...int) *net.Dialer {
	return &net.Dialer{KeepAlive: -1, Control: func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) {
			for o := options; len(o) > 0; o = o[2:] {
				check(unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, o[0], o[1]))
			}
		})
	}}
}

func probing(d *net.Dialer, idle, interval time.Duration, count int) *net.Dialer {
	d.KeepAliveConfig = net.KeepAliveConfig{Enable: true, Idle: idle, Interval: interval, Count: count}
	return d
}

func (w twoNodes) dial(d *net.Dialer) *net.TCPConn {
	return must(d.Dial("tcp4", "server:80")).(*net.TCPConn)
}

func (w twoNodes) cut() (end func()) { return must(w.Net().Partition([]string{"server"})) }

// want checks how a call ends, and when.
func (w twoNodes) want(result error, after time.Duration, call func() error) {
	began := time.Now()
	if err := call(); !errors.Is(err, result) || time.Since(began) != after {
		w.Errorf("%v after %v; want %v after %v", err, time.Since(began), result, after)
	}
}

func reading(c net.Conn) func() error {
	return func() error { _, err := c.Read(make([]byte, 1)); return err }
}

func flooding(c net.Conn) func() error {
	return func() error { _, err := c.Write(make([]byte, 1<<20)); return err }
}

func TestSilentPeer(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		dialer *net.Dialer
		sends  string
		result error
		after  time.Duration
	}{
		"keep-alive":      {probing(withTCP(), 5*s, 2*s, 3), "", syscall.ETIMEDOUT, 11 * s},
		"no keep-alive":   {withTCP(), "", os.ErrDeadlineExceeded, 10 * time.Hour},
		"user time-out":   {withTCP(unix.TCP_USER_TIMEOUT, 7000), "x", syscall.ETIMEDOUT, 7 * s},
		"long time-out":   {withTCP(unix.TCP_USER_TIMEOUT, 3_600_000), "x", syscall.ETIMEDOUT, time.Hour},
		"nothing to send": {withTCP(unix.TCP_USER_TIMEOUT, 7000), "", os.ErrDeadlineExceeded, 10 * time.Hour},
		"both":            {probing(withTCP(unix.TCP_USER_TIMEOUT, 8000), 5*s, 2*s, 100), "", syscall.ETIMEDOUT, 9 * s},
	} {
		t.Run(name, func(t *testing.T) {
			onTwoNodes(t, simnet.Link{}, func(w twoNodes) {
				conn := w.dial(c.dialer)
				w.cut()
				must(conn.Write([]byte(c.sends)))
				check(conn.SetDeadline(time.Now().Add(10 * time.Hour)))
				w.want(c.result, c.after, reading(conn))
			})
		})
	}
}

func TestLimitsOfADial(t *testing.T) {
	onTwoNodes(t, simnet.Link{}, func(w twoNodes) {
		w.cut()
		for after, d := range map[time.Duration]*net.Dialer{
			7 * time.Second:         withTCP(unix.TCP_SYNCNT, 2),
			4500 * time.Millisecond: withTCP(unix.TCP_USER_TIMEOUT, 4500),
		} {
			w.want(syscall.ETIMEDOUT, after, func() error { _, err := d.Dial("tcp4", "server:80"); return err })
		}
	})
}

func TestAcceptedSocketInheritsKeepAlive(t *testing.T) {
	onTwoNodes(t, simnet.Link{}, func(w twoNodes) {
		config := net.ListenConfig{KeepAlive: -1, Control: withTCP(unix.TCP_KEEPIDLE, 3, unix.TCP_KEEPINTVL, 1).Control}
		l := must(config.Listen(context.Background(), "tcp4", ":81")).(*net.TCPListener)
		control(l, func(fd int) { check(unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_KEEPALIVE, 1)) })
		must(w.server.Net().Dial("tcp4", "client:81"))
		c := must(l.Accept())
		w.cut()
		w.want(syscall.ETIMEDOUT, 12*time.Second, reading(c))
	})
}

func TestClosedWindow(t *testing.T) {
	for name, c := range map[string]struct {
		dialer      *net.Dialer
		after30m    func(w twoNodes, peer net.Conn)
		result      error
		least, most time.Duration
	}{
		"the news of room is lost": {withTCP(), func(w twoNodes, peer net.Conn) {
			time.AfterFunc(time.Second, w.cut())
			io.Copy(io.Discard, peer)
		}, nil, 30 * time.Minute, 33 * time.Minute},
		"the peer restarts": {withTCP(), func(w twoNodes, _ net.Conn) {
			w.server.Crash()
			w.server.Restart()
		}, syscall.ECONNRESET, 30 * time.Minute, 32 * time.Minute},
		"the peer is gone": {withTCP(), func(w twoNodes, _ net.Conn) { w.cut() },
			syscall.ETIMEDOUT, time.Hour, 62 * time.Minute},
		"user time-out": {withTCP(unix.TCP_USER_TIMEOUT, 20_000), func(twoNodes, net.Conn) {},
			syscall.ETIMEDOUT, 20 * time.Second, 21 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			onTwoNodes(t, simnet.Link{}, func(w twoNodes) {
				conn, began := w.dial(c.dialer), time.Now()
				peer := must(w.listener.Accept())
				time.AfterFunc(30*time.Minute, func() { c.after30m(w, peer) })
				err := flooding(conn)()
				if took := time.Since(began); !errors.Is(err, c.result) || took < c.least || took > c.most {
					w.Errorf("%v after %v; want %v after %v to %v", err, took, c.result, c.least, c.most)
				}
			})
		})
	}
}

func TestSmallSegmentsWait(t *testing.T) {
	const way = 5 * time.Millisecond
	option := func(name, value int) func(fd int) {
		return func(fd int) { check(unix.SetsockoptInt(fd, unix.IPPROTO_TCP, name, value)) }
	}
	nothing := func(int) {}
	for name, c := range map[string]struct {
		before, after func(fd int)
		flags         int
		arrives       time.Duration
	}{
		"as package net has it": {nothing, nothing, 0, way},
		"Nagle":                 {option(unix.TCP_NODELAY, 0), nothing, 0, 3*way + 40*time.Millisecond},
		"cork":                  {option(unix.TCP_CORK, 1), nothing, 0, way + 200*time.Millisecond},
		"cork pulled":           {option(unix.TCP_CORK, 1), option(unix.TCP_CORK, 0), 0, way},
		"MSG_MORE":              {nothing, nothing, unix.MSG_MORE, way + 200*time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			onTwoNodes(t, simnet.Link{Latency: simnet.Constant(way)}, func(w twoNodes) {
				conn := w.dial(withTCP())
				peer := must(w.listener.Accept())
				control(conn, func(fd int) {
					c.before(fd)
					check(unix.Send(fd, []byte("head"), c.flags))
					check(unix.Send(fd, []byte("body"), c.flags))
					c.after(fd)
				})
				w.want(nil, c.arrives, func() error { _, err := io.ReadFull(peer, make([]byte, 8)); return err })
			})
		})
	}
}

func TestCloseLingers(t *testing.T) {
	onTwoNodes(t, simnet.Link{Latency: simnet.Constant(5 * time.Millisecond)}, func(w twoNodes) {
		heard, unheard := w.dial(withTCP()), w.dial(withTCP())
		check(errors.Join(heard.SetLinger(4), unheard.SetLinger(4)))
		w.want(nil, 10*time.Millisecond, heard.Close)
		w.cut()
		w.want(nil, 4*time.Second, unheard.Close)
	})
}

func TestTimeWaitKeepsAPort(t *testing.T) {
	onTwoNodes(t, simnet.Link{}, func(w twoNodes) {
		c := w.dial(&net.Dialer{LocalAddr: &net.TCPAddr{Port: 700}})
		check(c.Close())
		check(must(w.listener.Accept()).Close())
		bind := func() error { return unix.Bind(tcpByHand(), &unix.SockaddrInet4{Port: 700}) }
		time.Sleep(59 * time.Second)
		w.want(syscall.EADDRINUSE, 0, bind)
		time.Sleep(time.Second)
		w.want(nil, 0, bind)
	})
}

func TestOptionsOfDatagrams(t *testing.T) {
	onTwoNodes(t, simnet.Link{}, func(w twoNodes) {
		c := must(net.Dial("udp4", "server:9")).(*net.UDPConn)
		control(c, func(fd int) {
			check(unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_MTU_DISCOVER, unix.IP_PMTUDISC_DO))
			check(unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_BROADCAST, 0))
			w.want(syscall.EMSGSIZE, 0, func() error { return unix.Send(fd, make([]byte, 1473), 0) })
			w.want(syscall.EACCES, 0, func() error {
				return unix.Sendto(fd, nil, 0, &unix.SockaddrInet4{Addr: [4]byte{10, 255, 255, 255}, Port: 9})
			})
		})
		group := &net.UDPAddr{IP: net.IPv4(224, 0, 0, 9), Port: 9}
		member := must(net.ListenMulticastUDP("udp4", nil, group)) // it turns IP_MULTICAST_LOOP off
		must(member.WriteTo([]byte("own"), group))
		check(member.SetDeadline(time.Now().Add(time.Second)))
		w.want(os.ErrDeadlineExceeded, time.Second, reading(member))
		must(must(net.ListenPacket("udp4", ":0")).WriteTo([]byte("other"), group))
		check(member.SetDeadline(time.Now().Add(time.Second)))
		w.want(nil, 0, reading(member))
	})
}

// refusedSocketCalls asks for what a node does not simulate.
func refusedSocketCalls(out io.Writer) {
	c, s := connect()
	defer s.Close()
	control(c, func(fd int) {
		_, errIoctl := unix.IoctlGetInt(fd, unix.SIOCGPGRP)
		_, errFamily := unix.Socket(unix.AF_TIPC, unix.SOCK_STREAM, 0)
		_, errNetlink := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW, unix.NETLINK_SOCK_DIAG)
		for _, err := range []error{
			unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVLOWAT, 10),
			unix.SetsockoptString(fd, unix.SOL_SOCKET, unix.SO_BINDTODEVICE, "lo"),
			unix.SetsockoptString(fd, unix.IPPROTO_TCP, unix.TCP_CONGESTION, "bbr"),
			unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_SAVE_SYN, 1),
			unix.Send(fd, []byte("x"), unix.MSG_OOB),
			unix.Pipe2(make([]int, 2), unix.O_DIRECT),
			errIoctl, errFamily, errNetlink,
		} {
			if err == nil {
				fmt.Fprintln(out, "accepted")
			}
		}
	})
}

func TestSocketCallsAreRefusedByName(t *testing.T) {
	got := watchedOnNode(t, refusedSocketCalls)[0]
	if strings.Contains(got, "accepted") {
		t.Errorf("a call has succeeded:\n%s", got)
	}
	wantAll(t, got, []string{
		"SO_RCVLOWAT", "SO_BINDTODEVICE", "TCP_CONGESTION", "socket option 27 of level 6", "MSG_OOB", "O_DIRECT",
		"ioctl 0x8904", "address family 30", "netlink socket of protocol 4",
	})
}
