//go:build ignore

package ld

import (
	"bytes"
	"cmd/internal/obj"
	"cmd/link/internal/loader"
	"cmd/link/internal/sym"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"
)

const simDigestSize = 16

type simDigest [simDigestSize]byte

func simDigestOf(data []byte) simDigest {
	sum := sha256.Sum256(data)
	return simDigest(sum[:])
}

// A simDigester makes the digests of symbols, each of which covers all that the symbol refers to. Types refer to each
// other in circles, so it finds the strongly connected components as it goes (Tarjan, 1972).
type simDigester struct {
	ctxt      *Link
	ldr       *loader.Loader
	ofProgram map[*sym.Library]bool

	done    map[loader.Sym]simDigest
	stack   []loader.Sym       // that are visited, and not done
	onStack map[loader.Sym]int // their places there
}

func newSimDigester(ctxt *Link) *simDigester {
	d := &simDigester{
		ctxt: ctxt, ldr: ctxt.loader, ofProgram: make(map[*sym.Library]bool),
		done: make(map[loader.Sym]simDigest), onStack: make(map[loader.Sym]int),
	}
	for _, lib := range ctxt.Library {
		d.ofProgram[lib] = lib.Pkg == "main" || d.ldr.Lookup("go:sim.sharing."+lib.Pkg, 0) != 0
	}
	return d
}

func (d *simDigester) isOfProgram(s loader.Sym) bool {
	unit := d.ldr.SymUnit(s)
	return unit == nil || d.ofProgram[unit.Lib]
}

// hasOwnDigest reports whether a symbol is a function whose body some other digest covers.
func (d *simDigester) hasOwnDigest(s loader.Sym) bool {
	array, _ := d.byteOf(s)
	return array != 0 || d.ldr.SymType(s).IsText() && !d.isOfProgram(s)
}

// of returns the digest by which other symbols refer to one.
func (d *simDigester) of(s loader.Sym) simDigest {
	d.visit(s)
	return d.done[s]
}

// function returns the digest of a function that notes when it is entered.
func (d *simDigester) function(s loader.Sym) simDigest {
	for r := range d.references(s) {
		d.visit(r.Sym())
	}
	return simDigestOf(d.appendLines(d.appendSymbol(nil, s), s))
}

// visit returns the lowest place on the stack that a symbol leads to. That is beyond the stack if the symbol is done.
func (d *simDigester) visit(s loader.Sym) (lowest int) {
	place := len(d.stack)
	if _, isDone := d.done[s]; isDone {
		return place
	}
	if earlier, ok := d.onStack[s]; ok {
		return earlier
	}
	if d.hasOwnDigest(s) {
		d.done[s] = simDigestOf([]byte(d.ldr.SymName(s)))
		return place
	}
	d.stack, d.onStack[s], lowest = append(d.stack, s), place, place
	for r := range d.references(s) {
		lowest = min(lowest, d.visit(r.Sym()))
	}
	if lowest == place {
		d.finish(d.stack[place:])
		d.stack = d.stack[:place]
	}
	return lowest
}

// finish makes the digests of some symbols that all lead to each other.
func (d *simDigester) finish(component []loader.Sym) {
	own := make([]simDigest, len(component))
	for i, s := range component {
		own[i] = simDigestOf(d.appendSymbol(nil, s))
	}
	var all []byte
	for _, sum := range slices.SortedFunc(slices.Values(own), func(a, b simDigest) int { return bytes.Compare(a[:], b[:]) }) {
		all = append(all, sum[:]...)
	}
	whole := simDigestOf(all)
	for i, s := range component {
		d.done[s] = simDigestOf(append(whole[:], own[i][:]...))
		delete(d.onStack, s)
	}
}

// references yields the relocations that put an address into a symbol.
func (d *simDigester) references(s loader.Sym) func(yield func(loader.Reloc) bool) {
	return func(yield func(loader.Reloc) bool) {
		if strings.HasSuffix(d.ldr.SymName(s), "..simvars") { // only the code that uses a variable depends on it
			return
		}
		relocs := d.ldr.Relocs(s)
		for i := range relocs.Count() {
			r := relocs.At(i)
			if r.Siz() > 0 && r.Sym() != 0 && !d.isEntered(r.Sym()) && !yield(r) {
				return
			}
		}
	}
}

// appendSymbol appends all of a symbol. What it refers to is either done, or in its own component.
func (d *simDigester) appendSymbol(to []byte, s loader.Sym) []byte {
	appendNumbers := func(numbers ...int64) {
		for _, n := range numbers {
			to = binary.AppendVarint(to, n)
		}
	}
	appendText := func(text string) {
		appendNumbers(int64(len(text)))
		to = append(to, text...)
	}
	name := d.ldr.SymName(s)
	if strings.Contains(name, obj.StaticNamePrefix) { // the compiler numbers these through the whole package
		name = ""
	}
	appendText(name)
	appendNumbers(d.ldr.SymSize(s))
	appendText(d.ldr.DataString(s))
	for r := range d.references(s) {
		appendNumbers(int64(r.Off()), int64(r.Type()), r.Add())
		if sum, isDone := d.done[r.Sym()]; isDone {
			appendText(string(sum[:]))
		} else {
			appendText(d.ldr.SymName(r.Sym()))
		}
	}
	return to
}

// appendLines appends the line of each instruction, as counted from the beginning of its function, which may be an
// inlined one. Call sites are known by those lines.
func (d *simDigester) appendLines(to []byte, s loader.Sym) []byte {
	name, info := d.ldr.SymName(s), d.ldr.FuncInfo(s)
	isInitializer := strings.HasSuffix(name, ".init") || strings.Contains(name, ".map.init.")
	if isInitializer || !info.Valid() { // an initializer has the lines of all variables of its package
		return to
	}
	info.Preload()
	_, _, lineTable, inlineTable, _ := d.ldr.PcdataAuxs(s, nil)
	lines, inlined := d.steps(lineTable), d.steps(inlineTable)
	for !lines.Done {
		start := info.StartLine()
		if !inlined.Done && inlined.Value >= 0 {
			callee := info.InlTree(int(inlined.Value)).Func
			calleeInfo := d.ldr.FuncInfo(callee)
			start = calleeInfo.StartLine()
			to = append(to, d.ldr.SymName(callee)...)
		}
		to = binary.AppendVarint(to, int64(lines.Value-start))
		end := lines.NextPC
		if !inlined.Done && inlined.NextPC <= end {
			end = inlined.NextPC
			inlined.Next()
		}
		if lines.NextPC == end {
			lines.Next()
		}
		to = binary.AppendUvarint(to, uint64(end))
	}
	return to
}

// steps returns an iterator over a table of a function, which may be 0.
func (d *simDigester) steps(table loader.Sym) *obj.PCIter {
	it := obj.NewPCIter(uint32(d.ctxt.Arch.MinLC))
	if table == 0 {
		it.Init(nil)
	} else {
		it.Init(d.ldr.Data(table))
	}
	return it
}
