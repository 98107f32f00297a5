package inputs

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// A Log is a directory in which a test binary lists its inputs. Package testing writes one file there, with all
// that the process opens through package os, as it does for the cache of go test. The functions below write
// another, with what package os does not see.
type Log string

const (
	logFlag   = "-test.testlogfile="
	testFile  = "terrella-inputs"
	notesFile = "terrella-notes"
	maxLog    = 64 << 20
)

// Flag returns the argument that has a test binary write the log.
func (l Log) Flag() string { return logFlag + filepath.Join(string(l), testFile) }

// notes is nil unless this process writes a log.
var notes = openNotes(os.Args)

func openNotes(args []string) *os.File {
	for _, arg := range args {
		if name, ok := strings.CutPrefix(arg, logFlag); ok && filepath.Base(name) == testFile {
			name = filepath.Join(filepath.Dir(name), notesFile)
			f, _ := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600) // else the log stays incomplete
			return f
		}
	}
	return nil
}

// Logging reports whether this process writes a log.
func Logging() bool { return notes != nil }

func note(kind, text string) {
	if _, err := notes.WriteString(kind + " " + text + "\n"); err != nil {
		_ = os.Remove(notes.Name()) // a log with a gap must not be used
	}
}

// NoteFile logs a file that this process looks at without package os.
func NoteFile(name string) {
	if Logging() {
		note("stat", name)
	}
}

// NoteOutput logs a command whose output depends only on its arguments and on the files that it reads.
func NoteOutput(cmd *exec.Cmd, output []byte) {
	if Logging() {
		dir, _ := filepath.Abs(cmd.Dir)
		text, _ := json.Marshal(CommandOf(dir, cmd.Args, output)) // it has only strings
		note("command", string(text))
	}
}

// endMark begins the name of a variable that is too long for the buffer in which package testing keeps its log.
const endMark = "end-of-terrella-inputs"

// flushes makes each such name a new one, because since Go 1.28 the log leaves out what it has already.
var flushes atomic.Int64

// Flush writes out the log. Package testing would do so only after the last test and its cleanups, but a worker
// is killed as soon as it has answered.
func Flush() {
	if Logging() {
		os.Getenv(endMark + strings.Repeat("-", 16<<10) + strconv.FormatInt(flushes.Add(1), 10))
	}
}

// Read returns the inputs of a process that began in a directory, and has called Flush.
func (l Log) Read(dir string) (Set, error) {
	tests, err := outside.ReadFile(filepath.Join(string(l), testFile), maxLog)
	noted, notesErr := outside.ReadFile(filepath.Join(string(l), notesFile), maxLog)
	if err = cmp.Or(err, notesErr); err != nil {
		return Set{}, err
	}
	if !strings.Contains(string(tests), "getenv "+endMark) {
		return Set{}, errors.New("the log of the test's inputs is incomplete")
	}
	var found Set
	// A relative name counts in each directory that the process has been in, since it may return to one unlogged.
	dirs := []string{dir}
	add := func(to *[]string, name string) {
		if filepath.IsAbs(name) {
			*to = append(*to, name)
			return
		}
		for _, dir := range dirs {
			*to = append(*to, dir+string(filepath.Separator)+name) // to clean "link/.." would name another file
		}
	}
	for line := range strings.Lines(string(noted) + string(tests)) {
		switch kind, text, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " "); kind {
		case "open":
			add(&found.Opened, text)
		case "stat":
			add(&found.Seen, text)
		case "chdir":
			if !slices.Contains(dirs, text) {
				dirs = append(dirs, text)
			}
		case "command":
			var c Command
			if err := json.Unmarshal([]byte(text), &c); err != nil {
				return Set{}, err
			}
			found.Commands = append(found.Commands, c)
		}
	}
	var s Set
	s.Add(found)
	return s, nil
}
