package disk

import (
	"cmp"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

const rootNumber = 1

// An inode is a file or directory, whatever its names are.
type inode struct {
	owner  *owner
	number uint64
	mode   fs.FileMode // the permission bits, and fs.ModeDir
	links  int         // entries that lead to it; the root counts one more
	refs   int         // changes of metadata that are not durable and speak of it
	modes  int         // those of them that changed its mode
	mtime  time.Time
	atime  time.Time
	ctime  time.Time // of the latest change of the file or of what is told of it
	path   string    // a name that it had, for events
	view   string    // the name of the view in which it had that name
	volume int       // that it lies in; 0 for none

	belongs users.Owner // counts only if the state has owners

	attributes []hooks.Attribute // never changed in place
	device     uint64            // the number of one

	unnamed              bool // it was made without a name, and may still get one
	mountPoint, readOnly bool // see hooks.MarkMount
	pristine             bool // it holds what the container's image has there

	target string // of a symbolic link

	// Of a file:
	size     int64
	origin   string // the file of the real machine that has the contents in place of pages; see roots.go
	pages    table
	unsynced *history // nil if all contents are durable
	damage   *damage  // nil if the medium holds what the cache does
	failures uint64   // syncs that have failed with contents to write
	failure  error    // of the latest of them
	emptied  bool     // it was truncated to nothing, and not closed since
	synced   bool     // at least once

	// Of a directory:
	entries map[string]uint64
	folders int // how many of them lead to directories
}

func (n *inode) isDir() bool { return n.mode.IsDir() }

// copyFor returns a copy that o may change in place.
func (n *inode) copyFor(o *owner) *inode {
	c := *n
	c.owner = o
	c.pages = n.pages.fork()
	c.unsynced = n.unsynced.copy()
	c.damage = n.damage.copy()
	c.entries = maps.Clone(n.entries)
	return &c
}

func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K {
	if len(m) == 0 {
		return nil
	}
	return slices.Sorted(maps.Keys(m))
}

// A state is what a disk holds: the tree, its files, and what of them is not durable yet. It knows
// neither locks nor faults; [Disk] does.
type state struct {
	*store
	view
}

// A store has the inodes of a disk, and what of them is not durable yet.
type store struct {
	me        *owner
	rules     rules
	unit      int64 // bytes that reach the medium together
	capacity  int64 // 0 if there is no limit
	used      int64 // bytes of blocks of files that can be reached
	limit     int64 // of remembered bytes that are not durable
	nodes     map[uint64]*inode
	last      uint64 // the highest inode number
	seq       uint64 // counts changes
	journal   []change
	dirty     map[uint64]bool // inodes that have a history
	damaged   map[uint64]bool // inodes that have, or had, damage
	opens     map[uint64]int  // open files of an inode
	locks     map[uint64]*fileLock
	free      []*page // pages to be used again
	staleSeed uint64
	ancient   bool // changes of names and modes are no changes: they were always so

	anyInDrive bool // see direct.go
}

func newState(o *Options) *state {
	s := &state{view: view{root: rootNumber}, store: &store{
		me: new(owner), rules: o.Personality.rules(), unit: int64(o.unit()),
		capacity: o.Capacity, limit: o.DirtyLimit, last: rootNumber,
		dirty: map[uint64]bool{}, damaged: map[uint64]bool{}, opens: map[uint64]int{}, locks: map[uint64]*fileLock{},
		staleSeed: o.Seed,
	}}
	if s.limit == 0 {
		s.limit = defaultDirtyLimit
	}
	s.nodes = map[uint64]*inode{rootNumber: {
		owner: s.me, number: rootNumber, mode: fs.ModeDir | 0o755, links: 1, path: ".", entries: map[string]uint64{},
	}}
	return s
}

// hold gives a new state the files of another, which nobody uses.
func (s *state) hold(files *state) {
	f := files.fork()
	s.me, s.nodes, s.used, s.last, s.seq = f.me, f.nodes, f.used, f.last, f.seq
	s.root, s.mounts, s.hasOwners = f.root, f.mounts, f.hasOwners
}

func (s *state) fork() *state {
	inodes := *s.store
	f := state{&inodes, view{root: s.root, mounts: s.mounts, hasOwners: s.hasOwners}}
	f.me, s.me = new(owner), new(owner)
	f.nodes = maps.Clone(s.nodes)
	f.journal = slices.Clone(s.journal)
	f.dirty, f.damaged = maps.Clone(s.dirty), maps.Clone(s.damaged)
	f.opens = maps.Clone(s.opens)
	f.locks = map[uint64]*fileLock{}
	f.free, s.free = nil, nil
	return &f
}

// node returns an inode to be read; it must exist.
func (s *state) node(number uint64) *inode { return s.nodes[number] }

// own returns an inode to be changed.
func (s *state) own(number uint64) *inode {
	n := s.node(number)
	if n.owner != s.me {
		n = n.copyFor(s.me)
		s.nodes[number] = n
	}
	return n
}

// add makes a new inode without a name.
func (s *state) add(mode fs.FileMode, path string, now time.Time) *inode {
	s.last++
	n := &inode{owner: s.me, number: s.last, mode: mode, mtime: now, atime: now, ctime: now}
	s.setPath(n, path)
	if mode.IsDir() {
		n.entries = make(map[string]uint64)
	}
	s.nodes[n.number] = n
	return n
}

func (s *state) lookup(name string) (*inode, error) {
	n, _, err := s.resolve(name, true)
	return n, err
}

func (s *state) child(dir *inode, elem string) (*inode, error) {
	if !dir.isDir() {
		return nil, syscall.ENOTDIR
	}
	if !s.may(users.Execute, dir) {
		return nil, syscall.EACCES
	}
	number, ok := dir.entries[elem]
	if !ok {
		return nil, syscall.ENOENT
	}
	return s.shown(number), nil
}

// A place is where a name leads: an entry of a directory, and what it holds.
type place struct {
	dir  *inode // nil for the root
	name string
	node *inode // nil if there is nothing
}

// find returns the place of a clean name. It fails if the directory of the place does not exist.
func (s *state) find(name string) (place, error) {
	if name == "." {
		return place{node: s.node(s.root), name: "."}, nil
	}
	parent, elem := ".", name
	if i := strings.LastIndexByte(name, '/'); i >= 0 {
		parent, elem = name[:i], name[i+1:]
	}
	dir, err := s.lookup(parent)
	if err != nil {
		return place{}, err
	}
	node, err := s.child(dir, elem)
	if err != nil && err != syscall.ENOENT {
		return place{}, err
	}
	return place{dir: dir, name: elem, node: node}, nil
}

// point lets an entry lead to an inode, or to nothing if to is 0.
func (s *state) point(dir uint64, name string, to uint64) {
	d := s.own(dir)
	if from, ok := d.entries[name]; ok {
		s.addLinks(from, -1)
		d.countFolder(s.node(from), -1)
	}
	if to == 0 {
		delete(d.entries, name)
		return
	}
	d.entries[name] = to
	s.addLinks(to, 1)
	d.countFolder(s.node(to), 1)
}

func (n *inode) countFolder(entry *inode, delta int) {
	if entry.isDir() {
		n.folders += delta
	}
}

// addLinks counts the entries that lead to an inode. Blocks of a file count as used as long as
// somebody can reach it.
func (s *state) addLinks(number uint64, delta int) {
	n := s.own(number)
	before := s.reachable(n)
	n.links += delta
	switch after := s.reachable(n); {
	case before && !after:
		s.used -= n.pages.count * pageSize
	case after && !before:
		s.used += n.pages.count * pageSize
	}
}

func (s *state) reachable(n *inode) bool { return n.links > 0 || s.opens[n.number] > 0 }

// opened and closed count the open files of an inode.
func (s *state) opened(number uint64) { s.opens[number]++ }

func (s *state) closed(number uint64) {
	if s.opens[number]--; s.opens[number] > 0 {
		return
	}
	delete(s.opens, number)
	if n := s.node(number); n.links == 0 {
		s.used -= n.pages.count * pageSize
		s.release(number)
	}
}

// release frees an inode that nothing speaks of any more.
func (s *state) release(number uint64) {
	n, ok := s.nodes[number]
	if !ok || s.reachable(n) || n.refs > 0 {
		return
	}
	delete(s.nodes, number)
	delete(s.dirty, number)
	delete(s.damaged, number)
	if n.owner == s.me {
		n.pages.cut(0, func(_ int64, p *page) { s.recycle(p) })
	}
	for _, child := range n.entries { // the order has no effect: only counts change
		s.addLinks(child, -1)
		s.release(child)
	}
}

// recycle keeps a page for later use, if nobody else has it.
func (s *state) recycle(p *page) {
	const most = 4096
	if p != nil && p.owner == s.me && cap(p.buf) == pageSize && len(s.free) < most {
		s.free = append(s.free, p)
	}
}

func (s *state) newPage(data []byte) *page {
	if k := len(s.free); k > 0 && len(data) > pageSize/2 {
		p := s.free[k-1]
		s.free[k-1] = nil
		s.free = s.free[:k-1]
		p.buf = append(p.buf[:0], data...)
		p.changed()
		return p
	}
	return &page{owner: s.me, buf: append([]byte(nil), data...)}
}
