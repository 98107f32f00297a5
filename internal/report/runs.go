package report

import (
	"io"
	"path/filepath"

	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/report/viewer"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// WriteRuns writes a recorded world in the form that the file's name asks for. A page for a browser
// shows several.
func WriteRuns(name string, runs ...*trace.Run) error {
	write := runs[0].WriteLines
	switch filepath.Ext(name) {
	case ".trace":
		write = runs[0].WritePacked
	case ".html":
		names := []string{"smallest that fails", "as it was found"}
		var page viewer.Page
		for i, run := range runs {
			page.Runs = append(page.Runs, viewer.Named{Name: names[i], Run: run})
		}
		write = func(to io.Writer) error { return page.Write(to) }
	}
	return wholefile.WriteBy(name, write)
}
