package reexec

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/build/launcher"
)

// Notify prints a text that the user has to see even if all tests pass. The go command drops what
// such tests print, so the text goes to the go command's own standard error. If that is a file, the
// go command would write over the text: then it goes to the standard error of this process.
func Notify(text string) {
	notified.Store(text, true)
	if outside := launcher.Notices(); outside != nil {
		if _, err := io.WriteString(outside, text); err == nil {
			return
		}
	} else if f := stderrOfGo(); f != nil {
		defer f.Close()
		if _, err := io.WriteString(f, text); err == nil {
			return
		}
	}
	os.Stderr.WriteString(text)
}

// NotifyOnce is Notify for a text that is not repeated when the test starts again with more programs.
func NotifyOnce(text string) {
	if strings.Contains(toldBefore, markOf(text)) {
		notified.Store(text, true)
	} else {
		Notify(text)
	}
}

// toldEnv gives a test that starts again the marks of the texts that it has printed.
const toldEnv = "TERRELLA_TOLD"

var toldBefore = os.Getenv(toldEnv)

func markOf(text string) string { return fmt.Sprintf("%.8x,", sha256.Sum256([]byte(text))) }

// told returns that variable for the next start.
func told() string {
	marks := []string{toldBefore}
	for text := range notified.Range {
		marks = append(marks, markOf(text.(string)))
	}
	slices.Sort(marks)
	return toldEnv + "=" + strings.Join(marks, "")
}

// notified has the texts that Notify has printed.
var notified sync.Map

// WithoutRepeats takes out of a worker's output the lines that Notify has already printed in this process.
func WithoutRepeats(output string) string {
	var rest strings.Builder
	for line := range strings.Lines(output) {
		if _, printed := notified.Load(line); !printed {
			rest.WriteString(line)
		}
	}
	return rest.String()
}

// stderrOfGo opens the standard error of the go command that runs this test, if that is a terminal
// or a pipe.
func stderrOfGo() *os.File {
	p, ok := goTest(os.Args)
	if !ok {
		return nil
	}
	f, err := p.Stderr()
	if err != nil {
		return nil
	}
	if info, err := f.Stat(); err != nil || info.Mode().IsRegular() {
		f.Close()
		return nil
	}
	return f
}
