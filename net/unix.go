package simnet

import (
	"io"
	"net"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// unixBuffer is how many bytes may wait in one direction of a Unix socket: Linux's
// net.core.wmem_default.
const unixBuffer = 212992

// A unixListener accepts connections at a path of its host. Paths are names, not files, so nothing
// is left of them when the process ends.
type unixListener struct {
	acceptor
	host    *Host
	path    string
	packets bool
	idle    bool // it has a name, and takes no connections yet
	backlog int
	callers waitlist // have found the queue full
}

// A waitlist has the sockets that wait for room at another one.
type waitlist []*polled

func (l *waitlist) add(p *polled) {
	if !slices.Contains(*l, p) {
		*l = append(*l, p)
	}
}

// wake tells them that there is room, or that the other socket is gone.
func (l *waitlist) wake() {
	for _, p := range *l {
		if p.watch != nil {
			p.watch(hooks.Writable)
		}
		p.wr.pass()
	}
	*l = nil
}

// A unixConn is one end of a connection within a host. Written data is at once in the peer's
// buffer. No packets are involved and nothing is lost.
type unixConn struct {
	stream
	host     *Host
	peer     *unixConn
	rcv      ring
	room     int  // bytes that the peer can hold
	atomic   int  // a write of up to so many bytes is never split
	shut     bool // no more will be written here
	readShut bool
	broken   bool  // the peer closed with something unread: one read fails
	packets  bool  // messages are kept apart
	sizes    []int // of the messages that wait, if so
	rights   []unixRights
	taken    int // bytes ever read
}

// unixRights are open files that come with a stretch of the stream.
type unixRights struct {
	at, end int
	files   any
}

func (h *Host) listenUnix(path string) (net.Listener, error) {
	addr := &net.UnixAddr{Name: path, Net: "unix"}
	fail := func(e syscall.Errno) (net.Listener, error) {
		return nil, opError("listen", "unix", nil, addr, sysError("bind", e))
	}
	h.net.lock()
	defer h.net.unlock()
	l, err := h.openUnix(path, false)
	if err != 0 {
		return fail(err)
	}
	return l, nil
}

// openUnix makes a listener, with the network locked.
func (h *Host) openUnix(path string, packets bool) (*unixListener, syscall.Errno) {
	switch {
	case path == "":
		return nil, syscall.EINVAL
	case !h.up || h.net.closed:
		return nil, syscall.ENETDOWN
	case h.unix[unixKey(path, packets)] != nil || h.unixgram[path] != nil && !abstract(path):
		return nil, syscall.EADDRINUSE
	}
	l := &unixListener{host: h, path: path, packets: packets, backlog: mostBacklog}
	l.net, l.network, l.addr = h.net, "unix", &net.UnixAddr{Name: path, Net: "unix"}
	h.unix[unixKey(path, packets)] = l
	return l, 0
}

// abstract reports whether a name is no file. Each type of socket has such names of its own.
func abstract(path string) bool { return strings.HasPrefix(path, "@") }

// unixKey returns the key of a listener in the table of its host.
func unixKey(path string, packets bool) string {
	if packets && abstract(path) {
		return "\x00" + path
	}
	return path
}

func (h *Host) dialUnix(path string) (net.Conn, error) {
	n := h.net
	n.lock()
	defer n.unlock()
	l, err := h.findUnix(path, false)
	if err != 0 {
		return nil, opError("dial", "unix", nil, &net.UnixAddr{Name: path, Net: "unix"}, sysError("connect", err))
	}
	return l.connect(), nil
}

// findUnix returns the listener at a path, and why it takes no connection.
func (h *Host) findUnix(path string, packets bool) (*unixListener, syscall.Errno) {
	l := h.unix[unixKey(path, packets)]
	switch {
	case !h.up || h.net.closed:
		return nil, syscall.ENETDOWN
	case l == nil && h.unixgram[path] != nil && !abstract(path), l != nil && l.packets != packets:
		return nil, syscall.EPROTOTYPE
	case l == nil:
		return nil, absentUnix(path)
	case l.idle:
		return nil, syscall.ECONNREFUSED
	case len(l.queue) >= l.backlog:
		return l, syscall.EAGAIN
	}
	return l, 0
}

// connect queues a connection, and returns its other end.
func (l *unixListener) connect() *unixConn {
	a, b := l.host.unixPair(l.path, unixBuffer, l.packets)
	l.offer(b)
	return a
}

// absentUnix returns why a path can't be reached: an abstract name, which begins with @, is no file.
func absentUnix(path string) syscall.Errno {
	if abstract(path) {
		return syscall.ECONNREFUSED
	}
	return syscall.ENOENT
}

// unixPair returns the two ends of a connection. Path is the address of the second.
func (h *Host) unixPair(path string, buffer int, packets bool) (a, b *unixConn) {
	nameless, named := &net.UnixAddr{Net: "unix"}, &net.UnixAddr{Name: path, Net: "unix"}
	a = &unixConn{host: h, room: buffer, stream: stream{net: h.net, network: "unix", laddr: nameless, raddr: named}}
	b = &unixConn{host: h, room: buffer, stream: stream{net: h.net, network: "unix", laddr: named, raddr: nameless}}
	a.peer, b.peer = b, a
	a.packets, b.packets = packets, packets
	h.unixConns = append(h.unixConns, a, b)
	return a, b
}

func (c *unixConn) wasAccepted() {}

func (c *unixConn) refuse() {
	c.peer.broken = true
	c.end()
}

// Close closes the listener, frees its path, and closes the connections that nobody has accepted.
func (l *unixListener) Close() error { return l.close(l.shut) }

func (l *unixListener) shut() {
	delete(l.host.unix, unixKey(l.path, l.packets))
	l.callers.wake()
	for _, c := range l.end() {
		c.refuse()
	}
}

// Read returns received data. It waits if there is none.
func (c *unixConn) Read(b []byte) (int, error) { return c.read(c, b) }

// pending reports whether data waits. A message may be empty.
func (c *unixConn) pending() bool { return c.rcv.n > 0 || len(c.sizes) > 0 }

// front returns how many bytes one read can take: a message, or a stream up to the end of the first
// write that came with open files.
func (c *unixConn) front() int {
	switch {
	case c.packets:
		return c.sizes[0]
	case len(c.rights) > 0:
		return c.rights[0].end - c.taken
	}
	return c.rcv.n
}

// rightsBefore returns the open files that a read up to a place in the stream gets, or nil.
func (c *unixConn) rightsBefore(end int) any {
	if len(c.rights) > 0 && (c.rights[0].at < end || c.rights[0].end == end) {
		return c.rights[0].files
	}
	return nil
}

func (c *unixConn) take(b []byte) (int, bool, error) {
	switch {
	case c.pending():
		size, full := c.front(), !c.peer.writable()
		got := c.rcv.peek(b[:min(len(b), size)])
		if c.packets {
			c.sizes = c.sizes[1:]
		} else {
			size = got
		}
		c.rcv.drop(size)
		c.taken += size
		if c.pending() {
			c.rd.pass()
		}
		if full && c.peer.writable() {
			c.peer.wr.signal()
		}
		c.peer.wr.pass()
		return got, true, nil
	case c.broken:
		c.broken = false
		return 0, true, c.error("read", sysError("read", syscall.ECONNRESET))
	case c.peer.shut || c.readShut:
		c.rd.pass()
		return 0, true, io.EOF
	}
	return 0, false, nil
}

// Write sends b. It waits while the peer's buffer is full.
func (c *unixConn) Write(b []byte) (int, error) { return c.write(c, b) }

func (c *unixConn) writeError() error {
	if c.shut || c.peer.closed || c.peer.readShut {
		c.wr.pass()
		return sysError("write", syscall.EPIPE)
	}
	return nil
}

// writable reports whether poll finds room: in a pipe for a write that is never split, in a socket
// if at most a quarter of the buffer is taken.
func (c *unixConn) writable() bool {
	if c.atomic > 0 {
		return c.room-c.peer.rcv.n >= c.atomic
	}
	return c.peer.rcv.n <= c.room/4
}

func (c *unixConn) put(b []byte) int {
	k := max(0, min(c.room-c.peer.rcv.n, len(b)))
	if k < len(b) && len(b) <= c.atomic {
		return 0
	}
	if k > 0 {
		c.peer.rcv.add(b[:k])
		c.peer.rd.signal()
	}
	return k
}

// putMessage sends b as one message, unless the buffer is full.
func (c *unixConn) putMessage(b []byte) bool {
	if c.peer.rcv.n >= c.room {
		return false
	}
	c.peer.sizes = append(c.peer.sizes, len(b))
	c.peer.rcv.add(b)
	c.peer.rd.signal()
	return true
}

// changed tells of a change of state.
func (c *unixConn) changed() {
	c.rd.announce(hooks.AnyEvent)
	c.wr.pass()
}

// Close closes the connection. The peer can still read what was written.
func (c *unixConn) Close() error {
	return c.close(func() error {
		c.end()
		return nil
	})
}

func (c *unixConn) end() {
	if c.pending() {
		c.peer.broken, c.sizes = true, nil
		c.rcv.drop(c.rcv.n)
	}
	c.closed, c.shut = true, true
	c.stop()
	c.peer.changed()
	if c.peer.closed {
		c.host.dropUnix(c)
	}
}

// dropUnix forgets both ends of a connection.
func (h *Host) dropUnix(c *unixConn) {
	either := func(o *unixConn) bool { return o == c || o == c.peer }
	h.unixConns = slices.DeleteFunc(h.unixConns, either)
}

// CloseWrite closes the writing direction: the peer reads up to its end.
func (c *unixConn) CloseWrite() error {
	return c.close(func() error {
		c.shutWrite()
		return nil
	})
}

func (c *unixConn) shutWrite() {
	c.shut = true
	c.changed()
	c.peer.changed()
}

// CloseRead closes the reading direction: the peer's writes fail.
func (c *unixConn) CloseRead() error {
	return c.close(func() error {
		c.shutRead()
		return nil
	})
}

func (c *unixConn) shutRead() {
	c.readShut = true
	c.changed()
	c.peer.changed()
}
