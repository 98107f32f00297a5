package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// readers are the modules and folders whose fuzz tests read what others may have written.
var readers = []struct{ module, folder string }{
	{".", "internal"}, {".", "checker"}, {"nats", "internal/fleet"},
	{".", "sim/services/internal"}, {"sim/compose/reader", "."}, {"sim/services/servers", "."},
	{"internal/report/decode/wire", "."}, {"internal/build/images/pull", "."},
}

// fuzzInputs is how many inputs each fuzz test tries beyond its corpus: some seconds' worth.
const fuzzInputs = 10_000

var fuzzTest = regexp.MustCompile(`(?m)^func (Fuzz\w+)\(f \*testing\.F\)`)

func fuzzReaders(w io.Writer) error {
	found := 0
	var failed []error
	for _, r := range readers {
		err := filepath.WalkDir(filepath.Join(r.module, r.folder), func(name string, d os.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case d.Name() == "testdata", d.IsDir() && moduleOf(".", filepath.Join(name, "go.mod")) != r.module:
				return filepath.SkipDir
			case !strings.HasSuffix(name, "_test.go"):
				return nil
			}
			text, err := os.ReadFile(name)
			if err != nil {
				return err
			}
			folder, err := filepath.Rel(r.module, filepath.Dir(name))
			for _, m := range fuzzTest.FindAllSubmatch(text, -1) {
				found++
				args := []string{"test", noVet, "-run=^$", "-fuzz=^" + string(m[1]) + "$", fmt.Sprintf("-fuzztime=%dx", fuzzInputs), "./" + filepath.ToSlash(folder)}
				if err := command(w, r.module, nil, "go", args...); err != nil {
					failed = append(failed, fmt.Errorf("%s in %s: %w", m[1], name, err))
				}
			}
			return err
		})
		failed = append(failed, err)
	}
	if found == 0 {
		failed = append(failed, errors.New("there is no fuzz test"))
	}
	return errors.Join(failed...)
}
