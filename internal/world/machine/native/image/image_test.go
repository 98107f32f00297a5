package image

import (
	"debug/elf"
	"encoding/binary"
	"slices"
	"testing"
)

// sample returns a program with CPUID at the offset 257, in a function, and at 260, outside of any.
func sample() []byte {
	const code, table, entry, size = 256, 272, 304, 320
	file := make([]byte, size)
	put := func(at int, v any) { binary.Encode(file[at:], le, v) }
	put(0, elf.Header64{
		Ident: [16]byte{0x7f, 'E', 'L', 'F', 2, 1, 1}, Type: uint16(elf.ET_DYN), Machine: uint16(elf.EM_X86_64),
		Version: 1, Entry: code, Phoff: 64, Phentsize: 56, Phnum: 2,
	})
	put(64, []elf.Prog64{
		{Type: uint32(elf.PT_LOAD), Flags: uint32(elf.PF_R | elf.PF_X), Filesz: size, Memsz: 5000},
		{Type: uint32(elf.PT_GNU_EH_FRAME), Vaddr: table},
	})
	put(code, []byte{0x90, 0x0f, 0xa2, 0xc3, 0x0f, 0xa2})
	put(table, []int32{0x3b031b01, 0, 1, code - table, entry - table})
	put(entry, []int32{12, 0, code - entry - 8, 4})
	return file
}

func TestParse(t *testing.T) {
	m, err := Parse(sample(), elf.EM_X86_64)
	if err != nil {
		t.Fatal(err)
	}
	if from, to := m.Span(); from != 0 || to != 8192 || m.Headers != 64 || !slices.Equal(m.Traps, []uint64{257}) {
		t.Errorf("%+v spans %d to %d", m, from, to)
	}
	if _, err := Parse(sample()[:300], elf.EM_X86_64); err != ErrFormat {
		t.Errorf("for a file that is cut off: %v", err)
	}
	if _, err := Parse(sample(), elf.EM_AARCH64); err != ErrMachine {
		t.Errorf("for another processor: %v", err)
	}
}

// exporting is sample with a symbol of a type for the second CPUID.
func exporting(kind elf.SymType) []byte {
	file := sample()
	symbols := uint64(len(file))
	file, _ = binary.Append(file, le, elf.Sym64{Info: elf.ST_INFO(elf.STB_GLOBAL, kind), Shndx: 1, Value: 260, Size: 2})
	var h elf.Header64
	binary.Decode(file, le, &h)
	h.Shoff, h.Shentsize, h.Shnum = uint64(len(file)), 64, 2
	binary.Encode(file, le, h)
	table := elf.Section64{Type: uint32(elf.SHT_DYNSYM), Off: symbols, Size: elf.Sym64Size}
	file, _ = binary.Append(file, le, []elf.Section64{1: table})
	return file
}

// What is left to the processor's traps makes a process slower, and not all processors have them.
func TestExportedFunctionsNeedNoUnwindTable(t *testing.T) {
	m, err := Parse(exporting(elf.STT_FUNC), elf.EM_X86_64)
	if err != nil || !slices.Equal(m.Traps, []uint64{257, 260}) || m.Missed != 0 {
		t.Errorf("with a function: %+v, %v", m, err)
	}
	m, err = Parse(exporting(elf.STT_OBJECT), elf.EM_X86_64)
	if err != nil || !slices.Equal(m.Traps, []uint64{257}) {
		t.Errorf("with data: %+v, %v", m, err)
	}
}

// armSample reads the counter at the offset 256, in a function, and at 260, outside of any.
func armSample() []byte {
	file := sample()
	file[18] = byte(elf.EM_AARCH64)
	binary.Encode(file[256:], le, []uint32{0xd53be040, 0xd53be040})
	return file
}

func TestParseForArm64(t *testing.T) {
	m, err := Parse(armSample(), elf.EM_AARCH64)
	if err != nil || !slices.Equal(m.Traps, []uint64{256}) || m.Missed == 0 {
		t.Errorf("%+v, %v", m, err)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(sample())
	f.Add(armSample())
	f.Add(exporting(elf.STT_FUNC))
	f.Fuzz(func(t *testing.T, file []byte) {
		Function(file, 257)
		m, err := Parse(file, elf.EM_X86_64)
		if err == ErrMachine {
			m, err = Parse(file, elf.EM_AARCH64)
		}
		if err == nil && slices.ContainsFunc(m.Traps, func(at uint64) bool { return at >= uint64(len(file)) }) {
			t.Fatalf("traps at %v, in %d bytes", m.Traps, len(file))
		}
	})
}

// goSample has functions from 0 to 16, and from 16 to 48.
func goSample() []byte {
	b, _ := binary.Append(nil, le, []uint32{0: 0xfffffff1, 2: 2, 16: 72, 20: 16, 22: 48})
	return b
}

func TestGoTable(t *testing.T) {
	for at, want := range map[uint64][2]uint64{999: {}, 1000: {1000, 16}, 1047: {1016, 32}, 1048: {}} {
		if start, size := goTable(goSample(), 1000)(at); [2]uint64{start, size} != want {
			t.Errorf("around %d: %d and %d; want %v", at, start, size, want)
		}
	}
}

func FuzzGoTable(f *testing.F) {
	f.Add(goSample(), uint64(20))
	f.Fuzz(func(t *testing.T, table []byte, at uint64) {
		if around := goTable(table, 0); around == nil {
			return
		} else if start, size := around(at); size != 0 && at-start >= size {
			t.Fatalf("%d is not in the %d bytes from %d", at, size, start)
		}
	})
}

var scripts = map[string][]string{
	"#!/bin/sh\necho": {"/bin/sh"}, "#! /bin/env \ta  b \n": {"/bin/env", "a  b"}, "#!a\x00b": {"a"},
	"#! \n/bin/sh": nil, "echo": nil,
}

func TestScript(t *testing.T) {
	for head, want := range scripts {
		if got := Script([]byte(head)); !slices.Equal(got, want) {
			t.Errorf("%q: %q; want %q", head, got, want)
		}
	}
}

func FuzzScript(f *testing.F) {
	f.Add([]byte("#! /bin/env a b\n"))
	f.Fuzz(func(t *testing.T, head []byte) {
		if got := Script(head); len(got) > 2 || slices.Contains(got, "") {
			t.Fatalf("%q: %q", head, got)
		}
	})
}
