package firsttest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/setup/recording"
	"github.com/terrella-go/terrella/internal/setup/routes"
)

// largestRecording allows for the pictures that a browser records too.
const largestRecording = 256 << 20

// readRecordings returns the routes of the files of --requests, and says which of their requests it leaves out.
func readRecordings(files []string) (all []routes.Route, warnings []string, _ error) {
	for _, file := range files {
		recorded, err := readRecording(file)
		if err != nil {
			return nil, nil, console.Usage("--requests %s: %v", planner.Shown(file), err)
		}
		more, leftOut := routes.FromRecording(file, explore.Recorded, recorded)
		warnings = append(warnings, describeLeftOut(planner.Shown(file), leftOut)...)
		all = append(all, more...)
	}
	return all, warnings, nil
}

func readRecording(file string) ([]recording.Request, error) {
	text, err := outside.ReadFile(file, largestRecording)
	if err == nil {
		text, err = outside.Text(text)
	}
	if err != nil {
		return nil, err
	}
	return readRecordingIn(filepath.Dir(file), file, text)
}

// readRecordingIn reads a text that may name the files of a directory.
func readRecordingIn(directory, file string, text []byte) ([]recording.Request, error) {
	dir, err := os.OpenRoot(directory)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return recording.File{Name: file, Text: text, Dir: dir.FS(), FindCurl: findCurl}.Read()
}

func findCurl(text string) (all []recording.Command, _ error) {
	out, err := throughReader("-curl", text)
	if err == nil {
		err = json.Unmarshal(out, &all)
	}
	return all, err
}

// describeLeftOut returns a line for each problem that some requests of a file have.
func describeLeftOut(file string, leftOut []recording.Request) (all []string) {
	const maxLines = 50
	var problems []string
	lines := make(map[string][]string)
	for _, r := range leftOut {
		problem := r.Problem.Error()
		if lines[problem] == nil {
			problems = append(problems, problem)
		}
		lines[problem] = append(lines[problem], strconv.Itoa(r.Line))
	}
	for _, problem := range problems {
		first, others := lines[problem][0], lines[problem][1:]
		text := fmt.Sprintf("%s:%s: this request is left out, because %s.", file, first, problem)
		if len(others) > 0 {
			text += " The same holds at line " + source.Some(others, maxLines) + "."
		}
		all = append(all, text)
	}
	return all
}
