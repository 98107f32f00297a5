package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A surface is what programs and scripts can use of a tree.
type surface struct {
	api   api
	names []string // of subcommands, flags, public variables and tools
}

// Beside its API, the directory of a release has these files. Each has one item on a line.
const (
	namesFile = "names.txt"
	// waivedFile lists the breaks from which users gain, each by its first words. The changelog has their steps.
	waivedFile = "waived.txt"
)

func readTree(tree string) (*surface, error) { return readTreeWith(tree, nil) }

// readTreeWith reads a tree in which some files have other contents.
func readTreeWith(tree string, overlay map[string][]byte) (s *surface, err error) {
	if tree, err = filepath.Abs(tree); err != nil {
		return nil, err
	}
	s = new(surface)
	if s.api, err = loadAPI(tree, overlay); err != nil {
		return nil, err
	}
	names, err := loadNames(tree, overlay)
	if err != nil {
		return nil, err
	}
	s.names, err = withoutPrivate(tree, names)
	return s, err
}

// describe makes a surface that of the latest release, in the place of the one before.
func (r repository) describe(s *surface, release string) error {
	to := r.path(releasedDir, release)
	if err := errors.Join(os.RemoveAll(r.path(releasedDir)), os.MkdirAll(to, 0o777)); err != nil {
		return err
	}
	names := strings.Join(s.names, "\n") + "\n"
	return errors.Join(s.api.write(to), os.WriteFile(filepath.Join(to, namesFile), []byte(names), 0o666))
}

// breaks returns what the latest release promises and a surface does not keep.
func (r repository) breaks(s *surface) (all []string, _ error) {
	releases, err := os.ReadDir(r.path(releasedDir))
	if len(releases) != 1 {
		return nil, errors.Join(err, fmt.Errorf("%s has to describe one release", releasedDir))
	}
	dir := r.path(releasedDir, releases[0].Name())
	old, err := readAPI(dir)
	names, namesErr := readLines(filepath.Join(dir, namesFile))
	waived, waivedErr := readLines(filepath.Join(dir, waivedFile))
	if errors.Is(waivedErr, fs.ErrNotExist) {
		waivedErr = nil
	}
	if err := errors.Join(err, namesErr, waivedErr); err != nil {
		return nil, err
	}
	found := s.api.breaks(old)
	for _, name := range names {
		if !slices.Contains(s.names, name) {
			found = append(found, name+": removed")
		}
	}
	for _, line := range found {
		if !slices.ContainsFunc(waived, func(waiver string) bool { return strings.HasPrefix(line, waiver) }) {
			all = append(all, line)
		}
	}
	for _, waiver := range waived {
		if !slices.ContainsFunc(found, func(line string) bool { return strings.HasPrefix(line, waiver) }) {
			all = append(all, fmt.Sprintf("%s has a line that waives nothing: %s", waivedFile, waiver))
		}
	}
	slices.Sort(all)
	return all, nil
}

// readLines leaves out empty lines and comments.
func readLines(file string) ([]string, error) {
	text, err := os.ReadFile(file)
	var lines []string
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			lines = append(lines, line)
		}
	}
	return lines, err
}
