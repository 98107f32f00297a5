//go:build linux

package provision

import (
	"archive/zip"
	"bytes"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime/debug"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Cached returns what a step makes, from an entry of the user's cache if that has it. The name must tell
// steps apart. A world may call it, and does not notice whether the step had to run.
func Cached(kind, name string, s Step) (image *hooks.Image, err error) {
	kernel.Outside(func() {
		entry, noCache := cache.Use(kind, name+release())
		defer entry.Release()
		file := filepath.Join(entry.Dir, "files.zip")
		keeps := noCache == nil && s.Client == nil
		if keeps {
			if image, err = s.load(file); err == nil { // one that is missing or damaged is made again
				return
			}
		}
		var archive []byte
		if archive, err = s.archive(); err != nil {
			return
		}
		if keeps && os.MkdirAll(entry.Dir, 0o755) == nil && wholefile.Write(file, archive) == nil {
			cache.Trim()
		}
		image, err = s.unpack(bytes.NewReader(archive), int64(len(archive)))
	})
	return image, err
}

// release tells releases of Terrella apart, whose worlds make other bytes. It is "" in a clone.
func release() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range info.Deps {
			if m.Path == "github.com/terrella-go/terrella" && m.Replace == nil {
				return "-" + strings.ReplaceAll(m.Version, "+", "-")
			}
		}
	}
	return ""
}

// archive runs a step, and returns its directory as a zip file. That has checksums, and is not compressed.
func (s Step) archive() (_ []byte, err error) {
	if s.First != nil {
		if s.Before, err = s.First(); err != nil {
			return nil, err
		}
	}
	d, err := s.run()
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	if err := pack(w, d, s.Keep[1:]); err != nil {
		return nil, err
	}
	err = w.Close()
	return b.Bytes(), err
}

func pack(w *zip.Writer, d *disk.Disk, name string) error {
	info, err := d.Lstat(name)
	if err != nil {
		return err
	}
	h := &zip.FileHeader{Name: name}
	h.SetMode(info.Mode())
	to, err := w.CreateHeader(h)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		data, err := contents(d, name, info.Mode())
		if err == nil {
			_, err = to.Write(data)
		}
		return err
	}
	entries, err := d.ReadDir(name)
	for i := 0; err == nil && i < len(entries); i++ {
		err = pack(w, d, name+"/"+entries[i].Name())
	}
	return err
}

func contents(d *disk.Disk, name string, mode fs.FileMode) ([]byte, error) {
	if mode&fs.ModeSymlink != 0 {
		target, err := d.Readlink(name)
		return []byte(target), err
	}
	return disk.ReadFile(d, name)
}

// load unpacks an archive of the cache.
func (s Step) load(file string) (*hooks.Image, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	return s.unpack(f, info.Size())
}

func (s Step) unpack(archive io.ReaderAt, size int64) (*hooks.Image, error) {
	r, err := zip.NewReader(archive, size)
	if err != nil {
		return nil, err
	}
	return hooks.Images.New(func(to any) error {
		var buffer bytes.Buffer // for all files, because fresh memory costs more than the copying
		for _, f := range r.File {
			if err := unpackFile(to.(*disk.Disk), f, &buffer); err != nil {
				return err
			}
		}
		if s.Around != nil {
			return s.Around(to.(*disk.Disk))
		}
		return nil
	})
}

func unpackFile(d *disk.Disk, f *zip.File, buffer *bytes.Buffer) error {
	from, err := f.Open()
	if err != nil {
		return err
	}
	defer from.Close()
	buffer.Reset()
	if _, err = buffer.ReadFrom(from); err == nil {
		err = d.MkdirAll(path.Dir(f.Name), 0o755)
	}
	switch mode := f.Mode(); {
	case err != nil:
		return err
	case mode.IsDir():
		return d.Mkdir(f.Name, mode.Perm())
	case mode&fs.ModeSymlink != 0:
		return d.Symlink(buffer.String(), f.Name)
	default:
		return disk.WriteFile(d, f.Name, buffer.Bytes(), mode.Perm())
	}
}
