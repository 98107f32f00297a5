//go:build linux

package syscalls

import (
	"fmt"
	"io/fs"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

func mapMemory(p *Task, c *Call) (uintptr, error) {
	if c.Args[3]&syscall.MAP_ANON != 0 {
		return p.Map(c.Memory, c.Args, nil)
	}
	o, err := p.Files.Get(c.int(4))
	if err != nil {
		return 0, err
	}
	return p.Map(c.Memory, c.Args, o)
}

// Map answers mmap for an open file, or without one for anonymous memory.
func (p *Task) Map(m memory.Memory, a [6]uintptr, o *vfs.Open) (start uintptr, err error) {
	if o == nil {
		if start, err = m.Manage(syscall.SYS_MMAP, a); err == nil {
			p.Mappings.Replace(start, a[1])
		}
		return start, err
	}
	f, onDisk := o.File.(*vfs.DiskFile)
	installed := o.OnRealMachine()
	if _, zeros := o.File.(vfs.Zero); zeros {
		return 0, p.refuseWith(syscall.ENODEV, "mmap of /dev/zero instead of MAP_ANONYMOUS")
	} else if !onDisk && installed == nil {
		return 0, syscall.ENODEV
	}
	const access = syscall.O_RDONLY | syscall.O_WRONLY | syscall.O_RDWR
	shared := a[3]&syscall.MAP_SHARED != 0
	writes := shared && a[2]&syscall.PROT_WRITE != 0
	a[3] &^= syscall.MAP_POPULATE // files with large holes would take the memory of their whole size
	switch {
	case !shared && a[3]&syscall.MAP_PRIVATE == 0, a[1] == 0, a[5]%vfs.BlockSize != 0:
		return 0, syscall.EINVAL
	case o.Flags&access == syscall.O_WRONLY, writes && o.Flags&access != syscall.O_RDWR:
		return 0, syscall.EACCES
	case installed != nil:
		err = installed.Use(func(fd int) error {
			a[4] = uintptr(fd)
			start, err = p.Map(m, a, nil)
			return err
		})
		return start, err
	case f.Info().IsDir():
		return 0, syscall.ENODEV
	}
	t, err := f.MakeTwin(writes)
	if err != nil {
		return 0, err
	}
	if !shared {
		t.Memory.MapsPrivately()
	}
	a[4] = uintptr(t.Memory.FD)
	if start, err = m.Manage(syscall.SYS_MMAP, a); err != nil {
		p.FS.Twins.CloseUnused()
		return 0, err
	}
	mayWrite := shared && o.Flags&access == syscall.O_RDWR
	area := process.Area{
		Start: start, Size: process.Pages(a[1]), Twin: t, Shared: shared, MayWrite: mayWrite, Offset: int64(a[5]),
	}
	p.Mappings.Track(area, m)
	p.Mappings.Replace(start, a[1], area)
	return start, nil
}

func unmapMemory(p *Task, c *Call) (uintptr, error) {
	p.FS.Store()
	_, err := real(p, c)
	if err == nil {
		p.Mappings.Replace(c.Args[0], c.Args[1])
	}
	return 0, err
}

// distrust is called before Linux drops the pages that a call is about, and with them the record of writes.
func (p *Task) distrust(c *Call) {
	for _, a := range p.Mappings.Within(c.Args[0], c.Args[1]) {
		a.View.Distrust()
	}
}

// remapMemory moves a mapping, or gives it another size.
func remapMemory(p *Task, c *Call) (uintptr, error) {
	const keepOld = 4 // MREMAP_DONTUNMAP
	p.distrust(c)
	start, err := real(p, c)
	if err != nil {
		return 0, err
	}
	moved := p.Mappings.Within(c.Args[0], 1)
	for i := range moved {
		moved[i].Start, moved[i].Size = start, process.Pages(c.Args[2])
	}
	old := c.Args[0]
	p.Mappings.Replace(start, c.Args[2], moved...)
	switch end := old + process.Pages(c.Args[1]); {
	case c.Args[3]&keepOld != 0:
	case start != old:
		p.Mappings.Replace(old, c.Args[1])
	case start+process.Pages(c.Args[2]) < end:
		p.Mappings.Replace(start+process.Pages(c.Args[2]), end-start-process.Pages(c.Args[2]))
	}
	return start, nil
}

func protectMemory(p *Task, c *Call) (uintptr, error) {
	for _, a := range p.Mappings.Within(c.Args[0], c.Args[1]) {
		switch {
		case c.Args[2]&syscall.PROT_WRITE == 0:
		case a.MayWrite:
			p.FS.Twins.AllowWrites(a.Twin)
		case a.Shared:
			return 0, syscall.EACCES
		}
	}
	return real(p, c)
}

// syncMemory answers msync, which is fdatasync for the parts of files that the memory shows.
func syncMemory(p *Task, c *Call) (uintptr, error) {
	if _, err := real(p, c); err != nil { // it checks the arguments
		return 0, err
	}
	parts := p.Mappings.Within(c.Args[0], c.Args[1])
	p.FS.Store()
	for _, a := range parts {
		if !a.MayWrite || c.Args[2]&syscall.MS_SYNC == 0 {
			continue
		}
		err := a.Twin.FileOf(p.FS).SyncRange(hooks.SyncData, a.Offset, a.Offset+int64(a.Size))
		if err != nil && err != fs.ErrClosed { // another goroutine may have unmapped it
			return 0, err
		}
	}
	return 0, nil
}

// adviseMemory answers madvise. The real machine gets only the advice that changes contents: what it
// makes of other advice depends on its settings and its load.
func adviseMemory(p *Task, c *Call) (uintptr, error) {
	const free, lastHint = 8, 23 // MADV_FREE, MADV_POPULATE_WRITE
	switch advice := c.int(2); {
	case advice == syscall.MADV_DONTNEED:
		p.distrust(c)
		return real(p, c)
	case advice == syscall.MADV_REMOVE:
		for _, a := range p.Mappings.Within(c.Args[0], c.Args[1]) {
			if !a.MayWrite {
				return 0, syscall.EACCES
			}
			p.FS.Twins.AllowWrites(a.Twin)
			a.Twin.Punched()
		}
		p.distrust(c)
		return real(p, c)
	case advice > lastHint:
		return 0, p.refuseWith(syscall.EINVAL, fmt.Sprintf("advice %d of madvise", advice))
	case advice < 0 || advice > syscall.MADV_DONTNEED && advice < free:
		return 0, syscall.EINVAL
	}
	return c.Memory.Manage(c.Trap, [6]uintptr{c.Args[0], c.Args[1], syscall.MADV_NORMAL})
}

// futex lets a program wake waiters. It can have none: a thread that waits would stop the world.
func futex(p *Task, c *Call) (uintptr, error) {
	const wake, wakeSome, operation = 1, 10, 0x7f
	if op := c.int(1) & operation; op != wake && op != wakeSome {
		return 0, p.refuseWith(syscall.ENOSYS, fmt.Sprintf("operation %d of futex", op))
	}
	return real(p, c)
}

// real has Linux answer a call that concerns only the caller's memory.
func real(_ *Task, c *Call) (uintptr, error) { return c.Memory.Manage(c.Trap, c.Args) }
