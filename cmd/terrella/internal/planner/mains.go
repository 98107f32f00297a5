package planner

import (
	gobuild "go/build"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/project"
)

// OwnDir is the directory of a stack's test that can't be where init was asked to write it, and the path of its module.
const OwnDir = "simtest"

// UsersModule returns the root of the module that a directory's tests are about, "" if there is none. A module without
// code is one that an earlier init has made for its test.
func UsersModule(dir string) string {
	root := project.ModuleRoot(dir)
	if project.ModulePath(root) == OwnDir && !tree.HasCode(root) || root != "" && hasOnlyTests(root) {
		return project.ModuleRoot(filepath.Dir(root))
	}
	return root
}

// hasOnlyTests reports whether a module has Go files, and all of them are tests.
func hasOnlyTests(root string) bool {
	tests, code := false, false
	tree.Walk(root, 8, func(name string) {
		if !code && path.Ext(name) == ".go" && project.ModuleRoot(filepath.Join(root, path.Dir(name))) == root {
			tests, code = true, !strings.HasSuffix(name, "_test.go")
		}
	})
	return tests && !code
}

// findMains returns the directories of the main packages in a module or a repository.
func findMains(top string) (dirs []string) {
	seen := make(map[string]bool)
	tree.Walk(top, 4, func(name string) {
		dir := filepath.Join(top, path.Dir(name))
		if path.Ext(name) != ".go" || seen[dir] || strings.Contains("/"+name, "/_") || strings.Contains("/"+name, "/.") {
			return
		}
		seen[dir] = true
		if p, err := gobuild.ImportDir(dir, 0); err == nil && p.IsCommand() && len(p.GoFiles)+len(p.CgoFiles) > 0 {
			dirs = append(dirs, dir)
		}
	})
	return dirs
}

var forDevelopers = regexp.MustCompile(
	`(?i)(^|/)(tool(s|ing)?|scripts?|hack|examples?|tests?|e2e|gen\w*|docs?|internal|contrib)(/|$)`)

// servicesAmong returns those of some main packages that are likely the team's services, with migrations first. They
// lie at the root or directly below cmd. If none does, all count but the tools of developers. A migration may lie
// anywhere else too.
func servicesAmong(mains []string, top string) []string {
	those := func(keep func(name string) bool) []string {
		return slices.DeleteFunc(slices.Clone(mains), func(dir string) bool {
			name, _ := filepath.Rel(top, dir)
			return !keep(filepath.ToSlash(name))
		})
	}
	dirs := those(func(name string) bool { return name == "." || name == "cmd" || path.Dir(name) == "cmd" })
	if len(dirs) == 0 {
		dirs = those(func(name string) bool { return !forDevelopers.MatchString(name) })
	}
	if !slices.ContainsFunc(dirs, migrates) {
		dirs = append(dirs, those(func(name string) bool { return migrates(name) && !forDevelopers.MatchString(name) })...)
	}
	later := func(dir string) int {
		if migrates(dir) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(dirs, func(a, b string) int { return later(a) - later(b) })
	return dirs
}

func migrates(dir string) bool { return strings.Contains(filepath.Base(dir), "migrat") }
