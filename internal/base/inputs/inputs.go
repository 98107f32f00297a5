// Package inputs tells whether anything has changed that a run of a test depends on.
//
// The test's process notes the files that it uses ([Own]). Whoever has started the process adds the sources to
// that [Set], and keeps its fingerprint. A fingerprint is made of what the file system says about each file, and
// not of its contents, so it takes milliseconds where building the test again to compare it would take a second.
package inputs

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os/exec"
	"slices"
)

// A Set has the inputs of a run. All names are absolute, and the files need not exist.
type Set struct {
	// Trees are directories that count with everything below them.
	Trees []string `json:"trees,omitempty"`
	// Opened are files, and directories that count with the files directly in them.
	Opened []string `json:"opened,omitempty"`
	// Seen are files, and directories of which only the mode counts.
	Seen []string `json:"seen,omitempty"`
	// Variables are those of the environment, and may have [AllVariables].
	Variables []string `json:"variables,omitempty"`
	// Commands stand for the files that other programs have read.
	Commands []Command `json:"commands,omitempty"`
}

// AllVariables stands for the whole environment. No variable has that name.
const AllVariables = "="

// Add adds the inputs of another set.
func (s *Set) Add(other Set) {
	union := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(append(a, b...)))) }
	s.Trees, s.Opened, s.Seen = union(s.Trees, other.Trees), union(s.Opened, other.Opened), union(s.Seen, other.Seen)
	s.Variables = union(s.Variables, other.Variables)
	s.Commands = append(s.Commands, other.Commands...)
}

// A Command is a quick program without side effects, with a hash of what it has printed.
type Command struct {
	Dir    string   `json:"dir"`
	Args   []string `json:"args"`
	Output string   `json:"output"`
}

// CommandOf describes a command that has printed some output.
func CommandOf(dir string, args []string, output []byte) Command {
	return Command{Dir: dir, Args: args, Output: fmt.Sprintf("%x", sha256.Sum256(output))}
}

// same runs the command again, and reports whether it prints what it did.
func (c Command) same() bool {
	out, err := c.run()
	return err == nil && CommandOf(c.Dir, c.Args, out).Output == c.Output
}

func (c Command) run() (output []byte, _ error) {
	if len(c.Args) == 0 {
		return nil, errors.New("there is no command")
	}
	cmd := exec.Command(c.Args[0], c.Args[1:]...)
	cmd.Dir = c.Dir
	return cmd.Output()
}
