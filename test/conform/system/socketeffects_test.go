//go:build linux

package system

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// socketEffects are about what generated sequences leave out: calls that block, the order of events,
// and ports that Linux shares by a hash.
var socketEffects = []program{
	epollGoesRound, epollWakesAllWaiters, epollBeforeConnect, epollInEpoll, epollEdgeOfWriting, epollBadArguments,
	blockingWriteWritesAll, receiveWaitsForAll, smallWritesToPipeStayWhole, droppedConnectionSignals,
	dialFromListeningPort, connectedSocketOnSharedPort, sendersAreSpread, acceptWaitsForData,
	connectWaitsForUnixBacklog, unclaimedDescriptorsClose, replyFromChosenAddress, timerCountsPeriods,
}

func streamPair() [2]int { return must(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0)) }

func addToEpoll(epoll, fd int, events uint32, id int) error {
	return unix.EpollCtl(epoll, unix.EPOLL_CTL_ADD, fd, &unix.EpollEvent{Events: events, Fd: int32(id)})
}

// readyIn returns the ids and events that one epoll_wait reports.
func readyIn(epoll, most, ms int) (all []string) {
	events := make([]unix.EpollEvent, most)
	n, err := unix.EpollWait(epoll, events, ms)
	for err == unix.EINTR {
		n, err = unix.EpollWait(epoll, events, ms)
	}
	for _, e := range events[:must(n, err)] {
		all = append(all, fmt.Sprintf("%d:%#x", e.Fd, e.Events))
	}
	return all
}

const patience = 20_000 // milliseconds, for what is sure to come

func epollGoesRound(out io.Writer) {
	epoll := must(unix.EpollCreate1(0))
	var pairs [5][2]int
	for i := range pairs {
		pairs[i] = streamPair()
		check(addToEpoll(epoll, pairs[i][0], unix.EPOLLIN, i))
	}
	for _, i := range []int{3, 0, 4, 1, 2} {
		must(unix.Write(pairs[i][1], []byte("x")))
	}
	for range 6 {
		fmt.Fprintln(out, readyIn(epoll, 2, 0))
	}
}

func epollWakesAllWaiters(out io.Writer) {
	epoll, stop := must(unix.EpollCreate1(0)), must(unix.Eventfd(0, 0))
	check(addToEpoll(epoll, stop, unix.EPOLLIN, 1))
	results := make(chan []string)
	for range 4 {
		go func() { results <- readyIn(epoll, 1, patience) }()
	}
	settle()
	must(unix.Write(stop, []byte{1, 7: 0}))
	fmt.Fprintln(out, <-results, <-results, <-results, <-results)
}

// listenByHand has a socket listen on a port that the system picks, and returns the address.
func listenByHand(fd int) unix.Sockaddr {
	check(unix.Bind(fd, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	check(unix.Listen(fd, 4))
	return must(unix.Getsockname(fd))
}

func tcpByHand() int { return must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0)) }

func epollBeforeConnect(out io.Writer) {
	epoll, l, c := must(unix.EpollCreate1(0)), tcpByHand(), tcpByHand()
	check(addToEpoll(epoll, l, unix.EPOLLIN|unix.EPOLLET, 1))
	check(addToEpoll(epoll, c, unix.EPOLLIN|unix.EPOLLET, 2))
	fmt.Fprintln(out, readyIn(epoll, 4, 0))
	check(unix.Connect(c, listenByHand(l)))
	fmt.Fprintln(out, readyIn(epoll, 4, patience))
	s, _ := must2(unix.Accept(l))
	must(unix.Write(s, []byte("two parts")))
	fmt.Fprintln(out, readyIn(epoll, 4, patience))
	must(unix.Read(c, make([]byte, 3)))
	fmt.Fprintln(out, "after a short read", readyIn(epoll, 4, 0))
}

func epollInEpoll(out io.Writer) {
	outer, inner, pair := must(unix.EpollCreate1(0)), must(unix.EpollCreate1(0)), streamPair()
	report(out, "inner", addToEpoll(outer, inner, unix.EPOLLIN, 1))
	report(out, "circle", addToEpoll(inner, outer, unix.EPOLLIN, 2))
	check(addToEpoll(inner, pair[0], unix.EPOLLIN, 3))
	fmt.Fprintln(out, readyIn(outer, 4, 0))
	time.AfterFunc(time.Millisecond, func() { unix.Write(pair[1], []byte("x")) })
	fmt.Fprintln(out, readyIn(outer, 4, patience), readyIn(inner, 4, 0))
	must(unix.Read(pair[0], make([]byte, 1)))
	fmt.Fprintln(out, readyIn(outer, 4, 0))
}

func epollEdgeOfWriting(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	epoll := must(unix.EpollCreate1(0))
	control(c, func(fd int) {
		check(addToEpoll(epoll, fd, unix.EPOLLOUT|unix.EPOLLET, 1))
		fmt.Fprintln(out, readyIn(epoll, 1, 0))
		must(unix.Write(fd, []byte("x")))
		must(s.Write([]byte("y")))
		settle()
		fmt.Fprintln(out, "with room all the time", readyIn(epoll, 1, 0))
		for err := error(nil); err == nil; {
			_, err = unix.Write(fd, make([]byte, 1<<16))
		}
		go io.Copy(io.Discard, s)
		fmt.Fprintln(out, "with new room", readyIn(epoll, 1, patience))
	})
}

func epollBadArguments(out io.Writer) {
	_, err := unix.EpollCreate1(1)
	report(out, "flags", err)
	epoll, pair := must(unix.EpollCreate1(0)), streamPair()
	report(out, "exclusive once", addToEpoll(epoll, pair[0], unix.EPOLLEXCLUSIVE|unix.EPOLLONESHOT, 1))
	report(out, "exclusive", addToEpoll(epoll, pair[0], unix.EPOLLEXCLUSIVE|unix.EPOLLIN, 1))
	report(out, "change", unix.EpollCtl(epoll, unix.EPOLL_CTL_MOD, pair[0], &unix.EpollEvent{}))
	report(out, "operation", unix.EpollCtl(epoll, 9, pair[0], &unix.EpollEvent{}))
	report(out, "shutdown", unix.Shutdown(pair[0], 7))
	_, _, err = unix.Accept4(pair[0], 1)
	report(out, "accept4", err)
}

func blockingWriteWritesAll(out io.Writer) {
	r, w := must2(syscallPipe())
	for _, ends := range [][2]int{{r, w}, streamPair()} {
		got := make(chan int64)
		go func() { got <- must(io.Copy(io.Discard, os.NewFile(uintptr(ends[0]), ""))) }()
		n, err := unix.Write(ends[1], make([]byte, 1<<20))
		check(unix.Close(ends[1]))
		report(out, fmt.Sprint(n, <-got), err)
	}
}

func receiveWaitsForAll(out io.Writer) {
	pair := streamPair()
	go func() {
		for _, part := range []string{"one ", "two ", "three"} {
			must(unix.Write(pair[1], []byte(part)))
			time.Sleep(time.Millisecond)
		}
		unix.Close(pair[1])
	}()
	for range 3 {
		b := make([]byte, 10)
		n, _, err := unix.Recvfrom(pair[0], b, unix.MSG_WAITALL)
		report(out, string(b[:n]), err)
	}
}

func smallWritesToPipeStayWhole(out io.Writer) {
	_, w := must2(syscallPipe())
	check(unix.SetNonblock(w, true))
	sizes := make(map[int]bool)
	for n, err := unix.Write(w, make([]byte, 3000)); err == nil; n, err = unix.Write(w, make([]byte, 3000)) {
		sizes[n] = true
	}
	fmt.Fprintln(out, sizes)
}

// droppedConnectionSignals shows that SIGPIPE goes to the program that writes, and ends nobody.
func droppedConnectionSignals(out io.Writer) {
	c, s := connect()
	check(s.SetLinger(0))
	check(s.Close())
	c.Read(make([]byte, 1))
	_, err := c.Write([]byte("x"))
	report(out, "without Notify", err)
	settle()
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGPIPE)
	control(c, func(fd int) { report(out, "MSG_NOSIGNAL", unix.Send(fd, []byte("x"), unix.MSG_NOSIGNAL)) })
	settle()
	fmt.Fprintln(out, len(signals))
	r, w := must2(os.Pipe())
	check(r.Close())
	file := must(c.File())
	for _, write := range []func([]byte) (int, error){
		c.Write, w.Write, file.Write,
		func(b []byte) (int, error) {
			_, err := (&net.Buffers{b, b}).WriteTo(c)
			return 0, err
		},
	} {
		_, err := write([]byte("x"))
		select {
		case sig := <-signals:
			fmt.Fprintln(out, sig, err != nil)
		case <-time.After(patience * time.Millisecond):
			fmt.Fprintln(out, "no signal")
		}
	}
}

func sharePort(_, _ string, c syscall.RawConn) (err error) {
	check(c.Control(func(fd uintptr) { err = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_REUSEPORT, 1) }))
	return err
}

var sharing = net.ListenConfig{Control: sharePort}

func dialFromListeningPort(out io.Writer) {
	own := must(sharing.Listen(context.Background(), "tcp4", "127.0.0.1:0"))
	other := must(net.Listen("tcp4", "127.0.0.1:0"))
	d := net.Dialer{Control: sharePort, LocalAddr: own.Addr()}
	c := must(d.Dial("tcp4", other.Addr().String()))
	defer c.Close()
	s := must(other.Accept())
	defer s.Close()
	fmt.Fprintln(out, s.RemoteAddr().String() == own.Addr().String())
	_, err := d.Dial("tcp4", other.Addr().String())
	report(out, "the same pair of addresses", err)
	_, err = net.Dial("tcp4", own.Addr().String())
	report(out, "it still listens", err)
	check(own.Close())
}

func connectedSocketOnSharedPort(out io.Writer) {
	general := must(sharing.ListenPacket(context.Background(), "udp4", "127.0.0.1:0"))
	known, stranger := packetConn(), packetConn()
	d := net.Dialer{Control: sharePort, LocalAddr: general.LocalAddr()}
	special := must(d.Dial("udp4", known.LocalAddr().String()))
	must(known.WriteTo([]byte("known"), general.LocalAddr()))
	must(stranger.WriteTo([]byte("stranger"), general.LocalAddr()))
	for _, c := range []net.Conn{special, general.(net.Conn)} {
		b := make([]byte, 10)
		check(c.SetDeadline(time.Now().Add(patience * time.Millisecond)))
		n, err := c.Read(b)
		report(out, string(b[:n]), err)
	}
}

func sendersAreSpread(out io.Writer) {
	const senders = 60
	first := must(sharing.ListenPacket(context.Background(), "udp4", "127.0.0.1:0"))
	second := must(sharing.ListenPacket(context.Background(), "udp4", first.LocalAddr().String()))
	var (
		arrived sync.WaitGroup
		mu      sync.Mutex
		workers = make(map[int]bool)
		pairs   = make(map[string]bool) // of a sender and a worker
	)
	arrived.Add(2 * senders)
	for i, c := range []net.PacketConn{first, second} {
		go func() {
			for _, from, err := c.ReadFrom(make([]byte, 1)); err == nil; _, from, err = c.ReadFrom(make([]byte, 1)) {
				mu.Lock()
				workers[i], pairs[fmt.Sprint(from, " ", i)] = true, true
				mu.Unlock()
				arrived.Done()
			}
		}()
	}
	for range senders {
		c := packetConn()
		defer c.Close()
		must(c.WriteTo([]byte("x"), first.LocalAddr()))
		must(c.WriteTo([]byte("x"), first.LocalAddr()))
	}
	arrived.Wait()
	fmt.Fprintln(out, len(workers), "workers,", len(pairs), "pairs")
}

func acceptWaitsForData(out io.Writer) {
	epoll, l, c := must(unix.EpollCreate1(0)), tcpByHand(), tcpByHand()
	check(unix.SetsockoptInt(l, unix.IPPROTO_TCP, unix.TCP_DEFER_ACCEPT, 20))
	fmt.Fprintln(out, must(unix.GetsockoptInt(l, unix.IPPROTO_TCP, unix.TCP_DEFER_ACCEPT)))
	check(unix.Connect(c, listenByHand(l)))
	check(addToEpoll(epoll, l, unix.EPOLLIN, 1))
	settle()
	fmt.Fprintln(out, readyIn(epoll, 1, 0))
	must(unix.Write(c, []byte("x")))
	fmt.Fprintln(out, readyIn(epoll, 1, patience))
}

func connectWaitsForUnixBacklog(out io.Writer) {
	socket := func(flags int) int { return must(unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|flags, 0)) }
	l, at := socket(0), &unix.SockaddrUnix{Name: "s"}
	check(unix.Bind(l, at))
	check(unix.Listen(l, 0))
	check(unix.Connect(socket(0), at))
	report(out, "without waiting", unix.Connect(socket(unix.SOCK_NONBLOCK), at))
	done := make(chan error, 1)
	go func() { done <- unix.Connect(socket(0), at) }()
	settle()
	fmt.Fprintln(out, len(done))
	must2(unix.Accept(l))
	report(out, "after accept", <-done)
}

func unclaimedDescriptorsClose(out io.Writer) {
	for _, drop := range []func(fd int){
		func(fd int) { check(unix.Close(fd)) },
		func(fd int) { must(unix.Read(fd, make([]byte, 1))) },
	} {
		pair := streamPair()
		r, w := must2(syscallPipe())
		check(unix.SetNonblock(r, true))
		check(unix.Sendmsg(pair[0], []byte("x"), unix.UnixRights(w), nil, 0))
		check(unix.Close(w))
		_, err := unix.Read(r, make([]byte, 1))
		report(out, "under way", err)
		drop(pair[1])
		_, err = unix.Read(r, make([]byte, 1))
		report(out, "dropped", err)
	}
}

// replyFromChosenAddress does what servers of DNS and QUIC do.
func replyFromChosenAddress(out io.Writer) {
	server, client := packetConn(), packetConn()
	control(client, func(fd int) { check(unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_RECVTOS, 1)) })
	control(server, func(fd int) { check(unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_TOS, 2)) })
	source := unix.PktInfo4(&unix.Inet4Pktinfo{Spec_dst: [4]byte{127, 0, 0, 5}})
	must2(server.WriteMsgUDP([]byte("x"), source, client.LocalAddr().(*net.UDPAddr)))
	about := make([]byte, 100)
	_, size, _, from, err := client.ReadMsgUDP(make([]byte, 1), about)
	report(out, fmt.Sprint(from, must(unix.ParseSocketControlMessage(about[:size]))), err)
}

func timerCountsPeriods(out io.Writer) {
	_, err := unix.TimerfdCreate(77, 0)
	report(out, "clock", err)
	fd := must(unix.TimerfdCreate(unix.CLOCK_MONOTONIC, 0))
	report(out, "time", unix.TimerfdSettime(fd, 0, &unix.ItimerSpec{Value: unix.Timespec{Nsec: 2e9}}, nil))
	var now unix.Timespec
	check(unix.ClockGettime(unix.CLOCK_MONOTONIC, &now))
	hourly := unix.ItimerSpec{Value: unix.NsecToTimespec(now.Nano() + 1), Interval: unix.Timespec{Sec: 3600}}
	check(unix.TimerfdSettime(fd, unix.TFD_TIMER_ABSTIME, &hourly, nil))
	b := make([]byte, 8)
	must(unix.Read(fd, b))
	var left unix.ItimerSpec
	check(unix.TimerfdGettime(fd, &left))
	fmt.Fprintln(out, b, left.Interval, left.Value.Sec > 3000)
}
