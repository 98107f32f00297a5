package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/sumdb/dirhash"
	"golang.org/x/mod/zip"
)

// requireHead has the nested modules require the last commit. So they can be installed between releases.
func (r repository) requireHead() error {
	if err := r.checkClean(); err != nil {
		return err
	}
	head, err := r.git("log", "-1", "--format=%H %ct")
	if err != nil {
		return err
	}
	hash, seconds, _ := strings.Cut(head, " ")
	at, err := strconv.ParseInt(seconds, 10, 64)
	if err != nil {
		return err
	}
	older, _ := r.git("describe", "--tags", "--abbrev=0", "--match=v*") // there may be none
	return r.require(module.PseudoVersion("", older, time.Unix(at, 0), hash[:12]))
}

// require has the nested modules that need the main module require a version of it, whose contents are
// those of the last commit. Go installs no command of a module with a replace line.
func (r repository) require(version string) error {
	sums, err := r.sums(version)
	if err != nil {
		return err
	}
	for _, dir := range published[1:] {
		mod, err := r.goMod(dir)
		if err != nil {
			return err
		}
		if required(mod) == "" {
			continue
		}
		if err := mod.AddRequire(mainModule, version); err != nil {
			return err
		}
		if err := os.WriteFile(r.path(dir, "go.mod"), modfile.Format(mod.Syntax), 0o666); err != nil {
			return err
		}
		if len(mod.Replace) > 0 {
			continue // go.sum has no lines for a directory
		}
		text, err := os.ReadFile(r.path(dir, "go.sum"))
		if err != nil {
			return err
		}
		lines := slices.DeleteFunc(slices.Collect(strings.Lines(string(text))), func(line string) bool {
			return strings.HasPrefix(line, mainModule+" ")
		})
		at, _ := slices.BinarySearch(lines, sums)
		text = []byte(strings.Join(slices.Insert(lines, at, sums), ""))
		if err := os.WriteFile(r.path(dir, "go.sum"), text, 0o666); err != nil {
			return err
		}
	}
	return nil
}

func (r repository) goMod(dir string) (*modfile.File, error) {
	text, err := os.ReadFile(r.path(dir, "go.mod"))
	if err != nil {
		return nil, err
	}
	return modfile.Parse(r.path(dir, "go.mod"), text, nil)
}

// required returns the version of the main module that a module requires, if any.
func required(mod *modfile.File) string {
	for _, r := range mod.Require {
		if r.Mod.Path == mainModule {
			return r.Mod.Version
		}
	}
	return ""
}

// sums returns the two lines of a go.sum file for the main module at the last commit.
func (r repository) sums(version string) (string, error) {
	temp, err := os.MkdirTemp("", "terrella-release-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(temp)
	base, err := r.writeArchive(temp, ".", version, "HEAD")
	if err != nil {
		return "", err
	}
	all, err := dirhash.HashZip(base+".zip", dirhash.Hash1)
	mod, modErr := dirhash.Hash1([]string{"go.mod"}, func(string) (io.ReadCloser, error) { return os.Open(base + ".mod") })
	return fmt.Sprintf("%s %s %s\n%[1]s %[2]s/go.mod %[4]s\n", mainModule, version, all, mod), errors.Join(err, modErr)
}

// writeArchives writes a tagged release as a module proxy serves it.
func (r repository) writeArchives(proxy, version string) error {
	for _, dir := range published {
		if _, err := r.writeArchive(proxy, dir, version, tag(dir, version)); err != nil {
			return err
		}
	}
	return nil
}

// writeArchive writes the files of one module at a revision, and returns their name without its extension.
func (r repository) writeArchive(proxy, dir, version, revision string) (string, error) {
	m := module.Version{Path: path.Join(mainModule, dir), Version: version}
	mod, err := r.git("show", revision+":"+path.Join(dir, "go.mod"))
	if err != nil {
		return "", err
	}
	// Package zip wants a directory .git, which a linked work tree does not have.
	temp, err := os.MkdirTemp("", "terrella-release-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(temp)
	if _, err := r.git("clone", "--quiet", "--shared", "--no-checkout", ".", temp); err != nil {
		return "", err
	}
	var archive bytes.Buffer
	if err := zip.CreateFromVCS(&archive, m, temp, revision, strings.TrimPrefix(dir, ".")); err != nil {
		return "", err
	}
	versions := filepath.Join(proxy, filepath.FromSlash(m.Path), "@v")
	base := filepath.Join(versions, version)
	list, _ := os.ReadFile(filepath.Join(versions, "list")) // there may be none yet
	return base, errors.Join(
		os.MkdirAll(versions, 0o777),
		os.WriteFile(base+".zip", archive.Bytes(), 0o666),
		os.WriteFile(base+".mod", []byte(mod+"\n"), 0o666),
		os.WriteFile(base+".info", fmt.Appendf(nil, "{\"Version\":%q}\n", version), 0o666),
		os.WriteFile(filepath.Join(versions, "list"), append(list, version+"\n"...), 0o666),
	)
}
