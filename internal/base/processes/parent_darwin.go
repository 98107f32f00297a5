package processes

import (
	"syscall"
	"unsafe"
)

// These are from <sys/sysctl.h>.
const (
	_CTL_KERN       = 1
	_KERN_PROCARGS2 = 49
)

// parent asks the kernel for the arguments, since ps does not quote them. The kernel refuses that for the processes of
// other users.
func parent(id int) (Process, bool) {
	p, found := psParent(id)
	if !found {
		return p, false
	}
	if args, ok := parseProcargs(procargs(p.ID)); ok {
		p.Args, p.Split = args, false
	}
	return p, true
}

// procargs returns kern.procargs2 of a process, or nil. [syscall.Sysctl] has no way to name the process.
func procargs(id int) []byte {
	limit, err := syscall.SysctlUint32("kern.argmax")
	if err != nil || limit == 0 {
		return nil
	}
	name := [...]int32{_CTL_KERN, _KERN_PROCARGS2, int32(id)}
	data, size := make([]byte, limit), uintptr(limit)
	_, _, errno := syscall.Syscall6(syscall.SYS___SYSCTL, uintptr(unsafe.Pointer(&name[0])), uintptr(len(name)),
		uintptr(unsafe.Pointer(&data[0])), uintptr(unsafe.Pointer(&size)), 0, 0)
	if errno != 0 {
		return nil
	}
	return data[:size]
}
