//go:build linux

package process

import (
	"path"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// After chroot, the paths of a process begin at another directory. All names that the simulator keeps still begin at
// the top of the disk.

// ChangeRoot makes a directory the root of the process, and keeps it open.
func (p *Process) ChangeRoot(o *vfs.Open) error {
	if err := p.maySearch(o); err != nil {
		return err
	}
	before := p.root
	o.Hold()
	if p.root = o; o.Path == "." {
		p.root = nil
		o.Leave()
	}
	if before != nil {
		before.Leave()
	}
	return nil
}

// Confined reports whether the root of the process is not the top of the disk.
func (p *Process) Confined() bool { return p.root != nil }

// Seen returns what the process calls an absolute path. It reports false if that lies outside of its root.
func (p *Process) Seen(name string) (string, bool) {
	root, err := p.root.DirName()
	if root == "." {
		return name, true
	}
	rest, ok := strings.CutPrefix(name+"/", "/"+root+"/")
	if err != nil || !ok {
		return name, false
	}
	return path.Clean("/" + rest), true
}

// confine walks a path of a confined process from a directory. It returns a path from the top of the disk that leads
// to the same place without following a link.
func (p *Process) confine(dir, name string, follow bool) (string, error) {
	const mostLinks = 40
	root, err := p.root.DirName()
	if err != nil {
		return "", err
	}
	for links := 0; ; {
		if name[0] == '/' {
			dir = root
		}
		elem, rest, slash := strings.Cut(strings.TrimLeft(name, "/"), "/")
		if rest = strings.TrimLeft(rest, "/"); elem == ".." && dir == root {
			elem = "."
		}
		e, err := p.FS.Locate(dir+"/"+elem, false)
		switch {
		case err != nil:
			return "", err
		case vfs.Virtual(e.Name): // the walk has begun outside of the root
			return dir + "/" + name, nil
		case e.Target != "" && (follow || rest != ""):
			if links++; links > mostLinks {
				return "", syscall.ELOOP
			}
			name = e.Target + strings.Repeat("/", vfs.Bit(slash)) + rest
		case rest == "":
			return dir + "/" + elem + strings.Repeat("/", vfs.Bit(slash)), nil
		case e.Err != nil:
			return "", e.Err
		case !e.Exists:
			return "", syscall.ENOENT
		default:
			dir, name = e.Name, rest
		}
	}
}
