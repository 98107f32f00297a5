package tree

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/project"
)

// largestComposeFile is more than a world accepts.
const largestComposeFile = 16 << 20

// ComposeNames are those that Docker looks for, in its order.
var ComposeNames = []string{"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"}

var (
	composeName = regexp.MustCompile(`(?i)(compose|^quickstart).*\.ya?ml$`)
	hasServices = regexp.MustCompile(`(?m)^["']?(services|include)["']?\s*:`)
	forDevelop  = regexp.MustCompile(`(?i)[._-](dev|development|local)\.|basic\.|^quickstart\.`)
	notTheStack = regexp.MustCompile(`(?i)test|e2e|example|sample|templ|monitor|bench|devcontainer|\bci\b`)
)

// Walk calls each for the files up to some levels below a directory, by their names in it. It leaves out those of
// other people.
func Walk(dir string, levels int, each func(name string)) {
	fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
		case !e.IsDir():
			each(name)
		case strings.Count(name, "/") >= levels || slices.Contains([]string{".git", "vendor", "node_modules", "testdata"}, e.Name()):
			return fs.SkipDir
		}
		return nil
	})
}

// ComposeFiles returns those that a directory may belong to, the most likely first. A directory with Go code is a
// package first, so only its own files count, unless it is root, that of its module.
func ComposeFiles(dir, root string) []string {
	if HasCode(dir) && dir != root {
		return ComposeFilesIn(dir)
	}
	return composeFiles(dir, cmp.Or(root, project.RepositoryRoot(dir), dir), 3)
}

// ComposeFilesIn returns those that lie in a directory itself, the most likely first.
func ComposeFilesIn(dir string) []string { return composeFiles(dir, dir, 0) }

// composeFiles looks in the directories from dir up to top, and some levels below top.
func composeFiles(dir, top string, levels int) (files []string) {
	ranks := make(map[string]int)
	look := func(from string, levels int) {
		Walk(from, levels, func(name string) {
			at, base := filepath.Join(from, name), path.Base(name)
			isYAML := path.Ext(base) == ".yml" || path.Ext(base) == ".yaml"
			if !composeName.MatchString(base) && !(isYAML && strings.Contains(path.Base(path.Dir(name)), "compose")) ||
				strings.Contains(base, "override") || slices.Contains(files, at) {
				return
			}
			text, _ := outside.ReadFile(at, largestComposeFile)
			if text, _ = outside.Text(text); hasServices.Match(text) || slices.Contains(ComposeNames, base) {
				files, ranks[at] = append(files, at), rankOf(at, dir, top)
			}
		})
	}
	for at := dir; at != top; at = filepath.Dir(at) {
		look(at, 0)
	}
	look(top, levels)
	slices.SortStableFunc(files, func(a, b string) int { return ranks[a] - ranks[b] })
	return files
}

// rankOf is the lower, the more likely a compose file is the one with which a team runs the code near dir.
func rankOf(file, dir, top string) (rank int) {
	base := filepath.Base(file)
	switch i := slices.Index(ComposeNames, base); {
	case i >= 0:
		rank = i
	case forDevelop.MatchString(base):
		rank = 10
	default:
		rank = 25
	}
	if up, _ := filepath.Rel(filepath.Dir(file), dir); filepath.IsLocal(up) { // it lies in dir or above
		if rank < 10 && up == "." {
			return rank - 1000
		}
		return rank - len(filepath.Dir(file)) + len(top) - 10
	}
	name, _ := filepath.Rel(top, file)
	if IsForOtherUses(file, top) {
		rank += 100
	}
	return rank + 10*strings.Count(filepath.ToSlash(name), "/")
}

// IsForOtherUses reports whether the name of a compose file below top says that it is for tests, examples or the like.
func IsForOtherUses(file, top string) bool {
	name, _ := filepath.Rel(top, file)
	return notTheStack.MatchString(name)
}

// HasCode reports whether a directory has Go files other than tests.
func HasCode(dir string) bool {
	files, _ := fs.Glob(os.DirFS(dir), "*.go")
	return slices.ContainsFunc(files, func(name string) bool { return !strings.HasSuffix(name, "_test.go") })
}
