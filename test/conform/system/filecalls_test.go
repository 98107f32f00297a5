//go:build linux

package system

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A fileSequence draws file system calls, makes them, and prints their results. It prints nothing
// that differs between file systems: blocks, inode numbers, the sizes, links and order of directories.
type fileSequence struct {
	*rand.Rand
	out     io.Writer
	root    string
	fds     [4]int // -1 where nothing is open
	ballast []int  // descriptors that only use up the limit
	limits  map[int]unix.Rlimit
}

func newFileSequence(seed int, root string, out io.Writer) *fileSequence {
	s := &fileSequence{
		Rand: rand.New(rand.NewPCG(uint64(seed), 1)), out: out, root: root,
		fds: [4]int{-1, -1, -1, -1}, limits: map[int]unix.Rlimit{},
	}
	check(unix.Mkdir("d", 0o755))
	s.fds[0] = must(unix.Open("a", unix.O_CREAT|unix.O_RDWR, 0o644))
	s.fds[1] = must(unix.Open("a", unix.O_RDWR, 0))
	s.fds[2] = must(unix.Open("d", unix.O_RDONLY, 0))
	return s
}

func (s *fileSequence) end() {
	for _, fd := range append(s.ballast, s.fds[:]...) {
		unix.Close(fd)
	}
	for resource, l := range s.limits {
		check(unix.Setrlimit(resource, &l))
	}
}

func pick[T any](s *fileSequence, from ...T) T { return from[s.IntN(len(from))] }

// sometimes returns flag once in n times, and else 0.
func (s *fileSequence) sometimes(n, flag int) int {
	if s.IntN(n) == 0 {
		return flag
	}
	return 0
}

// path returns a path that can't leave the sequence's directory: ".." only follows a name, and a
// name leads to something inside, because the target of each symbolic link ends with a name.
func (s *fileSequence) path() string {
	return s.target() + pick(s, "", "", "", "", "", "", "", "", "", "", "", "", "", "", "/.", "/..")
}

func (s *fileSequence) target() string {
	name := func() string {
		if s.IntN(100) == 0 {
			return strings.Repeat("n", 256)
		}
		return pick(s, "a", "b", "c", "d")
	}
	path := name()
	if s.IntN(3) == 0 {
		path = pick(s, "d", name()) + pick(s, "/", "/", "/", "//", "/./", "/../") + path
	}
	if s.IntN(15) == 0 {
		path += "/"
	}
	return path
}

// A slot is one of the sequence's descriptors. It prints as its place, since numbers differ.
type slot struct{ place, fd int }

func (d slot) String() string {
	if d.fd == unix.AT_FDCWD {
		return "cwd"
	}
	return fmt.Sprint("fd", d.place)
}

func (s *fileSequence) slot() slot {
	i := s.IntN(len(s.fds))
	return slot{i, s.fds[i]}
}

func (s *fileSequence) dir() slot {
	if s.IntN(5) > 0 {
		return slot{fd: unix.AT_FDCWD}
	}
	return s.slot()
}

// file returns a slot that holds no directory: offsets in those differ between file systems.
func (s *fileSequence) file() slot {
	d := s.slot()
	var st unix.Stat_t
	if unix.Fstat(d.fd, &st) == nil && st.Mode&unix.S_IFMT == unix.S_IFDIR {
		return slot{-1, -1}
	}
	return d
}

// keep puts a new descriptor into a slot, and closes what was there.
func (s *fileSequence) keep(to slot, fd int, err error) error {
	if err == nil {
		unix.Close(to.fd)
		s.fds[to.place] = fd
	}
	return err
}

func (s *fileSequence) offset() int64 {
	return pick[int64](s, 0, 0, 0, 1, 7, 100, 4095, 4096, 5000, 8192, 20000, -1)
}

func (s *fileSequence) data() []byte {
	b := make([]byte, pick(s, 0, 1, 10, 10, 100, 4096, 9000))
	first := s.IntN(255)
	for i := range b {
		b[i] = byte(1 + (first+i)%255)
	}
	return b
}

// mode returns permission bits that let the owner search a directory.
func (s *fileSequence) mode() uint32 { return pick[uint32](s, 0o755, 0o777, 0o700, 0o555, 0o311) }

// say prints a call and its result.
func (s *fileSequence) say(result any, err error, format string, args ...any) {
	if errno := unix.Errno(0); errors.As(err, &errno) {
		result = unix.ErrnoName(errno)
	}
	call := strings.ReplaceAll(fmt.Sprintf(format, args...), strings.Repeat("n", 256), "LONG")
	fmt.Fprintf(s.out, "%s = %v\n", call, result)
}

func digest(b []byte) string { return fmt.Sprintf("%d bytes %08x", len(b), crc32.ChecksumIEEE(b)) }

func statText(st *unix.Stat_t) string {
	if st.Mode&unix.S_IFMT == unix.S_IFDIR {
		return fmt.Sprintf("mode %o", st.Mode)
	}
	return fmt.Sprintf("mode %o size %d links %d", st.Mode, st.Size, st.Nlink)
}

func (s *fileSequence) step() {
	pick(s,
		s.open, s.open, s.open, s.open, s.open, s.open, s.close, s.dup, s.fcntl,
		s.read, s.read, s.write, s.write, s.write, s.seek, s.truncate, s.fallocate, s.sync, s.copy, s.store,
		s.rename, s.rename, s.link, s.symlink, s.symlink, s.unlink, s.unlink, s.mkdir, s.mkdir, s.chdir,
		s.stat, s.stat, s.attributes, s.list, s.lock, s.lock, s.limit,
	)()
}

func (s *fileSequence) open() {
	to, dir, path := s.slot(), s.dir(), s.path()
	flags := pick(s, unix.O_RDONLY, unix.O_WRONLY, unix.O_RDWR, unix.O_RDWR) |
		pick(s, 0, 0, 0, 0, unix.O_CREAT, unix.O_CREAT, unix.O_CREAT, unix.O_CREAT, unix.O_CREAT|unix.O_EXCL,
			unix.O_DIRECTORY, unix.O_EXCL, pick(s, unix.O_PATH, unix.O_PATH|unix.O_DIRECTORY, unix.O_TMPFILE)) |
		s.sometimes(5, unix.O_TRUNC) | s.sometimes(5, unix.O_APPEND) | s.sometimes(8, unix.O_NOFOLLOW) |
		s.sometimes(4, unix.O_CLOEXEC) | s.sometimes(8, unix.O_NONBLOCK) | s.sometimes(40, unix.O_DSYNC)
	mode := pick[uint32](s, 0o644, 0o644, 0o666, 0o444, 0o200)
	if s.IntN(20) == 0 {
		from := s.file()
		fd, err := unix.Open(fmt.Sprint("/proc/self/fd/", from.fd), flags&^(unix.O_NOFOLLOW|unix.O_CREAT), mode)
		s.say(to, s.keep(to, fd, err), "reopen(%v, %#x)", from, flags)
		return
	}
	fd, err := unix.Openat(dir.fd, path, flags, mode)
	s.say(to, s.keep(to, fd, err), "openat(%v, %q, %#x, %o)", dir, path, flags, mode)
}

func (s *fileSequence) close() {
	d := s.slot()
	s.fds[d.place] = -1
	s.say(0, unix.Close(d.fd), "close(%v)", d)
}

func (s *fileSequence) dup() {
	from, to := s.slot(), s.slot()
	switch how := s.IntN(3); {
	case how == 0:
		fd, err := unix.Dup(from.fd)
		s.say(to, s.keep(to, fd, err), "dup(%v)", from)
	case how == 1:
		least := pick(s, 3, 3, -1)
		fd, err := unix.FcntlInt(uintptr(from.fd), unix.F_DUPFD_CLOEXEC, least)
		s.say(to, s.keep(to, fd, err), "dupfd(%v, %d)", from, least)
	default:
		flags := pick(s, 0, unix.O_CLOEXEC, unix.O_APPEND)
		s.say(0, unix.Dup3(from.fd, to.fd, flags), "dup3(%v, %v, %#x)", from, to, flags)
	}
}

func (s *fileSequence) fcntl() {
	d, command := s.slot(), pick(s, unix.F_GETFD, unix.F_SETFD, unix.F_GETFL, unix.F_SETFL)
	arg := pick(s, 0, unix.FD_CLOEXEC, unix.O_APPEND, unix.O_NONBLOCK|unix.O_SYNC)
	r, err := unix.FcntlInt(uintptr(d.fd), command, arg)
	s.say(fmt.Sprintf("%#x", r), err, "fcntl(%v, %d, %#x)", d, command, arg)
}

func (s *fileSequence) read() {
	d, b, off := s.file(), s.data(), s.offset()
	parts := [][]byte{b[:len(b)/3], b[len(b)/3:]}
	how := pick(s, "read", "pread", "readv", "preadv", "preadv2")
	n, err := map[string]func() (int, error){
		"read":    func() (int, error) { return unix.Read(d.fd, b) },
		"pread":   func() (int, error) { return unix.Pread(d.fd, b, off) },
		"readv":   func() (int, error) { return unix.Readv(d.fd, parts) },
		"preadv":  func() (int, error) { return unix.Preadv(d.fd, parts, off) },
		"preadv2": func() (int, error) { return unix.Preadv2(d.fd, parts, off, 0) },
	}[how]()
	s.say(digest(b[:max(n, 0)]), err, "%s(%v, %d, %d)", how, d, len(b), off)
}

func (s *fileSequence) write() {
	d, b, off := s.slot(), s.data(), s.offset()
	parts := [][]byte{b[:len(b)/3], b[len(b)/3:]}
	flags := pick(s, 0, 0, unix.RWF_APPEND, unix.RWF_APPEND, unix.RWF_DSYNC, unix.RWF_NOAPPEND)
	how := pick(s, "write", "write", "pwrite", "writev", "pwritev", "pwritev2")
	n, err := map[string]func() (int, error){
		"write":    func() (int, error) { return unix.Write(d.fd, b) },
		"pwrite":   func() (int, error) { return unix.Pwrite(d.fd, b, off) },
		"writev":   func() (int, error) { return unix.Writev(d.fd, parts) },
		"pwritev":  func() (int, error) { return unix.Pwritev(d.fd, parts, off) },
		"pwritev2": func() (int, error) { return unix.Pwritev2(d.fd, parts, off, flags) },
	}[how]()
	s.say(n, err, "%s(%v, %d, %d, %#x)", how, d, len(b), off, flags)
}

func (s *fileSequence) seek() {
	d, off, whence := s.file(), s.offset(), pick(s, 0, 1, 1, 2, 9)
	at, err := unix.Seek(d.fd, off, whence)
	s.say(at, err, "lseek(%v, %d, %d)", d, off, whence)
}

func (s *fileSequence) truncate() {
	d, path, size := s.slot(), s.path(), s.offset()
	if s.IntN(2) == 0 {
		s.say(0, unix.Ftruncate(d.fd, size), "ftruncate(%v, %d)", d, size)
	} else {
		s.say(0, unix.Truncate(path, size), "truncate(%q, %d)", path, size)
	}
}

func (s *fileSequence) fallocate() {
	const keep = unix.FALLOC_FL_KEEP_SIZE
	d, off, size := s.slot(), s.offset(), int64(len(s.data()))
	mode := pick[uint32](s, 0, 0, keep, unix.FALLOC_FL_PUNCH_HOLE|keep, unix.FALLOC_FL_PUNCH_HOLE|keep,
		unix.FALLOC_FL_ZERO_RANGE, unix.FALLOC_FL_ZERO_RANGE|keep)
	if _, limited := s.limits[unix.RLIMIT_FSIZE]; limited {
		return // file systems differ in which modes count against the limit
	}
	s.say(0, unix.Fallocate(d.fd, mode, off, size), "fallocate(%v, %d, %d, %d)", d, mode, off, size)
}

func (s *fileSequence) sync() {
	d, off, arg := s.slot(), s.offset(), pick(s, 0, 2, 4, 9)
	switch s.IntN(6) {
	case 0:
		s.say(0, unix.Fsync(d.fd), "fsync(%v)", d)
	case 1:
		s.say(0, unix.Fdatasync(d.fd), "fdatasync(%v)", d)
	case 2, 3:
		s.say(0, unix.SyncFileRange(d.fd, off, 0, arg), "sync_file_range(%v, %d, %d)", d, off, arg)
	default:
		d = s.file()
		s.say(0, unix.Fadvise(d.fd, 0, 100, arg), "fadvise(%v, %d)", d, arg)
	}
}

func (s *fileSequence) copy() {
	from, to, size := s.file(), s.file(), 1+len(s.data())
	offsets := [2]int64{max(0, s.offset()), max(0, s.offset())}
	given := offsets
	in, out := pick(s, nil, &offsets[0]), pick(s, nil, &offsets[1])
	var a, b unix.Stat_t
	unix.Fstat(from.fd, &a)
	unix.Fstat(to.fd, &b)
	if s.IntN(2) == 0 && a.Ino != b.Ino { // within one file the result depends on the kernel's buffers
		n, err := unix.Sendfile(to.fd, from.fd, in, size)
		s.say(fmt.Sprint(n, offsets), err, "sendfile(%v, %v, %v %v, %d)", to, from, in != nil, given, size)
		return
	}
	if _, limited := s.limits[unix.RLIMIT_FSIZE]; a.Ino != b.Ino && !limited { // kernels differ in that limit
		n, err := unix.CopyFileRange(from.fd, in, to.fd, out, size, 0)
		s.say(fmt.Sprint(n, offsets), err, "copy_file_range(%v, %v, %v %v %v, %d)", from, to, in != nil, out != nil,
			given, size)
	}
}

// store maps a file and changes a byte of it.
func (s *fileSequence) store() {
	d, at, flags := s.file(), max(0, s.offset()), pick(s, unix.MAP_SHARED, unix.MAP_SHARED, unix.MAP_PRIVATE)
	m, err := unix.Mmap(d.fd, 0, 1<<16, unix.PROT_READ|unix.PROT_WRITE, flags)
	seen := ""
	if err == nil {
		var st unix.Stat_t
		if check(unix.Fstat(d.fd, &st)); at < st.Size {
			seen = digest(m[:at+1])
			m[at]++
		}
		err = errors.Join(unix.Msync(m, pick(s, 0, unix.MS_ASYNC, unix.MS_ASYNC|unix.MS_SYNC)), unix.Munmap(m))
	}
	s.say(seen, err, "mmap(%v, %d, %d)", d, flags, at)
}

func (s *fileSequence) rename() {
	d, from, e, to := s.dir(), s.path(), s.dir(), s.path()
	flags := pick[uint](s, 0, 0, 0, 0, 0, unix.RENAME_NOREPLACE, unix.RENAME_EXCHANGE, s.badFlags(3))
	err := unix.Renameat2(d.fd, from, e.fd, to, flags)
	slash := strings.HasSuffix(from, "/") || strings.HasSuffix(to, "/")
	if slash && (err == unix.ENOTEMPTY || err == unix.EINVAL) {
		err = unix.ENOTDIR // kernels differ in whether they look at slashes or at ancestors first
	}
	s.say(0, err, "renameat2(%v, %q, %v, %q, %d)", d, from, e, to, flags)
}

// badFlags rarely returns flags that a call does not take.
func (s *fileSequence) badFlags(flags uint) uint { return uint(s.sometimes(4, int(flags))) }

func (s *fileSequence) link() {
	d, from, e, to := s.dir(), s.path(), s.dir(), s.path()
	flags := pick(s, 0, 0, unix.AT_SYMLINK_FOLLOW, int(s.badFlags(1)))
	if s.IntN(6) == 0 {
		d = s.slot()
		err := unix.Linkat(unix.AT_FDCWD, fmt.Sprint("/proc/self/fd/", d.fd), e.fd, to, unix.AT_SYMLINK_FOLLOW)
		s.say(0, err, "linkopen(%v, %v, %q)", d, e, to)
		return
	}
	s.say(0, unix.Linkat(d.fd, from, e.fd, to, flags), "linkat(%v, %q, %v, %q, %#x)", d, from, e, to, flags)
}

func (s *fileSequence) symlink() {
	target, d, path := s.target(), s.dir(), s.path()
	s.say(0, unix.Symlinkat(target, d.fd, path), "symlinkat(%q, %v, %q)", target, d, path)
}

func (s *fileSequence) unlink() {
	d, path, flags := s.dir(), s.path(), pick(s, 0, 0, unix.AT_REMOVEDIR, unix.AT_REMOVEDIR, int(s.badFlags(1)))
	s.say(0, unix.Unlinkat(d.fd, path, flags), "unlinkat(%v, %q, %#x)", d, path, flags)
}

func (s *fileSequence) mkdir() {
	d, path, mode := s.dir(), s.path(), s.mode()
	s.say(0, unix.Mkdirat(d.fd, path, mode), "mkdirat(%v, %q, %o)", d, path, mode)
}

func (s *fileSequence) chdir() {
	switch d, path := s.slot(), s.path(); s.IntN(4) {
	case 0:
		s.say(0, unix.Chdir(path), "chdir(%q)", path)
	case 1:
		s.say(0, unix.Fchdir(d.fd), "fchdir(%v)", d)
	case 2:
		s.say(0, unix.Chdir(s.root), "chdir(root)")
	}
	at, err := unix.Getwd()
	s.say(strings.TrimPrefix(at, s.root), err, "getcwd()")
}

func (s *fileSequence) stat() {
	d, path := s.dir(), s.path()
	flags := pick(s, 0, 0, unix.AT_SYMLINK_NOFOLLOW, unix.AT_SYMLINK_NOFOLLOW, int(s.badFlags(1)))
	if s.IntN(4) == 0 {
		d, path, flags = pick(s, d, s.slot()), "", unix.AT_EMPTY_PATH
	}
	var st unix.Stat_t
	switch s.IntN(4) {
	case 0:
		b := make([]byte, pick(s, 3, 1000))
		n, err := unix.Readlinkat(d.fd, path, b)
		s.say(digest(b[:max(n, 0)]), err, "readlinkat(%v, %q, %d)", d, path, len(b))
	case 1:
		var x unix.Statx_t
		err := unix.Statx(d.fd, path, flags, unix.STATX_BASIC_STATS, &x)
		s.say(fmt.Sprintf("mode %o", x.Mode), err, "statx(%v, %q, %#x)", d, path, flags)
	default:
		err := unix.Fstatat(d.fd, path, &st, flags)
		s.say(statText(&st), err, "fstatat(%v, %q, %#x)", d, path, flags)
	}
}

func (s *fileSequence) attributes() {
	d, path, mode, flags := s.dir(), s.path(), s.mode(), pick(s, 0, unix.AT_SYMLINK_NOFOLLOW)
	switch s.IntN(5) {
	case 0:
		s.say(0, unix.Fchmodat(d.fd, path, mode, 0), "fchmodat(%v, %q, %o)", d, path, mode)
	case 1:
		d = s.slot()
		s.say(0, unix.Fchmod(d.fd, mode), "fchmod(%v, %o)", d, mode)
	case 2:
		s.say(0, unix.Fchownat(d.fd, path, -1, -1, flags), "fchownat(%v, %q, %#x)", d, path, flags)
	case 3:
		want := pick[uint32](s, unix.F_OK, unix.R_OK, unix.W_OK)
		s.say(0, unix.Faccessat(d.fd, path, want, 0), "faccessat(%v, %q, %d)", d, path, want)
	default:
		at := unix.Timespec{Sec: 1_000_000 + 2*s.Int64N(1000)}
		err := unix.UtimesNanoAt(d.fd, path, []unix.Timespec{at, at}, flags)
		var own, target unix.Stat_t
		unix.Fstatat(d.fd, path, &own, unix.AT_SYMLINK_NOFOLLOW)
		unix.Fstatat(d.fd, path, &target, 0)
		s.say(fmt.Sprint(own.Mtim == at, target.Mtim == at), err, "utimensat(%v, %q, %#x)", d, path, flags)
	}
}

// list reads a directory from its beginning, in portions. Some file systems leave the type open, so
// only names are printed. The directory is opened anew: some list only what was there by then.
func (s *fileSequence) list() {
	d, b := s.slot(), make([]byte, pick(s, 32, 64, 4096))
	fd, err := unix.Openat(d.fd, ".", unix.O_RDONLY, 0)
	if err != nil {
		s.say(0, err, "opendir(%v)", d)
		return
	}
	defer unix.Close(fd)
	var names []string
	for n := 1; n > 0 && err == nil; {
		n, err = unix.Getdents(fd, b)
		for rest := b[:max(n, 0)]; len(rest) > 0; {
			size := *(*uint16)(unsafe.Pointer(&rest[16]))
			names, rest = append(names, unix.ByteSliceToString(rest[19:size])), rest[size:]
		}
		unix.Seek(fd, 0, io.SeekCurrent) // as telldir does
		if len(names) > 100 {
			break
		}
	}
	slices.Sort(names)
	s.say(names, err, "getdents(%v, %d)", d, len(b))
}

func (s *fileSequence) lock() {
	d := s.file()
	if s.IntN(3) == 0 {
		how := pick(s, unix.LOCK_SH, unix.LOCK_EX, unix.LOCK_UN) | unix.LOCK_NB
		s.say(0, unix.Flock(d.fd, how), "flock(%v, %d)", d, how)
		return
	}
	command := pick(s, unix.F_SETLK, unix.F_GETLK, unix.F_OFD_SETLK, unix.F_OFD_GETLK)
	l := unix.Flock_t{
		Type: pick[int16](s, unix.F_RDLCK, unix.F_WRLCK), Whence: pick[int16](s, 0, 0, 0, 1, 2),
		Start: s.offset(), Len: pick[int64](s, 0, 1, 100, 4096, -5),
	}
	if command == unix.F_SETLK || command == unix.F_OFD_SETLK {
		l.Type = pick(s, l.Type, l.Type, unix.F_UNLCK)
	}
	asked := l
	err := unix.FcntlFlock(uintptr(d.fd), command, &l)
	// Which of several locks in the way is reported is left open.
	s.say(l.Type == unix.F_UNLCK, err, "lock(%v, %d, %v)", d, command, asked)
}

// limit lowers a limit, or makes a descriptor of another kind than a file.
func (s *fileSequence) limit() {
	lower := func(resource int, to uint64) {
		var l unix.Rlimit
		check(unix.Getrlimit(resource, &l))
		if _, ok := s.limits[resource]; !ok {
			s.limits[resource] = l
		}
		l.Cur = to
		check(unix.Setrlimit(resource, &l))
	}
	two := []int{-1, -1}
	var err error
	how := pick(s, "nofile", "fsize", "socket", "socketpair", "pipe", "eventfd", "epoll", "memfd")
	switch how {
	case "nofile":
		lower(unix.RLIMIT_NOFILE, 40)
		for fd, err := unix.Dup(2); err == nil; fd, err = unix.Dup(2) {
			s.ballast = append(s.ballast, fd)
		}
		for range min(s.IntN(3), len(s.ballast)) {
			unix.Close(s.ballast[0])
			s.ballast = s.ballast[1:]
		}
	case "fsize":
		lower(unix.RLIMIT_FSIZE, pick[uint64](s, 4096, 8192))
	case "socket":
		two[0], err = unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM, 0)
	case "socketpair":
		var pair [2]int
		pair, err = unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0)
		two = pair[:]
	case "pipe":
		err = unix.Pipe2(two, 0)
	case "eventfd":
		two[0], err = unix.Eventfd(0, 0)
	case "epoll":
		two[0], err = unix.EpollCreate1(0)
	case "memfd":
		two[0], err = unix.MemfdCreate("memory", 0)
	}
	if err == nil {
		s.ballast = append(s.ballast, slices.DeleteFunc(two, func(fd int) bool { return fd < 0 })...)
	}
	s.say(0, err, "%s()", how)
}
