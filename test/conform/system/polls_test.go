//go:build linux

package system

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

var polls = []program{
	pollPipe, pollTimeout, pollErrors, selectSleeps, epollPipe, epollOnce, epollErrors, epollSockets,
	eventCounter, timerHandle, watchFolder, watchErrors, pollWakesUp, epollServer, watchOneFile,
	watchFolderItself, pollPeerEnded, pollAgainAndAgain, askAgainAndAgain,
}

// uninterrupted repeats a call that a signal has ended early. The runtime sends signals to its own
// threads at any time.
func uninterrupted(call func() error) error {
	for {
		if err := call(); err != unix.EINTR {
			return err
		}
	}
}

func poll(fds []unix.PollFd, milliseconds int) (n int, err error) {
	err = uninterrupted(func() error {
		n, err = unix.Poll(fds, milliseconds)
		return err
	})
	return n, err
}

func epollWait(fd int, events []unix.EpollEvent, milliseconds int) (n int, err error) {
	err = uninterrupted(func() error {
		n, err = unix.EpollWait(fd, events, milliseconds)
		return err
	})
	return n, err
}

func pollPipe(out io.Writer) {
	r, w := must2(os.Pipe())
	defer r.Close()
	fds := []unix.PollFd{{Fd: int32(r.Fd()), Events: unix.POLLIN}, {Fd: int32(w.Fd()),
		Events: unix.POLLOUT}}
	look := func() {
		n, err := unix.Poll(fds, 0)
		report(out, fmt.Sprintf("%d %#x %#x", n, fds[0].Revents, fds[1].Revents), err)
	}
	look()
	must(w.WriteString("x"))
	look()
	must(r.Read(make([]byte, 1)))
	check(w.Close())
	fds[1].Fd = -1
	look()
}

func pollTimeout(out io.Writer) {
	r, w := must2(os.Pipe())
	defer r.Close()
	defer w.Close()
	began := time.Now()
	n, err := poll([]unix.PollFd{{Fd: int32(r.Fd()), Events: unix.POLLIN}}, 30)
	report(out, fmt.Sprint(n), err)
	fmt.Fprintln(out, time.Since(began) >= 30*time.Millisecond)
	n, err = unix.Ppoll(nil, &unix.Timespec{}, nil)
	report(out, fmt.Sprint(n), err)
}

func pollErrors(out io.Writer) {
	fds := []unix.PollFd{{Fd: 999, Events: unix.POLLIN}}
	n, err := unix.Poll(fds, 0)
	report(out, fmt.Sprintf("%d %#x", n, fds[0].Revents), err)
	r, w := must2(os.Pipe())
	defer w.Close()
	check(r.Close())
	fds[0] = unix.PollFd{Fd: int32(w.Fd()), Events: unix.POLLOUT}
	n, err = unix.Poll(fds, -1)
	report(out, fmt.Sprintf("%d %#x", n, fds[0].Revents), err)
	f := must(os.Create("f"))
	defer f.Close()
	fds[0] = unix.PollFd{Fd: int32(f.Fd()), Events: unix.POLLIN | unix.POLLOUT}
	n, err = unix.Poll(fds, -1)
	report(out, fmt.Sprintf("%d %#x", n, fds[0].Revents), err)
}

func selectSleeps(out io.Writer) {
	began := time.Now()
	report(out, "sleep", uninterrupted(func() error {
		_, err := unix.Select(0, nil, nil, nil, &unix.Timeval{Usec: 1000})
		return err
	}))
	fmt.Fprintln(out, time.Since(began) >= time.Millisecond)
}

func epollPipe(out io.Writer) {
	r, w := must2(os.Pipe())
	defer r.Close()
	fd := int(r.Fd())
	e, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	report(out, "create", err)
	defer unix.Close(e)
	check(unix.EpollCtl(e, unix.EPOLL_CTL_ADD, fd, &unix.EpollEvent{Events: unix.EPOLLIN, Fd: 7}))
	events := make([]unix.EpollEvent, 4)
	wait := func() {
		n, err := epollWait(e, events, 5)
		report(out, fmt.Sprintf("%d %#x %d", n, events[0].Events, events[0].Fd), err)
	}
	wait()
	must(w.WriteString("xy"))
	wait()
	wait()
	edge := unix.EpollEvent{Events: unix.EPOLLIN | unix.EPOLLET, Fd: 8}
	check(unix.EpollCtl(e, unix.EPOLL_CTL_MOD, fd, &edge))
	wait()
	wait()
	must(w.WriteString("z"))
	wait()
	check(w.Close())
	wait()
	report(out, "delete", unix.EpollCtl(e, unix.EPOLL_CTL_DEL, fd, nil))
	wait()
}

func epollOnce(out io.Writer) {
	p := must(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0))
	defer unix.Close(p[0])
	defer unix.Close(p[1])
	e := must(unix.EpollCreate1(0))
	defer unix.Close(e)
	once := unix.EpollEvent{Events: unix.EPOLLOUT | unix.EPOLLONESHOT, Fd: int32(p[0])}
	check(unix.EpollCtl(e, unix.EPOLL_CTL_ADD, p[0], &once))
	events := make([]unix.EpollEvent, 4)
	for i := range 3 {
		n, err := unix.EpollWait(e, events, 0)
		report(out, fmt.Sprint(n), err)
		if i == 1 {
			check(unix.EpollCtl(e, unix.EPOLL_CTL_MOD, p[0], &once))
		}
	}
}

func epollErrors(out io.Writer) {
	e := must(unix.EpollCreate1(0))
	defer unix.Close(e)
	r, w := must2(os.Pipe())
	defer r.Close()
	defer w.Close()
	event := unix.EpollEvent{Events: unix.EPOLLIN}
	fd := int(r.Fd())
	report(out, "change what is not there", unix.EpollCtl(e, unix.EPOLL_CTL_MOD, fd, &event))
	report(out, "delete it", unix.EpollCtl(e, unix.EPOLL_CTL_DEL, fd, nil))
	check(unix.EpollCtl(e, unix.EPOLL_CTL_ADD, fd, &event))
	report(out, "add twice", unix.EpollCtl(e, unix.EPOLL_CTL_ADD, fd, &event))
	report(out, "itself", unix.EpollCtl(e, unix.EPOLL_CTL_ADD, e, &event))
	report(out, "closed", unix.EpollCtl(e, unix.EPOLL_CTL_ADD, 999, &event))
	f := must(os.Create("f"))
	defer f.Close()
	report(out, "file", unix.EpollCtl(e, unix.EPOLL_CTL_ADD, int(f.Fd()), &event))
	_, err := unix.EpollWait(e, nil, 0)
	report(out, "no room", err)
	_, err = unix.EpollWait(fd, make([]unix.EpollEvent, 1), 0)
	report(out, "no epoll", err)
}

func epollSockets(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener)
	defer l.Close()
	e := must(unix.EpollCreate1(0))
	defer unix.Close(e)
	raw := must(l.SyscallConn())
	check(raw.Control(func(fd uintptr) {
		event := unix.EpollEvent{Events: unix.EPOLLIN, Fd: 1}
		check(unix.EpollCtl(e, unix.EPOLL_CTL_ADD, int(fd), &event))
	}))
	events := make([]unix.EpollEvent, 1)
	fmt.Fprintln(out, must(unix.EpollWait(e, events, 0)))
	c := must(net.Dial("tcp", l.Addr().String()))
	defer c.Close()
	n, err := epollWait(e, events, 10_000)
	report(out, fmt.Sprintf("%d %#x %d", n, events[0].Events, events[0].Fd), err)
	check(must(l.Accept()).Close())
	fmt.Fprintln(out, must(unix.EpollWait(e, events, 0)))
}

func eventCounter(out io.Writer) {
	fd, err := unix.Eventfd(2, unix.EFD_NONBLOCK|unix.EFD_CLOEXEC)
	report(out, "create", err)
	defer unix.Close(fd)
	b := make([]byte, 8)
	binary.NativeEndian.PutUint64(b, 40)
	must(unix.Write(fd, b))
	n, err := unix.Read(fd, b)
	report(out, fmt.Sprint(n, binary.NativeEndian.Uint64(b)), err)
	_, err = unix.Read(fd, b)
	report(out, "read", err)
	_, err = unix.Write(fd, b[:4])
	report(out, "write half", err)
}

func timerHandle(out io.Writer) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	report(out, "create", err)
	defer unix.Close(fd)
	b := make([]byte, 8)
	_, err = unix.Read(fd, b)
	report(out, "read", err)
	value := unix.ItimerSpec{Value: unix.Timespec{Nsec: 10e6}}
	report(out, "set", unix.TimerfdSettime(fd, 0, &value, nil))
	n, err := poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 10_000)
	report(out, fmt.Sprint("poll ", n), err)
	_, err = unix.Read(fd, b)
	report(out, fmt.Sprint(binary.NativeEndian.Uint64(b)), err)
}

// watchFolder does what fsnotify does, which programs use to reload their configuration.
func watchFolder(out io.Writer) {
	check(os.Mkdir("d", 0o755))
	fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	report(out, "create", err)
	f := os.NewFile(uintptr(fd), "inotify")
	defer f.Close()
	const what = unix.IN_CREATE | unix.IN_CLOSE_WRITE | unix.IN_MOVE | unix.IN_DELETE
	watch, err := unix.InotifyAddWatch(fd, "d", what)
	report(out, "watch", err)
	events := func() {
		check(f.SetReadDeadline(time.Now().Add(30 * time.Millisecond)))
		b := make([]byte, 4096)
		for {
			n, err := f.Read(b)
			if err != nil {
				report(out, "end", err)
				return
			}
			for rest := b[:n]; len(rest) > 0; {
				e := (*unix.InotifyEvent)(unsafe.Pointer(&rest[0]))
				name := rest[unix.SizeofInotifyEvent : unix.SizeofInotifyEvent+e.Len]
				fmt.Fprintf(out, "%#x %s\n", e.Mask, strings.TrimRight(string(name), "\x00"))
				rest = rest[unix.SizeofInotifyEvent+e.Len:]
			}
		}
	}
	events()
	check(os.WriteFile("d/new", []byte("x"), 0o644))
	check(os.Rename("d/new", "d/config"))
	check(os.Mkdir("d/sub", 0o755))
	check(os.Remove("d/config"))
	events()
	_, err = unix.InotifyRmWatch(fd, uint32(watch))
	report(out, "end of the watch", err)
	events()
}

func watchErrors(out io.Writer) {
	fd := must(unix.InotifyInit1(0))
	defer unix.Close(fd)
	_, err := unix.InotifyAddWatch(fd, "missing", unix.IN_MODIFY)
	report(out, "missing", err)
	_, err = unix.InotifyAddWatch(fd, ".", 0)
	report(out, "nothing", err)
	check(os.WriteFile("f", nil, 0o644))
	_, err = unix.InotifyAddWatch(fd, "f", unix.IN_MODIFY|unix.IN_ONLYDIR)
	report(out, "no folder", err)
	_, err = unix.InotifyRmWatch(fd, 99)
	report(out, "remove", err)
}

func pollWakesUp(out io.Writer) {
	r, w := must2(os.Pipe())
	defer r.Close()
	defer w.Close()
	go func() {
		time.Sleep(20 * time.Millisecond)
		must(w.WriteString("x"))
	}()
	fds := []unix.PollFd{{Fd: int32(r.Fd()), Events: unix.POLLIN}}
	n, err := poll(fds, 60_000)
	report(out, fmt.Sprint(n, fds[0].Revents), err)
}

// epollServer is a loop over events, as gnet and evio have it.
func epollServer(out io.Writer) {
	l := must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_NONBLOCK, 0))
	check(unix.Bind(l, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	check(unix.Listen(l, 10))
	port := must(unix.Getsockname(l)).(*unix.SockaddrInet4).Port
	e := must(unix.EpollCreate1(0))
	add := func(fd int) {
		event := unix.EpollEvent{Events: unix.EPOLLIN, Fd: int32(fd)}
		check(unix.EpollCtl(e, unix.EPOLL_CTL_ADD, fd, &event))
	}
	add(l)
	done := make(chan []string)
	go func() {
		var got []string
		for range 3 {
			c := must(net.Dial("tcp", fmt.Sprint("127.0.0.1:", port)))
			must(c.Write([]byte("hello")))
			b := make([]byte, 5)
			must(io.ReadFull(c, b))
			got = append(got, string(b))
			check(c.Close())
		}
		done <- got
	}()
	events := make([]unix.EpollEvent, 8)
	for closed := 0; closed < 3; {
		for _, event := range events[:must(epollWait(e, events, -1))] {
			if int(event.Fd) == l {
				c, _ := must2(unix.Accept4(l, unix.SOCK_NONBLOCK))
				add(c)
				continue
			}
			b := make([]byte, 10)
			n := must(unix.Read(int(event.Fd), b))
			if n == 0 {
				check(unix.Close(int(event.Fd)))
				closed++
				continue
			}
			slices.Reverse(b[:n])
			must(unix.Write(int(event.Fd), b[:n]))
		}
	}
	fmt.Fprintln(out, <-done)
	check(unix.Close(e))
	check(unix.Close(l))
}

// readEvents prints what a watch has noticed.
func readEvents(out io.Writer, fd int, names map[int32]string) {
	b := make([]byte, 4096)
	for {
		n, err := unix.Read(fd, b)
		if err != nil {
			fmt.Fprintln(out, "end", err)
			return
		}
		for at := 0; at < n; {
			wd := int32(binary.NativeEndian.Uint32(b[at:]))
			mask := binary.NativeEndian.Uint32(b[at+4:])
			cookie := binary.NativeEndian.Uint32(b[at+8:])
			l := int(binary.NativeEndian.Uint32(b[at+12:]))
			fmt.Fprintf(out, "%s %#x cookie %v %q\n", names[wd], mask, cookie != 0, strings.TrimRight(string(b[at+16:at+16+l]), "\x00"))
			at += 16 + l
		}
	}
}

func watchOneFile(out io.Writer) {
	check(os.WriteFile("conf", []byte("a"), 0o644))
	fd := must(unix.InotifyInit1(unix.IN_NONBLOCK))
	wd, err := unix.InotifyAddWatch(fd, "conf", unix.IN_ALL_EVENTS)
	check(err)
	names := map[int32]string{int32(wd): "conf"}
	step := func(s string, f func() error) { fmt.Fprintln(out, "--", s, f()); readEvents(out, fd, names) }
	step("append", func() error {
		f := must(os.OpenFile("conf", os.O_APPEND|os.O_WRONLY, 0))
		f.WriteString("b")
		return f.Close()
	})
	step("write", func() error { return os.WriteFile("conf", []byte("new"), 0o644) })
	step("chmod", func() error { return os.Chmod("conf", 0o600) })
	step("chtimes", func() error { return os.Chtimes("conf", time.Unix(1, 0), time.Unix(1, 0)) })
	step("read", func() error { _, err := os.ReadFile("conf"); return err })
	step("truncate", func() error { return os.Truncate("conf", 0) })
	step("link", func() error { return os.Link("conf", "other") })
	step("unlink other", func() error { return os.Remove("other") })
	step("rename away", func() error { return os.Rename("conf", "conf.old") })
	step("rename back", func() error { return os.Rename("conf.old", "conf") })
	step("replace", func() error { check(os.WriteFile("tmp", []byte("x"), 0o644)); return os.Rename("tmp", "conf") })
	step("write new", func() error { return os.WriteFile("conf", []byte("new"), 0o644) })
	_, err = unix.InotifyRmWatch(fd, uint32(wd))
	report(out, "rm", err)
}

func watchFolderItself(out io.Writer) {
	check(os.Mkdir("d", 0o755))
	check(os.Mkdir("e", 0o755))
	fd := must(unix.InotifyInit1(unix.IN_NONBLOCK))
	wd := must(unix.InotifyAddWatch(fd, "d", unix.IN_ALL_EVENTS))
	we := must(unix.InotifyAddWatch(fd, "e", unix.IN_MOVED_TO|unix.IN_CREATE|unix.IN_ONLYDIR))
	names := map[int32]string{int32(wd): "d", int32(we): "e"}
	step := func(s string, f func() error) { fmt.Fprintln(out, "--", s, f()); readEvents(out, fd, names) }
	step("create", func() error { return os.WriteFile("d/a", nil, 0o644) })
	step("write", func() error { return os.WriteFile("d/a", []byte("x"), 0o644) })
	step("mkdir", func() error { return os.Mkdir("d/sub", 0o755) })
	step("in sub", func() error { return os.WriteFile("d/sub/x", nil, 0o644) })
	step("symlink", func() error { return os.Symlink("sub", "d/..data") })
	step("swap", func() error { check(os.Symlink("a", "d/..tmp")); return os.Rename("d/..tmp", "d/..data") })
	step("move", func() error { return os.Rename("d/a", "e/a") })
	step("move dir", func() error { return os.Rename("d/sub", "e/sub") })
	step("rename self", func() error { return os.Rename("d", "dd") })
	step("chmod self", func() error { return os.Chmod("dd", 0o700) })
	step("list", func() error { _, err := os.ReadDir("dd"); return err })
	step("remove all", func() error { return os.RemoveAll("dd") })
	_, err := unix.InotifyAddWatch(fd, "none", unix.IN_ALL_EVENTS)
	report(out, "none", err)
	check(os.WriteFile("f", nil, 0o644))
	_, err = unix.InotifyAddWatch(fd, "f", unix.IN_CREATE|unix.IN_ONLYDIR)
	report(out, "onlydir", err)
}

func pollPeerEnded(out io.Writer) {
	c, s := connect()
	s.CloseWrite()
	time.Sleep(20 * time.Millisecond)
	r := must(c.SyscallConn())
	p := func(what string) {
		r.Control(func(fd uintptr) {
			fds := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN | unix.POLLOUT | unix.POLLRDHUP}}
			n, err := unix.Poll(fds, 0)
			fmt.Fprintf(out, "%s %d %v %#x\n", what, n, err, fds[0].Revents)
		})
	}
	p("half")
	c.CloseWrite()
	time.Sleep(20 * time.Millisecond)
	p("both")
	c, s = connect()
	r = must(c.SyscallConn())
	p("idle")
	s.SetLinger(0)
	s.Close()
	time.Sleep(20 * time.Millisecond)
	p("reset")
	c.Read(make([]byte, 1))
	p("reset read")
	l := must(net.Listen("tcp", "127.0.0.1:0")).(*net.TCPListener)
	r = must(l.SyscallConn())
	p("listener")
	must(net.Dial("tcp", l.Addr().String()))
	time.Sleep(20 * time.Millisecond)
	p("listener with one")
}

// pollAgainAndAgain asks without waiting until another goroutine has emptied a pipe.
func pollAgainAndAgain(out io.Writer) {
	e := must(unix.EpollCreate1(0))
	defer unix.Close(e)
	var p [2]int
	check(unix.Pipe(p[:]))
	check(unix.EpollCtl(e, unix.EPOLL_CTL_ADD, p[0], &unix.EpollEvent{Events: unix.EPOLLIN, Fd: 1}))
	for _, ready := range []func() int{
		func() int { return must(epollWait(e, make([]unix.EpollEvent, 1), 0)) },
		func() int { return must(poll([]unix.PollFd{{Fd: int32(p[0]), Events: unix.POLLIN}}, 0)) },
	} {
		must(unix.Write(p[1], []byte("x")))
		go unix.Read(p[0], make([]byte, 1))
		for ready() > 0 {
		}
		fmt.Fprintln(out, "the pipe is empty")
	}
}

// askAgainAndAgain makes calls that don't wait until another goroutine, which sleeps first, has
// done something.
func askAgainAndAgain(out io.Writer) {
	p := must(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_NONBLOCK, 0))
	f := must(os.Create("f"))
	defer f.Close()
	read := func(fd int) bool {
		n, _ := unix.Read(fd, make([]byte, 1))
		return n == 1
	}
	for _, wait := range []struct {
		what string
		do   func()
		done func() bool
	}{
		{"socket", func() { must(unix.Write(p[1], []byte("x"))) }, func() bool { return read(p[0]) }},
		{"size", func() { check(f.Truncate(1)) }, func() bool { return must(f.Stat()).Size() == 1 }},
		{"end", func() { must(f.Write([]byte("xy"))) }, func() bool { n, _ := f.ReadAt(make([]byte, 1), 1); return n == 1 }},
	} {
		go func() {
			time.Sleep(20 * time.Millisecond)
			wait.do()
		}()
		for !wait.done() {
		}
		fmt.Fprintln(out, wait.what)
	}
}
