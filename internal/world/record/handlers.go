package record

import (
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/quote"
)

// A Coverage tells which errors the user's code has handled in a world. It serves one world after
// another, and reads each source file once.
type Coverage struct {
	// Branches are given to the kernel.
	Branches kernel.Branches

	files   map[string][]quote.Handler
	touches map[kernel.Branch]touch
}

// A touch has the handlers of a file that a branch is near to, by their lines.
type touch struct {
	file        string
	ran, nearby []int // it is in their bodies, or only in their functions
}

// Handlers returns those of the functions that the last world has run.
func (c *Coverage) Handlers() (all []results.Handlers) {
	ran := make(map[string]map[int]bool)
	for b := range c.Branches.Set {
		t := c.touch(b)
		if t.ran == nil && t.nearby == nil {
			continue
		}
		if ran[t.file] == nil {
			ran[t.file] = make(map[int]bool)
		}
		lines := ran[t.file]
		for _, line := range t.nearby {
			if !lines[line] {
				lines[line] = false
			}
		}
		for _, line := range t.ran {
			lines[line] = true
		}
	}
	for _, file := range slices.Sorted(maps.Keys(ran)) {
		h := results.Handlers{File: file}
		for _, line := range slices.Sorted(maps.Keys(ran[file])) {
			if ran[file][line] {
				h.Ran = append(h.Ran, line)
			} else {
				h.Missed = append(h.Missed, line)
			}
		}
		all = append(all, h)
	}
	return all
}

func (c *Coverage) touch(b kernel.Branch) touch {
	t, known := c.touches[b]
	if known {
		return t
	}
	if c.touches == nil {
		c.files, c.touches = make(map[string][]quote.Handler), make(map[kernel.Branch]touch)
	}
	if at := b.Frame(); ofProgram(at) && place.Written(at) && !strings.HasSuffix(at.File, "_test.go") {
		if _, read := c.files[at.File]; !read {
			c.files[at.File] = quote.Handlers(at.File)
		}
		t.file = at.File
		within := func(lines [2]int) bool { return lines[0] <= at.Line && at.Line <= lines[1] }
		for _, h := range c.files[at.File] {
			if within(h.Body) {
				t.ran = append(t.ran, h.Line)
			} else if within(h.Func) {
				t.nearby = append(t.nearby, h.Line)
			}
		}
	}
	c.touches[b] = t
	return t
}
