//go:build linux

package machine

import (
	"fmt"
	"io/fs"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/turn"
)

// Files of the disk that a program maps into its memory are shown by a real file in memory, a twin. What
// the program writes to a file goes to its twin as well. What it stores in memory that is mapped for
// writing is found by comparison when somebody may look at the file: see twins.go.

// mappings are the mapped files of a process.
type mappings struct {
	mu    turn.Lock
	twins []*twin
	areas []area
}

// An area is memory that shows a part of a file.
type area struct {
	start, size uintptr
	twin        *twin
	shared      bool
	mayWrite    bool  // what is stored there reaches the file
	off         int64 // in the file
}

// part returns what of an area lies between two addresses. Its size is 0 if nothing does.
func (a area) part(from, to uintptr) area {
	from, to = max(from, a.start), min(to, a.start+a.size)
	if from >= to {
		return area{}
	}
	return area{from, to - from, a.twin, a.shared, a.mayWrite, a.off + int64(from-a.start)}
}

// within returns the parts of files that a piece of memory shows.
func (m *mappings) within(start, size uintptr) (parts []area) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, a := range m.areas {
		if a = a.part(start, start+pages(size)); a.size > 0 {
			parts = append(parts, a)
		}
	}
	return parts
}

// twin returns that of a file, nil if it is not mapped.
func (m *mappings) twin(inode uint64) *twin {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.find(inode)
}

func (m *mappings) find(inode uint64) *twin {
	for _, t := range m.twins {
		if t.inode == inode {
			return t
		}
	}
	return nil
}

// release gives the memory of all mapped files back. Nobody uses it any more.
func (m *mappings) release() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, a := range m.areas {
		syscall.RawSyscall(syscall.SYS_MUNMAP, a.start, a.size, 0)
	}
	for _, t := range m.twins {
		syscall.Close(t.fd)
	}
	m.twins, m.areas = nil, nil
}

// replace takes a piece of memory out of the areas, whose rest stays, and puts others in. It closes
// the files that are not mapped any more: one that was removed gives its room back.
func (m *mappings) replace(start, size uintptr, by ...area) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, a := range m.areas {
		by = append(by, a.part(0, start), a.part(start+pages(size), ^uintptr(0)))
	}
	m.areas = slices.DeleteFunc(by, func(a area) bool { return a.size == 0 })
	m.twins = slices.DeleteFunc(m.twins, func(t *twin) bool {
		if slices.ContainsFunc(m.areas, func(a area) bool { return a.twin == t }) {
			return false
		}
		t.store()
		t.close()
		return true
	})
}

// pages returns how much memory a mapping takes.
func pages(size uintptr) uintptr {
	page := uintptr(syscall.Getpagesize())
	return (size + page - 1) &^ (page - 1)
}

func mapMemory(p *Process, c *call) (uintptr, error) {
	if c.args[3]&syscall.MAP_ANON != 0 {
		start, err := real(p, c)
		if err == nil {
			p.maps.replace(start, c.args[1])
		}
		return start, err
	}
	o, err := p.file(c.int(4))
	if err != nil {
		return 0, err
	}
	f, ok := o.file.(*diskFile)
	if _, zeros := o.file.(zero); zeros {
		return 0, p.refuseWith(syscall.ENODEV, "mmap of /dev/zero instead of MAP_ANONYMOUS")
	} else if !ok {
		return 0, syscall.ENODEV
	}
	const access = syscall.O_RDONLY | syscall.O_WRONLY | syscall.O_RDWR
	shared := c.args[3]&syscall.MAP_SHARED != 0
	writes := shared && c.args[2]&syscall.PROT_WRITE != 0
	switch {
	case !shared && c.args[3]&syscall.MAP_PRIVATE == 0, c.args[1] == 0, c.args[5]%blockSize != 0:
		return 0, syscall.EINVAL
	case o.flags&access == syscall.O_WRONLY, writes && o.flags&access != syscall.O_RDWR:
		return 0, syscall.EACCES
	}
	if f.info().IsDir() {
		return 0, syscall.ENODEV
	}
	t, err := p.makeTwin(f, writes)
	if err != nil {
		return 0, err
	}
	flags := c.args[3] &^ syscall.MAP_POPULATE // files with large holes would take the memory of their whole size
	start, _, errno := syscall.RawSyscall6(syscall.SYS_MMAP, c.args[0], c.args[1], c.args[2], flags, uintptr(t.fd), c.args[5])
	if errno != 0 {
		p.maps.replace(0, 0)
		return 0, errno
	}
	mayWrite := shared && o.flags&access == syscall.O_RDWR
	p.maps.replace(start, c.args[1], area{start, pages(c.args[1]), t, shared, mayWrite, int64(c.args[5])})
	return start, nil
}

func unmapMemory(p *Process, c *call) (uintptr, error) {
	p.store()
	_, err := real(p, c)
	if err == nil {
		p.maps.replace(c.args[0], c.args[1])
	}
	return 0, err
}

// remapMemory moves a mapping, or gives it another size.
func remapMemory(p *Process, c *call) (uintptr, error) {
	const keepOld = 4 // MREMAP_DONTUNMAP
	start, err := real(p, c)
	if err != nil {
		return 0, err
	}
	moved := p.maps.within(c.args[0], 1)
	for i := range moved {
		moved[i].start, moved[i].size = start, pages(c.args[2])
	}
	old := c.args[0]
	p.maps.replace(start, c.args[2], moved...)
	switch end := old + pages(c.args[1]); {
	case c.args[3]&keepOld != 0:
	case start != old:
		p.maps.replace(old, c.args[1])
	case start+pages(c.args[2]) < end:
		p.maps.replace(start+pages(c.args[2]), end-start-pages(c.args[2]))
	}
	return start, nil
}

func protectMemory(p *Process, c *call) (uintptr, error) {
	for _, a := range p.maps.within(c.args[0], c.args[1]) {
		switch {
		case c.args[2]&syscall.PROT_WRITE == 0:
		case a.mayWrite:
			p.maps.allowWrites(a.twin)
		case a.shared:
			return 0, syscall.EACCES
		}
	}
	return real(p, c)
}

// syncMemory answers msync, which is fdatasync for the parts of files that the memory shows.
func syncMemory(p *Process, c *call) (uintptr, error) {
	if _, err := real(p, c); err != nil { // it checks the arguments
		return 0, err
	}
	parts := p.maps.within(c.args[0], c.args[1])
	p.store()
	for _, a := range parts {
		if !a.mayWrite || c.args[2]&syscall.MS_SYNC == 0 {
			continue
		}
		err := a.twin.file.SyncRange(hooks.SyncData, a.off, a.off+int64(a.size))
		if err != nil && err != fs.ErrClosed { // another goroutine may have unmapped it
			return 0, err
		}
	}
	return 0, nil
}

// adviseMemory answers madvise. The real machine gets only the advice that changes contents: what it
// makes of other advice depends on its settings and its load.
func adviseMemory(p *Process, c *call) (uintptr, error) {
	const free, lastHint = 8, 23 // MADV_FREE, MADV_POPULATE_WRITE
	switch advice := c.int(2); {
	case advice == syscall.MADV_DONTNEED:
		return real(p, c)
	case advice == syscall.MADV_REMOVE:
		for _, a := range p.maps.within(c.args[0], c.args[1]) {
			if !a.mayWrite {
				return 0, syscall.EACCES
			}
			p.maps.allowWrites(a.twin)
		}
		return real(p, c)
	case advice > lastHint:
		return 0, p.refuseWith(syscall.EINVAL, fmt.Sprintf("advice %d of madvise", advice))
	case advice < 0 || advice > syscall.MADV_DONTNEED && advice < free:
		return 0, syscall.EINVAL
	}
	if _, _, errno := syscall.RawSyscall(syscall.SYS_MADVISE, c.args[0], c.args[1], syscall.MADV_NORMAL); errno != 0 {
		return 0, errno
	}
	return 0, nil
}

// futex lets a program wake waiters. It can have none: a thread that waits would stop the world.
func futex(p *Process, c *call) (uintptr, error) {
	const wake, wakeSome, operation = 1, 10, 0x7f
	if op := c.int(1) & operation; op != wake && op != wakeSome {
		return 0, p.refuseWith(syscall.ENOSYS, fmt.Sprintf("operation %d of futex", op))
	}
	return real(p, c)
}

// real has the real machine answer a call that concerns the memory of this process only.
func real(_ *Process, c *call) (uintptr, error) {
	r, _, errno := syscall.RawSyscall6(c.trap, c.args[0], c.args[1], c.args[2], c.args[3], c.args[4], c.args[5])
	if errno != 0 {
		return 0, errno
	}
	return r, nil
}
