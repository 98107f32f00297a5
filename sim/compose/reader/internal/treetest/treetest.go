// Package treetest writes the files of tests, and prints their results.
package treetest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
)

// Module is a module with three programs and a library.
const Module = `
-- go.mod --
module example.com/shop/v2

require example.com/tools v1.2.3
-- main.go --
package main
-- cmd/api/main.go --
package main
-- cmd/api/gen.go --
//go:build ignore

package main
-- cmd/job/main.go --
package main
-- cmd/job/more.go --
package main
-- lib/lib.go --
package lib
`

// Write makes a directory with the files of a text. Each starts with a line "-- name --".
func Write(t testing.TB, text string) string {
	dir := filepath.Join(t.TempDir(), "shop")
	for _, part := range strings.Split("\n"+text, "\n-- ")[1:] {
		name, contents, _ := strings.Cut(part+"\n", " --\n")
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(contents), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// Steps returns steps in one line. The directory of the project is written as a dot.
func Steps(steps []stack.Step, dir string) string {
	if steps == nil {
		return "nil"
	}
	var all []string
	for _, s := range steps {
		text := strings.Join(s.Args, " ")
		add := func(label string, values ...string) {
			if value := strings.Join(values, ","); value != "" {
				text += " [" + label + value + "]"
			}
		}
		add("", filepath.ToSlash(strings.Replace(s.Program, dir, ".", 1)))
		add("tags ", s.Tags...)
		add("only ", s.GoFiles...)
		add("", s.Env...)
		add("unset ", s.Unset...)
		add("in ", s.Dir)
		add("input ", strings.TrimSpace(s.Stdin))
		if s.Until {
			add("", "until")
		}
		if s.MayFail {
			add("", "may fail")
		}
		all = append(all, text)
	}
	return strings.Join(all, "; ")
}
