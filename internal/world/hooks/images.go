package hooks

import (
	"io/fs"

	"github.com/terrella-go/terrella/internal/base/users"
)

// An Image holds files that many new disks have, which get it as disk.Options.Files. Disks share what
// they don't change.
type Image struct {
	fs.FS     // nil
	State any // package disk's own
}

// An ImageMaker makes and reads images.
type ImageMaker interface {
	// New returns an image with the files that fill writes to a *disk.Disk.
	New(fill func(disk any) error) (*Image, error)
	// Of returns an image with the files of a file system.
	Of(files fs.FS) (*Image, error)
	// NewRoot returns a root with some files. A directory has to come before what it holds.
	NewRoot(files []RootFile) (*Image, error)
	// FilesOfRoot returns what NewRoot needs to make a root again. The blocks must not be changed.
	FilesOfRoot(root *Image) []RootFile
	// Extend returns a copy of an image, with the changes that change makes to a *disk.Disk.
	Extend(image *Image, change func(disk any) error) (*Image, error)
}

// A root is an Image that holds the root file system of a container. Its files have owners, and a disk that begins
// with it checks the credentials of whoever calls. The contents of its files can stay on the real machine.

// A RootFile is a file of a root.
type RootFile struct {
	Name    string // clean; the root directory is "."
	Mode    fs.FileMode
	Owner   users.Owner
	ModTime int64 // in nanoseconds since 1970
	Size    int64
	Target  string // of a symbolic link
	// Inode, unless it is 0, is the same for all names of one file.
	Inode uint64
	// Origin is the path of a file of the real machine that has the contents. It must never change. Without one,
	// the contents are in Blocks.
	Origin string
	Blocks []Block
	// Changed says that it is not as the container's image has it.
	Changed bool
	// MountPoint and ReadOnly are what MarkMount has said.
	MountPoint, ReadOnly bool
	Attributes           []Attribute
	Device               uint64 // the number of one
}

// A Block holds a part of a file. Zeros at its end may be missing.
type Block struct {
	Number int64
	Data   []byte
}

// A User is a process or a thread that has credentials.
type User interface{ Is() *users.Credentials }

// OwnerOf returns whom a file of a disk belongs to. It reports false if the files of that disk have no owners.
func OwnerOf(info fs.FileInfo) (users.Owner, bool) {
	if i, ok := info.(interface{ Owner() (users.Owner, bool) }); ok {
		return i.Owner()
	}
	return users.Owner{}, false
}

// An Attribute is an extended attribute of a file.
type Attribute struct {
	Name  string
	Value []byte // never changed in place
}

// AttributesOf returns those of a file of a disk. The caller must not change them.
func AttributesOf(info fs.FileInfo) []Attribute {
	if i, ok := info.(interface{ Attributes() []Attribute }); ok {
		return i.Attributes()
	}
	return nil
}
