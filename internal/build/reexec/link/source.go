package link

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/golist"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// A source is where the go command finds a program.
type source struct {
	root    string // the directory in which the go command runs
	pattern string // an import path, or a directory
	// id tells the versions of a package apart, and is the same on each machine. It is "" for the packages
	// that the test could import.
	id string
	// repository is a directory of the git repository, if the source is one of its revisions.
	repository string
}

const terrella = "github.com/terrella-go/terrella"

// find returns the source of a program. It fetches a release, or a revision, that the cache does not have.
func (b Build) find(program string) (source, error) {
	path, version := split(program)
	switch dir, isDir := b.directory(path); {
	case path == "" || path[0] == '-' || strings.Contains(path, "...") || strings.HasSuffix(program, "@"):
		return source{}, errors.New(`it is no name of a package; write "./cmd/api" or "./cmd/api@v1.4.0"`)
	case isDir && version != "":
		return b.revision(dir, version)
	case isDir && !exists(dir):
		return source{}, fmt.Errorf("there is no directory %s", dir)
	case isDir:
		return b.inModule(dir, b.Dir, "")
	case version == "" && (strings.HasPrefix(path, terrella+"/sim/") || path == terrella+"/internal/report/decode/wire" ||
		path == terrella+"/internal/build/images/pull"):
		return b.ofTerrella(path)
	case version == "":
		return source{root: b.Dir, pattern: path}, nil
	}
	root := project.ModuleRoot(b.Dir)
	if below, ok := strings.CutPrefix(path+"/", project.ModulePath(root)+"/"); ok && exists(root, below) {
		return b.revision(filepath.Join(root, below), version)
	}
	return b.release(path, version)
}

// split returns the package and the version of a program. A directory may have "@" in its name.
func split(program string) (path, version string) {
	i := strings.LastIndexByte(program, '@')
	if i < 0 || filepath.IsAbs(program) && exists(program) {
		return program, ""
	}
	return program[:i], program[i+1:]
}

// directory returns the directory that a path names, unless it is an import path. A relative one is seen from
// the test, or else from the root of its module.
func (b Build) directory(path string) (dir string, ok bool) {
	if filepath.IsAbs(path) {
		return filepath.Clean(path), true
	}
	if first, _, _ := strings.Cut(path, "/"); first != "." && first != ".." {
		return "", false
	}
	if root := project.ModuleRoot(b.Dir); !exists(b.Dir, path) && exists(root, path) {
		return filepath.Join(root, path), true
	}
	return filepath.Join(b.Dir, path), true
}

// inModule returns the source of the program in a directory. Id is that of a revision, or "". Top is a
// directory from which the module lies at the same place on each machine.
func (b Build) inModule(dir, top, id string) (source, error) {
	root := project.ModuleRoot(dir)
	switch {
	case root == "":
		return source{}, fmt.Errorf("%s is in no module: no directory above it has a go.mod", dir)
	case id == "" && root == project.ModuleRoot(b.Dir):
		return source{root: b.Dir, pattern: dir}, nil
	}
	// Two modules of a repository may have one path, so their directories tell them apart.
	name := project.ModulePath(root)
	if place, err := filepath.Rel(top, root); err == nil && !strings.HasPrefix(name, terrella) {
		name += " in " + filepath.ToSlash(place)
	}
	return source{root: root, pattern: dir, id: name + "@" + id}, nil
}

// ownSource is Terrella's main module. It is nil where the go.mod of the tests names that.
var ownSource *golist.Module

// UseSource says where Terrella's main module is, for tests whose go.mod does not.
func UseSource(dir, version string) { ownSource = &golist.Module{Dir: dir, Version: version} }

// ofTerrella returns the source of a program in one of Terrella's nested modules.
func (b Build) ofTerrella(path string) (source, error) {
	m := ownSource
	if m == nil {
		out, err := b.run(b.Dir, nil, append(append([]string{"list", "-m", "-json"}, b.listFlags()...), terrella)...)
		if err != nil {
			return source{}, err
		}
		m = new(golist.Module)
		if err := json.Unmarshal(out, m); err != nil {
			return source{}, err
		}
	}
	m = cmp.Or(m.Replace, m)
	if dir := m.Dir + strings.TrimPrefix(path, terrella); m.Dir != "" && exists(dir) { // only a clone has it
		return b.inModule(dir, b.Dir, "")
	}
	return b.release(split(Published(path, m.Version)))
}

// Published names a program of a nested module as it was at a version of the main module. Each module has
// pseudo-versions of its own, so the commit stands in for one.
func Published(path, version string) string {
	if commit := pseudoVersion.FindStringSubmatch(version); commit != nil {
		version = commit[1]
	}
	return path + "@" + version
}

var (
	pseudoVersion = regexp.MustCompile(`\d{14}-([0-9a-f]{12})$`)
	exactVersion  = regexp.MustCompile(`^(v\d+\.\d+\.\d+\S*|[0-9a-f]{7,40})$`)
)

// apart returns the environment of a go command for a module that is not the test's. A workspace counts
// only if it has that module.
func apart(root string) []string {
	env := []string{"GOFLAGS=-buildvcs=false"}
	for dir := root; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if text, err := Overlay(nil).Read(filepath.Join(dir, "go.work")); err == nil {
			if rel, _ := filepath.Rel(dir, root); bytes.Contains(text, []byte(filepath.ToSlash(rel))) {
				return append(env, "GOWORK="+filepath.Join(dir, "go.work"))
			}
			break
		}
	}
	return append(env, "GOWORK=off")
}

// IsExact reports whether the version of a published program means the same on each day.
func IsExact(version string) bool { return exactVersion.MatchString(version) }

// release returns the source of a published program: a module in the cache that only requires it.
func (b Build) release(path, version string) (source, error) {
	if !IsExact(version) {
		return source{}, fmt.Errorf("the version %q may mean another tomorrow; name one such as v1.4.0, or a commit", version)
	}
	id := path + "@" + version
	root, err := cached("release-"+hashOf(id), func(dir string) error {
		err := wholefile.Write(filepath.Join(dir, "go.mod"), []byte("module release\n\ngo 1.21\n"))
		if err == nil {
			b.fetchNested(dir, path, version)
			_, err = b.run(dir, apart(dir), "get", "--", id)
		}
		return err
	})
	return source{root: root, pattern: path, id: id}, err
}

// cached returns a directory of the cache. Fill makes its files, once.
func cached(name string, fill func(dir string) error) (string, error) {
	entry, err := cache.Use("sources", name)
	if err != nil || exists(entry.Dir) {
		return entry.Dir, err
	}
	if unlock, err := wholefile.Lock(entry.Dir, time.Hour); err == nil { // else two processes make the same
		defer unlock()
	}
	if exists(entry.Dir) {
		return entry.Dir, nil
	}
	tmp, err := entry.Temp()
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(tmp)
	if err := fill(tmp); err != nil {
		return "", err
	}
	if err := os.Rename(tmp, entry.Dir); err != nil && !exists(entry.Dir) {
		return "", err
	}
	return entry.Dir, nil
}

func exists(parts ...string) bool {
	_, err := os.Stat(filepath.Join(parts...))
	return err == nil
}
