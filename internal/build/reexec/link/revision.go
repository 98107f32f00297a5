package link

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/golist"
	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/subprocess"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// This file reads other revisions of the user's git repository. It changes neither the working tree nor the index.

// Commit returns the hash of the commit that a revision names in the repository around dir. The tags of a nested
// module begin with its directory.
func Commit(dir, revision string) (string, error) {
	prefix, err := subprocess.Git(cmp.Or(project.ModuleRoot(dir), dir), "rev-parse", "--show-prefix")
	if err != nil {
		return "", fmt.Errorf("the revision %s needs a git repository: %w", revision, err)
	}
	for _, name := range []string{strings.TrimSpace(string(prefix)) + revision, revision} {
		cmd := exec.Command("git", "rev-parse", "--verify", "--quiet", "--end-of-options", name+"^{commit}")
		cmd.Dir = dir
		if out, err := subprocess.Output(cmd); err == nil {
			inputs.NoteOutput(cmd, out) // a branch may move
			return strings.TrimSpace(string(out)), nil
		}
	}
	shallow, _ := subprocess.Git(dir, "rev-parse", "--is-shallow-repository")
	if bytes.HasPrefix(shallow, []byte("true")) {
		return "", fmt.Errorf("this shallow clone has no revision %s; run git fetch --unshallow --tags", revision)
	}
	return "", fmt.Errorf("git knows no revision %s", revision)
}

// topOf returns the root of the working tree around a directory.
func topOf(dir string) (string, error) {
	up, err := subprocess.Git(dir, "rev-parse", "--show-cdup")
	return filepath.Join(dir, strings.TrimSpace(string(up))), err
}

// export writes the files of a commit into a directory. Unlike git archive, it leaves none out.
func export(top, commit, to string) error {
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	index := filepath.Join(to, ".git") // no commit has a file of that name
	for _, args := range [][]string{
		{"-c", "core.sparseCheckout=false", "-c", "core.splitIndex=false", "read-tree", commit},
		{"checkout-index", "--all", "--prefix=" + to + "/"},
	} {
		cmd := exec.Command("git", args...)
		cmd.Dir = top
		cmd.Env = append(cmd.Environ(), "GIT_INDEX_FILE="+index)
		if _, err := subprocess.Output(cmd); err != nil {
			return fmt.Errorf("git can't write the files of the commit %.12s: %w", commit, err)
		}
	}
	return os.Remove(index)
}

// revision returns the source of a directory as a commit of its repository has it.
func (b Build) revision(dir, version string) (source, error) {
	near := dir
	for !exists(near) { // the program may be gone
		near = filepath.Dir(near)
	}
	commit, err := Commit(near, version)
	if err != nil {
		return source{}, err
	}
	top, err := topOf(near)
	if err != nil {
		return source{}, err
	}
	short := commit[:12] // reports show this directory for the files at the root
	root, err := cached("commit-files-"+commit, func(to string) error {
		return export(top, commit, filepath.Join(to, short))
	})
	if err != nil {
		return source{}, err
	}
	root = filepath.Join(root, short)
	inRepository, _ := filepath.Rel(top, dir)
	if dir = filepath.Join(root, inRepository); !exists(dir) {
		return source{}, fmt.Errorf("the commit %.12s has no directory %s", commit, inRepository)
	}
	s, err := b.inModule(dir, root, commit)
	s.repository = near
	return s, err
}

// A Checkout is what a working tree would hold at another commit.
type Checkout struct {
	// Top is the root of the working tree, and Root that of the checkout, which is in the cache.
	Top, Root string
}

// CheckOut returns a commit of the repository around dir. Git would leave ignored files such as .env in their places,
// so the checkout has those too, unless they are large or their whole directory is ignored.
func CheckOut(dir, commit string) (c Checkout, err error) {
	if c.Top, err = topOf(dir); err != nil {
		return c, err
	}
	ignored, err := ignoredFiles(c.Top)
	if err != nil {
		return c, err
	}
	c.Root, err = cached("checkout-"+commit+"-"+hashOf(fmt.Sprintf("%q", ignored)), func(to string) error {
		if err := export(c.Top, commit, to); err != nil {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(ignored)) {
			if file := filepath.Join(to, name); exists(filepath.Dir(file)) && !exists(file) {
				if err := wholefile.Write(file, ignored[name]); err != nil {
					return err
				}
			}
		}
		return os.Mkdir(filepath.Join(to, ".git"), 0o700) // it shows where the project ends
	})
	return c, err
}

// ignoredFiles returns the contents of the small ones, by their names.
func ignoredFiles(top string) (map[string][]byte, error) {
	const maxSize = 1 << 20
	names, err := subprocess.Git(top, "ls-files", "--others", "--ignored", "--exclude-standard", "--directory", "-z")
	files := make(map[string][]byte)
	for name := range strings.SplitSeq(string(names), "\x00") {
		if data, err := outside.ReadFile(filepath.Join(top, name), maxSize); err == nil {
			files[name] = data
		}
	}
	return files, err
}

// Find returns the checkout's own file for one of the working tree, and whether it has that.
func (c Checkout) Find(name string) (string, bool) {
	rel, err := filepath.Rel(c.Top, name)
	return filepath.Join(c.Root, rel), err == nil && filepath.IsLocal(rel) && exists(c.Root, rel)
}

// InWorkingTree returns the place in the working tree of a file of the checkout. Any other name stays as it is.
func (c Checkout) InWorkingTree(name string) string {
	if rel, err := filepath.Rel(c.Root, name); err == nil && filepath.IsLocal(rel) {
		return filepath.Join(c.Top, rel)
	}
	return name
}

// Differ reports whether some programs of the working tree may be built from other files than at a commit.
func (b Build) Differ(commit string, programs []Program) (bool, error) {
	top, err := topOf(b.Dir)
	if err != nil {
		return false, err
	}
	names, err := subprocess.Git(top, "--no-optional-locks", "diff", "--name-only", "--no-renames", "-z", commit, "--")
	if err != nil {
		return false, err
	}
	untracked, err := subprocess.Git(top, "ls-files", "--others", "--exclude-standard", "-z")
	if err != nil {
		return false, err
	}
	changed := strings.FieldsFunc(string(names)+string(untracked), func(r rune) bool { return r == 0 })
	if len(changed) == 0 {
		return false, nil
	}
	trees, err := b.trees(programs)
	if err != nil {
		return false, err
	}
	var packages []*golist.Package
	for _, t := range trees {
		packages = slices.AppendSeq(slices.AppendSeq(packages, maps.Values(t.packages)), maps.Values(t.withC))
	}
	return slices.ContainsFunc(changed, func(name string) bool {
		return choosesModules(name) || slices.ContainsFunc(packages, func(p *golist.Package) bool {
			return mayBeSourceOf(p, filepath.Join(top, name))
		})
	}), nil
}

func choosesModules(file string) bool {
	return slices.Contains([]string{"go.mod", "go.work"}, filepath.Base(file))
}

// mayBeSourceOf reports whether a file is one of a package, or may have been one.
func mayBeSourceOf(p *golist.Package, file string) bool {
	rel, err := filepath.Rel(p.Dir, file)
	switch {
	case err != nil, !filepath.IsLocal(rel), strings.HasSuffix(rel, "_test.go"):
		return false
	case slices.Contains(p.EmbedFiles, filepath.ToSlash(rel)), p.EmbedFiles != nil && !exists(file):
		return true
	}
	isCode := slices.Contains([]string{".go", ".c", ".cc", ".cpp", ".h", ".s", ".syso"}, filepath.Ext(rel))
	return isCode && filepath.Dir(rel) == "."
}

// AtRevision returns a program of the working tree as a revision has it. It reports false for any other program.
func (b Build) AtRevision(p Program, revision string) (Program, bool) {
	path, version := split(p.Path)
	_, isDir := b.directory(path)
	isOfModule := strings.HasPrefix(path+"/", project.ModulePath(project.ModuleRoot(b.Dir))+"/")
	p.Path += "@" + revision
	return p, version == "" && (isDir || isOfModule)
}

// Supersedes reports whether two programs are one package at two commits that are named by their whole hashes.
func (p Program) Supersedes(other Program) bool {
	const hashDigits = 40
	path, commit := split(p.Path)
	otherPath, otherCommit := split(other.Path)
	isHash := func(version string) bool { return len(version) == hashDigits && IsExact(version) }
	return path == otherPath && commit != otherCommit && isHash(commit) && isHash(otherCommit)
}
