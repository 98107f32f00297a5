package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	gobuild "go/build"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/build/toolchain"
)

// staticcheckPackage is installed with its version, so that no module has to require it.
const staticcheckPackage = "honnef.co/go/tools/cmd/staticcheck@v0.8.2"

// lintBaseline is the last commit whose files need not pass staticcheck.
const lintBaseline = "903b581c04d2b978e788c5d5d237902a7b66ae7c"

// staticcheck checks the Go files of a repository that a baseline commit did not have, tests too.
// It analyses only their packages, and drops the findings in other files of these packages.
//
// A file that no target builds can't be analysed, and is named in the output. Such are the
// toolchain's inserts: they say "//go:build ignore", and compile only inside the standard library.
func staticcheck(w io.Writer, root, baseline string) error {
	root, err := filepath.Abs(root)
	if err == nil {
		root, err = filepath.EvalSymlinks(root) // findings are matched by their file's name
	}
	if err != nil {
		return err
	}
	files, err := addedGoFiles(root, baseline)
	if err != nil {
		return err
	}
	batches := make(map[lintBatch][]string)
	for _, file := range files {
		target, ok, err := targetOf(filepath.Join(root, file))
		switch {
		case err != nil:
			return err
		case !ok:
			fmt.Fprintf(w, "ci: staticcheck can't analyse %s: its build constraint excludes it\n", file)
			continue
		}
		b := lintBatch{moduleOf(root, file), target}
		batches[b] = append(batches[b], file)
	}
	linted, err := skipLinted(w, root, batches)
	if err != nil || len(batches) == 0 {
		return err
	}
	bin, err := os.MkdirTemp("", "terrella-ci-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(bin)
	if err := command(w, bin, []string{"GOBIN=" + bin}, "go", "install", staticcheckPackage); err != nil {
		return fmt.Errorf("go install %s: %w", staticcheckPackage, err)
	}
	var failed []error
	for _, b := range slices.SortedFunc(maps.Keys(batches), lintBatch.compare) {
		if err := b.check(w, filepath.Join(bin, "staticcheck"), root, batches[b]); err != nil {
			failed = append(failed, fmt.Errorf("module %s for %s: %w", b.module, b.target, err))
		}
	}
	if failed != nil {
		return errors.Join(failed...)
	}
	return noteLinted(w, root, linted)
}

// addedGoFiles returns the Go files of the work tree that a commit did not have, relative to the
// root. A file that git sees as renamed counts as old. Git sees that once the new name is staged.
func addedGoFiles(root, baseline string) ([]string, error) {
	if _, err := output(root, []string{"git", "cat-file", "-e", baseline + "^{commit}"}); err != nil {
		return nil, fmt.Errorf("git does not have commit %.7s here, so nobody can tell which files are new, "+
			"and none was checked: use a full clone, or run git fetch --unshallow", baseline)
	}
	added, err := output(root, []string{
		"git", "diff", "-z", "--name-only", "--find-renames", "-l0", "--diff-filter=A", baseline, "--", "*.go"})
	if err != nil {
		return nil, err
	}
	untracked, err := output(root, strings.Fields("git ls-files -z --others --exclude-standard -- *.go"))
	if err != nil {
		return nil, err
	}
	var files []string
	for name := range strings.SplitSeq(string(added)+string(untracked), "\x00") {
		if name != "" {
			files = append(files, filepath.FromSlash(name))
		}
	}
	return files, nil
}

// A lintTarget is a build configuration in which files are analysed.
type lintTarget struct {
	goos, goarch string
	race         bool
}

func (t lintTarget) String() string {
	if t.race {
		return t.goos + "/" + t.goarch + " with -race"
	}
	return t.goos + "/" + t.goarch
}

func (t lintTarget) native() bool { return t.goos == runtime.GOOS && t.goarch == runtime.GOARCH }

// targetOf returns the first target that builds a file: this machine, this machine with the race
// detector, or one of the other systems.
func targetOf(file string) (target lintTarget, ok bool, err error) {
	targets := []lintTarget{{runtime.GOOS, runtime.GOARCH, false}, {runtime.GOOS, runtime.GOARCH, true}}
	for _, system := range systems {
		goos, goarch, _ := strings.Cut(system, "/")
		targets = append(targets, lintTarget{goos: goos, goarch: goarch})
	}
	for _, t := range targets {
		c := gobuild.Default
		c.GOOS, c.GOARCH, c.CgoEnabled = t.goos, t.goarch, c.CgoEnabled && t.native()
		if t.race {
			c.BuildTags = []string{"race"}
		}
		if ok, err := c.MatchFile(filepath.Split(file)); ok || err != nil {
			return t, ok, err
		}
	}
	return lintTarget{}, false, nil
}

// moduleOf returns the directory of the module that holds a file. Both are relative to the root.
func moduleOf(root, file string) string {
	dir := filepath.Dir(file)
	for ; dir != "."; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(root, dir, "go.mod")); err == nil {
			break
		}
	}
	return dir
}

// A lintBatch is what one run of staticcheck can analyse.
type lintBatch struct {
	module string
	target lintTarget
}

func (b lintBatch) compare(other lintBatch) int {
	return cmp.Or(cmp.Compare(b.module, other.module), cmp.Compare(b.target.String(), other.target.String()))
}

// check analyses the packages of some files, and prints the findings in these files.
func (b lintBatch) check(w io.Writer, tool, root string, files []string) error {
	var packages []string
	for _, file := range files {
		packages = append(packages, filepath.Join(root, filepath.Dir(file)))
	}
	slices.Sort(packages)
	cmd := exec.Command(tool, append([]string{"-f=json"}, slices.Compact(packages)...)...)
	cmd.Dir, cmd.Stderr = filepath.Join(root, b.module), w
	cmd.Env = append(cmd.Environ(), "GOOS="+b.target.goos, "GOARCH="+b.target.goarch)
	cmd.Env = append(cmd.Env, "GOGC=400", "GOMEMLIMIT=3GiB") // the analysis makes much garbage
	if b.target.race {
		cmd.Env = append(cmd.Env, "GOFLAGS="+os.Getenv("GOFLAGS")+" -race")
	} else {
		cmd.Env = append(cmd.Env, environment(b.module)...)
	}
	if b.target.native() {
		// Staticcheck compiles what it analyses, and the tests have done that already with Terrella's toolchain.
		t, err := toolchain.In(cmd.Dir)
		if err != nil {
			return err
		}
		cmd.Env = append(cmd.Env, t.Env()...)
		cmd.Env = append(cmd.Env, "PATH="+filepath.Dir(t.Command)+string(filepath.ListSeparator)+os.Getenv("PATH"))
	}
	out, err := cmd.Output()
	if err != nil && (cmd.ProcessState.ExitCode() != 1 || len(out) == 0) { // 1 means that there are findings
		return err
	}
	count := 0
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var finding struct {
			Code, Message string
			Location      struct {
				File string
				Line int
			}
		}
		if err := d.Decode(&finding); err != nil {
			return fmt.Errorf("the output of staticcheck: %w", err)
		}
		// A package that does not compile was not analysed, whichever file is to blame.
		name := strings.TrimPrefix(finding.Location.File, root+string(filepath.Separator))
		if finding.Code == "compile" || finding.Code == "config" || slices.Contains(files, name) {
			fmt.Fprintf(w, "%s:%d: %s (%s)\n", name, finding.Location.Line, finding.Message, finding.Code)
			count++
		}
	}
	if count > 0 {
		return fmt.Errorf("%d findings in new files", count)
	}
	return nil
}
