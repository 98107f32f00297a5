package machine

import (
	"io"
	"net"
	"os"
	"slices"
	"syscall"
)

// troubles are the errors that tell of the network or the disk. Others, such as ENOENT, are answers to a question.
var troubles = []error{
	os.ErrDeadlineExceeded, syscall.ETIMEDOUT, syscall.ECONNRESET, syscall.ECONNREFUSED, syscall.ECONNABORTED, syscall.EPIPE,
	syscall.EHOSTUNREACH, syscall.ENETUNREACH, syscall.EADDRINUSE, syscall.EADDRNOTAVAIL,
	syscall.EIO, syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS, syscall.EMFILE, syscall.ENFILE,
	io.EOF, net.ErrClosed, // the two ways in which a connection ends
}

// NoteError tells Failed of the result of a call, if that is trouble.
func (m *Machine) NoteError(call, file string, err error) {
	if m.Failed != nil && slices.Contains(troubles, err) {
		m.Failed(call, file, err)
	}
}
