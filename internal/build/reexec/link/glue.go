package link

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/golist"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// GlueFile is the test file that imports the programs. It exists only in overlays.
const GlueFile = "terrella_programs_test.go"

// A Linked program is one that this binary holds. The glue file declares this type again.
type Linked = struct {
	Path, Tags, Files string
	Package           string   // its import path, the same for all its versions
	Packages          []string // what its processes initialize, in order
	Main              func()
	Binary            string // of a program that needs C; it then has no packages and no main function
}

func linked() []Linked { return patched.Value[[]Linked]("programs") }

func programOf(l Linked) Program { return Program{l.Path, l.Tags, l.Files} }

// Find returns a program of this binary, nil if it does not hold it.
func Find(p Program) *Linked {
	all := linked()
	for i := range all {
		if programOf(all[i]) == p {
			return &all[i]
		}
	}
	return nil
}

// Done reports whether this binary holds programs. Unlike Find it can be used by init functions.
var Done = patched.Func("runtime.simLinked", func() bool { return false })

// A glue is what goes into the glue file.
type glue struct {
	home     *golist.Package
	test     listing
	programs []Linked
	imports  []string        // of each program
	awake    map[string]bool // whether the test binary initializes a package
	modules  []string        // of the programs that the test names by their directories
}

// registering are the packages of the standard library whose import alone changes a program. The others
// are initialized with the binary, since processes share most of their variables.
var registering = []string{"expvar", "image/gif", "image/jpeg", "image/png", "net/http/pprof"}

// add enters the programs of a tree.
func (g *glue) add(t *tree) {
	if g.awake == nil {
		g.awake = make(map[string]bool)
	}
	var shared []string
	for path, p := range t.packages {
		if p.Standard && !slices.Contains(registering, path) || isShared(t.path(path)) {
			shared = append(shared, path)
		}
	}
	awake := t.packages.closure(shared...)
	for path := range t.packages {
		name := t.path(path)
		g.awake[name] = g.awake[name] || awake[path] || g.test[name] != nil
	}
	simulator := terrella + "/sim" // its code runs in each process
	if g.test[simulator] == nil {
		simulator = "vendor/" + simulator // the standard library has it
	}
	base := g.test.initOrder(simulator)
	for _, p := range slices.SortedFunc(maps.Keys(t.mains), compare) {
		main := t.mains[p].ImportPath
		var order []string
		for _, path := range base {
			order = append(order, Symbol(path))
		}
		for _, path := range t.packages.initOrder(main) {
			if !slices.Contains(base, t.path(path)) {
				order = append(order, Symbol(t.path(path)))
			}
		}
		g.programs = append(g.programs, Linked{Path: p.Path, Tags: p.Tags, Files: p.Files, Package: main, Packages: order})
		g.imports = append(g.imports, t.path(main))
	}
}

// addReal enters a program that is built by itself.
func (g *glue) addReal(p Program, main, binary string) {
	g.programs = append(g.programs, Linked{Path: p.Path, Tags: p.Tags, Files: p.Files, Package: main, Binary: binary})
	g.imports = append(g.imports, "")
}

// isShared reports whether the user has asked that all processes share the variables of a package, or
// whether it is Terrella's.
func isShared(path string) bool {
	return slices.ContainsFunc(strings.Split(os.Getenv("TERRELLA_SHARED"), ","), func(root string) bool {
		return strings.HasPrefix(path+"/", root+"/")
	}) || strings.HasPrefix(path, terrella+"/") && !strings.HasPrefix(path, terrella+"/examples/")
}

// Symbol returns an import path as the linker writes it.
func Symbol(path string) string {
	i := strings.LastIndexByte(path, '/') + 1
	return path[:i] + strings.ReplaceAll(path[i:], ".", "%2e")
}

// source returns the glue file.
func (g *glue) source() []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "package %s_test\n\nimport _ \"unsafe\"\n", strings.TrimSuffix(g.home.Name, "_test"))
	mains := slices.Compact(slices.Sorted(slices.Values(g.imports)))
	mains = slices.DeleteFunc(mains, func(path string) bool { return path == "" })
	for _, path := range mains {
		fmt.Fprintf(&b, "import _ %q\n", path)
	}
	for i, path := range mains {
		fmt.Fprintf(&b, "\n//go:linkname terrellaMain%d %s.main\nfunc terrellaMain%[1]d()\n", i, Symbol(path))
	}
	dormant := "\n"
	for _, path := range slices.Sorted(maps.Keys(g.awake)) {
		if !g.awake[path] {
			dormant += Symbol(path) + "\n"
		}
	}
	fmt.Fprintf(&b, "\n//go:linkname terrellaDormant runtime.simDormant\nvar terrellaDormant = %q\n", dormant)
	fmt.Fprintf(&b, "\n//go:linkname terrellaModules %s/internal/base/source.programModules\n", terrella)
	modules := slices.Compact(slices.Sorted(slices.Values(g.modules)))
	fmt.Fprintf(&b, "var terrellaModules = %q\n", strings.Join(modules, " "))
	b.WriteString("\n//go:linkname terrellaOffer runtime.simAddOffer\nfunc terrellaOffer(name string, value interface{})\n")
	fmt.Fprintf(&b, "\nfunc init() {\n\tterrellaOffer(\"programs\", %T{\n", g.programs)
	for i, p := range g.programs {
		main := "nil"
		if p.Binary == "" {
			main = fmt.Sprint("terrellaMain", slices.Index(mains, g.imports[i]))
		}
		fmt.Fprintf(&b, "\t\t{%q, %q, %q, %q, %#v, %s, %q},\n", p.Path, p.Tags, p.Files, p.Package, p.Packages, main, p.Binary)
	}
	b.WriteString("\t})\n}\n")
	return b.Bytes()
}
