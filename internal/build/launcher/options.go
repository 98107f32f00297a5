package launcher

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Options say how to set the container up. All may be empty, and they add to the options of earlier setups.
type Options struct {
	Engine   string   // a command that is like docker
	Base     string   // an image with Debian's apt and the Go release
	Packages []string // of Debian, beside PostgreSQL, Redis and SQLite
	Writable []string // directories to which all jobs may write
}

// add adds the options of a setup for a Go release.
func (s *setup) add(o Options, release string) error {
	for _, name := range append([]string{"git", "postgresql", "redis-server", "sqlite3"}, o.Packages...) {
		if !slices.Contains(s.Packages, name) {
			s.Packages = append(s.Packages, name)
		}
	}
	for _, name := range o.Writable {
		dir, _ := filepath.Abs(name) // Stat fails then
		if info, err := os.Stat(dir); err != nil || !info.IsDir() {
			return fmt.Errorf("there is no directory %s for the container to write to", name)
		}
		if slices.Contains(systemDirs, dir) || strings.Contains(dir, ":") {
			return fmt.Errorf("%s can't be shared, since it is a directory of the system or has a colon", dir)
		}
		if !slices.Contains(s.Writable, dir) {
			s.Writable = append(s.Writable, dir)
		}
	}
	if base := cmp.Or(o.Base, s.Bases[release], s.inheritedBase(release)); base != "" {
		if s.Bases == nil {
			s.Bases = make(map[string]string)
		}
		s.Bases[release] = base
	}
	return nil
}

// inheritedBase returns the base image for a new release, or "" for the default. It is the image of the last release
// that has one, with the new version in the place of the old, as in golang:1.26.8-bookworm.
func (s *setup) inheritedBase(release string) string {
	if slices.Contains(s.Releases, release) {
		return ""
	}
	for _, earlier := range slices.Backward(s.Releases) {
		if base := s.Bases[earlier]; base != "" {
			return strings.ReplaceAll(base, strings.TrimPrefix(earlier, "go"), strings.TrimPrefix(release, "go"))
		}
	}
	return ""
}
