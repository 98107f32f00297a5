// Package outside is the door for what others have written: failure files of pull requests, folders
// that come from a CI cache, messages of other machines. It reads no more than a limit, opens files
// only inside the folders that the user has given, says which form names have, and makes texts
// harmless to terminals and to whatever reads a log. docs/fuzzing.md says who is trusted with what.
package outside

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// ReadFile returns the contents of a file that the user has named, which may be a pipe. More than so
// many bytes are an error.
func ReadFile(name string, most int64) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return readAll(f, most)
}

func readAll(f *os.File, most int64) ([]byte, error) {
	data, err := ReadAll(f, most)
	if err != nil && !errors.As(err, new(*fs.PathError)) {
		err = &fs.PathError{Op: "read", Path: f.Name(), Err: err}
	}
	return data, err
}

// ReadAll reads up to the end. More than so many bytes are an error.
func ReadAll(from io.Reader, most int64) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(from, most+1))
	if err == nil && int64(len(data)) > most {
		return nil, fmt.Errorf("it has more than %d MiB, which is the limit", max(1, most>>20))
	}
	return data, err
}

// Folders are what the user has given to be searched. Names in the files there are others' words:
// they open nothing but regular files in these folders. Links are not followed: one that came with a
// pull request may lead to the credentials that git keeps beside.
type Folders struct {
	dirs  []string // absolute
	files map[string]bool
}

// Add adds a folder, or a file with all that lies beside it.
func (f *Folders) Add(name string) error {
	abs, err := filepath.Abs(name)
	if err != nil {
		return err
	}
	info, err := os.Stat(abs)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		if f.files == nil {
			f.files = make(map[string]bool)
		}
		f.files[abs] = true // it may be a link that the user has made
		abs = filepath.Dir(abs)
	}
	f.dirs = append(f.dirs, abs)
	return nil
}

// Open opens a file. An error is returned if it is outside of all folders, or not a regular file.
func (f *Folders) Open(name string) (*os.File, error) {
	abs, err := filepath.Abs(name)
	if err != nil {
		return nil, err
	}
	if f.files[abs] {
		return os.Open(abs)
	}
	for _, dir := range f.dirs {
		if within, err := filepath.Rel(dir, abs); err == nil && filepath.IsLocal(within) {
			return openIn(dir, within, name)
		}
	}
	return nil, &fs.PathError{Op: "open", Path: name, Err: errors.New("it is in none of the directories that were given")}
}

func openIn(dir, within, name string) (*os.File, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	for i := 1; i <= len(within); i++ {
		if i < len(within) && !os.IsPathSeparator(within[i]) {
			continue
		}
		info, err := root.Lstat(within[:i]) // to open a pipe would wait for its other end
		if err == nil && !info.Mode().IsRegular() && (i == len(within) || !info.IsDir()) {
			err = &fs.PathError{Op: "open", Path: name, Err: errors.New("it is not a regular file")}
		}
		if err != nil {
			return nil, err
		}
	}
	return root.Open(within)
}

// Has reports whether Open opens a file.
func (f *Folders) Has(name string) bool {
	file, err := f.Open(name)
	if err == nil {
		file.Close()
	}
	return err == nil
}

// ReadFile returns the contents of a file that Open opens. More than so many bytes are an error.
func (f *Folders) ReadFile(name string, most int64) ([]byte, error) {
	file, err := f.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return readAll(file, most)
}

// SourceLines returns the lines of a source file, or nil if it can't be read.
// A build with -trimpath names no real files.
func SourceLines(file string) []string {
	const mostBytes = 64 << 20
	data, err := ReadFile(file, mostBytes)
	if err != nil {
		return nil
	}
	return strings.Split(string(data), "\n")
}
