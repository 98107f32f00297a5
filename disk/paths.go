package disk

import (
	"path"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// maxLinks is how many symbolic links Linux follows for one name.
const maxLinks = 40

func (in diskInside) Locate(name string, follow bool, foreign func(string) bool) (hooks.Entry, error) {
	d := in.d
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.usable(); err != nil {
		return hooks.Entry{}, err
	}
	_, e, err := d.st.locate(name, follow, foreign)
	return e, err
}

func (in diskInside) Peek(name string) []byte {
	d := in.d
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.usable() != nil {
		return nil
	}
	n, err := d.st.lookup(name)
	if err != nil || n.size == 0 {
		return nil
	}
	data := make([]byte, n.size)
	if n.origin != "" {
		n.readOrigin(data, 0)
	}
	n.pages.each(func(i int64, p *page) { copy(data[min(i*pageSize, n.size):], p.buf) })
	return data
}

// resolve returns the inode that a clean name leads to, and the name without symbolic links. With
// last unset, a link that the name itself leads to is not followed.
func (s *state) resolve(name string, last bool) (*inode, string, error) {
	if n, err := s.direct(name); n != nil || err != nil {
		return n, name, err
	}
	n, e, err := s.locate(name, last, nil)
	switch {
	case err != nil:
		return nil, name, err
	case e.Err != nil:
		return nil, name, e.Err
	case n == nil:
		return nil, name, syscall.ENOENT
	case e.Slash && !n.isDir():
		return nil, name, syscall.ENOTDIR
	}
	return n, e.Name, nil
}

// direct goes down from the root along a clean name. It returns nil if it meets a symbolic link.
func (s *state) direct(name string) (n *inode, err error) {
	n = s.node(s.root)
	if name == "." {
		return n, nil
	}
	for elem := range strings.SplitSeq(name, "/") {
		if n, err = s.child(n, elem); err != nil || n.target != "" {
			return nil, err
		}
	}
	return n, nil
}

// locate implements [hooks.Disk.Locate]. It also returns the inode, nil if there is none.
func (s *state) locate(name string, follow bool, foreign func(string) bool) (*inode, hooks.Entry, error) {
	dir, at := s.node(s.root), "."
	for links := 0; ; {
		elem, rest, slash := strings.Cut(strings.TrimLeft(name, "/"), "/")
		last := strings.TrimLeft(rest, "/") == ""
		e := hooks.Entry{Name: at, Slash: slash, Fixed: !s.may(users.Write, dir)}
		if at == "." && foreign != nil && foreign(elem) {
			e.Name, e.Slash = rooted(name), strings.HasSuffix(name, "/")
			if top, _, _ := strings.Cut(e.Name, "/"); foreign(top) {
				return nil, e, nil
			}
			name = e.Name // ".." has led back to the disk
			continue
		}
		n, err := s.child(dir, elem)
		switch {
		case err != nil && err != syscall.ENOENT:
			return nil, hooks.Entry{}, err
		case elem == "":
			n = dir
		case elem == ".":
			n, e.Dots = dir, elem
		case elem == "..":
			e.Name, e.Dots = path.Dir(at), elem
			n, _ = s.direct(e.Name)
		case len(elem) > maxName && !last:
			return nil, hooks.Entry{}, syscall.ENAMETOOLONG
		case len(elem) > maxName:
			e.Err = syscall.ENAMETOOLONG
		case at == ".":
			e.Name = elem
		default:
			e.Name = at + "/" + elem
		}
		switch {
		case n != nil && n.target != "" && (follow || !last):
			if links++; links > maxLinks {
				return nil, hooks.Entry{}, syscall.ELOOP
			}
			if name = n.target; slash {
				name += "/" + rest
			}
			if name[0] == '/' {
				dir, at = s.node(s.root), "."
			}
		case last:
			if n != nil {
				e.Exists, e.Mode, e.Target, e.Sticks = true, n.mode, n.target, s.sticks(n, dir)
				e.Frozen, e.Mount = s.frozen(n), s.isMountPoint(place{dir, elem, n})
			}
			return n, e, nil
		case n == nil:
			return nil, hooks.Entry{}, syscall.ENOENT
		default:
			dir, at, name = n, e.Name, rest
		}
	}
}

// follow returns the place to which the symbolic link at a clean name leads, where there may be
// nothing, and its name.
func (s *state) follow(name string) (place, string, error) {
	n, e, err := s.locate(name, true, nil)
	switch {
	case err != nil:
		return place{}, name, err
	case e.Err != nil:
		return place{}, name, e.Err
	case e.Slash && n == nil:
		return place{}, name, syscall.ENOENT
	case e.Slash && !n.isDir():
		return place{}, name, syscall.ENOTDIR
	}
	p, err := s.find(e.Name)
	return p, e.Name, err
}

// rooted returns a clean name relative to the root, which is its own parent.
func rooted(name string) string {
	if clean := path.Clean("/" + name); clean != "/" {
		return clean[1:]
	}
	return "."
}
