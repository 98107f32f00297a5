package build

import (
	"bytes"
	"cmp"
	"fmt"
	"go/version"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/subprocess"
)

// RequireTerrella has the module of a folder require what its first test imports. Terrella comes from
// where this command was built, unless the module requires it already.
func RequireTerrella(to io.Writer, dir string) error {
	run := func(args ...string) (string, error) {
		cmd := exec.Command("go", args...)
		cmd.Dir = dir
		out, err := subprocess.Output(cmd)
		return strings.TrimSpace(string(out)), err
	}
	if _, err := run("list", "-test", "-deps", "."); err == nil {
		return nil
	}
	defer console.Screen.Watch(func() (string, float64) {
		return "go.mod is told of Terrella; the go command may have to download modules", 0
	})()
	abs, err := filepath.Abs(dir)
	if err != nil {
		return console.Environment(err)
	}
	work, _ := run("env", "GOWORK")
	inWorkspace := work != "" && work != "off"
	root := project.ModuleRoot(abs)
	if root == "" {
		root = abs
		if _, err := run("mod", "init", "example.com/"+moduleName(filepath.Base(abs))); err != nil {
			return console.Environment(err)
		}
		fmt.Fprintf(to, "%s is written: the directory was in no module.\n", filepath.Join(dir, "go.mod"))
	}
	before := readModFile(filepath.Join(root, "go.mod"))
	workBefore := readModFile(work)
	var steps [][]string
	nameOfMod := "go.mod"
	if abs, _ := filepath.Abs(dir); abs == root { // it may be a module beside the user's own
		nameOfMod = filepath.Join(dir, "go.mod")
	}
	done := nameOfMod + " requires what the test imports now."
	if mod, _ := run("mod", "edit", "-json"); !strings.Contains(mod, `"Path": "`+self.Module+`"`) {
		origin, err := self.Find()
		if err != nil {
			return console.Environment(err)
		}
		steps = append(steps, requirement(origin, root))
		done = fmt.Sprintf("%s requires Terrella now, from %s.", nameOfMod, cmp.Or(origin.Clone, origin.Version))
	}
	steps = append(steps, []string{"mod", "tidy"})
	switch {
	case inWorkspace:
		steps = append(steps, []string{"work", "use", root}) // it also raises the workspace's Go version
		if IsVendored(filepath.Dir(work)) {
			steps = append(steps, []string{"work", "vendor"})
		}
	case IsVendored(root):
		steps = append(steps, []string{"mod", "vendor"})
	}
	for i, args := range steps {
		if _, err := run(args...); err != nil {
			var rest strings.Builder
			for _, args := range steps[i:] {
				fmt.Fprintf(&rest, "  go %s\n", strings.Join(args, " "))
			}
			return console.Environment(fmt.Errorf("the module does not require all that the test imports yet; "+
				"fix what is wrong, then run\n%s%w", &rest, err))
		}
	}
	fmt.Fprintln(to, done)
	tellRaised(to, filepath.Join(root, "go.mod"), before)
	if inWorkspace {
		tellRaised(to, work, workBefore)
	}
	return nil
}

// OldestGo is the go line that a module needs in order to require Terrella.
const OldestGo = "1.27.0"

// oldestRaised is the oldest go line that terrella init raises. Over more releases, too many defaults of the user's
// program would change with it.
const oldestRaised = "go1.25"

var (
	goLine       = regexp.MustCompile(`(?m)^go\s+(\S+)`)
	requiredLine = regexp.MustCompile(`(?m)^(?:require)?\s*(\S+) (v\S+)\s*(?://.*)?$`)
)

// GoLine returns that of the module in root, "" if there is none. TooOld says that it should not be raised to
// OldestGo.
func GoLine(root string) (line string, tooOld bool) {
	text := readModFile(filepath.Join(root, "go.mod"))
	m := goLine.FindSubmatch(text)
	if root == "" || m == nil {
		return "", false
	}
	return string(m[1]), version.Compare(version.Lang("go"+string(m[1])), oldestRaised) < 0
}

// tellRaised says which versions in a go.mod or a go.work are others than before, since production builds get them too.
func tellRaised(to io.Writer, file string, before []byte) {
	now := readModFile(file)
	if was, is := goLine.FindSubmatch(before), goLine.FindSubmatch(now); was != nil && is != nil && !bytes.Equal(was[1], is[1]) {
		fmt.Fprintf(to, "The go line of %s is raised from %s to %s. A Dockerfile or a CI job "+
			"that builds with an older Go needs a newer one now.\n",
			filepath.Base(file), was[1], is[1])
	}
	versions := make(map[string]string)
	for _, m := range requiredLine.FindAllSubmatch(before, -1) {
		versions[string(m[1])] = string(m[2])
	}
	var raised []string
	for _, m := range requiredLine.FindAllSubmatch(now, -1) {
		if was := versions[string(m[1])]; was != "" && was != string(m[2]) {
			raised = append(raised, fmt.Sprintf("%s from %s to %s", m[1], was, m[2]))
		}
	}
	if raised != nil {
		fmt.Fprintf(to, "That has raised %s.\n", strings.Join(raised, ", "))
	}
}

// requirement returns the arguments of the go command that adds Terrella to the module in root.
func requirement(origin self.Origin, root string) []string {
	version := cmp.Or(origin.Version, "v0.0.0")
	edit := []string{"mod", "edit", "-require=" + self.Module + "@" + version, "-tool=" + self.Module + "/cmd/terrella"}
	clone := origin.Clone
	if clone == "" {
		return edit
	}
	if rel, err := filepath.Rel(root, clone); err == nil && strings.HasPrefix(rel, "..") && strings.Count(rel, "..") == 1 {
		clone = filepath.ToSlash(rel) // it lies beside the module
	}
	return append(edit, "-replace="+self.Module+"="+clone)
}

// IsVendored reports whether a module or a workspace has a vendor directory.
func IsVendored(root string) bool {
	_, err := os.Stat(filepath.Join(root, "vendor", "modules.txt"))
	return err == nil
}

// moduleName returns a folder's name without the characters that a module path can't have.
func moduleName(folder string) string {
	words := strings.FieldsFunc(folder, func(r rune) bool {
		return r != '_' && (r < '0' || r > '9') && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z')
	})
	name := strings.Join(words, "-")
	if strings.Trim(name, "v0123456789") == "" { // it would be a major version
		return "first"
	}
	return name
}

// readModFile returns a go.mod or a go.work, and nil if there is none.
func readModFile(name string) []byte {
	const largest = 16 << 20 // as for the go command
	text, _ := outside.ReadFile(name, largest)
	return text
}
