package inputs

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// A test binary notes all that it reads through package os, as it does for the cache of go test. The functions below
// add what package os does not see.

var (
	note     = patched.Func("testlog.simNote", func(kind, text string) {})
	eachNote = patched.Func("testlog.simNotes", func(func(kind, text string)) (isWhole bool) { return false })
)

// NoteFile notes a file that this process looks at without package os.
func NoteFile(name string) { note("stat", name) }

// NoteOutput notes a command whose output depends only on its arguments and on the files that it reads.
func NoteOutput(cmd *exec.Cmd, output []byte) {
	dir, _ := filepath.Abs(cmd.Dir)
	text, _ := json.Marshal(CommandOf(dir, cmd.Args, output)) // it has only strings
	note("command", string(text))
}

var firstDir, _ = os.Getwd()

// Own returns the inputs of this process so far. What only a copy of it has read is missing.
func Own() (Set, error) { return OwnExcept(func(string) bool { return false }) }

// OwnExcept is like [Own], but may leave out the files that skips names. That saves time if there are many.
func OwnExcept(skips func(name string) bool) (all Set, err error) {
	byKind := make(map[string][]string)
	isWhole := eachNote(func(kind, text string) {
		if isFile := kind == "open" || kind == "stat"; !isFile || !filepath.IsAbs(text) || !skips(text) {
			byKind[kind] = append(byKind[kind], text)
		}
	})
	if !isWhole {
		return all, errors.New("this process has not noted all of its inputs")
	}
	dirs := append(byKind["chdir"], firstDir)
	own := Set{Opened: inEach(dirs, byKind["open"]), Seen: inEach(dirs, byKind["stat"]), Variables: byKind["getenv"]}
	if slices.ContainsFunc(byKind["environ"], isOfUser) {
		own.Variables = append(own.Variables, AllVariables)
	}
	for _, text := range byKind["command"] {
		var c Command
		if err := json.Unmarshal([]byte(text), &c); err != nil {
			return all, err
		}
		own.Commands = append(own.Commands, c)
	}
	all.Add(own)
	return all, nil
}

// isOfUser reports whether a function is none of the simulator's, which hides the environment from its worlds.
func isOfUser(function string) bool {
	function = strings.TrimPrefix(function, "vendor/") // existing tests get it with the standard library
	return !strings.HasPrefix(function, "github.com/terrella-go/terrella/internal/")
}

// inEach makes names absolute. A relative one counts in each directory that the process has been in.
func inEach(dirs, names []string) (all []string) {
	for _, name := range names {
		if filepath.IsAbs(name) {
			all = append(all, name)
			continue
		}
		for _, dir := range dirs {
			all = append(all, dir+string(filepath.Separator)+name) // to clean "link/.." would name another file
		}
	}
	return all
}
