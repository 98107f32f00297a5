package reexec

import (
	"io"
	"os"
)

// Notify prints a text that the user has to see even if all tests pass. The go command drops what
// such tests print, so the text goes to the go command's own standard error. If that is a file, the
// go command would write over the text: then it goes to the standard error of this process.
func Notify(text string) {
	if f := stderrOfGo(); f != nil {
		defer f.Close()
		if _, err := io.WriteString(f, text); err == nil {
			return
		}
	}
	os.Stderr.WriteString(text)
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
