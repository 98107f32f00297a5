//go:build amd64 || arm64

package snapshot

import (
	"fmt"
	"os"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/memfile"
)

// A decoy is a file in memory that stands in for a file, pipe or socket to which the test can write. A world may write
// there too. In a branch that must have no effect, but it must not go unnoticed either.
type decoy struct {
	name string // of what it stands in for
	fd   int
}

// maxDecoySize limits the files that are copied into decoys.
const maxDecoySize = 64 << 20

// needsDecoy leaves out the standard streams, whose output is captured, and the simulator's files in memory.
func (d descriptor) needsDecoy() bool {
	if d.fd <= syscall.Stderr || strings.HasPrefix(d.name, "/memfd:") {
		return false
	}
	return (d.kind == syscall.S_IFREG || d.isStream()) && d.accessMode() != syscall.O_RDONLY
}

func (d descriptor) accessMode() uintptr {
	flags, _, _ := syscall.RawSyscall(syscall.SYS_FCNTL, uintptr(d.fd), syscall.F_GETFL, 0)
	return flags & syscall.O_ACCMODE
}

// needsContents reports whether a world could read a file through the descriptor.
func (d descriptor) needsContents() bool {
	return d.kind == syscall.S_IFREG && d.accessMode() == syscall.O_RDWR
}

// checkDecoys fails if a decoy would be too large.
func checkDecoys() error {
	list, err := descriptors()
	for _, d := range list {
		if d.needsDecoy() && d.needsContents() && d.size > maxDecoySize {
			return fmt.Errorf("the test has opened the large file %s for writing", d.name)
		}
	}
	return err
}

func (d descriptor) replaceByDecoy() error {
	f, err := memfile.New()
	if err != nil {
		return err
	}
	if d.needsContents() {
		contents, err := os.ReadFile(d.path())
		if err != nil {
			return err
		}
		f.Write(contents, 0)
	}
	if err := syscall.Futimes(f.FD, make([]syscall.Timeval, 2)); err != nil { // any write sets a later time
		return err
	}
	self.decoys = append(self.decoys, decoy{d.name, f.FD})
	return d.replaceBy(f.FD)
}

// Written returns the names of the test's open files, pipes and sockets to which any copy in this stack has tried to
// write.
func Written() (names []string) {
	for _, d := range self.decoys {
		var stat syscall.Stat_t
		if syscall.Fstat(d.fd, &stat) != nil || stat.Mtim.Sec != 0 {
			names = append(names, d.name)
		}
	}
	return names
}
