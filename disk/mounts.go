package disk

import (
	"cmp"
	"errors"
	"io/fs"
	"path"
	"strconv"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// This file makes a view of a shared disk. The root directory of that disk has a directory for each volume.

func (in diskInside) Join(shared any, mounts []hooks.Mount) error {
	d, to := in.d, shared.(*Disk)
	to.mu.Lock()
	defer to.mu.Unlock()
	if err := cmp.Or(d.err, to.err); err != nil {
		return err
	}
	j := joining{from: d.st, volumes: to.st, now: d.now(), mountPoints: make(map[uint64]bool)}
	j.state = &state{to.st.store, view{
		name: d.world.Node, hasOwners: d.st.hasOwners,
		mounts: make(map[uint64]uint64), readOnly: make(map[int]bool), files: make(map[uint64]*file),
	}}
	defer func(was bool) { j.ancient = was }(j.ancient)
	j.ancient, j.from.ancient = true, true
	for _, m := range mounts {
		if n, err := j.from.lookup(rooted(m.Path)); err == nil {
			j.mountPoints[n.number] = true
		}
	}
	j.root = j.copyTree(j.from.node(j.from.root), 0)
	j.addLinks(j.root, 1)
	for _, m := range mounts {
		if err := j.mount(m); err != nil {
			return pathError("mount", m.Path, err)
		}
	}
	to.shared, d.device, d.st = true, to.device, j.state
	return nil
}

// A joining is a view in the making.
type joining struct {
	*state
	from        *state          // has the files that the view begins with
	mountPoints map[uint64]bool // the inodes of from at which something is going to be mounted
	volumes     *state          // of the shared disk itself
	now         time.Time
}

var errMountLoop = errors.New("the volume would contain itself")

func (j *joining) mount(m hooks.Mount) error {
	own, err := j.from.lookup(rooted(m.Path))
	if err != nil {
		own = j.from.add(fs.ModeDir|0o755, rooted(m.Path), j.now)
	}
	source, err := j.source(m, own)
	if err != nil {
		return err
	}
	at, err := j.provide(j.state, rooted(m.Path), own.isDir())
	if err != nil {
		return err
	}
	if _, inside := j.search(j.node(source), "", at.dir.number); inside || source == at.dir.number {
		return errMountLoop
	}
	j.addLinks(source, 1) // the mount keeps it, even if it loses its name in the volume
	j.mounts[at.dir.entries[at.name]] = source
	// An inode does not know through which mount it was reached, so a volume is writable if one of its mounts is.
	if readOnly, again := j.readOnly[m.Volume]; !again || readOnly {
		j.readOnly[m.Volume] = m.ReadOnly
	}
	return nil
}

// source returns the inode that a mount shows. Own is what the view had at that path.
func (j *joining) source(m hooks.Mount, own *inode) (uint64, error) {
	if m.Volume == 0 {
		return j.copyTree(own, 0), nil
	}
	top, name := j.node(j.volumes.root), strconv.Itoa(m.Volume)
	if top.entries[name] == 0 {
		n := j.add(fs.ModeDir|0o755, name, j.now)
		n.volume, n.belongs = m.Volume, anybody
		j.point(top.number, name, n.number)
	}
	name = path.Join(name, "data", rooted(m.Subpath)) // a level below, since a bind mount may be a single file
	n, _ := j.volumes.lookup(name)
	if m.Subpath != "" {
		j.settleNames()
	}
	if n == nil {
		if _, err := j.provide(j.volumes, path.Dir(name), true); err != nil {
			return 0, err
		}
		at, err := j.volumes.find(name)
		if err != nil {
			return 0, err
		}
		number := j.copyTree(own, m.Volume)
		j.point(at.dir.number, at.name, number)
		return number, nil
	}
	if n.isDir() && own.isDir() && (len(n.entries) == 0 || m.Merges) {
		j.merge(n.number, own)
	}
	return n.number, nil
}

// merge gives a directory of a volume the files that it lacks, and with them the mode of the view's directory. It also
// gets the owner of that, unless an earlier view has given it to a user.
func (j *joining) merge(to uint64, from *inode) {
	dir := j.own(to)
	if j.hasOwners && (dir.belongs == anybody || dir.belongs.User == 0) {
		dir.mode, dir.belongs = from.mode, from.belongs
	}
	for _, name := range sortedKeys(from.entries) {
		switch own, there := j.from.shown(from.entries[name]), j.node(dir.entries[name]); {
		case j.mountPoints[own.number]:
		case there == nil:
			j.settleNames()
			j.point(to, name, j.copyTree(own, dir.volume))
			dir.mode = from.mode
		case there.isDir() && own.isDir():
			j.merge(there.number, own)
		}
	}
}

// settleNames makes the journal durable. What a mount builds on must not be taken back by a power failure, because the
// mount is not made again afterwards.
func (j *joining) settleNames() { j.forget(func(int) bool { return true }) }

// provide returns the place of a clean name, once symbolic links are followed. If there is nothing, it makes an empty
// directory or file there.
func (j *joining) provide(in *state, name string, isDir bool) (place, error) {
	at, real, err := in.follow(name)
	if err == syscall.ENOENT {
		if _, err = j.provide(in, path.Dir(name), true); err == nil {
			at, real, err = in.follow(name)
		}
	}
	if err != nil || at.dir == nil {
		return at, cmp.Or(err, error(syscall.EINVAL))
	}
	if at.dir.volume != 0 && in == j.state {
		j.settleNames()
	}
	if at.node == nil {
		mode := fs.FileMode(0o644)
		if isDir {
			mode = fs.ModeDir | 0o755
		}
		n := in.add(mode, real, j.now)
		in.adopt(n, at.dir)
		in.point(at.dir.number, at.name, n.number)
	}
	return in.find(real)
}

// copyTree copies an inode that the view begins with into a volume of the store, with all below it. The contents of
// files are shared until they are written. Mount points are left out, and are made when their turn comes.
func (j *joining) copyTree(top *inode, volume int) uint64 {
	copies := make(map[uint64]uint64) // so that hard links stay
	var copyOne func(from *inode) uint64
	copyOne = func(from *inode) uint64 {
		if number, ok := copies[from.number]; ok {
			return number
		}
		j.last++
		n := from.copyFor(j.me)
		n.number, n.links, n.refs, n.modes, n.folders, n.view, n.volume = j.last, 0, 0, 0, 0, j.name, volume
		if volume != 0 {
			if n.mountPoint, n.readOnly = false, false; !j.hasOwners {
				n.belongs = anybody
			}
		}
		clear(n.entries)
		j.nodes[n.number], copies[from.number] = n, n.number
		for _, name := range sortedKeys(from.entries) {
			if child := j.from.shown(from.entries[name]); !j.mountPoints[child.number] {
				j.point(n.number, name, copyOne(child))
			}
		}
		return n.number
	}
	return copyOne(top)
}
