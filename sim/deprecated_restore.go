package sim

import (
	"debug/elf"
	"encoding/binary"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// A savedVariable is a variable of Config.Restore, and its value before the first world.
type savedVariable struct{ memory, value []byte }

// landmark is a variable whose address is known both here and in the binary. The difference tells
// where the binary was loaded.
var landmark byte

// saveVariables keeps the values of the variables that Config.Restore names.
func saveVariables(restore any) ([]savedVariable, error) {
	names, ok := restore.([]string)
	if !ok && restore != nil {
		return nil, fmt.Errorf("it is a %T; want a []string with the names of variables", restore)
	}
	if len(names) == 0 {
		return nil, nil
	}
	table, err := readSymbols()
	if err != nil {
		return nil, fmt.Errorf("can't read the symbols of the test binary: %w; "+
			"link it without -s, or use Config.Fresh", err)
	}
	var saved []savedVariable
	for _, name := range names {
		v, ok := table[name]
		if !ok || v.Size == 0 || !table.within(v, "data") && !table.within(v, "bss") &&
			!table.within(v, "noptrdata") && !table.within(v, "noptrbss") {
			return nil, fmt.Errorf("the program uses no package-level variable %q; "+
				"want a name with the path of its package, such as example.com/counter.next", name)
		}
		if table.holdsPointers(v, "data") || table.holdsPointers(v, "bss") {
			return nil, fmt.Errorf("%s holds pointers, and what they point to can't be restored; "+
				"set it at the beginning of each world, or use Config.Fresh", name)
		}
		memory := table.memory(v.Value, v.Size)
		saved = append(saved, savedVariable{memory, slices.Clone(memory)})
	}
	return saved, nil
}

// symbols are those of this binary, by name.
type symbols map[string]elf.Symbol

func landmarkName() string { return reflect.TypeFor[Config]().PkgPath() + ".landmark" }

func readSymbols() (symbols, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	f, err := elf.Open(self)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	list, err := f.Symbols()
	if err != nil {
		return nil, err
	}
	table := make(symbols)
	for _, s := range list {
		table[strings.ReplaceAll(s.Name, "%2e", ".")] = s
	}
	for _, name := range []string{landmarkName(), "runtime.gcdata", "runtime.gcbss"} {
		if _, ok := table[name]; !ok {
			return nil, fmt.Errorf("%s is missing", name)
		}
	}
	return table, nil
}

// within reports whether a symbol lies in a segment, such as "bss".
func (t symbols) within(s elf.Symbol, segment string) bool {
	return t["runtime."+segment].Value <= s.Value && s.Value < t["runtime.e"+segment].Value
}

// holdsPointers reports whether a variable lies in a segment, and has pointers. The segment alone
// does not tell: the linker puts all variables of the program side by side.
func (t symbols) holdsPointers(v elf.Symbol, segment string) bool {
	if !t.within(v, segment) {
		return false
	}
	const word = uint64(unsafe.Sizeof(uintptr(0)))
	program, from := t["runtime.gc"+segment], v.Value-t["runtime."+segment].Value
	words := pointerWords(t.memory(program.Value, program.Size))
	end := min((from+v.Size+word-1)/word, uint64(len(words)))
	return slices.Contains(words[min(from/word, end):end], true)
}

// pointerWords runs the program that tells the garbage collector which words of a segment are
// pointers. Package runtime describes the instructions, at runGCProg. Each adds some bits: those of
// the bytes after it, or the last ones again and again.
func pointerWords(program []byte) (words []bool) {
	number := func() int {
		n, size := binary.Uvarint(program)
		program = program[size:]
		return int(n)
	}
	for len(program) > 0 && program[0] != 0 {
		n, repeats := int(program[0]&0x7f), program[0]&0x80 != 0
		program = program[1:]
		if !repeats {
			for i := range n {
				words = append(words, program[i/8]>>(i%8)&1 != 0)
			}
			program = program[(n+7)/8:]
			continue
		}
		if n == 0 {
			n = number()
		}
		words = append(words, slices.Repeat(words[len(words)-n:], number())...)
	}
	return words
}

// memory returns what lies at an address of the symbol table.
//
//go:nocheckptr
func (t symbols) memory(address, size uint64) []byte {
	distance := int64(address - t[landmarkName()].Value)
	return unsafe.Slice((*byte)(unsafe.Add(unsafe.Pointer(&landmark), distance)), size)
}

// restoreVariables puts values back. The race detector is not to see that: it does not know that
// the goroutines which used the variables are gone. It would see a call of copy.
//
//go:norace
func restoreVariables(saved *[]savedVariable) {
	if saved == nil {
		return
	}
	for _, v := range *saved {
		//lint:ignore S1001 See above.
		for i, b := range v.value {
			v.memory[i] = b
		}
	}
}
