//go:build linux

package socket

import (
	"encoding/binary"
	"fmt"
	"io/fs"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// unixNames connect the files of Unix sockets with the sockets. A file can be renamed, or removed and
// made anew, while its socket stays. A socket's name on the network is the path that the file had at
// first; the program sees the path that it gave.
type unixNames struct {
	byFile map[uint64]string // from the inode of the file to the name on the network
	given  map[string]string // from the name on the network to the path
	open   map[string]bool   // the names whose sockets are not closed
	serial int               // of names that the system has chosen

	listeners []*Socket
}

// bindUnix gives a Unix socket its name.
func (s *Socket) bindUnix(p *process.Process, path string) error {
	names := &s.stack.unix
	if names.open == nil {
		*names = unixNames{byFile: make(map[uint64]string), given: make(map[string]string), open: make(map[string]bool)}
	}
	named := s.Local().Path != ""
	if path == "" {
		if named {
			return nil
		}
		names.serial++
		path = fmt.Sprintf("@%05x", names.serial)
	}
	if strings.HasPrefix(path, "@") || s.stack.Machine.Disk == nil {
		return s.bindAt(path)
	}
	name, err := p.Where(process.AtWorkingDir, path)
	if err != nil {
		return err
	}
	if _, err := p.FS.DiskOf(name).Lstat(name); err != nil && named {
		return syscall.EINVAL
	}
	err = hooks.OfDisk(p.FS.DiskOf(name)).MakeSpecialFile(name, fs.ModeSocket|p.Masked(0o777))
	if err == syscall.EEXIST {
		return syscall.EADDRINUSE
	}
	if err != nil {
		return err
	}
	info, err := p.FS.DiskOf(name).Lstat(name)
	if err != nil {
		return err
	}
	own := "/" + name
	for names.open[own] {
		own += "'"
	}
	inode, _ := info.(interface{ Inode() (uint64, int) }).Inode()
	names.byFile[inode], names.given[own], names.open[own] = own, path, true
	s.name, s.inode = own, inode
	if !vfs.InMemory(name) {
		p.FS.NoteSocket(inode)
	}
	return s.bindAt(own)
}

func (s *Socket) bindAt(address string) error {
	err := s.Socket.Bind(hooks.SocketAddr{Path: address})
	if err == nil {
		s.address = address
	}
	return err
}

// release forgets the name of a socket that is closed. Its file leads nowhere from now on.
func (n *unixNames) release(s *Socket) {
	delete(n.open, s.name)
	if n.byFile[s.inode] == s.name {
		delete(n.byFile, s.inode)
	}
}

// findUnix returns the socket that a path leads to. Without a file, it may be one that was opened
// through the node's Host. If the file is of a socket that these processes do not have, the error is
// ECONNREFUSED. The address then has the name under which others of the machine may have it, or none.
func (n *Stack) findUnix(p *process.Process, at hooks.SocketAddr) (hooks.SocketAddr, error) {
	if at.Path == "" || strings.HasPrefix(at.Path, "@") || n.Machine.Disk == nil {
		return at, nil
	}
	name, err := p.Where(process.AtWorkingDir, at.Path)
	if err != nil {
		return at, err
	}
	info, err := p.FS.DiskOf(name).Stat(name)
	if err != nil {
		if vfs.Errno(err) == syscall.ENOENT {
			return at, nil
		}
		return at, err
	}
	inode, _ := info.(interface{ Inode() (uint64, int) }).Inode()
	if !vfs.InMemory(name) && p.FS.BoundElsewhere(inode) {
		n.Machine.Refuse("reaching another service by the Unix socket /" + name)
		return hooks.SocketAddr{}, syscall.ECONNREFUSED
	}
	at.Path = n.unix.byFile[inode]
	switch isSocket := info.Mode()&fs.ModeSocket != 0; {
	case isSocket && n.unix.open[at.Path]:
		return at, nil
	case isSocket && !n.unix.open["/"+name]:
		return hooks.SocketAddr{Path: "/" + name}, syscall.ECONNREFUSED
	}
	return hooks.SocketAddr{}, syscall.ECONNREFUSED
}

// shown returns the path by which a program knows a socket.
func (n *unixNames) shown(path string) string {
	if given, ok := n.given[path]; ok {
		return given
	}
	return path
}

// attach returns the open files that the control messages of a Unix socket name.
func attach(p *process.Process, messages []syscall.SocketControlMessage) (any, error) {
	const most = 253 // SCM_MAX_FD
	var files []*vfs.Open
	for _, m := range messages {
		switch {
		case m.Header.Level != syscall.SOL_SOCKET:
		case m.Header.Type == syscall.SCM_CREDENTIALS: // only a receiver with SO_PASSCRED would get them
		case m.Header.Type != syscall.SCM_RIGHTS || len(files)+len(m.Data)/4 > most:
			return nil, syscall.EINVAL
		default:
			for b := m.Data; len(b) >= 4; b = b[4:] {
				o, err := p.Files.Get(int(int32(binary.NativeEndian.Uint32(b))))
				if err != nil {
					return nil, err
				}
				files = append(files, o)
			}
		}
	}
	if files == nil {
		return nil, nil
	}
	share(files)
	return files, nil
}

// share gives open files one more user.
func share(rights any) {
	files, _ := rights.([]*vfs.Open)
	for _, o := range files {
		o.Hold()
	}
}

// detach gives open files that have arrived new descriptors, as many as fit a control message of a
// size, and as the process may have. The others are closed.
func detach(p *process.Process, rights any, room int, closeOnExec bool) (control []byte, cut bool) {
	files, _ := rights.([]*vfs.Open)
	var fds []int
	for _, o := range files {
		if cut = cut || syscall.CmsgLen(4*(len(fds)+1)) > room; !cut {
			fd, err := p.Files.Add(o, closeOnExec, 0)
			if cut = err != nil; !cut {
				fds = append(fds, int(fd))
			}
		}
		o.Leave()
	}
	if fds == nil {
		return nil, cut
	}
	return syscall.UnixRights(fds...), cut
}

// Discard closes open files that were sent, and that nobody receives.
func Discard(rights any) {
	files, _ := rights.([]*vfs.Open)
	for _, o := range files {
		o.Leave()
	}
}
