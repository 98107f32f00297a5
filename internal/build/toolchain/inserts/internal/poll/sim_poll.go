//go:build ignore

package poll

import (
	"internal/abi"
	"internal/race"
	"syscall"
	"time"
	"unsafe"
)

//go:linkname runtime_simHosted
//go:nosplit
func runtime_simHosted() bool

//go:linkname runtime_simHas
//go:nosplit
func runtime_simHas(fd uintptr) bool

//go:linkname runtime_simAddOffer runtime.simAddOffer
func runtime_simAddOffer(name string, value any)

func init() { runtime_simAddOffer("internal/poll.simOpen", &simOpen) }

//go:linkname runtime_simOn runtime.simOn
var runtime_simOn uint32

//go:linkname runtime_simEnter
func runtime_simEnter(file unsafe.Pointer, fd uintptr, locks bool)

//go:linkname runtime_simLeave
func runtime_simLeave()

// simEnter is the scheduling point of an operation on fd, which simLeave ends. Somebody else may
// be closing fd.
//
//go:norace
func (fd *FD) simEnter(locks bool) {
	if runtime_simOn != 0 {
		runtime_simEnter(unsafe.Pointer(fd), uintptr(fd.Sysfd), locks)
	}
}

func simLeave() {
	if runtime_simOn != 0 {
		runtime_simLeave()
	}
}

// simOpen returns what a descriptor of a simulated machine is waited for by: a simPoller. If most can be done
// without system calls, file is a simFile. Package machine sets it.
var simOpen func(fd int) (poller, file any, errno uintptr)

// A simPoller has goroutines wait for a descriptor of a simulated machine. Modes and results are
// those of the runtime's own poller.
type simPoller interface {
	Prepare(mode int) int
	Wait(mode int) int
	WaitCanceled(mode int)
	SetDeadline(t time.Time, mode int)
	Evict()
	Gone() bool // the process that had the descriptor has ended
}

// A simFile reads and writes a file of a simulated machine. Read and Write also wait, as a
// simPoller does: ended is its result. Write writes all, or fails.
type simFile interface {
	Read(p []byte) (n, ended int, err error)
	Write(p []byte) (n, ended int, err error)
	ReadAt(p []byte, off int64) (int, error)
	WriteAt(p []byte, off int64) (int, error)
	Sync() error
}

func (pd *pollDesc) simInit(fd *FD) error {
	p, file, errno := simOpen(int(fd.Sysfd))
	if !race.Enabled { // system calls tell the race detector what comes before what
		pd.file, _ = file.(simFile)
	}
	if errno != 0 {
		return errnoErr(syscall.Errno(errno))
	}
	pd.sim = p.(simPoller)
	return nil
}

func (fd *FD) simSetDeadline(t time.Time, mode int) error {
	if err := fd.incref(); err != nil {
		return err
	}
	defer fd.decref()
	fd.pd.sim.SetDeadline(t, mode)
	return nil
}

// simLent returns p for a simFile, which does not keep it. Otherwise each buffer of a program would
// have to be on the heap, as the compiler can't know that.
func simLent(p []byte) []byte {
	return unsafe.Slice((*byte)(abi.NoEscape(unsafe.Pointer(unsafe.SliceData(p)))), len(p))
}
