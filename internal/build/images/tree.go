package images

import (
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

// These are Linux's limits on names, and on the symbolic links in one path.
const (
	pathMax     = 4096
	nameMax     = 255
	maxSymlinks = 40
)

// A tree is the file system of an image while its layers are applied. It lives in memory, so whatever a name or a link
// says, it can only lead to another node of the tree.
type tree struct {
	root  *node
	layer int // that is being applied, from 1
	// nodes and nameBytes count all that was ever added, for the limits.
	nodes, nameBytes int
	// release is called for an inode that has lost its last name.
	release func(*inode)
}

// A node is a name in a directory.
type node struct {
	*inode
	parent   *node
	children map[string]*node
	length   int // of its path
	// layer is the last layer that had this node or something below it. Whiteouts hide only what is older.
	layer int
	// pruned is the last layer that hid all older children.
	pruned int
}

// An inode is what the hard links to a file share. Its Name is not set.
type inode struct {
	File
	links int
	sum   uint32 // CRC-32 of the contents
}

var (
	errNotDirectory = errors.New("a part of its path is not a directory")
	errLoop         = errors.New("its path goes through a loop of symbolic links")
	errLongName     = errors.New("its name is too long for Linux")
)

// implicitDirectory returns a directory that no layer describes, as Docker makes it.
func implicitDirectory() *inode { return &inode{File: File{Mode: fs.ModeDir | 0o755}} }

func newTree(release func(*inode)) *tree {
	root := &node{inode: implicitDirectory()}
	root.parent = root
	return &tree{root: root, release: release}
}

// directory returns the directory at a path, and follows symbolic links as a process in the image would. With create
// it makes the directories that are missing, and claims the whole path for the current layer.
func (t *tree) directory(name string, create bool) (*node, error) {
	at, links := t.root, 0
	for name != "" {
		var part string
		part, name, _ = strings.Cut(name, "/")
		switch next := at.children[part]; {
		case part == "" || part == ".":
		case part == "..":
			at = at.parent
		case next != nil && next.Mode.IsDir():
			at = next
		case next != nil && next.Mode&fs.ModeSymlink != 0:
			if links++; links > maxSymlinks {
				return nil, errLoop
			}
			if name = next.Target + "/" + name; path.IsAbs(name) {
				at = t.root
			}
		case !create || next != nil && next.layer == t.layer:
			return nil, errNotDirectory
		default:
			var err error
			if at, err = t.put(at, part, implicitDirectory()); err != nil {
				return nil, err
			}
		}
		if create {
			at.layer = t.layer
		}
	}
	return at, nil
}

// put gives an inode a name. A directory over a directory keeps the children, and anything else replaces what is there.
func (t *tree) put(dir *node, name string, in *inode) (*node, error) {
	if old := dir.children[name]; old != nil && old.Mode.IsDir() && in.Mode.IsDir() {
		old.File, old.layer = in.File, t.layer
		return old, nil
	}
	n := &node{inode: in, parent: dir, length: dir.length + 1 + len(name), layer: t.layer}
	if len(name) > nameMax || n.length >= pathMax {
		return nil, errLongName
	}
	t.nodes++
	t.nameBytes += n.length + len(in.Target)
	in.links++ // first, because the old file may be the same inode
	t.remove(dir, name)
	if dir.children == nil {
		dir.children = make(map[string]*node)
	}
	dir.children[strings.Clone(name)] = n
	return n, nil
}

func (t *tree) remove(dir *node, name string) {
	n := dir.children[name]
	if n == nil {
		return
	}
	for child := range n.children {
		t.remove(n, child)
	}
	delete(dir.children, name)
	if n.links--; n.links == 0 {
		t.release(n.inode)
	}
}

// hide applies a whiteout. What the current layer has added stays, wherever in the layer the whiteout stands.
func (t *tree) hide(dir *node, name string) {
	switch n := dir.children[name]; {
	case n == nil:
	case n.layer < t.layer:
		t.remove(dir, name)
	default:
		t.hideChildren(n)
	}
}

func (t *tree) hideChildren(dir *node) {
	if dir.pruned == t.layer {
		return
	}
	dir.pruned = t.layer
	for name := range dir.children {
		t.hide(dir, name)
	}
}

// walk calls visit for the root and all below it, always in the same order. It leaves out device nodes.
func (t *tree) walk(visit func(name string, in *inode)) {
	var below func(prefix string, dir *node)
	below = func(prefix string, dir *node) {
		for _, name := range slices.Sorted(maps.Keys(dir.children)) {
			n := dir.children[name]
			if n.Mode&fs.ModeDevice == 0 {
				visit(prefix+name, n.inode)
			}
			if len(n.children) > 0 {
				below(prefix+name+"/", n)
			}
		}
	}
	visit(".", t.root.inode)
	below("", t.root)
}
