package docker

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"path"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// putArchive copies files into a container. Before the first start, they become a part of its first disk.
func (e *engine) putArchive(c *container, r *request) (any, error) {
	files, err := unpack(r.body, r.query.Get("path"))
	switch {
	case err != nil:
	case c.node != nil:
		d := c.node.Disk().(*disk.Disk)
		hooks.OfDisk(d).Equip(func() {
			for _, f := range files {
				err = cmp.Or(err, image.Put(d, f))
			}
		})
	default:
		if c.files = append(c.files, files...); c.isRunning() {
			err = e.launch(c)
		}
	}
	if err != nil {
		return nil, err
	}
	return status(http.StatusOK), nil
}

// unpack returns the files of a tar archive, which may be compressed, as they lie in a directory.
func unpack(archive []byte, dir string) (files []stack.File, err error) {
	var from io.Reader = bytes.NewReader(archive)
	if bytes.HasPrefix(archive, []byte{0x1f, 0x8b}) {
		from, err = gzip.NewReader(from)
	}
	for entries, size := tar.NewReader(from), int64(0); err == nil; {
		var h *tar.Header
		if h, err = entries.Next(); errors.Is(err, io.EOF) {
			return files, nil
		} else if err != nil && !errors.Is(err, tar.ErrInsecurePath) { // clients send absolute names
			break
		}
		const perEntry = 512
		if size += perEntry + min(h.Size, maxBody); size > maxBody {
			return nil, refusal("copying more than %d MiB into a container", maxBody>>20)
		}
		f := stack.File{Path: path.Join("/", dir, path.Join("/", h.Name)), Mode: h.FileInfo().Mode()}
		switch err = nil; h.Typeflag {
		case tar.TypeDir:
		case tar.TypeSymlink:
			f.Data = []byte(h.Linkname)
		case tar.TypeReg:
			var data bytes.Buffer
			_, err = data.ReadFrom(entries)
			f.Data = data.Bytes()
		default:
			return nil, refusal("copying the special file or hard link %s into a container", f.Path)
		}
		files = append(files, f)
	}
	return nil, failure(http.StatusBadRequest, "the archive can't be read: %v", err)
}

// getArchive copies a file or a directory out of a container.
func (e *engine) getArchive(c *container, r *request) (any, error) {
	if c.node == nil {
		return nil, refusal("copying files out of a container that has not started")
	}
	name := path.Join("/", r.query.Get("path"))
	if name == "/" {
		return nil, refusal("copying all files out of a container")
	}
	files, err := readTree(c.node.Disk(), name, "/"+path.Base(name))
	if err != nil {
		return nil, err
	} else if files == nil {
		return nil, failure(http.StatusNotFound, "Could not find the file %s in container %s", name, r.name)
	}
	stat, _ := json.Marshal(object{"name": path.Base(name), "size": len(files[0].Data), "mode": files[0].Mode})
	return stream(func(to http.ResponseWriter, _ *http.Request) {
		to.Header().Set("Content-Type", "application/x-tar")
		to.Header().Set("X-Docker-Container-Path-Stat", base64.StdEncoding.EncodeToString(stat))
		pack(to, files)
	}), nil
}

// pack writes files as a tar archive. Only a client that has gone can make it fail.
func pack(to io.Writer, files []stack.File) {
	archive := tar.NewWriter(to)
	defer archive.Close()
	for _, f := range files {
		h := &tar.Header{Name: f.Path[1:], Mode: int64(f.Mode.Perm())}
		switch {
		case f.Mode.IsDir():
			h.Typeflag, h.Name = tar.TypeDir, h.Name+"/"
		case f.Mode.IsRegular():
			h.Typeflag, h.Size = tar.TypeReg, int64(len(f.Data))
		default:
			h.Typeflag, h.Linkname = tar.TypeSymlink, string(f.Data)
		}
		archive.WriteHeader(h)
		archive.Write(f.Data[:h.Size])
	}
}

// readTree returns a file of a node, or a directory with all in it, as they would lie at another path. It returns
// nil if there is no such file.
func readTree(from disk.FS, name, at string) (files []stack.File, err error) {
	d := from.(*disk.Disk)
	var add func(name, at string, info fs.FileInfo) error
	add = func(name, at string, info fs.FileInfo) (err error) {
		f := stack.File{Path: at, Mode: info.Mode()}
		var entries []fs.DirEntry
		switch f.Mode.Type() {
		case fs.ModeDir:
			entries, err = d.ReadDir(name)
		case fs.ModeSymlink:
			var target string
			target, err = d.Readlink(name)
			f.Data = []byte(target)
		case 0:
			f.Data, err = disk.ReadFile(d, name)
		default:
			return refusal("sharing the special file /%s with a container", name)
		}
		files = append(files, f)
		for _, entry := range entries {
			if err == nil {
				info, err = d.Lstat(path.Join(name, entry.Name()))
			}
			if err == nil {
				err = add(path.Join(name, entry.Name()), path.Join(at, entry.Name()), info)
			}
		}
		return err
	}
	name = cmp.Or(strings.TrimPrefix(path.Join("/", name), "/"), ".")
	hooks.OfDisk(d).Equip(func() {
		var info fs.FileInfo
		if info, err = d.Stat(name); err == nil {
			err = add(name, at, info)
		} else if errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
	})
	return files, err
}
