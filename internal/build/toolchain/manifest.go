package toolchain

import (
	"bufio"
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/terrella-go/terrella/internal/base/cache"
)

// manifestFile says what each file, folder and link of a toolchain has to hold. Caches lose power in
// the middle of a write, are restored in part, and lose permissions on their way through archives:
// so all of a toolchain is compared with its manifest before each use.
const manifestFile = "manifest"

// manifest returns the contents of manifestFile: a checksum of all that follows, the number of patched
// files, and a line for each part.
func manifest(parts []part, patched int) ([]byte, error) {
	var b bytes.Buffer
	fmt.Fprintf(&b, "%d\n", patched)
	for _, p := range parts {
		if p.link != "" && linksAreCopies {
			continue
		}
		want, err := p.want()
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(&b, "%s\t%s\n", want, p.name)
	}
	return append([]byte(checksumOf(b.Bytes())+"\n"), b.Bytes()...), nil
}

func checksumOf(data []byte) string {
	sum, _ := cache.Checksum(bytes.NewReader(data)) // reading from memory can't fail
	return sum
}

// want returns what seen returns for a part that is as it should be.
func (p *part) want() (string, error) {
	switch {
	case p.dir:
		return "folder", nil
	case p.link != "":
		return "link to " + p.link, nil
	}
	data, err := p.contents()
	return fileText(checksumOf(data), p.exec), err
}

func fileText(sum string, exec bool) string {
	if exec && runtime.GOOS != "windows" { // where files do not say so
		return "program " + sum
	}
	return "file " + sum
}

// seen returns what there is under a name: what kind of file, and its contents. It returns "" for
// what other users can write to: they could change it after it was looked at.
func seen(name string) string {
	info, err := os.Lstat(name)
	switch {
	case err != nil:
		return ""
	case info.Mode().Type() == fs.ModeSymlink:
		to, _ := os.Readlink(name)
		return "link to " + to
	case !cache.Private(info):
		return ""
	case info.IsDir():
		return "folder"
	case !info.Mode().IsRegular():
		return ""
	}
	sum, err := cache.FileChecksum(name)
	if err != nil {
		return ""
	}
	return fileText(sum, info.Mode()&0o100 != 0)
}

// whole reports whether the toolchain in the cache is as its manifest says. It sets Patched.
func (t *Toolchain) whole() bool {
	data, err := os.ReadFile(filepath.Join(t.Dir, manifestFile))
	if err != nil {
		return false
	}
	sum, data, _ := bytes.Cut(data, []byte("\n"))
	if string(sum) != checksumOf(data) {
		return false
	}
	lines := bufio.NewScanner(bytes.NewReader(data))
	lines.Scan()
	if n, _ := fmt.Sscan(lines.Text(), &t.Patched); n != 1 {
		return false
	}
	known := make(map[string]bool)
	for lines.Scan() {
		want, name, _ := strings.Cut(lines.Text(), "\t")
		if seen(filepath.Join(t.Dir, filepath.FromSlash(name))) != want {
			return false
		}
		known[name] = want == "folder"
	}
	return lines.Err() == nil && len(strays(t.Dir, known)) == 0
}

// strays returns the files that lie in a toolchain's folders and are no part of it. They would be
// built into programs. known has all parts, and says which are folders.
func strays(dir string, known map[string]bool) []string {
	var found []string
	for folder, is := range known {
		if !is {
			continue
		}
		entries, _ := os.ReadDir(filepath.Join(dir, filepath.FromSlash(folder)))
		for _, e := range entries {
			_, ok := known[path.Join(folder, e.Name())]
			if !ok && !strings.HasPrefix(filepath.Ext(e.Name()), unfinished) {
				found = append(found, filepath.Join(dir, filepath.FromSlash(folder), e.Name()))
			}
		}
	}
	return found
}
