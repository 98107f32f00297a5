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
	names []string
	// public lacks the private variables. Names keeps them, because an earlier release may have promised one.
	public []string
}

// Beside its API, the directory of a release has these files. Each has one item on a line.
const (
	namesFile = "names.txt"
	// waivedFile lists the breaks that can't be avoided, each by its first words. Comments give the reasons.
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
	s.names, err = loadNames(tree, overlay)
	if err != nil {
		return nil, err
	}
	s.public, err = withoutPrivate(tree, s.names)
	return s, err
}

func describe(tree, to string) error {
	s, err := readTree(tree)
	if err != nil {
		return err
	}
	return s.write(to)
}

func (s *surface) write(to string) error {
	return errors.Join(os.MkdirAll(to, 0o777), s.api.write(to),
		os.WriteFile(filepath.Join(to, namesFile), []byte(strings.Join(s.public, "\n")+"\n"), 0o666))
}

// breaks returns what the releases in a directory promise and the surface does not keep.
func (s *surface) breaks(released string) ([]string, error) {
	releases, err := os.ReadDir(released)
	if err != nil {
		return nil, err
	}
	var all []string
	for _, release := range releases {
		dir := filepath.Join(released, release.Name())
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
				all = append(all, fmt.Sprintf("%s: %s", release.Name(), line))
			}
		}
		for _, waiver := range waived {
			if !slices.ContainsFunc(found, func(line string) bool { return strings.HasPrefix(line, waiver) }) {
				all = append(all, fmt.Sprintf("%s: %s has a line that waives nothing: %s", release.Name(), waivedFile, waiver))
			}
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
