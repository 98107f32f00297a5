// Package image reads the files of programs: what to map where, and which instructions to change.
package image

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/machine/native/x86"
)

// An Image describes an ELF file for Linux on amd64 or arm64.
type Image struct {
	Movable     bool // it can lie at any address
	Go          bool // it has the runtime of Go
	Entry       uint64
	Headers     uint64 // the address of its program headers
	Count       int    // of those
	Segments    []Segment
	Interpreter string   // the dynamic linker; "" if it needs none
	Traps       []uint64 // the offsets in the file of the instructions to change, in order
	// Missed has the instructions that may lie in code without a table. On arm64 it can only have the counter.
	Missed x86.Traps
}

// A Segment is a part of a file that is mapped. The memory beyond its bytes has zeros.
type Segment struct {
	Address, Size uint64
	Offset, Bytes uint64 // in the file
	Flags         elf.ProgFlag
}

// The errors of Parse.
var (
	ErrFormat  = errors.New("it is no program")
	ErrMachine = errors.New("it is a program for another processor")
)

// mostMemory is more than the addresses of any program span.
const mostMemory = 1 << 46

// Parse reads the whole contents of a file, which has to be a program for the given machine. It keeps nothing of them.
func Parse(file []byte, machine elf.Machine) (*Image, error) {
	f, err := elf.NewFile(bytes.NewReader(file))
	switch {
	case err != nil || f.Type != elf.ET_EXEC && f.Type != elf.ET_DYN:
		return nil, ErrFormat
	case f.Machine != machine || f.Class != elf.ELFCLASS64 || f.Data != elf.ELFDATA2LSB:
		return nil, ErrMachine
	}
	m := &Image{Movable: f.Type == elf.ET_DYN, Entry: f.Entry, Count: len(f.Progs)}
	headers := binary.LittleEndian.Uint64(file[32:])
	for _, p := range f.Progs {
		data := part(file, p.Off, p.Filesz)
		switch {
		case p.Type == elf.PT_INTERP:
			m.Interpreter, _, _ = strings.Cut(string(data), "\x00")
		case p.Type != elf.PT_LOAD || p.Memsz == 0:
		case uint64(len(data)) < p.Filesz || p.Filesz > p.Memsz || (p.Vaddr-p.Off)%pageSize != 0 ||
			p.Vaddr > mostMemory || p.Memsz > mostMemory:
			return nil, ErrFormat
		default:
			m.Segments = append(m.Segments, Segment{p.Vaddr, p.Memsz, p.Off, p.Filesz, p.Flags})
			if headers-p.Off < p.Filesz {
				m.Headers = p.Vaddr + headers - p.Off
			}
		}
	}
	if len(m.Segments) == 0 {
		return nil, ErrFormat
	}
	if tables := functionsOf(f, m, file); machine == elf.EM_AARCH64 {
		m.findInA64(f, file, tables)
	} else {
		m.findInX86(file, tables)
	}
	slices.Sort(m.Traps)
	return m, nil
}

const pageSize = 4096

// part returns as much of a range as a file has.
func part(file []byte, offset, size uint64) []byte {
	file = file[min(offset, uint64(len(file))):]
	return file[:min(size, uint64(len(file)))]
}

// at returns the bytes from an address to the end of its segment, and their offset in the file.
func (m *Image) at(file []byte, address uint64) ([]byte, uint64) {
	for _, s := range m.Segments {
		if skip := address - s.Address; skip < s.Bytes {
			return part(file, s.Offset+skip, s.Bytes-skip), s.Offset + skip
		}
	}
	return nil, 0
}

// Span returns the addresses from the first page of the image to the end of its last.
func (m *Image) Span() (from, to uint64) {
	from = mostMemory
	for _, s := range m.Segments {
		from, to = min(from, s.Address), max(to, s.Address+s.Size)
	}
	return from &^ (pageSize - 1), (to + pageSize - 1) &^ (pageSize - 1)
}

// Script returns the interpreter that the first line of a file names, and its one argument if it has any.
// It returns nil for a file that is no script.
func Script(head []byte) []string {
	line, ok := bytes.CutPrefix(head, []byte("#!"))
	if !ok {
		return nil
	}
	if end := bytes.IndexAny(line, "\n\x00"); end >= 0 {
		line = line[:end]
	}
	text := strings.Trim(string(line), " \t")
	switch blank := strings.IndexAny(text, " \t"); {
	case text == "":
		return nil
	case blank >= 0:
		return []string{text[:blank], strings.TrimLeft(text[blank:], " \t")}
	}
	return []string{text}
}

// Function returns the name of the function at an offset of a file, "" if its symbols don't tell.
func Function(file []byte, offset uint64) string {
	f, err := elf.NewFile(bytes.NewReader(file))
	if err != nil {
		return ""
	}
	all, _ := f.Symbols() // a stripped file has only the dynamic ones
	dynamic, _ := f.DynamicSymbols()
	for _, p := range f.Progs {
		if p.Type != elf.PT_LOAD || offset-p.Off >= p.Filesz {
			continue
		}
		for _, s := range append(all, dynamic...) {
			if elf.ST_TYPE(s.Info) == elf.STT_FUNC && p.Vaddr+offset-p.Off-s.Value < s.Size {
				return s.Name
			}
		}
	}
	return ""
}
