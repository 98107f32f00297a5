//go:build linux

package machine

import (
	"encoding/binary"
	"fmt"
	"io/fs"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/hooks"
)

// unixNames connect the files of Unix sockets with the sockets. A file can be renamed, or removed and
// made anew, while its socket stays. A socket's name on the network is the path that the file had at
// first; the program sees the path that it gave.
type unixNames struct {
	byFile map[uint64]string // from the inode of the file to the name on the network
	given  map[string]string // from the name on the network to the path
	open   map[string]bool   // the names whose sockets are not closed
	serial int               // of names that the system has chosen
}

// bindUnix gives a Unix socket its name.
func (s *socket) bindUnix(path string) error {
	p := s.p
	names := &p.unix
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
	if strings.HasPrefix(path, "@") || p.machine.Disk == nil {
		return s.Socket.Bind(hooks.SocketAddr{Path: path})
	}
	name, err := p.where(atWorkingDir, path)
	if err != nil {
		return err
	}
	if _, err := p.disk().Lstat(name); err != nil && named {
		return syscall.EINVAL
	}
	err = hooks.MakeSpecialFile(p.disk(), name, fs.ModeSocket|p.masked(0o777))
	if err == syscall.EEXIST {
		return syscall.EADDRINUSE
	}
	if err != nil {
		return err
	}
	info, err := p.disk().Lstat(name)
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
	return s.Socket.Bind(hooks.SocketAddr{Path: own})
}

// release forgets the name of a socket that is closed. Its file leads nowhere from now on.
func (n *unixNames) release(s *socket) {
	delete(n.open, s.name)
	if n.byFile[s.inode] == s.name {
		delete(n.byFile, s.inode)
	}
}

// findUnix returns the socket that a path leads to. Without a file, it may be one that was opened
// through the node's Host.
func (p *Process) findUnix(at hooks.SocketAddr) (hooks.SocketAddr, error) {
	if at.Path == "" || strings.HasPrefix(at.Path, "@") || p.machine.Disk == nil {
		return at, nil
	}
	name, err := p.where(atWorkingDir, at.Path)
	if err != nil {
		return at, err
	}
	info, err := p.disk().Stat(name)
	if err != nil {
		if errnoOf(err) == syscall.ENOENT {
			return at, nil
		}
		return at, err
	}
	inode, _ := info.(interface{ Inode() (uint64, int) }).Inode()
	at.Path = p.unix.byFile[inode]
	if info.Mode()&fs.ModeSocket == 0 || !p.unix.open[at.Path] {
		return at, syscall.ECONNREFUSED
	}
	return at, nil
}

// shown returns the path by which a program knows a socket.
func (n *unixNames) shown(path string) string {
	if given, ok := n.given[path]; ok {
		return given
	}
	return path
}

// attach returns the open files that the control messages of a Unix socket name.
func (p *Process) attach(messages []syscall.SocketControlMessage) (any, error) {
	const most = 253 // SCM_MAX_FD
	var files []*open
	for _, m := range messages {
		switch {
		case m.Header.Level != syscall.SOL_SOCKET:
		case m.Header.Type == syscall.SCM_CREDENTIALS: // only a receiver with SO_PASSCRED would get them
		case m.Header.Type != syscall.SCM_RIGHTS || len(files)+len(m.Data)/4 > most:
			return nil, syscall.EINVAL
		default:
			for b := m.Data; len(b) >= 4; b = b[4:] {
				o, err := p.file(int(int32(binary.NativeEndian.Uint32(b))))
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
	p.share(files)
	return files, nil
}

// share gives open files one more user.
func (p *Process) share(rights any) {
	files, _ := rights.([]*open)
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, o := range files {
		o.users++
	}
}

// detach gives open files that have arrived new descriptors, as many as fit a control message of a
// size, and as the process may have. The others are closed.
func (p *Process) detach(rights any, room int, closeOnExec bool) (control []byte, cut bool) {
	files, _ := rights.([]*open)
	var fds []int
	for _, o := range files {
		if cut = cut || syscall.CmsgLen(4*(len(fds)+1)) > room; !cut {
			fd, err := p.add(o, closeOnExec, 0)
			if cut = err != nil; !cut {
				fds = append(fds, int(fd))
			}
		}
		p.leave(o)
	}
	if fds == nil {
		return nil, cut
	}
	return syscall.UnixRights(fds...), cut
}

// discard closes open files that were sent, and that nobody receives.
func (p *Process) discard(rights any) { p.detach(rights, 0, false) }
