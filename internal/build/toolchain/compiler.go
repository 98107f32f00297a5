package toolchain

import (
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// Each process of a simulated node has package-level variables of its own, as after exec. The
// compiler sees to that: it adds to the address of such a variable what the current goroutine says.
// The linker puts these variables side by side. So the toolchain has a compiler and a linker of its
// own, which are built from the user's GOROOT with the edits below and the files in folder
// compiler.

// ownVariables reports whether toolchains get them.
func ownVariables() bool { return os.Getenv("TERRELLA_VARIABLES") != "shared" }

// NoDWARF is a variable for a go command whose binary no debugger will read, so that it is linked sooner. The flag
// -ldflags=-w would do the same, but it would replace the user's own, and show in the binary's build information.
const NoDWARF = "TERRELLA_LINK=nodwarf"

// compilerTools are the programs, by their folders below GOROOT/src/cmd.
var compilerTools = []string{"compile", "link"}

//go:embed compiler
var compilerInserts embed.FS

// compilerEdits are the changes to files below GOROOT/src/cmd.
var compilerEdits = []edit{
	{file: "compile/internal/ir/expr.go", decl: "NewNameOffsetExpr", op: before, anchor: "return NewLinksymOffsetExpr(", text: "simNote(name); "},
	{file: "compile/internal/ssagen/ssa.go", decl: "(*state).addr", op: replace, anchor: "return linksymOffset(no.Linksym, no.Offset_)",
		text: "return s.simOwn(linksymOffset(no.Linksym, no.Offset_), ir.SimNameOf(no.Linksym))"},
	{file: "compile/internal/ssagen/ssa.go", decl: "(*state).addr", op: replace, anchor: "return linksymOffset(n.Linksym(), 0)",
		text: "return s.simOwn(linksymOffset(n.Linksym(), 0), n)"},
	{file: "compile/internal/ssagen/ssa.go", decl: "(*state).intrinsicCall", op: replace, anchor: "v := findIntrinsic(n.Fun.Sym())(s, n, s.intrinsicArgs(n))",
		text: "args := s.intrinsicArgs(n); s.simAtomic(n, args); v := findIntrinsic(n.Fun.Sym())(s, n, args)"},
	{file: "compile/internal/ssagen/ssa.go", decl: "(*state).call", op: atEntry, text: "s.simPoint(n, nil); s.simWorkOnMap(n)"},
	{file: "compile/internal/ssagen/ssa.go", decl: "state", op: addField, text: "simCalling *bool"},
	{file: "compile/internal/ssagen/ssa.go", decl: "(*state).stmtList", op: replace, anchor: "s.stmt(n)", text: "s.simStmt(n)"},
	{file: "compile/internal/noder/reader.go", decl: "(*reader).inlReturn", op: replace, anchor: "ir.NewBlockStmt(pos, block)", text: "ir.NewBlockStmt(ret.Pos(), block)"},
	{file: "compile/internal/gc/compile.go", decl: "prepareFunc", op: before, anchor: "walk.Walk(fn)",
		text: "ssagen.SimLabelBranches(fn); ssagen.SimNumberFunc(fn); "},
	{file: "compile/internal/ssagen/ssa.go", decl: "(*state).stmt", op: before, anchor: "if n.X == n.Y && n.X.Op() == ir.ONAME {", text: "s.simWork(n); "},
	{file: "compile/internal/ssagen/ssa.go", decl: "(*state).stmt", op: after, anchor: "s.startBlock(bBody)",
		text: "; s.simCountRound(n, sum)"},
	{file: "compile/internal/ssagen/ssa.go", decl: "(*state).stmt", op: after, anchor: "bBody.Pos = n.Pos()",
		text: "; sum := s.simBeginLoop(n); defer s.simEndLoop(sum)"},
	{file: "compile/internal/ssagen/ssa.go", decl: "buildssa", op: before, anchor: "s.stmtList(fn.Body)",
		text: "s.simCountCall(); s.simNoteEntry(); "},
	{file: "compile/internal/staticdata/data.go", decl: "WriteFuncSyms", op: before, anchor: "objw.Sym",
		text: "target = simTarget(s, target); "},
	{file: "compile/internal/pkginit/init.go", decl: "MakeTask", op: atEntry, text: "simPrepare()"},
	{file: "compile/internal/pkginit/init.go", decl: "MakeTask", op: before, anchor: "if len(fn.Body) == 1 {", text: "simGuard(fn); "},
	{file: "compile/internal/pkginit/init.go", decl: "MakeTask", op: replace, anchor: "if len(deps) == 0 &&", text: "if !SimListed() && len(deps) == 0 &&"},
	{file: "compile/internal/pkginit/init.go", decl: "MakeTask", op: replace, anchor: "objw.Uint32(lsym, ot, 0)", text: "objw.Uint32(lsym, ot, simState())"},
	{file: "compile/internal/pkginit/init.go", decl: "MakeTask", op: before, anchor: "for _, d := range deps {\n\t\tlsym.AddRel(",
		text: "if SimListed() { ot = objw.SymPtr(lsym, ot, ir.SimTable(), 0) }; "},
	{file: "compile/internal/noder/irgen.go", decl: "checkFiles", op: before, anchor: "files := make([]*syntax.File, len(noders))",
		text: "simNoteImports(noders); simWatchHandlers(noders); "},
	{file: "compile/internal/noder/irgen.go", decl: "checkFiles", op: before, anchor: "var f cycleFinder",
		text: "simFindKeptLocks(m, files, info); "},
	{file: "compile/internal/gc/obj.go", decl: "dumpdata", op: atEntry, text: "simTable()"},
	{file: "link/internal/ld/data.go", decl: "(*Link).dodata", op: before, anchor: "fixZeroSizedSymbols(ctxt)", text: "ctxt.simFindOwn(); "},
	{file: "link/internal/ld/data.go", decl: "(*Link).dodata", op: replace, anchor: "st := state.symType(s)", text: "st := state.simKind(s, state.symType(s))"},
	{file: "link/internal/ld/data.go", decl: "(*dodataState).dodataSect", op: before, anchor: "isz, jsz := sl[i].sz, sl[j].sz", text: "if c := simOrder(symn, si, sj); c != 0 { return c < 0 }; "},
	{file: "link/internal/ld/data.go", decl: "(*GCProg).AddSym", op: atEntry, text: "if simOwn[s] { return }"},
	{file: "link/internal/ld/main.go", decl: "Main", op: before, anchor: "libinit(ctxt)", text: "simMark(); "},
	{file: "link/internal/ld/main.go", decl: "Main", op: before, anchor: "switch flagW {", text: "simSpeedUp(); "},
	// A test can't import a package called main, so package link gives it another name for the go command.
	{file: "compile/internal/syntax/parser.go", decl: "(*parser).fileOrNil", op: after, anchor: "f.PkgName = p.name()",
		text: `; if f.PkgName.Value == "terrella_main" { f.PkgName.Value = "main" }`},
	{file: "link/internal/ld/pcln.go", decl: "(*pclntab).generateFuncnametab", op: replace,
		anchor: "symtab.AddCStringAt(int64(off), ctxt.loader.SymName(s))",
		text:   "symtab.AddCStringAt(int64(off), loader.SimOriginal(ctxt.loader.SymName(s)))"},
	// What a program asks of the runtime by go:linkname is answered by its world. See bypasses.go.
	{file: "link/internal/loader/loader.go", decl: "loadObjRefs", op: before, anchor: "gi := l.LookupOrCreateSym(name, v)",
		text: "name = l.simRedirect(r.unit.Lib.Pkg, name, v); "},
	{file: "link/internal/ld/main.go", decl: "Main", op: before, anchor: "ctxt.dostrdata()", text: "simNoteBypasses(ctxt); "},
	{file: "link/internal/ld/main.go", decl: "Main", op: after, anchor: "ctxt.dostrdata()", text: "; ctxt.simListCode()"},
	// Only the turn protects a simulated machine, so the race detector must not look at it. See also
	// simRaceEnterCall in inserts/runtime.
	{file: "internal/objabi/pkgspecial.go", decl: "LookupPkgSpecial", op: atEntry,
		text: `for _, m := range [...]string{"", "vendor/"} { m += "github.com/terrella-go/terrella/internal/world/machine/"; ` +
			`if p := pkgPath + "/"; len(p) >= len(m) && p[:len(m)] == m { return PkgSpecial{NoInstrument: true} } }`},
	{file: "link/internal/loader/loader.go", decl: "(*loadState).addSym", op: replace, anchor: "if oldsz < sz {",
		text: "if l.simPrefers(r, li, oldi, oldsz < sz) {"},
	// The go command tells by this line which compiler has built what lies in its cache.
	{file: "internal/objabi/flag.go", decl: "(versionFlag).Set", op: before, anchor: `fmt.Printf("%s version %s%s\n", name`,
		text: `if s == "full" { p += " terrella=" + simVersion }; `},
}

var compilerVersion = sync.OnceValue(func() string {
	sum := sha256.New()
	fmt.Fprintln(sum, compilerEdits, simulator, programs, initializedAgain, sharedExports, redirected, unsimulated)
	_ = eachInsert(compilerInserts, "compiler", func(name string, data []byte) error {
		fmt.Fprintf(sum, "%s %d\n%s", name, len(data), data)
		return nil
	})
	return hex.EncodeToString(sum.Sum(nil))[:16]
})

// compiler returns the folder with the patched compiler and linker for an installation, and builds
// them if the cache does not hold them. It returns no name if processes are to share the variables,
// or have to: some distributions come without the compiler's sources.
func (from Installation) compiler(progress *Progress) (string, error) {
	if !ownVariables() {
		return "", nil
	}
	if _, err := os.Stat(from.source("cmd/compile/main.go")); errors.Is(err, fs.ErrNotExist) {
		progress.say("%s in %s has no sources of its compiler: the processes of nodes will share package-level variables. "+
			"Install Go from https://go.dev/dl for them to have their own", from.Release, from.Root)
		return "", nil
	}
	entry, err := from.compilerEntry()
	if err != nil {
		return "", err
	}
	dir := entry.Dir
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	// go test begins several test binaries at once. One builds, and the others wait for it.
	if unlock, err := wholefile.Lock(dir, time.Hour); err == nil { // else two of them build the same
		defer unlock()
	}
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	tmp, err := entry.Temp()
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(tmp)
	files, err := from.compilerFiles()
	if err != nil {
		return "", err
	}
	// The go command takes no overlay for a toolchain that it has downloaded itself. So there is
	// another GOROOT for this build.
	l := newLayer(from.Root, files)
	if err := errors.Join(l.fill(), ensure(tmp, l.parts)); err != nil {
		return "", err
	}
	root := filepath.Join(tmp, "goroot")
	progress.begin("building the compiler of Terrella's toolchain")
	defer progress.end()
	made := filepath.Join(tmp, "made")
	if err := os.Mkdir(made, 0o755); err != nil {
		return "", err
	}
	// With -trimpath, or with flags for all packages, the standard library would be compiled once more.
	args := []string{"build", "-pgo=off", "-gcflags=cmd/...=-dwarf=false",
		"-ldflags=-s -w -X cmd/internal/objabi.simVersion=" + compilerVersion(),
		"-o", made + string(filepath.Separator)}
	for _, tool := range compilerTools {
		args = append(args, "cmd/"+tool)
	}
	cmd := exec.Command(from.command(), args...)
	cmd.Dir = filepath.Join(root, "src")
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return slices.Contains([]string{"GOOS", "GOARCH", "GOFLAGS", "GOEXPERIMENT", "GOROOT", "GOTOOLCHAIN", "GOWORK", "GO111MODULE"}, name)
	})
	cmd.Env = append(cmd.Env, "GOROOT="+root, "GOTOOLCHAIN=local", "CGO_ENABLED=0", "GOENV=off")
	cmd.Env = append(cmd.Env, "GOGC=400", "GOMEMLIMIT=1500MiB") // package ssa makes much garbage
	if out, err := progress.Run(cmd); err != nil {
		return "", fmt.Errorf("the compiler of Terrella's toolchain can't be built: %w\n%s", err, out)
	}
	if err := os.Rename(made, dir); err != nil {
		if _, there := os.Stat(dir); there != nil {
			return "", err
		}
	}
	return dir, nil
}

func (from Installation) compilerEntry() (cache.Entry, error) {
	version := firstLine(filepath.Join(from.Root, "VERSION"))
	sum := sha256.Sum256(fmt.Appendln(nil, compilerVersion(), unneededRules(), from.Release, from.Root, version))
	return cache.Use("compilers", from.Release+"-"+hex.EncodeToString(sum[:8]))
}

// compilerFiles returns the compiler's and linker's changed and added files, named from GOROOT/src.
func (from Installation) compilerFiles() (map[string][]byte, error) {
	n, err := supported(from.Release)
	if err != nil {
		return nil, err
	}
	files, err := edited(from, n, "cmd/", compilerEdits)
	if err != nil {
		return nil, err
	}
	std, err := from.standardPackages()
	if err != nil {
		return nil, err
	}
	files["cmd/compile/internal/ir/sim_packages.go"] = packagesForCompiler(std)
	files["cmd/link/internal/loader/sim_tables.go"] = bypassesForLinker(std)
	from.leaveOutRules(files)
	return files, addInserts(files, "cmd/", compilerInserts, "compiler")
}
