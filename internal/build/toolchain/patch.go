package toolchain

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

//go:embed inserts
var inserts embed.FS

// ignore keeps the inserted files out of this module's own builds. It is the first or only term of
// their build constraints, and taken out of the copies.
const ignore = "//go:build ignore"

// Version returns the version of the patch: programs whose internal/world/kernel/patched.Version is another were
// built with the toolchain of another version of Terrella.
var Version = sync.OnceValue(func() string {
	sum := sha256.New() // each test binary with worlds does this when it starts
	for i := range edits {
		e := &edits[i]
		for _, text := range []string{e.file, e.decl, e.anchor, e.text} {
			io.WriteString(sum, text)
			sum.Write([]byte{0})
		}
		sum.Write([]byte{byte(e.op), byte(e.from), byte(e.to)})
	}
	sum.Write(atomicFunctions())
	_ = fs.WalkDir(inserts, "inserts", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			data, _ := inserts.ReadFile(name)
			fmt.Fprintf(sum, "%s %d\n", name, len(data))
			sum.Write(data)
		}
		return err
	})
	return hex.EncodeToString(sum.Sum(nil))[:16]
})

// patch returns the changed and added files of an installation by their names below GOROOT/src.
func patch(from Installation) (map[string][]byte, error) {
	n, err := supported(from.Release)
	if err != nil {
		return nil, err
	}
	files, err := edited(from, n, "", edits)
	if err != nil {
		return nil, err
	}
	files["runtime/sim_version.go"] = fmt.Appendf(nil, "package runtime\n\nconst simVersion = %q\n", Version())
	std, err := from.standardPackages()
	if err != nil {
		return nil, err
	}
	files["runtime/sim_packages.go"] = packagesForRuntime(std)
	files["sync/atomic/sim_values.go"] = atomicFunctions()
	return files, addInserts(files, "", inserts, "inserts")
}

// fingerprint returns a hash of all that the patched toolchain of an installation is made of: its
// name, the patch, and the files that are changed.
func (from Installation) fingerprint() string {
	sum := sha256.New()
	fmt.Fprintf(sum, "%d\n%s\n%s\n%s\n", layout, Version(), from.Release, from.Root)
	if ownVariables() {
		fmt.Fprintln(sum, compilerVersion(), unneededRules())
	}
	n, _ := Minor(from.Release)
	for _, name := range slices.Sorted(maps.Keys(editsOf(edits, n))) {
		data, _ := os.ReadFile(from.source(name)) // what is missing is said by edited
		fmt.Fprintf(sum, "%s %d\n%s", name, len(data), data)
	}
	return hex.EncodeToString(sum.Sum(nil))[:16]
}

func hashOfFiles(files map[string][]byte) string {
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(sum, "%s %d\n%s", name, len(files[name]), files[name])
	}
	return hex.EncodeToString(sum.Sum(nil))[:16]
}

// source returns the path of a file of the standard library.
func (from Installation) source(name string) string {
	return filepath.Join(from.Root, "src", filepath.FromSlash(name))
}

func editsOf(list []edit, n int) map[string][]edit {
	byFile := make(map[string][]edit)
	for _, e := range list {
		if n >= e.from && (e.to == 0 || n <= e.to) {
			byFile[e.file] = append(byFile[e.file], e)
		}
	}
	return byFile
}

// edited returns the files below a folder of GOROOT/src that edits change in release 1.n, changed.
func edited(from Installation, n int, folder string, list []edit) (map[string][]byte, error) {
	byFile := editsOf(list, n)
	files := make(map[string][]byte)
	moved := &MovedError{Release: from.Release}
	for _, file := range slices.Sorted(maps.Keys(byFile)) {
		source, err := os.ReadFile(from.source(folder + file))
		if errors.Is(err, fs.ErrNotExist) {
			moved.Moved = append(moved.Moved, &AnchorError{File: file})
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("cannot patch the runtime of %s: %w", from.Release, err)
		}
		var here *MovedError
		files[folder+file], err = apply(from.Release, file, source, byFile[file])
		if errors.As(err, &here) {
			moved.Moved = append(moved.Moved, here.Moved...)
		} else if err != nil {
			return nil, err
		}
	}
	if moved.Moved != nil {
		return nil, moved
	}
	return files, nil
}

// eachInsert calls f with each Go file below a folder, and its name there.
func eachInsert(files fs.FS, root string, f func(name string, data []byte) error) error {
	return fs.WalkDir(files, root, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || path.Ext(name) != ".go" {
			return err
		}
		data, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		return f(strings.TrimPrefix(name, root+"/"), data)
	})
}

// addInserts adds the files that are ours alone, below a folder of GOROOT/src.
func addInserts(files map[string][]byte, folder string, from fs.FS, root string) error {
	return eachInsert(from, root, func(name string, data []byte) (err error) {
		files[folder+name], err = unignore(name, data)
		return err
	})
}

// unignore returns an insert as it stands in the patched runtime. What is left of its build
// constraint, a release as a rule, is the go command's to judge.
func unignore(name string, data []byte) ([]byte, error) {
	first, rest, _ := bytes.Cut(data, []byte("\n"))
	term, constraint, more := strings.Cut(string(first), " && ")
	switch {
	case term != ignore:
		return nil, fmt.Errorf("%s does not begin with %q", name, ignore)
	case more:
		return append([]byte("//go:build "+constraint+"\n"), rest...), nil
	}
	return bytes.TrimPrefix(rest, []byte("\n")), nil
}
