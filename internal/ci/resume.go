package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
)

// resume lets a run that takes hours go on after an interruption or a fix. It leaves out the steps that a file lists,
// and has each of the others add itself to that file when it passes.
func resume(w io.Writer, steps []step, file string) (left []step, _ error) {
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	passed := strings.Split(string(text), "\n")
	for _, s := range steps {
		line, run := s.name, s.run
		if long.on { // a step that has passed with -short has not run all of its tests
			line += " (long)"
		}
		if slices.Contains(passed, line) {
			fmt.Fprintf(w, "ci: left out: %s, which has passed according to %s\n", s.name, file)
			continue
		}
		s.run = func(w io.Writer) error {
			if err := run(w); err != nil {
				return err
			}
			return appendLine(file, line)
		}
		left = append(left, s)
	}
	return left, nil
}

func appendLine(file, line string) error {
	f, err := os.OpenFile(file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(f, line)
	return errors.Join(err, f.Close())
}
