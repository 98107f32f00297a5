//go:build linux

package races_test

import (
	"context"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/sim"
)

// Linux lets the threads of a process make any system calls at the same time. So does a node.
func TestMachineHasNoRaces(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it makes each kind of system call from several threads")
	}
	for name, prepare := range map[string]func(*sim.World) calls{
		"files": fileCalls, "sockets": socketCalls, "events": eventCalls, "process": processCalls,
	} {
		t.Run(name, func(t *testing.T) {
			sim.Config{Runs: worlds}.Test(t, func(w *sim.World) {
				done := make(chan bool)
				n := w.Node("a", func(context.Context, *sim.Node) error {
					overlap(w, prepare(w))
					close(done)
					return nil
				})
				w.Run(time.Duration(w.Rand("crash").IntN(2)) * time.Millisecond)
				if w.Rand("wait").IntN(4) > 0 { // else the crash may come in the middle of the calls
					<-done
				}
				n.Crash()
			})
		})
	}
}

// must fails the current world by a panic if a step of its preparation has failed.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func buffer() []byte { return make([]byte, 8) }

func soon() time.Time { return time.Now().Add(10 * time.Millisecond) }

func fileCalls(*sim.World) calls {
	f, dir := must(os.Create("/tmp/file")), must(os.Open("/tmp"))
	must(f.Write(make([]byte, 4096)))
	fd := int(f.Fd())
	lock := func(kind int16) {
		syscall.FcntlFlock(uintptr(fd), syscall.F_SETLK, &syscall.Flock_t{Type: kind, Len: 1})
	}
	return calls{
		"Read":      func() { f.Read(buffer()) },
		"ReadAt":    func() { f.ReadAt(buffer(), 1) },
		"Write":     func() { f.Write(buffer()) },
		"WriteAt":   func() { f.WriteAt(buffer(), 1) },
		"Seek":      func() { f.Seek(0, io.SeekStart) },
		"Sync":      func() { f.Sync() },
		"Stat":      func() { f.Stat(); os.Stat("/tmp/file") },
		"Truncate":  func() { f.Truncate(4096) },
		"Close":     func() { f.Close() },
		"ReadDir":   func() { dir.ReadDir(1) },
		"ReadFile":  func() { os.ReadFile("/tmp/file") },
		"WriteFile": func() { os.WriteFile("/tmp/other", buffer(), 0o666) },
		"Rename":    func() { os.Rename("/tmp/file", "/tmp/other") },
		"Remove":    func() { os.Remove("/tmp/file") },
		"Mkdir":     func() { os.MkdirAll("/tmp/a/b", 0o777) },
		"Chdir":     func() { os.Chdir("/tmp"); os.Getwd() },
		"write":     func() { syscall.Write(fd, buffer()) },
		"close":     func() { syscall.Close(fd) },
		"dup":       func() { syscall.Dup(fd) },
		"fcntl":     func() { syscall.SetNonblock(fd, true) },
		"flock":     func() { syscall.Flock(fd, syscall.LOCK_EX); syscall.Flock(fd, syscall.LOCK_UN) },
		"lock":      func() { lock(syscall.F_WRLCK); lock(syscall.F_UNLCK) },
		"mmap": func() {
			if b, err := syscall.Mmap(fd, 0, 4096, syscall.PROT_READ, syscall.MAP_SHARED); err == nil {
				syscall.Munmap(b)
			}
		},
	}
}

func socketCalls(w *sim.World) calls {
	network, address := "tcp", "127.0.0.1:80"
	if w.Rand("family").IntN(2) == 0 {
		network, address = "unix", "/tmp/socket"
	}
	l := must(net.Listen(network, address))
	client, server := must(net.Dial(network, address)), must(l.Accept())
	packets := must(net.ListenPacket("udp", "127.0.0.1:53"))
	l.(interface{ SetDeadline(time.Time) error }).SetDeadline(soon())
	server.SetDeadline(soon())
	packets.SetDeadline(soon())
	raw := must(server.(syscall.Conn).SyscallConn())
	return calls{
		"Accept":         func() { l.Accept() },
		"Dial":           func() { net.Dial(network, address) },
		"Listen":         func() { net.Listen(network, address+"1") },
		"Read":           func() { server.Read(buffer()) },
		"Write":          func() { client.Write(buffer()) },
		"Write back":     func() { server.Write(buffer()) },
		"SetDeadline":    func() { server.SetDeadline(soon()) },
		"Close client":   func() { client.Close() },
		"Close server":   func() { server.Close() },
		"Close listener": func() { l.Close() },
		"ReadFrom":       func() { packets.ReadFrom(buffer()) },
		"WriteTo":        func() { packets.WriteTo(buffer(), packets.LocalAddr()) },
		"Close packets":  func() { packets.Close() },
		"LookupHost":     func() { net.LookupHost("a") },
		"Interfaces":     func() { net.InterfaceAddrs() },
		"options": func() {
			raw.Control(func(fd uintptr) {
				syscall.GetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_KEEPALIVE)
				syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_KEEPALIVE, 1)
			})
		},
	}
}

func eventCalls(*sim.World) calls {
	r, w, _ := os.Pipe()
	r.SetDeadline(soon())
	descriptor := func(trap, a, b uintptr) int {
		fd, _, errno := syscall.Syscall(trap, a, b, 0)
		if errno != 0 {
			panic(errno)
		}
		return int(fd)
	}
	counter := descriptor(syscall.SYS_EVENTFD2, 0, syscall.O_NONBLOCK)
	timer := descriptor(syscall.SYS_TIMERFD_CREATE, 1, syscall.O_NONBLOCK)
	watcher, epoll := must(syscall.InotifyInit1(syscall.O_NONBLOCK)), must(syscall.EpollCreate1(0))
	must(syscall.InotifyAddWatch(watcher, "/tmp", syscall.IN_ALL_EVENTS))
	watch := func(op, fd int) { syscall.EpollCtl(epoll, op, fd, &syscall.EpollEvent{Events: syscall.EPOLLIN}) }
	watch(syscall.EPOLL_CTL_ADD, counter)
	watch(syscall.EPOLL_CTL_ADD, timer)
	return calls{
		"read pipe":     func() { r.Read(buffer()) },
		"write pipe":    func() { w.Write(buffer()) },
		"close reader":  func() { r.Close() },
		"close writer":  func() { w.Close() },
		"read counter":  func() { syscall.Read(counter, buffer()) },
		"write counter": func() { syscall.Write(counter, []byte{1, 0, 0, 0, 0, 0, 0, 0}) },
		"close counter": func() { syscall.Close(counter) },
		"read timer":    func() { syscall.Read(timer, buffer()) },
		"epoll_wait":    func() { syscall.EpollWait(epoll, make([]syscall.EpollEvent, 2), 10) },
		"epoll_ctl":     func() { watch(syscall.EPOLL_CTL_ADD, watcher); watch(syscall.EPOLL_CTL_DEL, watcher) },
		"add watch":     func() { syscall.InotifyAddWatch(watcher, "/var", syscall.IN_ALL_EVENTS) },
		"read watcher":  func() { syscall.Read(watcher, make([]byte, 256)) },
		"change":        func() { os.WriteFile("/tmp/file", buffer(), 0o666) },
		"set timer": func() {
			when := [2]syscall.Timespec{1: {Nsec: 1000}}
			syscall.Syscall6(syscall.SYS_TIMERFD_SETTIME, uintptr(timer), 0, uintptr(unsafe.Pointer(&when)), 0, 0, 0)
		},
		"fifo": func() {
			syscall.Mkfifo("/tmp/fifo", 0o666)
			if f, err := os.OpenFile("/tmp/fifo", os.O_RDWR, 0); err == nil {
				f.Write(buffer())
				f.Close()
			}
		},
	}
}

func processCalls(*sim.World) calls {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGUSR1)
	return calls{
		"Setenv":    func() { os.Setenv("TZ", "UTC") },
		"Getenv":    func() { os.Getenv("TZ"); os.Environ() },
		"Now":       func() { io.WriteString(io.Discard, time.Now().String()) },
		"Print":     func() { os.Stdout.WriteString("a part") },
		"Notify":    func() { signal.Notify(make(chan os.Signal, 1), syscall.SIGUSR2) },
		"Kill":      func() { syscall.Kill(os.Getpid(), syscall.SIGUSR1) },
		"Umask":     func() { syscall.Umask(0o77) },
		"Getrlimit": func() { syscall.Getrlimit(syscall.RLIMIT_NOFILE, new(syscall.Rlimit)) },
		"Setrlimit": func() { syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 100, Max: 100}) },
		"Create":    func() { os.Create("/tmp/first use of the disk") },
		"Listen":    func() { net.Listen("tcp", ":0") },
		"proc":      func() { os.ReadFile("/proc/self/status"); os.ReadDir("/proc/self/fd") },
		"refused":   func() { exec.Command("/bin/true").Run() },
	}
}
