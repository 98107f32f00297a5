//go:build linux

package syscalls

import (
	"math"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

func syncFile(p *Task, c *Call, f *vfs.DiskFile) (uintptr, error) { return 0, f.Fsync() }

func syncData(p *Task, c *Call, f *vfs.DiskFile) (uintptr, error) {
	p.FS.Store()
	return 0, f.Handle().SyncRange(hooks.SyncData, 0, math.MaxInt64)
}

// syncAll answers sync, which can't fail.
func syncAll(p *Task, c *Call) (uintptr, error) {
	p.FS.Store()
	hooks.OfDisk(p.FS.Disk()).SyncAll()
	return 0, nil
}

func syncFileSystem(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	if f, ok := o.File.(*vfs.DiskFile); !ok || f.InMemory {
		return 0, nil
	}
	p.FS.Store()
	return 0, hooks.OfDisk(p.FS.Disk()).SyncAll()
}

// startWriteback answers sync_file_range. That call makes nothing durable: it writes no metadata,
// and it does not flush the drive's cache. A crash may keep what it has written, as of any write.
// If it waits for its own writes, it takes time and reports errors as a sync does.
func startWriteback(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	const all, writeAndWait = 7, 6 // SYNC_FILE_RANGE_WAIT_BEFORE, _WRITE and _WAIT_AFTER; the last two
	if off, size := int64(c.Args[1]), int64(c.Args[2]); c.int(3)&^all != 0 || off < 0 || size < 0 || off+size < 0 {
		return 0, syscall.EINVAL
	}
	f, ok := o.File.(*vfs.DiskFile)
	switch {
	case !ok:
		return 0, syscall.ESPIPE
	case c.int(3)&writeAndWait != writeAndWait:
		return 0, nil
	}
	p.FS.Store()
	return 0, f.Handle().SyncRange(hooks.SyncNothing, 0, math.MaxInt64)
}

// adviseFile answers fadvise64. Only dropping the cache can be seen: after a sync that has failed,
// the medium holds something else.
func adviseFile(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	const dontNeed, last = 4, 5
	off, size, advice := int64(c.Args[1]), int64(c.Args[2]), c.int(3)
	if _, pipe := o.File.(*vfs.PipeEnd); pipe {
		return 0, syscall.ESPIPE
	}
	if size < 0 || advice < 0 || advice > last {
		return 0, syscall.EINVAL
	}
	if f, ok := o.File.(*vfs.DiskFile); ok && advice == dontNeed && off >= 0 && off < f.Size() {
		end := f.Size()
		if size > 0 && size < end-off {
			end = (off + size) / vfs.BlockSize * vfs.BlockSize // only whole pages are dropped
		}
		f.DropCache((off+vfs.BlockSize-1)/vfs.BlockSize*vfs.BlockSize, end)
	}
	return 0, nil
}

// readAhead answers readahead, which changes only the speed.
func readAhead(p *Task, c *Call, f *vfs.DiskFile) (uintptr, error) {
	if !f.Reads() {
		return 0, syscall.EBADF
	}
	return 0, nil
}
