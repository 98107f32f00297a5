package disk

import (
	"io"
	"io/fs"
	"os"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/trace"
)

type file struct {
	d      *Disk
	st     *state // what the disk held when it was opened
	number uint64
	name   string // as it was given
	path   string // clean
	flag   int
	dir    bool
	serial uint64 // tells the open files of a view apart

	// Guarded by d.mu:
	closed bool
	off    int64
	list   []fs.DirEntry // what is left to be read of a directory
	listed bool
	locked lockMode
	found  string // the name that Path has last found for it
	told   uint64 // failures of the inode when it was opened, or was last told of one
}

func (f *file) Name() string { return f.name }

// Inode returns the number of the inode, whatever its names are now.
func (f *file) Inode() uint64 { return f.number }

// begin starts an operation. The caller holds the lock.
func (f *file) begin(op Op, size int) (outcome, error) {
	if err := f.usable(); err != nil {
		return outcome{}, err
	}
	o, err := f.d.begin(op, f.path, size)
	if err != nil {
		return o, err
	}
	// It may have been closed while the operation took its time.
	return o, f.usable()
}

func (f *file) usable() error {
	switch {
	case f.closed:
		return fs.ErrClosed
	case f.d.st != f.st:
		return ErrCrashed
	}
	return nil
}

func (f *file) fail(op string, err error) error { return pathError(op, f.name, err) }

func (f *file) readable() bool { return f.flag&(os.O_WRONLY|os.O_RDWR) != os.O_WRONLY }
func (f *file) writable() bool { return f.flag&(os.O_WRONLY|os.O_RDWR) != 0 }

func (f *file) Read(b []byte) (int, error) {
	turn.Point()
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	n, err := f.readAt(b, here)
	f.off += int64(n)
	if err == nil && n == 0 && len(b) > 0 {
		return 0, io.EOF
	}
	return n, f.fail("read", err)
}

func (f *file) ReadAt(b []byte, off int64) (int, error) {
	if off < 0 {
		return 0, f.fail("readat", errNegative)
	}
	if len(b) == 0 {
		return 0, nil // as package os, which makes no system call for nothing
	}
	turn.Point()
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	n, err := f.readAt(b, off)
	if err == nil && n < len(b) {
		return n, io.EOF
	}
	return n, f.fail("read", err)
}

// here stands for the offset of the file, which is not looked at before the operation takes effect.
const here = -1

// readAt reads what there is of a file, without io.EOF.
func (f *file) readAt(b []byte, off int64) (int, error) {
	defer f.d.leave(f.d.reach(site.Call{Kind: site.Read, File: f.path}))
	n, off, size, err := f.beginRead(len(b), off)
	if size > 0 {
		n.read(b[:size], off)
	}
	return size, err
}

// beginRead performs an operation that reads, up to its data: these are size bytes of an inode from off on.
func (f *file) beginRead(most int, from int64) (n *inode, off int64, size int, err error) {
	o, err := f.begin(OpRead, most)
	switch {
	case err != nil || most == 0:
		return nil, 0, 0, err
	case !f.readable():
		return nil, 0, 0, syscall.EBADF
	case f.dir:
		return nil, 0, 0, syscall.EISDIR
	case o.err != nil:
		return nil, 0, 0, o.err
	}
	if off = from; off == here {
		off = f.off
	}
	n = f.st.node(f.number)
	there := min(int64(most), n.size-off)
	if there <= 0 {
		return nil, 0, 0, nil
	}
	if n.origin != "" {
		return n, off, int(there), nil
	}
	if o.has(LatentError) || o.has(BitRot) {
		n = f.st.own(f.number)
		f.st.harm(n, off, there, &o)
		f.d.harms(nil)
	}
	if n.unreadable(f.st.unit, off, there) {
		return nil, 0, 0, f.d.harms(syscall.EIO)
	}
	f.d.logSpan(trace.Read, f.path, off, int(there))
	return n, off, int(there), nil
}

func (f *file) Write(b []byte) (int, error) {
	turn.Point()
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	n, err := f.writeAt(b, here, f.usual())
	return n, f.fail("write", err)
}

func (f *file) WriteAt(b []byte, off int64) (int, error) {
	if f.flag&os.O_APPEND != 0 {
		return 0, errAppend
	}
	if off < 0 {
		return 0, f.fail("writeat", errNegative)
	}
	if len(b) == 0 {
		return 0, nil
	}
	turn.Point()
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	n, err := f.writeAt(b, off, f.usual())
	return n, f.fail("write", err)
}

// usual returns how the flags of the file have it written.
func (f *file) usual() hooks.Write {
	return hooks.Write{Append: f.flag&os.O_APPEND != 0, Sync: f.syncs(), Limit: maxSize}
}

// writeAt writes at an offset, or here: then it moves the file's offset along.
func (f *file) writeAt(b []byte, off int64, how hooks.Write) (int, error) {
	defer f.d.leave(f.d.reach(site.Call{Kind: site.Write, File: f.path, Grows: f.grows(len(b), off, how.Append)}))
	o, err := f.begin(OpWrite, len(b))
	switch {
	case err != nil:
		return 0, err
	case !f.writable():
		return 0, syscall.EBADF
	case o.refused():
		return 0, o.err
	}
	n := f.st.own(f.number)
	moves, before := off == here, f.off
	if how.Append {
		off = n.size
	} else if moves {
		off = f.off
	}
	wanted, err := len(b), o.err
	if most := min(how.Limit, maxSize) - off; int64(len(b)) > max(most, 0) {
		b, err = b[:max(most, 0)], syscall.EFBIG
	}
	if o.has(ShortWrite) {
		b = b[:o.key.Uint64()%uint64(max(1, len(b)))]
	}
	if room := f.room(n, off, len(b)); room < len(b) {
		b, err = b[:room], syscall.ENOSPC
	}
	if len(b) == 0 {
		return 0, err
	}
	f.put(n, b, off, wanted, &o)
	if how.Written != nil {
		how.Written(b, off)
	}
	end := off + int64(len(b))
	if moves {
		f.off = end
	}
	if how.Direct {
		f.st.wroteDirect(n, blocksOf(off, end), f.d.opts.Drive)
	}
	if how.Sync != hooks.SyncNothing {
		if err := f.sync(how.Sync, blocksOf(off, end), !how.Direct); err != nil {
			if moves && f.off == end {
				f.off = before
			}
			return 0, err // although it has been written, as on Linux
		}
	}
	return len(b), err
}

// put writes data to the page cache.
func (f *file) put(n *inode, b []byte, off int64, wanted int, o *outcome) {
	if n.view != f.st.name { // if a crash takes the data, its event has to name the writer
		f.st.setPath(n, f.path)
	}
	f.st.write(n, b, off)
	n.written(f.d.now())
	n.heal(f.st.unit, off, int64(len(b)))
	if o.has(PhantomWrite) || o.has(MisdirectedWrite) {
		f.st.misplace(n, off, b, o)
	}
	f.d.logData(f.path, off, b, wanted)
	if len(b) == wanted {
		f.d.noteRecovery(b)
	}
	if n.unsynced.bytes > f.st.limit {
		f.st.sync(f.number, hooks.SyncData, everything)
	}
}

func (f *file) Seek(offset int64, whence int) (int64, error) {
	turn.Point()
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if err := f.usable(); err != nil {
		return 0, f.fail("seek", err)
	}
	base := int64(0)
	switch whence {
	case io.SeekStart:
	case io.SeekCurrent:
		base = f.off
	case io.SeekEnd:
		base = f.st.node(f.number).size
	default:
		return 0, f.fail("seek", syscall.EINVAL)
	}
	if off := base + offset; off < 0 || offset > 0 && off < base {
		return 0, f.fail("seek", syscall.EINVAL)
	}
	f.off = base + offset
	f.list, f.listed = nil, false
	return f.off, nil
}

func (f *file) Truncate(size int64) error {
	turn.Point()
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	defer f.d.leave(f.d.reach(site.Call{Kind: site.Truncate, File: f.path}))
	o, err := f.begin(OpTruncate, 0)
	switch {
	case err != nil:
	case size < 0, !f.writable(): // Linux says EINVAL for both
		err = syscall.EINVAL
	case o.err != nil:
		err = o.err
	default:
		err = f.d.truncate(f.number, f.path, size)
	}
	return f.fail("truncate", err)
}

func (f *file) Stat() (fs.FileInfo, error) {
	turn.Point()
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	o, err := f.begin(OpStat, 0)
	if err == nil {
		err = o.err
	}
	if err != nil {
		return nil, f.fail("stat", err)
	}
	return f.st.info(f.st.node(f.number), f.path), nil
}

func (f *file) ReadDir(n int) ([]fs.DirEntry, error) {
	turn.Point()
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	o, err := f.begin(OpReadDir, 0)
	if err == nil {
		err = o.err
	}
	if err == nil && !f.dir {
		err = syscall.ENOTDIR
	}
	if err != nil {
		return nil, f.fail("readdirent", err)
	}
	if f.st.node(f.number).links == 0 {
		return nil, f.fail("readdirent", syscall.ENOENT) // it was removed
	}
	if !f.listed {
		f.list, f.listed = f.st.listByHash(f.st.node(f.number)), true
	}
	if n > 0 && len(f.list) == 0 {
		return nil, io.EOF
	}
	if n <= 0 || n > len(f.list) {
		n = len(f.list)
	}
	list := f.list[:n:n]
	f.list = f.list[n:]
	return list, nil
}

func (f *file) Close() error {
	turn.Point()
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if err := f.usable(); err != nil {
		f.closed = true
		return f.fail("close", err)
	}
	f.closed = true
	delete(f.st.files, f.serial)
	f.setLock(lockNone)
	f.st.flushEmptied(f.number)
	f.st.closed(f.number)
	return nil
}
