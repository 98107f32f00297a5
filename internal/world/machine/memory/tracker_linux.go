package memory

import (
	"cmp"
	"runtime"
	"strconv"
	"syscall"
	"unsafe"
)

// A Tracker has Linux tell to which pages of its shared mappings a real process has written. It uses the asynchronous
// write protection of userfaultfd, and PAGEMAP_SCAN, which came with Linux 6.7. The process notices neither. Unlike
// the dirty bit of a page, that protection outlasts swapping.
//
// What Linux knows of a range is lost when that is unmapped, moved or given advice.
type Tracker struct {
	faults, pagemap int
	closed          bool
	argument        unsafe.Pointer // of the last call; storing it keeps it off a stack, which could move

	of    Trackable // nil unless Track has made it
	epoch int
}

// epoch counts the calls of ExpireTrackers.
var epoch int

// ExpireTrackers is called when a world goes on from a snapshot. In a branch, the trackers would still watch the
// processes of the snapshot.
func ExpireTrackers() { epoch++ }

// Track returns a tracker that can be renewed, or nil.
func Track(of Trackable) *Tracker {
	t := of.Track()
	if t != nil {
		t.of = of
	}
	return t
}

// Renew replaces a tracker that has expired by one that watches nothing yet, or else closes it. Its result changes
// whenever it does so. The tracker may be nil.
func (t *Tracker) Renew() int {
	if t == nil || t.closed || t.epoch == epoch {
		return epoch
	}
	t.Close()
	if t.of != nil {
		*t = *cmp.Or(Track(t.of), t)
	}
	return epoch
}

// Trackable is a Memory that may have a Tracker.
type Trackable interface {
	// Track returns nil if Linux is too old, or forbids it as in most containers.
	Track() *Tracker
}

// SysUserfaultfd is the number of that system call, and UserfaultfdFlags are those with which it needs no privilege.
var SysUserfaultfd = map[string]uintptr{"amd64": 323, "arm64": 282}[runtime.GOARCH]

const UserfaultfdFlags = syscall.O_CLOEXEC | 1 // UFFD_USER_MODE_ONLY

// The names are those of linux/userfaultfd.h and linux/fs.h.
const (
	_UFFDIO_API          = 0xc018aa3f
	_UFFDIO_REGISTER     = 0xc020aa00
	_UFFDIO_WRITEPROTECT = 0xc018aa06
	_PAGEMAP_SCAN        = 0xc0606610

	_UFFD_API                        = 0xaa
	_UFFD_FEATURE_WP_HUGETLBFS_SHMEM = 1 << 12
	_UFFD_FEATURE_WP_ASYNC           = 1 << 15
	_UFFDIO_REGISTER_MODE_WP         = 2
	_UFFDIO_WRITEPROTECT_MODE_WP     = 1
	_PM_SCAN_WP_MATCHING             = 1
	_PM_SCAN_CHECK_WPASYNC           = 2
	_PAGE_IS_WRITTEN                 = 2
)

// TrackSelf returns a tracker of this process, or nil.
func TrackSelf() *Tracker {
	if SysUserfaultfd == 0 {
		return nil
	}
	fd, _, errno := syscall.RawSyscall(SysUserfaultfd, UserfaultfdFlags, 0, 0)
	if errno != 0 {
		return nil
	}
	return NewTracker(int(fd), syscall.Getpid())
}

// NewTracker takes over a userfaultfd that a process has made. It returns nil if that can't track.
func NewTracker(faults, pid int) *Tracker {
	pagemap, err := syscall.Open("/proc/"+strconv.Itoa(pid)+"/pagemap", syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	t := &Tracker{faults: faults, pagemap: pagemap, epoch: epoch}
	api := [3]uint64{_UFFD_API, _UFFD_FEATURE_WP_ASYNC | _UFFD_FEATURE_WP_HUGETLBFS_SHMEM}
	if err != nil || t.ask(faults, _UFFDIO_API, unsafe.Pointer(&api)) < 0 {
		t.Close()
		return nil
	}
	return t
}

// ask returns the result of an ioctl, and -1 for an error.
func (t *Tracker) ask(fd int, request uintptr, argument unsafe.Pointer) int {
	if t.closed {
		return -1
	}
	t.argument = argument
	r, _, errno := syscall.RawSyscall(syscall.SYS_IOCTL, uintptr(fd), request, uintptr(argument))
	if errno != 0 {
		return -1
	}
	return int(r)
}

// Close gives the descriptors back. All methods fail from then on.
func (t *Tracker) Close() {
	if t != nil && !t.closed {
		t.closed = true
		syscall.Close(t.faults)
		syscall.Close(t.pagemap)
	}
}

// Watch begins to track some pages, and reports whether that has worked.
func (t *Tracker) Watch(start, size uintptr) bool {
	register := [4]uint64{uint64(start), uint64(size), _UFFDIO_REGISTER_MODE_WP}
	return t.ask(t.faults, _UFFDIO_REGISTER, unsafe.Pointer(&register)) == 0 && t.protect(start, size)
}

func (t *Tracker) protect(start, size uintptr) bool {
	pages := [3]uint64{uint64(start), uint64(size), _UFFDIO_WRITEPROTECT_MODE_WP}
	return t.ask(t.faults, _UFFDIO_WRITEPROTECT, unsafe.Pointer(&pages)) == 0
}

// Written calls f for the watched pages that were written since it was last asked. If it reports false, any of them
// may have been. Nobody may write meanwhile.
func (t *Tracker) Written(start, size uintptr, f func(start, end uintptr)) bool {
	type region struct{ start, end, _ uint64 }
	regions := new([64]region)
	for at, end := uint64(start), uint64(start+size); at < end; {
		scan := struct { // a struct pm_scan_arg
			size, flags, start, end, walkEnd                    uint64
			regions                                             *[64]region
			room, maxPages, inverted, required, anyOf, returned uint64
		}{
			flags: _PM_SCAN_WP_MATCHING | _PM_SCAN_CHECK_WPASYNC, start: at, end: end,
			regions: regions, room: uint64(len(regions)), required: _PAGE_IS_WRITTEN, returned: _PAGE_IS_WRITTEN,
		}
		scan.size = uint64(unsafe.Sizeof(scan))
		n := t.ask(t.pagemap, _PAGEMAP_SCAN, unsafe.Pointer(&scan))
		if n < 0 || scan.walkEnd <= at {
			return false
		}
		for _, r := range regions[:n] {
			f(uintptr(r.start), uintptr(r.end))
		}
		at = scan.walkEnd
	}
	// A scan finds nothing in a process that has died, but this call fails.
	return t.protect(start, uintptr(syscall.Getpagesize()))
}
