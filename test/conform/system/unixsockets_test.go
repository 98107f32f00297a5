//go:build linux

package system

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

var unixSockets = []program{
	unixEcho, unixAddresses, unixPathInUse, unixStalePath, unixMissing, unixKeepPath, unixAbstract,
	unixLongPath, unixDatagrams, unixDatagramErrors, unixPackets, unixCredentials, unixPassHandle,
	unixWrongKind, unixMode, unixNotify, unixPeerGone, unixRemovedPath, unixHalfClose,
}

func unixEcho(out io.Writer) {
	l, err := net.Listen("unix", "s")
	report(out, "listen", err)
	go func() {
		c := must(l.Accept())
		defer c.Close()
		must(io.Copy(c, c))
	}()
	c, err := net.Dial("unix", "s")
	report(out, "dial", err)
	must(c.Write([]byte("hello")))
	b := make([]byte, 10)
	n, err := c.Read(b)
	report(out, string(b[:n]), err)
	check(c.Close())
	report(out, "close", l.Close())
	_, err = os.Stat("s")
	report(out, "stat", err)
}

func unixAddresses(out io.Writer) {
	l := must(net.ListenUnix("unix", &net.UnixAddr{Name: "./s", Net: "unix"}))
	defer l.Close()
	c := must(net.Dial("unix", "s"))
	defer c.Close()
	s := must(l.AcceptUnix())
	defer s.Close()
	fmt.Fprintf(out, "%q %q %q %q\n", l.Addr(), c.RemoteAddr(), s.LocalAddr(), s.RemoteAddr())
	fmt.Fprintf(out, "%q %s\n", c.LocalAddr(), c.LocalAddr().Network())
	d, err := net.DialUnix("unix", &net.UnixAddr{Name: "mine"}, &net.UnixAddr{Name: "s"})
	report(out, "from a name", err)
	s2 := must(l.AcceptUnix())
	fmt.Fprintf(out, "%q %q\n", d.LocalAddr(), s2.RemoteAddr())
	check(errors.Join(d.Close(), s2.Close()))
	_, err = os.Stat("mine")
	report(out, "stat", err)
}

func unixPathInUse(out io.Writer) {
	l := must(net.Listen("unix", "s"))
	_, err := net.Listen("unix", "s")
	report(out, "listen", err)
	check(l.Close())
	check(os.WriteFile("f", nil, 0o644))
	_, err = net.Listen("unix", "f")
	report(out, "file", err)
	_, err = net.Listen("unix", "no/s")
	report(out, "no folder", err)
}

// unixStalePath finds the socket of a process that has died.
func unixStalePath(out io.Writer) {
	l := must(net.ListenUnix("unix", &net.UnixAddr{Name: "s", Net: "unix"}))
	l.SetUnlinkOnClose(false)
	check(l.Close())
	fmt.Fprintln(out, must(os.Stat("s")).Mode().Type())
	_, err := net.Dial("unix", "s")
	report(out, "dial", err)
	fmt.Fprintln(out, errors.Is(err, syscall.ECONNREFUSED))
	_, err = net.Listen("unix", "s")
	report(out, "listen", err)
	check(os.Remove("s"))
	again, err := net.Listen("unix", "s")
	report(out, "listen", err)
	check(again.Close())
}

func unixMissing(out io.Writer) {
	_, err := net.Dial("unix", "s")
	report(out, "dial", err)
	check(os.WriteFile("f", nil, 0o755))
	_, err = net.Dial("unix", "f")
	report(out, "file", err)
	_, err = net.Dial("unix", ".")
	report(out, "folder", err)
	_, err = net.Dial("unix", "")
	report(out, "nothing", err)
	_, err = net.Dial("unixgram", "s")
	report(out, "unixgram", err)
}

func unixKeepPath(out io.Writer) {
	l := must(net.ListenUnix("unix", &net.UnixAddr{Name: "s", Net: "unix"}))
	f, err := l.File()
	report(out, "file", err)
	again, err := net.FileListener(f)
	report(out, fmt.Sprintf("%T %s", again, again.Addr()), err)
	check(f.Close())
	check(again.Close())
	_, err = os.Stat("s")
	report(out, "stat", err)
	check(l.Close())
	_, err = os.Stat("s")
	report(out, "stat", err)
}

func unixAbstract(out io.Writer) {
	name := fmt.Sprintf("@terrella-test-%d", os.Getpid())
	l, err := net.Listen("unix", name)
	report(out, "listen", err)
	c, err := net.Dial("unix", name)
	report(out, "dial", err)
	fmt.Fprintln(out, c.RemoteAddr().String() == name)
	_, err = net.Listen("unix", name)
	fmt.Fprintln(out, errors.Is(err, syscall.EADDRINUSE))
	check(errors.Join(c.Close(), l.Close()))
	_, err = net.Dial("unix", name)
	fmt.Fprintln(out, errors.Is(err, syscall.ECONNREFUSED), len(must(os.ReadDir("."))))
	l, err = net.Listen("unix", "")
	report(out, "any name", err)
	fmt.Fprintln(out, l.Addr().String()[:1], len(l.Addr().String()))
	check(l.Close())
}

func unixLongPath(out io.Writer) {
	l, err := net.Listen("unix", strings.Repeat("x", 107))
	report(out, "107", err)
	check(l.Close())
	_, err = net.Listen("unix", strings.Repeat("x", 109))
	report(out, "109", err)
	_, err = net.Dial("unix", strings.Repeat("x", 200))
	report(out, "200", err)
}

func unixDatagrams(out io.Writer) {
	a := must(net.ListenUnixgram("unixgram", &net.UnixAddr{Name: "a", Net: "unixgram"}))
	b := must(net.ListenPacket("unixgram", "b"))
	defer b.Close()
	n, err := a.WriteTo([]byte("hello"), b.LocalAddr())
	report(out, fmt.Sprint(n), err)
	buffer := make([]byte, 3)
	n, from, err := b.ReadFrom(buffer)
	report(out, fmt.Sprintf("%s %v %s", buffer[:n], from, from.Network()), err)
	c, err := net.Dial("unixgram", "b")
	report(out, "dial", err)
	must(c.Write([]byte("one")))
	must(c.Write([]byte("two")))
	for range 2 {
		n, from := must2(b.ReadFrom(buffer))
		fmt.Fprintf(out, "%s %q\n", buffer[:n], fmt.Sprint(from))
	}
	check(errors.Join(c.Close(), a.Close()))
	_, err = os.Stat("a")
	report(out, "stat", err)
}

func unixDatagramErrors(out io.Writer) {
	a := must(net.ListenPacket("unixgram", "a"))
	c := must(net.Dial("unixgram", "a"))
	defer c.Close()
	check(a.Close())
	_, err := c.Write([]byte("x"))
	report(out, "the receiver is gone", err)
	b := must(net.ListenPacket("unixgram", "b"))
	defer b.Close()
	_, err = b.WriteTo([]byte("x"), &net.UnixAddr{Name: "a", Net: "unixgram"})
	report(out, "nobody", err)
	_, err = b.WriteTo([]byte("x"), &net.UnixAddr{Name: "b", Net: "unix"})
	report(out, "another kind", err)
	check(b.SetReadDeadline(time.Now().Add(10 * time.Millisecond)))
	_, _, err = b.ReadFrom(make([]byte, 1))
	report(out, "nothing", err)
}

func unixPackets(out io.Writer) {
	l, err := net.Listen("unixpacket", "s")
	report(out, "listen", err)
	defer l.Close()
	c, err := net.Dial("unixpacket", "s")
	report(out, "dial", err)
	s := must(l.Accept())
	defer s.Close()
	must(c.Write([]byte("first")))
	must(c.Write([]byte("second")))
	check(c.Close())
	b := make([]byte, 100)
	for range 3 {
		n, err := s.Read(b)
		report(out, fmt.Sprintf("%q", b[:n]), err)
	}
}

func unixConnect() (client, server *net.UnixConn) {
	l := must(net.ListenUnix("unix", &net.UnixAddr{Name: "s", Net: "unix"}))
	defer l.Close()
	client = must(net.Dial("unix", "s")).(*net.UnixConn)
	return client, must(l.AcceptUnix())
}

func unixCredentials(out io.Writer) {
	c, s := unixConnect()
	defer c.Close()
	defer s.Close()
	check(must(s.SyscallConn()).Control(func(fd uintptr) {
		who, err := unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED)
		report(out, "who", err)
		fmt.Fprintln(out, int(who.Pid) == os.Getpid(), int(who.Uid) == os.Geteuid(),
			int(who.Gid) == os.Getegid())
	}))
}

func unixPassHandle(out io.Writer) {
	c, s := unixConnect()
	defer c.Close()
	defer s.Close()
	check(os.WriteFile("f", []byte("content of a file"), 0o644))
	f := must(os.Open("f"))
	n, m, err := c.WriteMsgUnix([]byte("here"), unix.UnixRights(int(f.Fd())), nil)
	report(out, fmt.Sprint(n, m > 0), err)
	check(f.Close())
	b, control := make([]byte, 10), make([]byte, 100)
	n, m, _, _, err = s.ReadMsgUnix(b, control)
	report(out, string(b[:n]), err)
	messages := must(unix.ParseSocketControlMessage(control[:m]))
	fds, err := unix.ParseUnixRights(&messages[0])
	report(out, fmt.Sprint(len(messages), len(fds)), err)
	g := os.NewFile(uintptr(fds[0]), "received")
	defer g.Close()
	data, err := io.ReadAll(g)
	report(out, string(data), err)
}

func unixWrongKind(out io.Writer) {
	l := must(net.Listen("unix", "s"))
	defer l.Close()
	_, err := net.Dial("unixgram", "s")
	report(out, "datagrams to a stream", err)
	_, err = net.Dial("unixpacket", "s")
	report(out, "packets to a stream", err)
	_, err = os.Open("s")
	report(out, "open", err)
	_, err = os.ReadFile("s")
	report(out, "read", err)
	_, err = net.Listen("unixgram", "t")
	report(out, "listen", err)
}

func unixMode(out io.Writer) {
	l := must(net.Listen("unix", "s"))
	defer l.Close()
	fmt.Fprintln(out, must(os.Lstat("s")).Mode())
	report(out, "mode", os.Chmod("s", 0o600))
	fmt.Fprintln(out, must(os.Lstat("s")).Mode())
	fmt.Fprintln(out, must(os.ReadDir("."))[0])
	report(out, "rename", os.Rename("s", "t"))
	c, err := net.Dial("unix", "t")
	report(out, "dial", err)
	fmt.Fprintln(out, c.RemoteAddr())
	check(c.Close())
}

// unixNotify tells a service manager that the program is ready.
func unixNotify(out io.Writer) {
	manager := must(net.ListenPacket("unixgram", "notify"))
	defer manager.Close()
	check(os.Setenv("NOTIFY_SOCKET", "notify"))
	where := &net.UnixAddr{Name: os.Getenv("NOTIFY_SOCKET"), Net: "unixgram"}
	c, err := net.DialUnix("unixgram", nil, where)
	report(out, "dial", err)
	must(c.Write([]byte("READY=1")))
	check(c.Close())
	b := make([]byte, 100)
	n, _, err := manager.ReadFrom(b)
	report(out, string(b[:n]), err)
}

func unixPeerGone(out io.Writer) {
	c, s := unixConnect()
	defer c.Close()
	check(s.Close())
	_, err := c.Write([]byte("x"))
	report(out, "write", err)
	_, err = c.Read(make([]byte, 1))
	report(out, "read", err)
	c, s = unixConnect()
	defer s.Close()
	must(s.Write([]byte("never read")))
	check(c.Close())
	_, err = s.Read(make([]byte, 1))
	report(out, "read after unread data", err)
}

func unixRemovedPath(out io.Writer) {
	l := must(net.Listen("unix", "s"))
	check(os.Remove("s"))
	_, err := net.Dial("unix", "s")
	report(out, "dial", err)
	l2, err := net.Listen("unix", "s")
	report(out, "another", err)
	report(out, "close the first", l.Close())
	_, err = os.Stat("s")
	report(out, "stat", err)
	report(out, "close the second", l2.Close())
}

func unixHalfClose(out io.Writer) {
	c, s := unixConnect()
	defer s.Close()
	must(c.Write([]byte("question")))
	check(c.CloseWrite())
	data, err := io.ReadAll(s)
	report(out, string(data), err)
	must(s.Write([]byte("answer")))
	check(s.Close())
	data, err = io.ReadAll(c)
	report(out, string(data), err)
	_, err = c.Write([]byte("x"))
	report(out, "write", err)
	check(c.Close())
}
