package image

import (
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/world/control"
)

// A Startup says how a real image starts. It shows which server that is, whatever the image is called.
type Startup struct {
	// Args has the entrypoint and its arguments. HasOwnCommand says that the image has chosen all of them.
	Args          []string
	HasOwnCommand bool
	Env           []string
	Ports         []int // that the image exposes

	image *images.Image
	root  root
}

// Storages has a function for each server whose data can be read in a real image, and package services adds them. For
// any other image, a function returns a storage that can't be opened.
var Storages []func(*Startup) control.Storage

func (s *Startup) storage() control.Storage {
	for _, storageOf := range Storages {
		if storage := storageOf(s); storage.Open != nil {
			return storage
		}
	}
	return control.Storage{}
}

// HasProgram reports whether the image has a file with one of some names, in any directory.
func (s *Startup) HasProgram(names ...string) bool {
	return slices.ContainsFunc(s.image.Files, func(f images.File) bool {
		return !f.Mode.IsDir() && slices.Contains(names, path.Base(f.Name))
	})
}

// ReadFile returns a file of the image or of its mounts. A relative name is in the working directory.
func (s *Startup) ReadFile(name string) (text string, ok bool) {
	if !path.IsAbs(name) {
		name = path.Join(s.root.dir, name)
	}
	data, err := disk.ReadFile(disk.New(disk.Options{Files: s.root.files}), strings.TrimLeft(path.Clean(name), "/"))
	return string(data), err == nil
}
