//go:build linux

package machine

import (
	"math"
	"syscall"

	"github.com/terrella-go/terrella/internal/hooks"
)

func syncFile(p *Process, c *call, f *diskFile) (uintptr, error) { return 0, f.sync() }

func (f *diskFile) sync() error {
	f.p.store()
	return f.Sync()
}

func syncData(p *Process, c *call, f *diskFile) (uintptr, error) {
	p.store()
	return 0, f.handle().SyncRange(hooks.SyncData, 0, math.MaxInt64)
}

// syncAll answers sync, which can't fail.
func syncAll(p *Process, c *call) (uintptr, error) {
	p.store()
	hooks.SyncAll(p.disk())
	return 0, nil
}

func syncFileSystem(p *Process, c *call, o *open) (uintptr, error) {
	if f, ok := o.file.(*diskFile); !ok || f.memory {
		return 0, nil
	}
	p.store()
	return 0, hooks.SyncAll(p.disk())
}

// startWriteback answers sync_file_range. That call makes nothing durable: it writes no metadata,
// and it does not flush the drive's cache. A crash may keep what it has written, as of any write.
// If it waits for its own writes, it takes time and reports errors as a sync does.
func startWriteback(p *Process, c *call, o *open) (uintptr, error) {
	const all, writeAndWait = 7, 6 // SYNC_FILE_RANGE_WAIT_BEFORE, _WRITE and _WAIT_AFTER; the last two
	if off, size := int64(c.args[1]), int64(c.args[2]); c.int(3)&^all != 0 || off < 0 || size < 0 || off+size < 0 {
		return 0, syscall.EINVAL
	}
	f, ok := o.file.(*diskFile)
	switch {
	case !ok:
		return 0, syscall.ESPIPE
	case c.int(3)&writeAndWait != writeAndWait:
		return 0, nil
	}
	p.store()
	return 0, f.handle().SyncRange(hooks.SyncNothing, 0, math.MaxInt64)
}

// adviseFile answers fadvise64. Only dropping the cache can be seen: after a sync that has failed,
// the medium holds something else.
func adviseFile(p *Process, c *call, o *open) (uintptr, error) {
	const dontNeed, last = 4, 5
	off, size, advice := int64(c.args[1]), int64(c.args[2]), c.int(3)
	if _, pipe := o.file.(*pipeEnd); pipe {
		return 0, syscall.ESPIPE
	}
	if size < 0 || advice < 0 || advice > last {
		return 0, syscall.EINVAL
	}
	if f, ok := o.file.(*diskFile); ok && advice == dontNeed && off >= 0 && off < f.size() {
		end := f.size()
		if size > 0 && size < end-off {
			end = (off + size) / blockSize * blockSize // only whole pages are dropped
		}
		f.dropCache((off+blockSize-1)/blockSize*blockSize, end)
	}
	return 0, nil
}

// dropCache has a range read from the medium again. The pages of a mapped file stay in the cache.
func (f *diskFile) dropCache(off, end int64) {
	if off < end && f.p.maps.twin(f.inode()) == nil {
		f.handle().DropCache(off, end)
	}
}

// readAhead answers readahead, which changes only the speed.
func readAhead(p *Process, c *call, f *diskFile) (uintptr, error) {
	if !f.reads() {
		return 0, syscall.EBADF
	}
	return 0, nil
}
