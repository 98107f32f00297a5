package disk

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A disk can begin with the root file system of a container. That may have gigabytes, so the contents of its files
// stay at their origin on the real machine. As with overlayfs, a file is copied when it is opened for writing.

func (imageMaker) NewRoot(files []hooks.RootFile) (*hooks.Image, error) { return newRoot(files) }

func (imageMaker) FilesOfRoot(root *hooks.Image) []hooks.RootFile {
	s := root.State.(*state)
	return s.appendFiles(nil, ".", s.node(s.root))
}

func (in diskInside) MarkMount(name string, readOnly bool) error {
	d := in.d
	return d.onName(OpChmod, name, func(clean string) error {
		n, err := d.st.lookup(clean)
		if err == nil {
			d.st.own(n.number).mountPoint = true
			d.st.setReadOnly(n.number, readOnly)
		}
		return err
	})
}

func (imageMaker) Extend(image *hooks.Image, change func(disk any) error) (*hooks.Image, error) {
	d := New(Options{Files: image})
	var err error
	d.equip(func() { err = change(d) })
	return hooks.OfDisk(d).Image(), err
}

func newRoot(files []hooks.RootFile) (*hooks.Image, error) {
	s := newState(&Options{})
	s.hasOwners = true
	dirs, linked := map[string]*inode{".": s.node(rootNumber)}, make(map[uint64]*inode)
	for _, f := range files {
		dir, n := dirs[path.Dir(f.Name)], linked[f.Inode]
		switch {
		case dir == nil:
			return nil, fmt.Errorf("the file /%s lies in no directory", f.Name)
		case f.Name == ".":
			dir.mode, dir.belongs = fs.ModeDir|f.Mode&modeBits, f.Owner
			continue
		case n == nil:
			n = s.addRootFile(f)
		}
		if n.isDir() {
			dirs[f.Name] = n
		} else if f.Inode != 0 {
			linked[f.Inode] = n
		}
		s.point(dir.number, path.Base(f.Name), n.number)
	}
	return &hooks.Image{State: s}, nil
}

// addRootFile makes the inode of a file, without a name.
func (s *state) addRootFile(f hooks.RootFile) *inode {
	n := s.add(f.Mode, f.Name, time.Unix(0, f.ModTime))
	n.belongs, n.target, n.pristine = f.Owner, f.Target, !f.Changed
	n.mountPoint, n.readOnly = f.MountPoint, f.ReadOnly
	n.attributes, n.device = f.Attributes, f.Device
	if f.Mode.IsRegular() && f.Size > 0 {
		n.size, n.origin = f.Size, f.Origin
	}
	for _, b := range f.Blocks {
		n.pages.set(b.Number, &page{buf: b.Data})
	}
	return n
}

// appendFiles describes a file, and all below it.
func (s *state) appendFiles(files []hooks.RootFile, name string, n *inode) []hooks.RootFile {
	f := hooks.RootFile{
		Name: name, Mode: n.mode, Owner: n.belongs, ModTime: n.mtime.UnixNano(), Size: n.size, Target: n.target,
		Inode: n.number, Origin: n.origin, Changed: !n.pristine, MountPoint: n.mountPoint, ReadOnly: n.readOnly,
		Attributes: n.attributes, Device: n.device,
	}
	n.pages.each(func(i int64, p *page) { f.Blocks = append(f.Blocks, hooks.Block{Number: i, Data: trimZeros(p.buf)}) })
	for _, e := range n.pages.reserved {
		for i := e.from; i < e.to && i*pageSize < n.size; i++ {
			if n.pages.get(i) == nil {
				f.Blocks = append(f.Blocks, hooks.Block{Number: i})
			}
		}
	}
	files = append(files, f)
	for _, elem := range sortedKeys(n.entries) {
		files = s.appendFiles(files, path.Join(name, elem), s.shown(n.entries[elem]))
	}
	return files
}

func (s *state) setReadOnly(number uint64, readOnly bool) {
	if s.node(number).readOnly != readOnly {
		s.own(number).readOnly = readOnly
	}
	for _, child := range s.node(number).entries { // the order has no effect
		s.setReadOnly(child, readOnly)
	}
}

// frozen reports whether a file lies in a read-only mount. The simulator itself may still write there.
func (s *state) frozen(n *inode) bool {
	return (n.readOnly || n.volume != 0 && s.readOnly[n.volume]) && !s.ancient
}

// readOrigin fills b from the real machine. The world does not notice.
func (n *inode) readOrigin(b []byte, off int64) {
	var err error
	kernel.Unmarked(0, func() {
		kernel.OnRealMachine(func() {
			var f *os.File
			if f, err = os.Open(n.origin); err == nil {
				_, err = f.ReadAt(b, off)
				f.Close()
			}
		})
	})
	if err != nil { // an error of the simulated disk would be blamed on the program
		panic(cacheError(fmt.Sprintf("the cache has lost /%s of an image (%v); pull the image again", n.path, err)))
	}
}

// A cacheError is a runtime.Error, as the runtime's own refusals are, so that a world does not blame its program.
type cacheError string

func (e cacheError) Error() string { return "terrella: " + string(e) }
func (cacheError) RuntimeError()   {}

// eachBlockOfOrigin calls f with the contents of a file that has an origin, in order.
func (n *inode) eachBlockOfOrigin(f func(number int64, data []byte)) {
	all := make([]byte, n.size)
	n.readOrigin(all, 0)
	for at := int64(0); at < n.size; at += pageSize {
		end := min(at+pageSize, n.size)
		f(at/pageSize, all[at:end:end])
	}
}

// copyUp returns an inode whose contents may be changed.
func (s *state) copyUp(number uint64) *inode {
	n := s.own(number)
	if n.pristine = false; n.origin != "" {
		n.eachBlockOfOrigin(func(i int64, data []byte) { s.setPage(n, i, &page{owner: s.me, buf: data}) })
		n.origin = ""
	}
	return n
}

// isOfImage reports whether a name is that of a file which is as the container's image has it, or would lie in such a
// directory. A read-only mount counts too. Faults spare these, as they spare installed programs.
func (s *state) isOfImage(name string) bool {
	if s == nil || !s.hasOwners {
		return false
	}
	for ; ; name = path.Dir(name) {
		if n, err := s.lookup(name); err == nil || name == "." {
			return err == nil && (n.pristine || n.readOnly)
		}
	}
}

// Origin returns the file of the real machine that has the contents of this one, and "" if none has.
func (f *file) Origin() string {
	if !f.st.hasOwners {
		return ""
	}
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if f.usable() != nil {
		return ""
	}
	return f.st.node(f.number).origin
}
