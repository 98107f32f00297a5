package watched

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/golist"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/reexec/link"
)

// isCached reports whether a package comes from the module cache, where the go command takes no overlay. A module in a
// vendor directory has no folder of its own.
func isCached(p *golist.Package) bool {
	m := p.Module
	if m.Replace != nil {
		m = m.Replace
	}
	return m.Version != "" && p.Module.Dir != ""
}

// leaveCache has the build take the modules of some packages from copies. It returns the folders that the packages
// have then, by their import paths. The user's go.mod and go.work change only in the overlay.
func (b *builder) leaveCache(packages []*golist.Package, o link.Overlay, dir string) (map[string]string, error) {
	folders, copies := make(map[string]string), make(map[string]string)
	var replaces []string
	for _, p := range packages {
		if folders[p.ImportPath] = p.Dir; !isCached(p) {
			continue
		}
		m := p.Module
		if copies[m.Path] == "" {
			var err error
			if copies[m.Path], err = b.copyModule(m); err != nil {
				return nil, fmt.Errorf("cannot copy %s: %w", m.Path, err)
			}
			replaces = append(replaces, "-replace="+m.Path+"@"+m.Version+"="+copies[m.Path])
		}
		folders[p.ImportPath] = copies[m.Path] + strings.TrimPrefix(p.Dir, m.Dir)
	}
	if len(replaces) == 0 {
		return folders, nil
	}
	env, err := b.output("env", "GOWORK", "GOMOD")
	if err != nil {
		return nil, err
	}
	file, modFile, _ := strings.Cut(strings.TrimSuffix(string(env), "\n"), "\n")
	verb := "work"
	if file == "" || file == "off" {
		file, verb = modFile, "mod"
	}
	text, err := o.Read(file)
	if err != nil {
		return nil, err
	}
	draft := filepath.Join(dir, "draft."+verb)
	if err := wholefile.Write(draft, text); err != nil {
		return nil, err
	}
	o[file], err = b.output(slices.Concat([]string{verb, "edit", "-print"}, replaces, []string{draft})...)
	return folders, err
}

// copyModule returns a folder of Terrella's cache with the files of a module that the build needs.
func (b *builder) copyModule(m *golist.Module) (string, error) {
	var names []string
	for _, p := range b.others {
		if p.Module.Path != m.Path {
			continue
		}
		files := slices.Concat(p.GoFiles, p.CgoFiles, p.CFiles, p.CXXFiles, p.HFiles, p.SFiles,
			p.SysoFiles, p.EmbedFiles)
		for _, name := range files {
			names = append(names, filepath.Join(p.Dir, name))
		}
	}
	entry, err := cache.Use("sources", "watched-"+hashOf(names))
	if err != nil {
		return "", err
	}
	if unlock, err := wholefile.Lock(entry.Dir, time.Hour); err == nil { // else two processes write the same
		defer unlock()
	}
	put := func(from, to string) error {
		data, err := b.linked.Read(from)
		if err != nil {
			return err
		}
		return wholefile.Write(to, data)
	}
	modFile := filepath.Join(entry.Dir, "go.mod")
	if _, err := os.Stat(modFile); err == nil { // it is written last
		return entry.Dir, nil
	}
	for _, name := range names {
		if err := put(name, entry.Dir+strings.TrimPrefix(name, m.Dir)); err != nil {
			return "", err
		}
	}
	return entry.Dir, put(m.GoMod, modFile)
}

func hashOf(texts []string) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", texts)))[:16]
}
