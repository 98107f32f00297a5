package image

import (
	"debug/elf"
	"slices"

	"github.com/terrella-go/terrella/internal/world/machine/native/a64"
	"github.com/terrella-go/terrella/internal/world/machine/native/x86"
)

// findInX86 decodes each function that has the bytes of an instruction which a world answers. Code that no table knows
// stays as it is, and so does a function that is not all instructions: a changed byte of data would be a bug of our
// making. What seems to be such an instruction there is left to the processor's traps.
func (m *Image) findInX86(file []byte, tables []functions) {
	decoded := make(map[uint64]bool)
	for _, s := range m.Segments {
		if s.Flags&elf.PF_X == 0 {
			continue
		}
		segment := part(file, s.Offset, s.Bytes)
		var gaps [][2]uint64 // that have been decoded
		x86.Suspects(segment, func(offset int) {
			address := s.Address + uint64(offset)
			start, size := around(tables, address)
			inTable := size > 0
			switch {
			case len(tables) == 0: // nothing tells where instructions begin
				m.Missed |= x86.TrapFor(segment[offset:]) | x86.TrapFor(segment[max(offset-1, 0):])
				return
			case inTable && decoded[start]:
				return
			case inTable:
				decoded[start] = true
			case slices.ContainsFunc(gaps, func(g [2]uint64) bool { return address-g[0] < g[1] }):
				return
			default:
				start, size = gapAround(tables, s, address)
				gaps = append(gaps, [2]uint64{start, size})
			}
			code, begins := m.at(file, start)
			opcodes, whole := x86.Find(part(code, 0, size))
			for _, opcode := range opcodes {
				if whole && inTable {
					m.Traps = append(m.Traps, begins+uint64(opcode))
				} else {
					m.Missed |= x86.TrapFor(code[opcode:])
				}
			}
		})
	}
}

// findInA64 needs no decoding, since all instructions have one size. But constants share the executable segment, so it
// takes only what lies in a section of code or in a function.
func (m *Image) findInA64(f *elf.File, file []byte, tables []functions) {
	for _, s := range m.Segments {
		if s.Flags&elf.PF_X == 0 || s.Offset%a64.Size != 0 {
			continue
		}
		segment := part(file, s.Offset, s.Bytes)
		a64.Find(segment, func(offset int) {
			address := s.Address + uint64(offset)
			_, size := around(tables, address)
			isCode := func(c *elf.Section) bool { return c.Flags&elf.SHF_EXECINSTR != 0 && address-c.Addr < c.Size }
			if size > 0 || slices.ContainsFunc(f.Sections, isCode) {
				m.Traps = append(m.Traps, s.Offset+uint64(offset))
			} else if op, _ := a64.Trapped(a64.Replacement(le.Uint32(segment[offset:]))); op == a64.Counter &&
				len(f.Sections) == 0 {
				m.Missed |= x86.TrapCounter
			}
		})
	}
}
