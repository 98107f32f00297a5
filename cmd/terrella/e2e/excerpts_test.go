package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The code that a page takes from a file is what that file has today.
func TestReadmeExcerpts(t *testing.T) {
	for _, name := range append([]string{"docs/checking.md", "docs/serial.md"}, pages...) {
		for _, b := range blocks(fromCheckout(t, name)) {
			file, ok := strings.CutPrefix(b.arg, "from=")
			if ok && !strings.Contains(unindented(fromCheckout(t, file)), unindented("\n"+b.text)) {
				t.Errorf("%s:%d: %s does not have this code; copy it from there again", name, b.line, file)
			}
		}
	}
}

var indentation = regexp.MustCompile(`\n\t+`)

func unindented(code string) string { return indentation.ReplaceAllString(code, "\n") }

// Each quote in the README follows a command that a tutorial runs, so the README need not run it again.
func TestReadmeShowsTheCommandsOfItsQuotes(t *testing.T) {
	steps := blocks(textOfTutorials(t))
	var previous block
	quotes := 0
	for _, b := range blocks(fromCheckout(t, "README.md")) {
		if b.kind == "quote" {
			quotes++
			if !slices.ContainsFunc(steps, func(s block) bool { return s.kind == "sh" && s.text == previous.text }) {
				t.Errorf("README.md:%d: this quote follows no command of a tutorial", b.line)
			}
		}
		previous = b
	}
	if quotes == 0 {
		t.Error("README.md quotes nothing from the tutorials")
	}
}

func fromCheckout(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(host.checkout, filepath.FromSlash(name)))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
