//go:build ignore

package ld

import (
	"cmd/internal/buildid"
	"cmd/internal/objabi"
	"cmd/link/internal/loader"
	"cmd/link/internal/sym"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A test binary has a digest of each function of its program, so that a world need not run again unless some function
// that it has entered has changed. Such a digest covers the function's instructions, and all constants, types, initial
// values and wrappers that those lead to. It has only the names of the program's other functions, which have digests
// of their own. One further digest covers the rest: the standard library, the simulator and the order of initialization.

// simEnteredSuffix ends the name of the bytes that the functions of a package set when they are entered.
const simEnteredSuffix = "..simentered"

// simListCode fills runtime.simCodeTable. It is called once it is known which functions the binary has.
func (ctxt *Link) simListCode() {
	ldr := ctxt.loader
	table := ldr.Lookup("runtime.simCodeTable", 0)
	if table == 0 || !ldr.AttrReachable(table) || strdata["testing.testBinary"] != "1" {
		return
	}
	d := newSimDigester(ctxt)
	rest, ok := d.rest()
	if !ok {
		return
	}
	var arrays []loader.Sym
	digests := make(map[loader.Sym][]byte)
	for s := range loader.Sym(ldr.NDef()) {
		if s == 0 || !ldr.AttrReachable(s) {
			continue
		}
		array, index := d.byteOf(s)
		if array == 0 {
			continue
		}
		if digests[array] == nil {
			arrays = append(arrays, array)
			digests[array] = make([]byte, ldr.SymSize(array)*simDigestSize)
		}
		sum := d.function(s)
		copy(digests[array][index*simDigestSize:], sum[:])
	}
	ctxt.simWriteCode(table, rest, arrays, digests)
}

// simWriteCode writes the table as the runtime declares it.
func (ctxt *Link) simWriteCode(table loader.Sym, rest simDigest, arrays []loader.Sym, digests map[loader.Sym][]byte) {
	ldr, arch := ctxt.loader, ctxt.Arch
	all := ldr.CreateSymForUpdate("go:sim.digests", 0)
	all.SetType(sym.SRODATA)
	packages := ldr.CreateSymForUpdate("go:sim.packages", 0)
	packages.SetType(sym.SNOPTRDATA)
	packages.SetAlign(int32(arch.PtrSize))
	addSlice := func(to *loader.SymbolBuilder, of loader.Sym, offset, length int64) {
		to.AddAddrPlus(arch, of, offset)
		to.AddUint(arch, uint64(length))
		to.AddUint(arch, uint64(length))
	}
	for _, array := range arrays {
		addSlice(packages, array, 0, ldr.SymSize(array))
		addSlice(packages, all.Sym(), all.Size(), ldr.SymSize(array))
		all.AddBytes(digests[array])
	}
	out := ldr.MakeSymbolUpdater(table)
	out.SetSize(0)
	out.SetType(sym.SNOPTRDATA)
	out.SetAlign(int32(arch.PtrSize))
	addSlice(out, packages.Sym(), 0, int64(len(arrays)))
	out.AddBytes(rest[:])
}

// rest returns the digest of all that no function's digest covers. It reports false if a package has no build id.
func (d *simDigester) rest() (_ simDigest, ok bool) {
	var lines []string
	for _, lib := range d.ctxt.Library {
		if d.ofProgram[lib] {
			continue
		}
		id, err := buildid.ReadFile(lib.File)
		if err != nil || id == "" {
			return simDigest{}, false
		}
		lines = append(lines, lib.Pkg+" "+id[strings.LastIndexByte(id, '/')+1:]) // that part is made of its contents
	}
	slices.Sort(lines)
	for _, name := range slices.Sorted(maps.Keys(strdata)) {
		lines = append(lines, fmt.Sprintf("%q=%q", name, strdata[name]))
	}
	main := d.ldr.Lookup("main.main", sym.SymVerABIInternal)
	sum := sha256.Sum256(fmt.Appendln(nil, lines, d.of(main), d.of(d.ctxt.mainInittasks)))
	return simDigest(sum[:]), true
}

// byteOf returns the byte that a function sets when it is entered. The array is 0 for any other symbol.
func (d *simDigester) byteOf(s loader.Sym) (array loader.Sym, index int64) {
	if !d.ldr.SymType(s).IsText() || !d.isOfProgram(s) {
		return 0, 0
	}
	relocs := d.ldr.Relocs(s)
	for i := range relocs.Count() {
		if r := relocs.At(i); r.Type() == objabi.R_KEEP && d.isEntered(r.Sym()) {
			return r.Sym(), r.Add()
		}
	}
	return 0, 0
}

func (d *simDigester) isEntered(s loader.Sym) bool {
	return d.ldr.SymType(s) == sym.SNOPTRBSS && strings.HasSuffix(d.ldr.SymName(s), simEnteredSuffix)
}
