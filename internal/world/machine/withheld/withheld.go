// Package withheld has the notes about the variables of the real machine that nodes ask for, and don't get. Each worker
// process writes its own notes, and the user should see each note only once.
package withheld

import (
	"os"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// printed holds the variables whose notes this process has printed, or has passed on for a worker.
var printed struct {
	mu    turn.Lock
	names []string
}

func note(name string) string {
	return "sim: a node asked for the environment variable " + name + ". It is set where the test runs, and nodes " +
		"do not get it, for a seed to mean the same on every machine. To give it to them, call os.Setenv in the " +
		"test, or t.Setenv.\n"
}

// Once calls write with the note about a variable, unless this process has printed that note. Write must not block.
func Once(name string, write func(line string)) {
	printed.mu.Lock()
	defer printed.mu.Unlock()
	if !slices.Contains(printed.names, name) {
		printed.names = append(printed.names, name)
		write(note(name))
	}
}

// environment is that with which this process and its workers have started.
var environment = os.Environ()

// WithoutRepeats returns a worker's output without the notes that this process has printed. The notes that it leaves in
// count as printed.
func WithoutRepeats(output string) string {
	names := make(map[string]string) // by their notes
	for _, v := range environment {
		name, _, _ := strings.Cut(v, "=")
		names[note(name)] = name
	}
	var rest strings.Builder
	for line := range strings.Lines(output) {
		if name, isNote := names[line]; isNote {
			Once(name, func(line string) { rest.WriteString(line) })
		} else {
			rest.WriteString(line)
		}
	}
	return rest.String()
}
