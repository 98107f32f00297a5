package tree

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/moby/patternmatcher"
)

// bulk names directories that are large, and that a Go program does not read.
var bulk = []string{".git", "node_modules"}

// LeftOut reports whether a path is one that Read leaves out, so that it may exist though a tree lacks it.
func LeftOut(name string) bool {
	return slices.ContainsFunc(strings.Split(name, "/"), func(part string) bool { return slices.Contains(bulk, part) })
}

// marks are entries by which the data directory of a server is known. Such a directory is left over from a run
// under Docker, and differs from machine to machine.
var marks = []string{"PG_VERSION", "ibdata1", "aria_log_control", ".minio.sys", "WiredTiger", "appendonlydir"}

// A world must not change when its test writes a baseline or a failure file. So a tree lacks those outputs, and the
// directories that are there only for them.
var (
	outputs      = regexp.MustCompile(`/testdata/sim/(Test[^/.]*|races)(\.baseline)?$`)
	aboveOutputs = regexp.MustCompile(`/testdata(/sim)?$`)
)

// Read returns a file or directory of the real machine, without what the patterns of a .dockerignore exclude.
// The data directories of servers are empty in it, and so are directories that may not be read.
func Read(name string, ignore []string) (*Node, error) {
	matcher, err := patternmatcher.New(ignore)
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	n, err := read(name, ".", info, matcher)
	if n == nil && err == nil {
		err = errors.New(name + " is neither a file nor a directory")
	}
	return n, err
}

func read(name, rel string, info fs.FileInfo, matcher *patternmatcher.PatternMatcher) (*Node, error) {
	ignored, err := matcher.MatchesOrParentMatches(rel)
	if err != nil {
		return nil, err
	}
	ignored = ignored && rel != "."
	matches := func(pattern *regexp.Regexp) bool { return rel != "." && pattern.MatchString(filepath.ToSlash(name)) }
	switch {
	case matches(outputs):
		return nil, nil
	case ignored && !(info.IsDir() && matcher.Exclusions()):
		return nil, nil
	case info.Mode()&fs.ModeSymlink != 0:
		target, err := os.Readlink(name)
		return Link(filepath.ToSlash(target)), err
	case info.Mode().IsRegular():
		// Only the bit that git keeps counts, so that the user's umask changes nothing.
		if info.Mode()&0o100 != 0 {
			return &Node{Mode: 0o755, Source: name}, nil
		}
		return &Node{Mode: 0o644, Source: name}, nil
	case !info.IsDir():
		return nil, nil
	}
	entries, err := os.ReadDir(name)
	if err != nil && !errors.Is(err, fs.ErrPermission) {
		return nil, err
	}
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return slices.Contains(marks, e.Name()) }) {
		entries = nil
	}
	dir := Dir()
	for _, e := range entries {
		info, err := e.Info()
		if err != nil || slices.Contains(bulk, e.Name()) {
			continue
		}
		n, err := read(filepath.Join(name, e.Name()), path.Join(rel, e.Name()), info, matcher)
		if err != nil {
			return nil, err
		}
		if n != nil {
			dir.entries[e.Name()] = n
		}
	}
	if (ignored || matches(aboveOutputs)) && len(dir.entries) == 0 {
		return nil, nil
	}
	return dir, nil
}
