package watched

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/golist"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/reexec/link"
	"github.com/terrella-go/terrella/internal/runner/options"
)

const (
	maxWatched = 100       // packages of the test's module
	maxRan     = 1 << 20   // bytes of source, in other packages that the failing world is known to run
	maxGuessed = 256 << 10 // the same in those that it may run
)

const listFields = "-json=Dir,ImportPath,Imports,Module," +
	"GoFiles,CgoFiles,CFiles,CXXFiles,HFiles,SFiles,SysoFiles,EmbedFiles"

// sources are the packages that can be watched. Those that the test is nearest to come first.
type sources struct {
	own, others []*golist.Package // of the test's module, and of other modules or copies
	tests       []string          // the names of the test's own files
	imported    map[string]bool   // by the test or its module
}

// readSources reads the output of go list.
func readSources(list []byte) *sources {
	all, _ := golist.Decode(list) // without them, nothing is watched
	slices.Reverse(all)           // packages come after those that they import
	s := &sources{imported: make(map[string]bool)}
	known := make(map[string]bool)
	used := usedByTest(all)
	for _, p := range all {
		p.ImportPath, _, _ = strings.Cut(p.ImportPath, " ") // without the test that it is built for
		path := p.ImportPath
		if p.Module == nil || strings.HasSuffix(path, ".test") || source.Simulator(path) || !used[path] {
			continue
		}
		own := p.Module.Main && !link.IsCopy(path)
		for _, imported := range p.Imports {
			imported, _, _ = strings.Cut(imported, " ")
			s.imported[imported] = s.imported[imported] || own
		}
		p.GoFiles = slices.DeleteFunc(p.GoFiles, func(name string) bool {
			if strings.HasSuffix(name, "_test.go") && p.Dir == options.Home && name != link.GlueFile {
				s.tests = append(s.tests, filepath.Join(p.Dir, name))
			}
			return strings.HasSuffix(name, "_test.go") || filepath.IsAbs(name)
		})
		if strings.HasSuffix(path, "_test") || known[path] || len(p.GoFiles) == 0 {
			continue
		}
		if known[path] = true; own {
			s.own = append(s.own, p)
		} else {
			s.others = append(s.others, p)
		}
	}
	return s
}

// usedByTest returns the import paths that lead from the test's module past Terrella. The other packages serve only
// Terrella, such as the libraries of its fakes of Kafka and S3. Packages come before those that they import.
func usedByTest(all []*golist.Package) map[string]bool {
	used := make(map[string]bool)
	for _, p := range all {
		path, _, _ := strings.Cut(p.ImportPath, " ")
		own := p.Module != nil && p.Module.Main && !link.IsCopy(path)
		if p.Dir != options.Home && (source.Simulator(link.Original(path)) || !own && !used[path]) {
			continue
		}
		used[path] = true
		for _, imported := range p.Imports {
			imported, _, _ = strings.Cut(imported, " ")
			used[imported] = !source.Simulator(link.Original(imported))
		}
	}
	return used
}

// choose returns the packages that are watched. Ran has the import paths of those that the failing world is known to
// run, the latest first. A package that never waits is not among them. So small packages are added: those that the
// test's module imports, and others of the modules that are watched.
func (s *sources) choose(ran []string, size func(*golist.Package) int) (own, others []*golist.Package) {
	place := func(p *golist.Package) int {
		if i := slices.Index(ran, link.Original(p.ImportPath)); i >= 0 {
			return i
		}
		return len(ran)
	}
	latest := func(a, b *golist.Package) int { return cmp.Compare(place(a), place(b)) }
	own = s.own
	if len(own) > maxWatched {
		own = slices.SortedStableFunc(slices.Values(own), latest)[:maxWatched]
	}
	chosen, modules := make(map[*golist.Package]bool), make(map[string]bool)
	add := func(left int, wanted func(*golist.Package) bool) int {
		for _, p := range slices.SortedStableFunc(slices.Values(s.others), latest) {
			if !chosen[p] && wanted(p) && size(p) <= left {
				chosen[p], modules[p.Module.Path] = true, true
				left -= size(p)
			}
		}
		return left
	}
	add(maxRan, func(p *golist.Package) bool { return place(p) < len(ran) })
	left := add(maxGuessed, func(p *golist.Package) bool { return s.imported[p.ImportPath] })
	add(left, func(p *golist.Package) bool { return modules[p.Module.Path] })
	return own, slices.DeleteFunc(slices.Clone(s.others), func(p *golist.Package) bool { return !chosen[p] })
}

// sourceSize returns the bytes of a package's Go files.
func sourceSize(p *golist.Package, linked link.Overlay) (sum int) {
	for _, name := range p.GoFiles {
		name = filepath.Join(p.Dir, name)
		if text, ok := linked[name]; ok {
			sum += len(text)
		} else if info, err := os.Stat(name); err == nil {
			sum += int(info.Size())
		}
	}
	return sum
}
