package simnet

import (
	"io"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Read returns received data. It waits if there is none.
func (c *tcpConn) Read(b []byte) (int, error) {
	n, err := c.read(c, b)
	c.site().Received(b[:n])
	return n, err
}

func (c *tcpConn) take(b []byte) (int, bool, error) {
	switch {
	case c.rcv.n > 0:
		got := c.rcv.take(b)
		c.asked = false
		if c.rcv.n > 0 {
			c.rd.pass()
		}
		c.widen()
		return got, true, nil
	case c.err != 0 && !c.ended: // after the end of the stream no error counts any more
		return 0, true, c.error("read", c.takeError("read"))
	case c.ended || c.readShut || c.state >= finished:
		c.rd.pass()
		return 0, true, io.EOF
	}
	return 0, false, nil
}

// takeError returns the connection's error, which is reported only once.
func (c *tcpConn) takeError(call string) error {
	err := sysError(call, c.err)
	c.err = 0
	c.rd.pass()
	c.wr.pass()
	return err
}

// Write sends b. It waits while the buffer is full.
func (c *tcpConn) Write(b []byte) (int, error) {
	if end := c.site().Sends(b); end != nil {
		defer end()
	}
	return c.write(c, b)
}

func (c *tcpConn) writeError() error {
	switch {
	case c.err != 0:
		return c.takeError("write")
	case c.shut || c.state >= finished:
		c.wr.pass()
		return sysError("write", syscall.EPIPE)
	}
	return nil
}

// room returns how many bytes can be written.
func (c *tcpConn) room() int {
	if limit := c.opts[hooks.UnsentLimit]; c.state != open || limit > 0 && int64(c.unsent()) >= limit {
		return 0
	}
	return c.sendCap() - c.snd.n
}

func (c *tcpConn) put(b []byte) int {
	k := min(c.room(), len(b))
	c.cramped = c.cramped || k < len(b)
	if k <= 0 {
		return 0
	}
	keep, hangUp := c.screened(b[:k])
	if keep > 0 {
		c.noteAnswer(b[:keep])
		c.snd.add(b[:keep])
		c.net.noteSent(c.out.link, b[:keep])
		c.written += uint64(keep)
		c.asked, c.askedAt = true, c.net.now()
		c.output()
	}
	if hangUp {
		c.shutWrite()
	}
	c.net.settle()
	return k
}

// Close closes the connection. What was written is still delivered.
func (c *tcpConn) Close() error {
	return c.close(func() error {
		c.record(trace.Close)
		c.release()
		return nil
	})
}

// CloseWrite closes the writing direction: the peer reads up to its end.
func (c *tcpConn) CloseWrite() error {
	return c.shutdown(c.shutWrite)
}

func (c *tcpConn) shutWrite() {
	c.shut = true
	c.output()
	c.wakeAll()
}

// CloseRead makes reads end after what has been received.
func (c *tcpConn) CloseRead() error {
	return c.shutdown(c.shutRead)
}

func (c *tcpConn) shutRead() {
	c.readShut = true
	c.wakeAll()
}

func (c *tcpConn) shutdown(f func()) error {
	return c.close(func() error {
		if c.state >= finished {
			return sysError("shutdown", syscall.ENOTCONN)
		}
		f()
		return nil
	})
}

// configure changes settings of a connection that is not closed.
func (c *tcpConn) configure(f func(*options)) error {
	return c.set(func() {
		f(c.opts)
		c.reconfigure()
	})
}

// SetReadBuffer sets how many bytes may wait to be read.
func (c *tcpConn) SetReadBuffer(bytes int) error {
	return c.configure(func(o *options) { o[hooks.ReadBuffer] = int64(max(1, bytes)) })
}

// SetWriteBuffer sets how many bytes may wait to be acknowledged.
func (c *tcpConn) SetWriteBuffer(bytes int) error {
	return c.configure(func(o *options) { o[hooks.WriteBuffer] = int64(max(1, bytes)) })
}

// SetNoDelay with false makes a small segment wait until the last small one is acknowledged.
func (c *tcpConn) SetNoDelay(noDelay bool) error {
	return c.configure(func(o *options) { o.turn(hooks.NoDelay, noDelay) })
}

// SetLinger with 0 makes Close send a reset and drop data that was not sent.
func (c *tcpConn) SetLinger(sec int) error {
	return c.configure(func(o *options) { o.turn(hooks.Lingers, sec == 0) })
}

// SetKeepAlive turns probing on or off.
func (c *tcpConn) SetKeepAlive(keepalive bool) error {
	return c.configure(func(o *options) { o.turn(hooks.KeepAlive, keepalive) })
}

// SetKeepAlivePeriod sets the time before the first probe and between probes.
func (c *tcpConn) SetKeepAlivePeriod(d time.Duration) error {
	if d <= 0 {
		d = keepAliveEvery
	}
	return c.configure(func(o *options) { o[hooks.KeepAliveIdle], o[hooks.KeepAliveInterval] = int64(d), int64(d) })
}
