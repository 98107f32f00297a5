// Package images keeps container images in the user's cache, unpacked and ready for nodes to read.
//
// An image is stored as a list of its files, together with the contents of each regular file under a number. So no
// name, link, owner or mode of an image ever reaches the real file system, and unpacking needs no privileges.
package images

import (
	"io/fs"
	"path/filepath"
	"strconv"
	"time"
)

// An Image is a container image whose layers have been applied.
type Image struct {
	// ID is the digest of the image's configuration, which covers all its layers.
	ID string
	// Digest is what follows the @ in a reference to exactly this image. It is that of the manifest, or the ID
	// if the image came from a place that keeps no manifest.
	Digest string
	Config Config
	// Files are sorted by name, so a directory comes before what it holds. The first is the root, ".".
	Files []File

	dir string // in the cache
}

// A Config says how the containers of an image run. Its fields are those of the OCI image specification, and
// Docker's health check.
type Config struct {
	User            string
	Env             []string
	Entrypoint, Cmd []string
	WorkingDir      string
	StopSignal      string
	ExposedPorts    []string // sorted, such as "5672/tcp"
	Volumes         []string // sorted
	Healthcheck     *Healthcheck
}

// A Healthcheck is a Dockerfile's HEALTHCHECK. Zero values mean Docker's defaults.
type Healthcheck struct {
	Test                                          []string // begins with NONE, CMD or CMD-SHELL
	Interval, Timeout, StartPeriod, StartInterval time.Duration
	Retries                                       int
}

// A File is a regular file, a directory, a symbolic link or a named pipe.
type File struct {
	Name     string // clean, and without a slash in front
	Mode     fs.FileMode
	UID, GID uint32
	ModTime  int64 // in nanoseconds since 1970
	Size     int64
	Target   string // of a symbolic link
	// Contents numbers the regular files, from 1. Hard links to one file have the same number.
	Contents int
}

// Path returns where the real machine has the contents of a regular file. An empty file may not be there.
func (i *Image) Path(f File) string {
	return filepath.Join(i.dir, contentsDir, strconv.Itoa(f.Contents))
}
