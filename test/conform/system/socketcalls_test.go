//go:build linux

package system

import (
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A socketSequence draws calls from a seed, makes them, and notes their results. What it draws depends
// on earlier results, so two systems get the same calls up to their first difference. No call blocks.
//
// It leaves out what Linux itself does not repeat, such as which of several listeners gets a
// connection. The comments name each such case.
type socketSequence struct {
	socketJob
	*rand.Rand
	lines []string
	kinds []socketKind // that this sequence uses
	ends  []*socketEnd // the open descriptors
	made  int          // descriptors so far
	epoll int
	base  int // the first of its ports, which no other sequence has

	passed  bool            // descriptors were sent
	places  []unix.Sockaddr // that Unix sockets were bound to
	sharers map[int]int     // by port: sockets that may share what arrives there
	dialled map[int]bool    // ports that a connection was dialled from
}

type socketKind struct {
	name         string
	family, kind int
}

var (
	tcp4Kind  = socketKind{"tcp4", unix.AF_INET, unix.SOCK_STREAM}
	tcp6Kind  = socketKind{"tcp6", unix.AF_INET6, unix.SOCK_STREAM}
	udp4Kind  = socketKind{"udp4", unix.AF_INET, unix.SOCK_DGRAM}
	udp6Kind  = socketKind{"udp6", unix.AF_INET6, unix.SOCK_DGRAM}
	unixKinds = []socketKind{
		{"unix", unix.AF_UNIX, unix.SOCK_STREAM}, {"unixgram", unix.AF_UNIX, unix.SOCK_DGRAM},
		{"unixpacket", unix.AF_UNIX, unix.SOCK_SEQPACKET},
	}
)

func (k socketKind) internet() bool { return k.family == unix.AF_INET || k.family == unix.AF_INET6 }
func (k socketKind) tcp() bool      { return k.internet() && k.kind == unix.SOCK_STREAM }

// A socketEnd is a descriptor: of a socket, or without a family of a pipe or an eventfd.
type socketEnd struct {
	fd, id int
	*socketState
}

// A socketState is what the sequence knows of an open file.
type socketState struct {
	socketKind
	bound, listens, connected bool
	shares                    bool          // SO_REUSEPORT
	port                      int           // that the sequence has chosen
	peer                      unix.Sockaddr // of its last connect
	edge                      bool          // it was given to epoll with EPOLLET
	shut, stopped             bool          // shutdown was called; its dial or its listening has ended
}

func (e *socketEnd) String() string { return fmt.Sprint(e.name, "#", e.id) }

const socketPorts = 2 // of a sequence; few, so that sockets meet

// run returns the results of a sequence, which is the nth on its system.
func (job socketJob) run(seed uint64, nth int) []string {
	s := &socketSequence{
		socketJob: job, Rand: rand.New(rand.NewPCG(seed, 0)), base: 2000 + nth*socketPorts,
		epoll: must(unix.EpollCreate1(0)), sharers: make(map[int]int), dialled: make(map[int]bool),
	}
	s.Tag += fmt.Sprint(seed, "-")
	themes := [][]socketKind{unixKinds[:1], unixKinds[1:2], unixKinds[2:], unixKinds, {tcp4Kind}, {tcp4Kind}}
	if job.Private {
		themes = append(themes, []socketKind{tcp4Kind}, []socketKind{udp4Kind}, []socketKind{udp4Kind})
	}
	if job.IPv6 {
		themes = append(themes, []socketKind{tcp4Kind, tcp6Kind}, []socketKind{udp4Kind, udp6Kind})
	}
	s.kinds = drawOne(s, themes...)
	var failure strings.Builder // of a call that has to work
	program(func(io.Writer) {
		for range 60 {
			s.step()
		}
		s.poll()
	}).run(&failure)
	if failure.Len() > 0 {
		s.lines = append(s.lines, failure.String())
	}
	for _, e := range s.ends {
		unix.Close(e.fd)
	}
	unix.Close(s.epoll)
	return s.lines
}

func drawOne[T any](s *socketSequence, of ...T) T { return of[s.IntN(len(of))] }

// note records a call, and reports whether it has succeeded.
func (s *socketSequence) note(err error, format string, args ...any) bool {
	line := fmt.Sprintf(format, args...)
	if err != nil {
		call, _, _ := strings.Cut(line, " =")
		line = fmt.Sprint(call, ": ", err)
	}
	s.lines = append(s.lines, line)
	time.Sleep(s.Pause)
	return err == nil
}

func (s *socketSequence) step() {
	if len(s.ends) < 2 || len(s.ends) < 8 && s.IntN(7) == 0 {
		s.create()
		return
	}
	e := drawOne(s, s.ends...)
	type call = func(*socketEnd)
	calls := []call{
		s.send, s.receive, s.close, s.dup, s.watch, s.watch, s.unread, s.exhausted,
		func(*socketEnd) { s.poll() }, func(*socketEnd) { s.wait() }, func(*socketEnd) { s.wait() },
	}
	if e.family == 0 {
		drawOne(s, append(calls, s.send, s.receive)...)(e)
		return
	}
	switch { // mostly what a program would do next
	case s.IntN(5) < 2:
		calls = append(calls, s.bind, s.listen, s.connect, s.accept, s.shutdown, s.names, s.setOption, s.setOption, s.options)
	case e.listens:
		calls = []call{s.accept, s.accept, s.dialTo, s.dialTo, s.setOption}
	case e.connected || e.bound && e.kind == unix.SOCK_DGRAM:
		calls = []call{s.send, s.send, s.send, s.receive, s.receive, s.receive, drawOne(s, s.shutdown, s.close, s.connect)}
	case e.bound:
		calls = []call{s.listen, s.listen, s.connect}
	default:
		calls = []call{s.bind, s.bind, s.connect}
	}
	drawOne(s, calls...)(e)
}

func (s *socketSequence) add(fd int, state *socketState) *socketEnd {
	s.made++
	s.ends = append(s.ends, &socketEnd{fd, s.made, state})
	return s.ends[len(s.ends)-1]
}

func (s *socketSequence) create() {
	k := drawOne(s, s.kinds...)
	switch n := s.IntN(16); {
	case n == 0:
		var p [2]int
		if err := unix.Pipe2(p[:], unix.O_NONBLOCK); s.note(err, "pipe") {
			s.add(p[0], &socketState{socketKind: socketKind{name: "reader"}})
			s.add(p[1], &socketState{socketKind: socketKind{name: "writer"}})
		}
	case n == 1:
		flags := drawOne(s, 0, unix.EFD_SEMAPHORE)
		if fd, err := unix.Eventfd(0, flags|unix.EFD_NONBLOCK); s.note(err, "eventfd %d", flags) {
			s.add(fd, &socketState{socketKind: socketKind{name: "eventfd"}})
		}
	case n < 6 && !k.internet():
		if p, err := unix.Socketpair(k.family, k.kind|unix.SOCK_NONBLOCK, 0); s.note(err, "socketpair %s", k.name) {
			s.add(p[0], &socketState{socketKind: k, connected: true})
			s.add(p[1], &socketState{socketKind: k, connected: true})
		}
	case k == tcp4Kind && (n < 4 || !s.Private):
		s.connection()
	default:
		s.socket(k)
	}
}

// socket makes a socket. The options that decide about ports are set here alone: Linux caches them
// for a port, so later changes count only at times.
func (s *socketSequence) socket(k socketKind) *socketEnd {
	fd, err := unix.Socket(k.family, k.kind|unix.SOCK_NONBLOCK, 0)
	if !s.note(err, "socket %s#%d", k.name, s.made+1) {
		return nil
	}
	e := s.add(fd, &socketState{socketKind: k})
	if k.tcp() {
		check(unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1)) // or data would wait for timers
	}
	if k.internet() && s.IntN(2) == 0 {
		s.note(unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1), "%v SO_REUSEADDR", e)
	}
	if k.internet() && s.IntN(4) == 0 {
		e.shares = s.note(unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEPORT, 1), "%v SO_REUSEPORT", e)
	}
	if k.family == unix.AF_INET6 && s.IntN(3) == 0 {
		s.note(unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_V6ONLY, 1), "%v IPV6_V6ONLY", e)
	}
	return e
}

// connection makes both ends of a TCP connection, on ports that the system picks.
func (s *socketSequence) connection() {
	var fds []int
	for range 3 {
		fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0)
		if err == nil {
			fds = append(fds, fd)
			check(unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1))
		}
	}
	if len(fds) < 3 {
		for _, fd := range fds {
			unix.Close(fd)
		}
		s.note(unix.EMFILE, "connection")
		return
	}
	listener, client := fds[0], fds[1]
	check(unix.Close(fds[2])) // room for accept
	check(unix.Bind(listener, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	check(unix.Listen(listener, 1))
	check(unix.Connect(client, must(unix.Getsockname(listener))))
	server, _ := must2(unix.Accept4(listener, unix.SOCK_NONBLOCK))
	check(unix.Close(listener))
	check(unix.SetNonblock(client, true))
	state := socketState{socketKind: tcp4Kind, connected: true}
	other := state
	s.note(nil, "connection %v %v", s.add(client, &state), s.add(server, &other))
}

// address draws an address of a socket's family.
func (s *socketSequence) address(e *socketEnd, local bool) unix.Sockaddr {
	if !e.internet() {
		return &unix.SockaddrUnix{Name: drawOne(s, "@", "") + s.Tag + drawOne(s, "a", "b")}
	}
	port := s.base + s.IntN(socketPorts)
	if local && s.IntN(8) == 0 {
		port = 0
	}
	four := netip.AddrFrom4([4]byte{127, 0, 0, drawOne[byte](s, 1, 1, 2)})
	if e.family == unix.AF_INET {
		if local && s.IntN(3) == 0 {
			four = netip.IPv4Unspecified()
		}
		return &unix.SockaddrInet4{Addr: four.As4(), Port: port}
	}
	six := drawOne(s, four, netip.IPv6Loopback())
	if local && s.IntN(2) == 0 {
		six = netip.IPv6Unspecified()
	}
	return &unix.SockaddrInet6{Addr: six.As16(), Port: port}
}

func portIn(a unix.Sockaddr) int {
	switch a := a.(type) {
	case *unix.SockaddrInet4:
		return a.Port
	case *unix.SockaddrInet6:
		return a.Port
	}
	return 0
}

// show returns an address without what differs between systems.
func (s *socketSequence) show(a unix.Sockaddr) string {
	port := "picked"
	if n := portIn(a); n == 0 {
		port = "0"
	} else if n >= s.base && n < s.base+socketPorts {
		port = string(rune('A' + n - s.base))
	}
	switch a := a.(type) {
	case *unix.SockaddrInet4:
		return fmt.Sprint(netip.AddrFrom4(a.Addr), ":", port)
	case *unix.SockaddrInet6:
		return fmt.Sprint("[", netip.AddrFrom16(a.Addr), "]:", port)
	case *unix.SockaddrUnix:
		return strings.Replace(a.Name, s.Tag, "", 1)
	}
	return "none"
}

// settled reports whether a socket is to keep its addresses. A TCP socket is not used again after its
// connection or its listening, and without a namespace it gets no port by name.
func (s *socketSequence) settled(e *socketEnd) bool {
	return e.tcp() && (e.connected || e.stopped || !s.Private)
}

func (s *socketSequence) bind(e *socketEnd) {
	if s.settled(e) {
		return
	}
	at := s.address(e, true)
	if s.note(unix.Bind(e.fd, at), "bind %v %s", e, s.show(at)) {
		if e.bound, e.port = true, portIn(at); e.shares && e.kind == unix.SOCK_DGRAM {
			s.sharers[e.port]++
		}
		if !e.internet() {
			s.places = append(s.places, at)
		}
	}
}

func (s *socketSequence) listen(e *socketEnd) {
	if s.settled(e) {
		return
	}
	backlog := drawOne(s, 1, 8, 8)
	if e.tcp() {
		backlog = 64 // with a full queue, timers would decide
	}
	if s.note(unix.Listen(e.fd, backlog), "listen %v %d", e, backlog) && !e.listens {
		if e.listens = true; e.shares {
			s.sharers[e.port]++
		}
	}
}

// target draws where a socket connects or sends to. It is nil if Linux would pick the receiver by a
// hash, or would connect a TCP socket to itself.
func (s *socketSequence) target(e *socketEnd) unix.Sockaddr {
	to := s.address(e, false)
	switch other := drawOne(s, s.ends...); {
	case s.IntN(4) == 0:
	case len(s.places) > 0:
		to = drawOne(s, s.places...)
	case other.port != 0 && other.family == unix.AF_INET && e.family == unix.AF_INET:
		to = &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: other.port}
	}
	if port := portIn(to); e.internet() && (s.sharers[port] > 1 || e.tcp() && port == e.port) {
		return nil
	}
	if e.peer != nil && isMapped(e.peer) != isMapped(to) {
		return nil // Linux sends from a made-up address when a connected socket changes its family
	}
	return to
}

func isMapped(a unix.Sockaddr) bool {
	six, ok := a.(*unix.SockaddrInet6)
	return ok && netip.AddrFrom16(six.Addr).Is4In6()
}

func (s *socketSequence) connect(e *socketEnd) {
	if e.kind == unix.SOCK_DGRAM && s.IntN(5) == 0 {
		var none unix.RawSockaddrAny
		_, _, errno := unix.Syscall(unix.SYS_CONNECT, uintptr(e.fd), uintptr(unsafe.Pointer(&none)), 28)
		e.connected = false
		s.note(nil, "disconnect %v = %d", e, errno)
		return
	}
	to := s.target(e)
	// A second dial from one port could meet what is left of the first, whose timers would decide.
	if to == nil || s.settled(e) || e.tcp() && e.port != 0 && s.dialled[e.port] {
		return
	}
	err := unix.Connect(e.fd, to)
	if s.note(err, "connect %v %s", e, s.show(to)) {
		e.peer = to
	}
	if err == unix.EINPROGRESS {
		s.dialled[e.port], e.connected = true, true
		if s.IntN(2) == 0 { // as programs do that don't ask for SO_ERROR
			e.connected = s.note(unix.Connect(e.fd, to), "connect again %v", e)
			e.stopped = !e.connected
		}
	}
	e.connected = e.connected || err == nil
}

// dialTo has a new socket connect, most likely to a listener.
func (s *socketSequence) dialTo(listener *socketEnd) {
	if len(s.ends) < 12 {
		if e := s.socket(listener.socketKind); e != nil {
			s.connect(e)
		}
	}
}

func (s *socketSequence) accept(e *socketEnd) {
	fd, from, err := unix.Accept4(e.fd, unix.SOCK_NONBLOCK)
	if s.note(err, "accept %v = #%d from %s", e, s.made+1, s.show(from)) {
		if accepted := s.add(fd, &socketState{socketKind: e.socketKind, connected: true}); s.IntN(2) == 0 {
			s.options(accepted)
		}
	}
}

func (s *socketSequence) send(e *socketEnd) {
	data := []byte(fmt.Sprintf("%03d-abcdefgh", len(s.lines)))[:drawOne(s, 0, 4, 4, 12, 12)]
	if e.kind == unix.SOCK_SEQPACKET && len(data) == 0 {
		return // releases of Linux disagree whether an empty message counts as unread at a close
	}
	if e.name == "eventfd" {
		data = binary.NativeEndian.AppendUint64(nil, drawOne[uint64](s, 0, 1, 3, 1<<64-2))
	}
	var to unix.Sockaddr
	if e.kind == unix.SOCK_DGRAM && (!e.connected || s.IntN(4) == 0) {
		to = s.target(e)
	}
	if to == nil && e.internet() && e.kind == unix.SOCK_DGRAM && e.connected && s.sharers[portIn(e.peer)] > 1 {
		return
	}
	if e.family == 0 || to == nil && s.IntN(2) == 0 {
		n, err := unix.Write(e.fd, data)
		s.note(err, "write %v %q = %d", e, data, n)
		return
	}
	var control []byte
	if !e.internet() && len(data) > 0 && s.IntN(5) == 0 {
		if file, err := unix.Eventfd(0, 0); err == nil {
			control, s.passed = unix.UnixRights(file, file), true
			defer unix.Close(file)
		}
	}
	n, err := unix.SendmsgN(e.fd, data, control, to, unix.MSG_NOSIGNAL)
	s.note(err, "sendmsg %v %q to %s with %d = %d", e, data, s.show(to), len(control), n)
}

func (s *socketSequence) receive(e *socketEnd) {
	data := make([]byte, drawOne(s, 3, 8, 100, 100))
	if e.family == 0 || s.IntN(3) == 0 {
		data = data[:drawOne(s, 0, len(data), len(data), len(data))]
		n, err := unix.Read(e.fd, data)
		s.note(err, "read %v %d = %q", e, len(data), data[:max(n, 0)])
		return
	}
	flags := drawOne(s, 0, 0, 0, unix.MSG_PEEK, unix.MSG_TRUNC, unix.MSG_WAITALL)
	if flags == unix.MSG_PEEK && s.passed && e.kind == unix.SOCK_STREAM {
		flags = 0 // Linux also shows the descriptors of data that it does not show
	}
	control := make([]byte, drawOne(s, 0, 20, 200, 200))
	n, size, got, from, err := unix.Recvmsg(e.fd, data, control, flags)
	var messages []string
	for rest := control[:max(size, 0)]; len(rest) >= unix.SizeofCmsghdr; {
		header, body, others := must3(unix.ParseOneSocketControlMessage(rest))
		if rest = others; header.Level == unix.SOL_SOCKET && header.Type == unix.SCM_RIGHTS {
			for fd := range slices.Chunk(body, 4) {
				check(unix.Close(int(binary.NativeEndian.Uint32(fd))))
				clear(fd)
			}
		}
		messages = append(messages, fmt.Sprintf("%d/%d:%x", header.Level, header.Type, body))
	}
	s.note(err, "recvmsg %v %d %d flags %#x = %d %q from %s flags %#x %v",
		e, len(data), len(control), flags, n, data[:min(max(n, 0), len(data))], s.show(from), got, messages)
}

func must3[U, V, W any](u U, v V, w W, err error) (U, V, W) {
	check(err)
	return u, v, w
}

// shutdown leaves out sockets that are neither connected nor TCP listeners: Linux remembers the call
// for their later life. It also leaves out TCP sockets with EPOLLET, for which a delayed
// acknowledgement would be an edge.
func (s *socketSequence) shutdown(e *socketEnd) {
	if e.kind != unix.SOCK_DGRAM && !e.connected && !(e.listens && e.tcp()) || e.tcp() && e.edge {
		return
	}
	how := drawOne(s, unix.SHUT_RD, unix.SHUT_WR, unix.SHUT_WR, unix.SHUT_RDWR)
	s.note(unix.Shutdown(e.fd, how), "shutdown %v %d", e, how)
	e.shut = true
	if e.listens && how != unix.SHUT_WR {
		e.listens, e.stopped = false, true
	}
}

func (s *socketSequence) close(e *socketEnd) {
	s.note(unix.Close(e.fd), "close %v", e)
	s.ends = slices.DeleteFunc(s.ends, func(o *socketEnd) bool { return o == e })
}

func (s *socketSequence) dup(e *socketEnd) {
	if fd, err := unix.Dup(e.fd); s.note(err, "dup %v = #%d", e, s.made+1) {
		s.add(fd, e.socketState)
	}
}

func (s *socketSequence) names(e *socketEnd) {
	own, err := unix.Getsockname(e.fd)
	peer, errToo := unix.Getpeername(e.fd)
	if errToo == nil || !e.tcp() || !e.connected && !e.stopped { // an ended socket shows remains of its address
		s.note(err, "getsockname %v = %s", e, s.show(own))
	}
	s.note(errToo, "getpeername %v = %s", e, s.show(peer))
}

func (s *socketSequence) unread(e *socketEnd) {
	if e.name == "writer" {
		return // a node forgets the data of a pipe that nobody can read
	}
	n, err := unix.IoctlGetUint32(e.fd, unix.TIOCINQ)
	s.note(err, "FIONREAD %v = %d", e, n)
}

// exhausted makes a call while the process can have few more descriptors, or none.
func (s *socketSequence) exhausted(e *socketEnd) {
	var before unix.Rlimit
	check(unix.Getrlimit(unix.RLIMIT_NOFILE, &before))
	check(unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 96, Max: before.Max}))
	var fillers []int
	for fd, err := unix.Dup(s.epoll); err == nil; fd, err = unix.Dup(s.epoll) {
		fillers = append(fillers, fd)
	}
	free := s.IntN(2)
	for _, fd := range fillers[:free] {
		check(unix.Close(fd))
	}
	defer func() {
		for _, fd := range fillers[free:] {
			check(unix.Close(fd))
		}
		check(unix.Setrlimit(unix.RLIMIT_NOFILE, &before))
	}()
	s.note(nil, "with room for %d descriptors:", free)
	switch {
	case e.listens:
		s.accept(e)
	case s.IntN(2) == 0:
		s.create()
	default:
		drawOne(s, s.dup, s.receive)(e)
	}
}
