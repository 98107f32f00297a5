package image

import (
	"debug/elf"
	"encoding/binary"
	"slices"
	"sort"
)

// A functions returns the function around an address. Its size is 0 if there is none. A table that
// can't be read is nil.
type functions func(address uint64) (start, size uint64)

var le = binary.LittleEndian

// functionsOf returns the tables of functions that a file has, and notes whether one is Go's. Stripped
// files keep them.
func functionsOf(f *elf.File, m *Image, file []byte) (tables []functions) {
	for _, p := range f.Progs {
		if p.Type == elf.PT_GNU_EH_FRAME {
			tables = append(tables, unwindTable(m, file, p.Vaddr))
		}
	}
	text := f.Section(".text")
	for _, name := range []string{".gopclntab", ".data.rel.ro.gopclntab"} {
		if s := f.Section(name); s != nil && text != nil {
			m.Go = true
			tables = append(tables, goTable(part(file, s.Offset, s.Size), goText(f, m, file, s, text)))
		}
	}
	tables = slices.DeleteFunc(tables, func(t functions) bool { return t == nil })
	if s := f.SectionByType(elf.SHT_DYNSYM); s != nil && len(tables) > 0 { // alone it would tell too little
		tables = append(tables, symbolTable(part(file, s.Offset, s.Size)))
	}
	return tables
}

// symbolTable reads the functions that a file exports. Those in assembly often lack an entry in .eh_frame.
func symbolTable(symbols []byte) functions {
	const infoAt, sectionAt, valueAt, sizeAt = 4, 6, 8, 16 // in an Elf64_Sym
	var all [][2]uint64
	for s := range slices.Chunk(symbols, elf.Sym64Size) {
		if len(s) == elf.Sym64Size && elf.ST_TYPE(s[infoAt]) == elf.STT_FUNC && le.Uint16(s[sectionAt:]) != 0 {
			all = append(all, [2]uint64{le.Uint64(s[valueAt:]), le.Uint64(s[sizeAt:])})
		}
	}
	slices.SortFunc(all, func(a, b [2]uint64) int { return slices.Compare(a[:], b[:]) })
	return func(at uint64) (start, size uint64) {
		i := sort.Search(len(all), func(i int) bool { return all[i][0] > at }) - 1
		if i < 0 || at-all[i][0] >= all[i][1] {
			return 0, 0
		}
		return all[i][0], all[i][1]
	}
}

// around returns the function around an address, by the first table that knows it.
func around(tables []functions, address uint64) (start, size uint64) {
	for _, table := range tables {
		if start, size = table(address); size > 0 {
			break
		}
	}
	return start, size
}

// gapAround returns what lies between the two functions next to an address. It is data, or assembly without a table.
func gapAround(tables []functions, s Segment, address uint64) (start, size uint64) {
	free := func(at uint64) bool {
		_, size := around(tables, at)
		return size == 0 && at-s.Address < s.Bytes
	}
	start, end := address, address
	for free(start - 1) {
		start--
	}
	for free(end) {
		end++
	}
	return start, end - start
}

// goText returns where the Go code of a program begins, for a table that does not say it. An external linker puts C code
// before it. Since Go 1.26 the address is only in the runtime's moduledata, which begins with the table's own address.
func goText(f *elf.File, m *Image, file []byte, table, text *elf.Section) uint64 {
	const textAt = 22 * 8
	s := f.Section(".go.module")
	if s == nil || s.Size < textAt+8 {
		return text.Addr
	}
	if at := relocated(f, m, file, s.Addr+textAt); relocated(f, m, file, s.Addr) == table.Addr && at-text.Addr < text.Size {
		return at
	}
	return text.Addr
}

// relocated returns the pointer at an address. A program that can lie anywhere may have it only in a relocation.
func relocated(f *elf.File, m *Image, file []byte, address uint64) uint64 {
	if b, _ := m.at(file, address); len(b) >= 8 && le.Uint64(b) != 0 {
		return le.Uint64(b)
	}
	const size = 24 // of an Elf64_Rela
	relative := uint32(elf.R_X86_64_RELATIVE)
	if f.Machine == elf.EM_AARCH64 {
		relative = uint32(elf.R_AARCH64_RELATIVE)
	}
	for _, s := range f.Sections {
		for b := part(file, s.Offset, s.Size); s.Type == elf.SHT_RELA && len(b) >= size; b = b[size:] {
			if le.Uint64(b) == address && le.Uint32(b[8:]) == relative {
				return le.Uint64(b[16:])
			}
		}
	}
	return 0
}

// unwindTable reads .eh_frame_hdr, as the Linux Standard Base describes it. It knows only the encoding that
// all linkers write: signed numbers of 4 bytes.
func unwindTable(m *Image, file []byte, address uint64) functions {
	const _DW_EH_PE_udata4, _DW_EH_PE_sdata4, _DW_EH_PE_datarel = 0x03, 0x0b, 0x30
	const version, count, relative, header = 1, _DW_EH_PE_udata4, _DW_EH_PE_datarel | _DW_EH_PE_sdata4, 12
	b, _ := m.at(file, address)
	if len(b) < header || b[0] != version || b[1]&7 != 3 || b[2] != count || b[3] != relative {
		return nil
	}
	entries := part(b, header, 8*uint64(le.Uint32(b[8:])))
	field := func(i, n int) uint64 { return address + uint64(int32(le.Uint32(entries[8*i+4*n:]))) }
	return func(at uint64) (start, size uint64) {
		i := sort.Search(len(entries)/8, func(i int) bool { return field(i, 0) > at }) - 1
		if i < 0 {
			return 0, 0
		}
		// An entry of .eh_frame has its length, its CIE, the function's start relative to itself, and its size.
		start = field(i, 0)
		entry, _ := m.at(file, field(i, 1))
		if len(entry) < 16 || field(i, 1)+8+uint64(int32(le.Uint32(entry[8:]))) != start {
			return 0, 0
		}
		if size = uint64(le.Uint32(entry[12:])); at-start >= size {
			return 0, 0
		}
		return start, size
	}
}

// goTable reads the table of a Go program, as it has been since Go 1.18.
func goTable(b []byte, text uint64) functions {
	const magic, countAt, textAt, entriesAt, header = 0xfffffff0, 8, 24, 64, 72
	if len(b) < header || le.Uint32(b)&^1 != magic {
		return nil
	}
	if own := le.Uint64(b[textAt:]); own != 0 {
		text = own
	}
	entries := part(b, le.Uint64(b[entriesAt:]), 8*uint64(le.Uint32(b[countAt:]))+4) // the end follows the last
	begins := func(i int) uint64 { return text + uint64(le.Uint32(entries[8*i:])) }
	return func(at uint64) (start, size uint64) {
		n := (len(entries) + 4) / 8
		i := sort.Search(n, func(i int) bool { return begins(i) > at })
		if i == 0 || i == n {
			return 0, 0
		}
		return begins(i - 1), begins(i) - begins(i-1)
	}
}
