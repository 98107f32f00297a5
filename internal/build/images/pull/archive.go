package main

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
)

// An archive has the files of a tar archive or a directory, by their names.
type archive struct {
	find  func(name string) (blob, error)
	close func()
}

// These bound the temporary copy of an archive, and the files in it.
const (
	maxArchive      = 32 << 30
	maxArchiveFiles = 100_000
)

func (p *puller) openArchive(file string) (*archive, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, fmt.Errorf("%w; name a file that docker save has written", err)
	}
	info, err := f.Stat()
	if err == nil && info.IsDir() {
		f.Close()
		return openDirectory(file)
	}
	start := make([]byte, magicSize)
	if _, err := f.ReadAt(start, 0); err == nil && !isCompressed(start) {
		return openTar(f, func() { f.Close() })
	}
	defer f.Close()
	return p.spool(f, progress{Source: file})
}

// spool copies an archive to a temporary file, because its manifest may come after its layers.
func (p *puller) spool(from io.Reader, told progress) (*archive, error) {
	temp, err := os.CreateTemp(p.temp, "scratch.new-")
	if err != nil {
		return nil, err
	}
	_ = os.Remove(temp.Name()) // so that a kill leaves nothing behind, where the system allows this
	discard := func() {
		temp.Close()
		_ = os.Remove(temp.Name())
	}
	plain, err := decompress(from)
	if err == nil {
		defer plain.Close()
	}
	for buffer := make([]byte, 256<<10); err == nil && told.Done <= maxArchive; {
		var n int
		n, err = plain.Read(buffer)
		if _, err := temp.Write(buffer[:n]); err != nil {
			discard()
			return nil, fmt.Errorf("%w; make room for the cache, or move it with XDG_CACHE_HOME", err)
		}
		if told.Done += int64(n); told.Done > told.Total {
			told.Total = 0
		}
		p.report(told)
	}
	if err == io.EOF {
		return openTar(temp, discard)
	}
	discard()
	if err == nil {
		return nil, fmt.Errorf("the archive is larger than the limit of %d GiB; save fewer images", maxArchive>>30)
	}
	return nil, damagedArchive(err)
}

func damagedArchive(err error) error {
	return fmt.Errorf("the archive is damaged, or is no tar archive (%w); save the image again", err)
}

// openTar notes where each file lies in an uncompressed archive. Nothing is extracted.
func openTar(f *os.File, closeFile func()) (_ *archive, err error) {
	defer func() {
		if err != nil {
			closeFile()
		}
	}()
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	files, links := make(map[string]blob), make(map[string]string)
	for r := tar.NewReader(f); ; {
		h, err := r.Next()
		if err == io.EOF {
			break
		} else if err != nil && !errors.Is(err, tar.ErrInsecurePath) {
			return nil, damagedArchive(err)
		}
		switch name := path.Join("/", h.Name); h.Typeflag {
		case tar.TypeReg:
			offset, err := f.Seek(0, io.SeekCurrent)
			if err != nil {
				return nil, err
			}
			size := h.Size
			files[name] = blob{size: size, open: func() (io.ReadCloser, error) {
				return io.NopCloser(io.NewSectionReader(f, offset, size)), nil
			}}
		case tar.TypeSymlink: // docker save writes one for a layer that it has written before
			links[name] = path.Join(path.Dir(name), h.Linkname)
		case tar.TypeLink:
			links[name] = path.Join("/", h.Linkname)
		}
		if len(files)+len(links) > maxArchiveFiles {
			return nil, errNoImages
		}
	}
	return &archive{close: closeFile, find: func(name string) (blob, error) {
		name = path.Join("/", name)
		for i := 0; i < maxDepth && links[name] != ""; i++ {
			name = links[name]
		}
		if b, ok := files[name]; ok {
			return b, nil
		}
		return blob{}, fs.ErrNotExist
	}}, nil
}

func openDirectory(dir string) (*archive, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	return &archive{close: func() { root.Close() }, find: func(name string) (blob, error) {
		info, err := root.Stat(name)
		if err != nil {
			return blob{}, err
		}
		if !info.Mode().IsRegular() {
			return blob{}, errors.New("it is not a regular file")
		}
		return blob{size: info.Size(), open: func() (io.ReadCloser, error) { return root.Open(name) }}, nil
	}}, nil
}

// file returns a file of the archive. If it is missing, reading it says so.
func (a *archive) file(name string) blob {
	b, err := a.find(name)
	if err != nil {
		err = fmt.Errorf("the archive lacks %.200q (%w); save the image again, for %s", name, err, platform)
		return blob{size: 1, open: func() (io.ReadCloser, error) { return nil, err }}
	}
	return b
}
