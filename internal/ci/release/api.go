package main

import (
	"bytes"
	"errors"
	"fmt"
	"go/constant"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"
	"golang.org/x/tools/go/packages"
)

// An api has the packages that users can import, by their directories in the repository.
type api map[string]*types.Package

// loadAPI compiles the public packages of a tree. The examples are no API.
func loadAPI(tree string, overlay map[string][]byte) (api, error) {
	all := make(api)
	for _, dir := range published {
		config := &packages.Config{Dir: filepath.Join(tree, dir), Mode: packages.NeedName | packages.NeedFiles}
		listed, err := packages.Load(config, "./...")
		if err != nil {
			return nil, err
		}
		dirs := make(map[string]string)
		var paths []string
		for _, p := range listed {
			rel, _ := filepath.Rel(tree, p.Dir)
			parts := strings.Split(filepath.ToSlash(rel), "/")
			if p.Name != "main" && len(p.GoFiles) > 0 && !slices.Contains(parts, "internal") && parts[0] != "examples" {
				dirs[p.PkgPath], paths = filepath.ToSlash(rel), append(paths, p.PkgPath)
			}
		}
		if paths == nil {
			continue
		}
		config.Mode, config.Overlay = packages.NeedName|packages.NeedTypes, overlay
		loaded, err := packages.Load(config, paths...)
		if err != nil {
			return nil, err
		}
		for _, p := range loaded {
			if len(p.Errors) > 0 {
				return nil, p.Errors[0]
			}
			all[dirs[p.PkgPath]] = p.Types
		}
	}
	return all, nil
}

// apiFile ends the name of a package's description: its import path on a line, and its export data.
const apiFile = ".api"

func (a api) write(to string) error {
	for dir, p := range a {
		text := bytes.NewBufferString(p.Path() + "\n")
		// Without the file set there are no positions, so the description tells nothing of this machine.
		if err := gcexportdata.Write(text, token.NewFileSet(), p); err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(to, strings.ReplaceAll(dir, "/", "+")+apiFile), text.Bytes(), 0o666); err != nil {
			return err
		}
	}
	return nil
}

// describedDir returns the directory of the package that a file describes.
func describedDir(file string) string {
	return strings.ReplaceAll(strings.TrimSuffix(filepath.Base(file), apiFile), "+", "/")
}

func readAPI(from string) (api, error) {
	files, err := filepath.Glob(filepath.Join(from, "*"+apiFile))
	if err != nil || files == nil {
		return nil, errors.Join(err, fmt.Errorf("%s describes no package", from))
	}
	all := make(api)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		path, data, _ := bytes.Cut(text, []byte("\n"))
		dir := describedDir(file)
		all[dir], err = gcexportdata.Read(bytes.NewReader(data), token.NewFileSet(), map[string]*types.Package{}, string(path))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
	}
	return all, nil
}

// breaks returns the changes that keep programs of an older API from compiling.
func (a api) breaks(old api) []string {
	var found []string
	for dir, was := range old {
		if a[dir] == nil {
			found = append(found, dir+": package removed")
			continue
		}
		for _, c := range apidiff.Changes(was, a[dir]).Changes {
			if !c.Compatible && !onlyMoved(c.Message, was, a[dir]) {
				found = append(found, dir+": "+strings.ReplaceAll(c.Message, mainModule+"/", ""))
			}
		}
	}
	return found
}

var changed = regexp.MustCompile(`^(\S+): changed from (.*) to (.*)$`)

// onlyMoved reports whether a change of apidiff says no more than that a type has moved to another package,
// while an alias keeps its name.
func onlyMoved(change string, was, now *types.Package) bool {
	m := changed.FindStringSubmatch(change)
	if m == nil {
		return false
	}
	for _, name := range was.Scope().Names() {
		if alias, ok := now.Scope().Lookup(name).(*types.TypeName); ok && alias.IsAlias() {
			target := regexp.MustCompile(regexp.QuoteMeta(types.Unalias(alias.Type()).String()) + `\b`)
			m[3] = target.ReplaceAllLiteralString(m[3], name)
		}
	}
	// Of a constant whose type has changed, apidiff does not compare the values.
	old, isConstant := was.Scope().Lookup(m[1]).(*types.Const)
	if is, _ := now.Scope().Lookup(m[1]).(*types.Const); isConstant && (is == nil || !constant.Compare(old.Val(), token.EQL, is.Val())) {
		return false
	}
	return m[2] == m[3]
}
