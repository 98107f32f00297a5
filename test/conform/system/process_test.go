//go:build linux

package system

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/user"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

var process = []program{
	environment, environmentErrors, environmentList, clearedEnvironment, homeAndCache, identity,
	processIDs, kernelName, limits, usage, procSelf, procHandles, devices, pageSize, arguments,
	otherProcesses, randomBytes, handleNumbers, closedHandleNumber, currentUser, systemFiles,
	executable, spaceOnDisk, priority, closeOnExec,
}

func environment(out io.Writer) {
	report(out, "set", os.Setenv("SERVICE_PORT", "8080"))
	value, ok := os.LookupEnv("SERVICE_PORT")
	fmt.Fprintln(out, value, ok, os.ExpandEnv("port ${SERVICE_PORT}, $SERVICE_NONE."))
	report(out, "empty", os.Setenv("SERVICE_PORT", ""))
	value, ok = os.LookupEnv("SERVICE_PORT")
	fmt.Fprintf(out, "%q %t\n", value, ok)
	report(out, "unset", os.Unsetenv("SERVICE_PORT"))
	value, ok = os.LookupEnv("SERVICE_PORT")
	fmt.Fprintf(out, "%q %t\n", value, ok)
	report(out, "unset again", os.Unsetenv("SERVICE_PORT"))
}

func environmentErrors(out io.Writer) {
	report(out, "no name", os.Setenv("", "x"))
	report(out, "equals sign", os.Setenv("A=B", "x"))
	report(out, "zero in the name", os.Setenv("A\x00", "x"))
	report(out, "zero in the value", os.Setenv("A", "x\x00"))
	report(out, "unset no name", os.Unsetenv(""))
	value, ok := os.LookupEnv("")
	fmt.Fprintf(out, "%q %t\n", value, ok)
}

func environmentList(out io.Writer) {
	check(os.Setenv("LIST_B", "1=2"))
	check(os.Setenv("LIST_A", "x"))
	check(os.Setenv("LIST_B", "3"))
	for _, line := range os.Environ() {
		if strings.HasPrefix(line, "LIST_") {
			fmt.Fprintln(out, line)
		}
	}
	value, ok := syscall.Getenv("LIST_A")
	fmt.Fprintln(out, value, ok)
}

func clearedEnvironment(out io.Writer) {
	check(os.Setenv("X", "1"))
	os.Clearenv()
	fmt.Fprintln(out, len(os.Environ()), os.Getenv("X") == "", os.Getenv("PATH") == "")
	check(os.Setenv("Y", "2"))
	fmt.Fprintln(out, os.Environ())
}

func homeAndCache(out io.Writer) {
	check(os.Setenv("HOME", "/home/somebody"))
	home, err := os.UserHomeDir()
	report(out, home, err)
	check(os.Unsetenv("XDG_CACHE_HOME"))
	cache, err := os.UserCacheDir()
	report(out, cache, err)
	check(os.Setenv("XDG_CONFIG_HOME", "/etc/xdg"))
	config, err := os.UserConfigDir()
	report(out, config, err)
	check(os.Unsetenv("HOME"))
	_, err = os.UserHomeDir()
	report(out, "no home", err)
}

func identity(out io.Writer) {
	fmt.Fprintln(out, os.Getuid() == syscall.Getuid(), os.Getuid() == os.Geteuid(),
		os.Getgid() == os.Getegid())
	groups, err := os.Getgroups()
	report(out, fmt.Sprint(len(groups) >= 0), err)
	fmt.Fprintln(out, unix.Getuid() == os.Getuid(), unix.Getgid() == os.Getgid())
}

func processIDs(out io.Writer) {
	fmt.Fprintln(out, os.Getpid() > 0, os.Getpid() == syscall.Getpid(), os.Getpid() != os.Getppid())
	fmt.Fprintln(out, unix.Getpid() == os.Getpid(), unix.Getppid() == os.Getppid())
	link, err := os.Readlink("/proc/self")
	report(out, fmt.Sprint(link == strconv.Itoa(os.Getpid())), err)
	group, err := unix.Getpgid(0)
	report(out, fmt.Sprint(group > 0, group == unix.Getpgrp()), err)
}

func kernelName(out io.Writer) {
	var u unix.Utsname
	report(out, "uname", unix.Uname(&u))
	name := func(b []byte) string { return string(b[:bytes.IndexByte(b, 0)]) }
	fmt.Fprintln(out, name(u.Sysname[:]), name(u.Nodename[:]) == must(os.Hostname()),
		name(u.Release[:]) != "")
	machine := map[string]string{"amd64": "x86_64", "arm64": "aarch64"}[runtime.GOARCH]
	fmt.Fprintln(out, name(u.Machine[:]) == machine)
}

func limits(out io.Writer) {
	var l syscall.Rlimit
	report(out, "files", syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l))
	f := must(os.Create("f"))
	fmt.Fprintln(out, "a handle is below the limit:", uint64(f.Fd()) < l.Cur)
	check(f.Close())
	fmt.Fprintln(out, l.Cur > 100, l.Cur <= l.Max)
	l.Cur = 200
	report(out, "set", syscall.Setrlimit(syscall.RLIMIT_NOFILE, &l))
	var got syscall.Rlimit
	check(syscall.Getrlimit(syscall.RLIMIT_NOFILE, &got))
	fmt.Fprintln(out, got.Cur, got.Max == l.Max)
	var err error
	for i := 0; err == nil; i++ {
		_, err = os.Create(fmt.Sprint("f", i)) // kept open on purpose
		if i > 200 {
			break
		}
	}
	fmt.Fprintln(out, errors.Is(err, syscall.EMFILE))
}

func usage(out io.Writer) {
	var u syscall.Rusage
	report(out, "usage", syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	fmt.Fprintln(out, u.Maxrss >= 0, u.Utime.Sec >= 0)
	var info syscall.Sysinfo_t
	report(out, "system", syscall.Sysinfo(&info))
	fmt.Fprintln(out, info.Totalram > 0, info.Uptime > 0)
	report(out, "nonsense", syscall.Getrusage(77, &u))
}

func procSelf(out io.Writer) {
	line, err := os.ReadFile("/proc/self/cmdline")
	report(out, fmt.Sprint(strings.HasSuffix(string(line), "\x00")), err)
	status, err := os.ReadFile("/proc/self/status")
	mine := fmt.Sprintf("Pid:\t%d\n", os.Getpid())
	report(out, fmt.Sprint(strings.Contains(string(status), mine)), err)
	stat, err := os.ReadFile("/proc/self/stat")
	report(out, fmt.Sprint(strings.HasPrefix(string(stat), fmt.Sprint(os.Getpid(), " ("))), err)
	limits, err := os.ReadFile("/proc/self/limits")
	report(out, fmt.Sprint(strings.Contains(string(limits), "Max open files")), err)
}

func procHandles(out io.Writer) {
	f := must(os.Create("open-file"))
	defer f.Close()
	target, err := os.Readlink(fmt.Sprint("/proc/self/fd/", f.Fd()))
	report(out, filepath.Base(target), err)
	var found bool
	for _, e := range must(os.ReadDir("/proc/self/fd")) {
		found = found || e.Name() == fmt.Sprint(f.Fd())
	}
	fmt.Fprintln(out, found)
	again, err := os.OpenFile(fmt.Sprint("/proc/self/fd/", f.Fd()), os.O_WRONLY, 0)
	report(out, "open", err)
	must(again.WriteString("through /proc"))
	check(again.Close())
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("open-file")))
}

func devices(out io.Writer) {
	null := must(os.OpenFile(os.DevNull, os.O_RDWR, 0))
	defer null.Close()
	n, err := null.WriteString("gone")
	report(out, fmt.Sprint("null ", n), err)
	n, err = null.Read(make([]byte, 1))
	report(out, fmt.Sprint("null ", n), err)
	fmt.Fprintln(out, must(null.Stat()).Mode())
	zero := must(os.Open("/dev/zero"))
	defer zero.Close()
	b := []byte("xxxx")
	n, err = zero.Read(b)
	report(out, fmt.Sprint("zero ", n, b), err)
	random := must(os.Open("/dev/urandom"))
	defer random.Close()
	n, err = io.ReadFull(random, make([]byte, 1000))
	report(out, fmt.Sprint("random ", n), err)
	full := must(os.OpenFile("/dev/full", os.O_WRONLY, 0))
	defer full.Close()
	_, err = full.WriteString("x")
	report(out, "full", err)
}

func pageSize(out io.Writer) {
	fmt.Fprintln(out, os.Getpagesize() == syscall.Getpagesize(), os.Getpagesize()%4096, runtime.GOOS)
	fmt.Fprintln(out, runtime.NumCPU() > 0, runtime.GOMAXPROCS(0) > 0)
}

func arguments(out io.Writer) {
	fmt.Fprintln(out, len(os.Args) > 0, os.Args[0] != "")
}

func otherProcesses(out io.Writer) {
	report(out, "nobody", syscall.Kill(1<<22+12345, 0))
	p, err := os.FindProcess(os.Getpid())
	report(out, fmt.Sprint("myself ", p.Pid == os.Getpid()), err)
	report(out, "alive", p.Signal(syscall.Signal(0)))
	report(out, "release", p.Release())
	report(out, "released", p.Signal(syscall.Signal(0)))
	p, err = os.FindProcess(1<<22 + 12345)
	report(out, "somebody", err)
	report(out, "signal", p.Signal(syscall.SIGTERM))
	_, err = p.Wait()
	fmt.Fprintln(out, err != nil)
	_, err = syscall.Wait4(-1, nil, syscall.WNOHANG, nil)
	report(out, "children", err)
}

func randomBytes(out io.Writer) {
	a, b := make([]byte, 32), make([]byte, 32)
	n, err := unix.Getrandom(a, 0)
	report(out, fmt.Sprint(n), err)
	must(unix.Getrandom(b, unix.GRND_NONBLOCK))
	fmt.Fprintln(out, slices.Equal(a, b), slices.Equal(a, make([]byte, 32)))
	_, err = unix.Getrandom(a, 0xffff)
	report(out, "flags", err)
}

func handleNumbers(out io.Writer) {
	a, b := must(os.Create("a")), must(os.Create("b"))
	first := a.Fd()
	fmt.Fprintln(out, b.Fd() > first)
	check(a.Close())
	c := must(os.Create("c"))
	fmt.Fprintln(out, "the lowest free one:", c.Fd() == first)
	check(errors.Join(b.Close(), c.Close()))
}

func closedHandleNumber(out io.Writer) {
	f := os.NewFile(9999, "nothing")
	_, err := f.Write([]byte("x"))
	report(out, "write", err)
	_, err = f.Stat()
	report(out, "stat", err)
	report(out, "close", f.Close())
	fmt.Fprintln(out, os.NewFile(^uintptr(0), "none") == nil)
}

func currentUser(out io.Writer) {
	u, err := user.Current()
	report(out, fmt.Sprint(u.Uid == fmt.Sprint(os.Getuid()), u.Gid == fmt.Sprint(os.Getgid())), err)
	root, err := user.Lookup("root")
	report(out, fmt.Sprint(root.Uid, root.HomeDir), err)
	_, err = user.Lookup("nobody-of-that-name")
	report(out, "unknown", err)
	_, err = user.LookupId("123456789")
	report(out, "unknown id", err)
}

func systemFiles(out io.Writer) {
	for _, name := range []string{"/etc/passwd", "/etc/group", "/proc/meminfo", "/proc/stat",
		"/proc/uptime",
		"/proc/cpuinfo", "/proc/loadavg", "/proc/self/mountinfo", "/proc/sys/net/core/somaxconn"} {
		data, err := os.ReadFile(name)
		report(out, fmt.Sprint(name, len(data) > 0), err)
	}
	for _, name := range []string{"/tmp", "/etc", "/proc", "/dev", "/usr", "/var"} {
		info, err := os.Stat(name)
		report(out, fmt.Sprint(name, err == nil && info.IsDir()), err)
	}
}

func executable(out io.Writer) {
	path, err := os.Executable()
	report(out, fmt.Sprint(filepath.IsAbs(path)), err)
	info, err := os.Stat(path)
	report(out, fmt.Sprint(info.Mode()&0o100 != 0), err)
	link, err := os.Readlink("/proc/self/exe")
	report(out, fmt.Sprint(link == path), err)
}

// spaceOnDisk asks what databases ask before they accept writes.
func spaceOnDisk(out io.Writer) {
	var s unix.Statfs_t
	report(out, "statfs", unix.Statfs(".", &s))
	fmt.Fprintln(out, s.Bsize > 0, s.Blocks >= s.Bfree, s.Bfree >= s.Bavail, s.Bavail > 0, s.Namelen)
	f := must(os.Open("."))
	defer f.Close()
	report(out, "fstatfs", unix.Fstatfs(int(f.Fd()), &s))
	report(out, "missing", unix.Statfs("missing", &s))
}

func priority(out io.Writer) {
	_, err := unix.Getpriority(unix.PRIO_PROCESS, 0)
	report(out, "priority", err)
	var set unix.CPUSet
	report(out, "processors", unix.SchedGetaffinity(0, &set))
	fmt.Fprintln(out, set.Count() > 0)
	time.Sleep(time.Millisecond)
	fmt.Fprintln(out, unix.Gettid() > 0)
}

func closeOnExec(out io.Writer) {
	f := must(os.Create("f"))
	defer f.Close()
	flags, err := unix.FcntlInt(f.Fd(), unix.F_GETFD, 0)
	report(out, fmt.Sprint(flags), err)
	flags, err = unix.FcntlInt(f.Fd(), unix.F_GETFL, 0)
	report(out, fmt.Sprint(flags&unix.O_ACCMODE == unix.O_RDWR, flags&unix.O_APPEND), err)
	report(out, "non-blocking", unix.SetNonblock(int(f.Fd()), true))
	_, err = unix.FcntlInt(f.Fd(), 4321, 0)
	report(out, "nonsense", err)
	report(out, "ioctl", ioctlError(int(f.Fd())))
}

func ioctlError(fd int) error {
	_, err := unix.IoctlGetTermios(fd, unix.TCGETS)
	return err
}
