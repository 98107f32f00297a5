package setup

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/recording"
	"github.com/terrella-go/terrella/cmd/terrella/internal/routes"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
)

// largestRecording allows for the pictures that a browser records too.
const largestRecording = 256 << 20

// readRecordings returns the routes of the files of --requests, and says which of their requests it leaves out.
func readRecordings(to io.Writer, files []string) (all []routes.Route, _ error) {
	for _, file := range files {
		recorded, err := readRecording(file)
		if err != nil {
			return nil, console.Usage("--requests %s: %v", file, err)
		}
		abs, err := filepath.Abs(file)
		if err != nil {
			return nil, console.Environment(err)
		}
		more, leftOut := routes.FromRecording(abs, recorded)
		tellLeftOut(to, file, leftOut)
		all = append(all, more...)
	}
	return all, nil
}

func readRecording(file string) ([]recording.Request, error) {
	text, err := outside.ReadFile(file, largestRecording)
	if err == nil {
		text, err = outside.Text(text)
	}
	if err != nil {
		return nil, err
	}
	dir, err := os.OpenRoot(filepath.Dir(file))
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

// tellLeftOut prints a line for each problem that some requests of a file have.
func tellLeftOut(to io.Writer, file string, leftOut []recording.Request) {
	const mostLines = 8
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
			text += " The same holds at line " + source.Some(others, mostLines) + "."
		}
		fmt.Fprintln(to, outside.Line(text))
	}
}
