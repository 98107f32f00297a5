//go:build linux

package syscalls

import (
	"io/fs"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// changeRoot answers chroot.
func changeRoot(p *Task, at process.Place, c *Call, _ int) error {
	switch {
	case p.Program == nil:
		return p.refuseWith(syscall.ENOSYS, "system call "+callName(c.Trap))
	case !p.Is().Can(users.SysChroot):
		if err := p.statPlace(at, new(syscall.Stat_t)); err != nil {
			return err
		}
		return syscall.EPERM
	case vfs.Virtual(at.Name) || at.Open != nil:
		return p.refuseWith(syscall.EPERM, "chroot to /"+at.Name)
	}
	f, err := p.FS.OpenPath(at.Name)
	if err != nil {
		return err
	}
	o := &vfs.Open{File: vfs.PathFile{To: f}, Path: at.Name}
	o.Hold()
	defer o.Leave()
	return p.ChangeRoot(o)
}

// makeDevice answers mknod for a device. As under Docker, root may make any, but open only the harmless ones.
func (p *Task) makeDevice(name string, mode uint32, number uint64) error {
	if !p.Is().Can(users.Mknod) {
		return syscall.EPERM
	}
	kind := fs.ModeDevice
	if mode&syscall.S_IFMT == syscall.S_IFCHR {
		kind |= fs.ModeCharDevice
	}
	return hooks.OfDisk(p.FS.DiskOf(name)).MakeDevice(name, kind|p.Masked(mode), number)
}

// unchangeable returns the error for making or removing a name below /dev, /proc or /sys. Under Docker, root may
// change /dev.
func (p *Task) unchangeable(name string) error {
	if _, ofProcess := p.SubjectOf(name); vfs.InDev(name) && !ofProcess && p.Is().Can(users.OverrideModes) {
		return p.refuseWith(syscall.EACCES, "making or removing /"+name)
	}
	return syscall.EACCES
}
