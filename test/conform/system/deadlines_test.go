//go:build linux

package system

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"time"
)

var deadlines = []program{
	deadlineOver, deadlineInThePast, deadlineMoved, deadlineOfWrites, deadlineWakesReader,
	dialCancelled, dialAfterDeadline, dialTimeout, contextEndsRead, lookupCancelled,
	deadlineAndData, listenWithContext, dialCancelledDuring, acceptEnds, timeoutKinds,
	dialManyAddresses, deadlineOfBlockingSocket,
}

func deadlineOver(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	began := time.Now()
	check(c.SetDeadline(began.Add(30 * time.Millisecond)))
	_, err := c.Read(make([]byte, 1))
	report(out, "read", err)
	fmt.Fprintln(out, time.Since(began) >= 30*time.Millisecond)
	_, err = c.Write([]byte("x"))
	report(out, "write", err)
	var timeout net.Error
	fmt.Fprintln(out, errors.Is(err, os.ErrDeadlineExceeded), errors.Is(err, context.DeadlineExceeded),
		errors.As(err, &timeout), timeout.Timeout())
}

func deadlineInThePast(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	must(s.Write([]byte("waiting")))
	settle()
	check(c.SetReadDeadline(time.Unix(0, 0)))
	_, err := c.Read(make([]byte, 10))
	report(out, "read", err)
	n, err := c.Write([]byte("x"))
	report(out, fmt.Sprint("write ", n), err)
	check(c.SetReadDeadline(time.Time{}))
	n, err = c.Read(make([]byte, 10))
	report(out, fmt.Sprint("read ", n), err)
}

func deadlineMoved(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	check(c.SetReadDeadline(time.Now().Add(50 * time.Millisecond)))
	read := make(chan error)
	go func() {
		_, err := c.Read(make([]byte, 1))
		read <- err
	}()
	check(c.SetReadDeadline(time.Now().Add(time.Hour)))
	select {
	case err := <-read:
		report(out, "too early", err)
	case <-time.After(100 * time.Millisecond):
		fmt.Fprintln(out, "it waits")
	}
	must(s.Write([]byte("x")))
	report(out, "read", <-read)
}

func deadlineOfWrites(out io.Writer) {
	c, s := connect()
	defer s.Close()
	check(c.SetWriteDeadline(time.Now().Add(100 * time.Millisecond)))
	var err error
	for err == nil {
		_, err = c.Write(make([]byte, 1<<20))
	}
	report(out, "write", err)
	must(s.Write([]byte("x")))
	n, err := c.Read(make([]byte, 1))
	report(out, fmt.Sprint("read ", n), err)
	check(c.Close())
}

func deadlineWakesReader(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	read := make(chan error)
	go func() {
		_, err := io.ReadFull(c, make([]byte, 10))
		read <- err
	}()
	must(s.Write([]byte("half")))
	settle()
	check(c.SetReadDeadline(time.Now()))
	report(out, "read", <-read)
}

func dialCancelled(out io.Writer) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_, err := new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1:9")
	report(out, "dial", err)
	var op *net.OpError
	fmt.Fprintln(out, errors.Is(err, context.Canceled), errors.As(err, &op), op.Addr)
	_, err = new(net.Dialer).DialContext(ctx, "udp", "127.0.0.1:9")
	report(out, "udp", err)
	_, err = new(net.Dialer).DialContext(ctx, "unix", "missing")
	report(out, "unix", err)
}

func dialAfterDeadline(out io.Writer) {
	ctx, cancel := context.WithDeadline(context.Background(), time.Now().Add(-time.Second))
	defer cancel()
	_, err := new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1:9")
	report(out, "dial", err)
	fmt.Fprintln(out, errors.Is(err, context.DeadlineExceeded))
	d := net.Dialer{Deadline: time.Now().Add(-time.Second)}
	_, err = d.Dial("tcp", "127.0.0.1:9")
	report(out, "own deadline", err)
	d = net.Dialer{Timeout: time.Minute}
	_, err = d.Dial("tcp", closedPort())
	report(out, "time left", err)
}

// fullListener returns the address of a listener whose queue is full, so that dials wait.
func fullListener() (address string, closeAll func()) {
	fd := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
	check(syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	check(syscall.Listen(fd, 0))
	port := must(syscall.Getsockname(fd)).(*syscall.SockaddrInet4).Port
	address = fmt.Sprint("127.0.0.1:", port)
	c := must(net.Dial("tcp", address))
	settle()
	return address, func() { check(errors.Join(c.Close(), syscall.Close(fd))) }
}

func dialTimeout(out io.Writer) {
	address, closeAll := fullListener()
	defer closeAll()
	_, err := net.DialTimeout("tcp", address, 50*time.Millisecond)
	fmt.Fprintln(out, err, os.IsTimeout(err))
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	_, err = new(net.Dialer).DialContext(ctx, "tcp", address)
	fmt.Fprintln(out, err, os.IsTimeout(err))
}

func dialCancelledDuring(out io.Writer) {
	address, closeAll := fullListener()
	defer closeAll()
	ctx, cancel := context.WithCancel(context.Background())
	time.AfterFunc(30*time.Millisecond, cancel)
	_, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	report(out, "dial", err)
}

// contextEndsRead has a context end what waits on a connection, as database drivers do.
func contextEndsRead(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Millisecond)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { check(c.SetDeadline(time.Unix(1, 0))) })
	_, err := c.Read(make([]byte, 1))
	report(out, "read", err)
	fmt.Fprintln(out, "too late to stop it:", !stop(), context.Cause(ctx))
	check(c.SetDeadline(time.Time{}))
	must(s.Write([]byte("x")))
	n, err := c.Read(make([]byte, 1))
	report(out, fmt.Sprint(n), err)
}

func lookupCancelled(out io.Writer) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_, err := net.DefaultResolver.LookupHost(ctx, "localhost")
	report(out, "localhost", err)
	addresses, err := net.DefaultResolver.LookupIPAddr(ctx, "127.0.0.1")
	report(out, fmt.Sprint(addresses), err)
}

func deadlineAndData(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	must(s.Write([]byte("abc")))
	settle()
	check(c.SetReadDeadline(time.Now().Add(50 * time.Millisecond)))
	b := make([]byte, 2)
	n, err := io.ReadFull(c, b)
	report(out, fmt.Sprint("full ", n), err)
	n, err = io.ReadFull(c, b)
	report(out, fmt.Sprint("half ", n), err)
}

func listenWithContext(out io.Writer) {
	ctx, cancel := context.WithCancel(context.Background())
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	report(out, "listen", err)
	cancel()
	c, err := net.Dial("tcp", l.Addr().String())
	report(out, "the listener stays", err)
	check(errors.Join(c.Close(), l.Close()))
	_, err = new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	report(out, "cancelled", err)
}

func acceptEnds(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	ctx, cancel := context.WithCancelCause(context.Background())
	context.AfterFunc(ctx, func() { l.Close() })
	time.AfterFunc(20*time.Millisecond, func() { cancel(errors.New("shutting down")) })
	_, err := l.Accept()
	report(out, "accept", err)
	report(out, "because", context.Cause(ctx))
	fmt.Fprintln(out, errors.Is(err, net.ErrClosed))
}

func timeoutKinds(out io.Writer) {
	for _, err := range []error{os.ErrDeadlineExceeded, context.DeadlineExceeded, syscall.ETIMEDOUT,
		syscall.EAGAIN, syscall.ECONNREFUSED, &net.OpError{Op: "x", Err: syscall.ETIMEDOUT}} {
		t, ok := err.(interface{ Timeout() bool })
		temporary, _ := err.(interface{ Temporary() bool })
		fmt.Fprintln(out, err, ok && t.Timeout(), temporary != nil && temporary.Temporary(),
			os.IsTimeout(err))
	}
}

func dialManyAddresses(out io.Writer) {
	// localhost has two addresses; the listener has one of them.
	l := must(net.Listen("tcp4", "127.0.0.1:0"))
	defer l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	d := net.Dialer{FallbackDelay: time.Millisecond}
	c, err := d.Dial("tcp", "localhost:"+port)
	report(out, "dial", err)
	fmt.Fprintln(out, c.RemoteAddr())
	check(c.Close())
}

// deadlineOfBlockingSocket reads from a socket that waits in the system call: no deadline of
// package net ends that.
func deadlineOfBlockingSocket(out io.Writer) {
	c, s := connect()
	defer c.Close()
	defer s.Close()
	check(must(c.SyscallConn()).Control(func(fd uintptr) { check(syscall.SetNonblock(int(fd), false)) }))
	check(c.SetReadDeadline(time.Now().Add(20 * time.Millisecond)))
	time.AfterFunc(60*time.Millisecond, func() { must(s.Write([]byte("late"))) })
	read := make([]byte, 10)
	n, err := c.Read(read)
	report(out, fmt.Sprintf("read %q", read[:n]), err)
	_, err = c.Read(read)
	report(out, "read", err)
}
