//go:build linux && (amd64 || arm64)

package stub

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"unsafe"
)

// mostCode is the room for each function in assembly.
const mostCode = 256

// vdsoCodeAt is where the first function lies in the vDSO.
const vdsoCodeAt = 0x800

//go:noescape
func locate(to *[5]*[mostCode]byte)

// functions returns the machine code of boot, agent, and the three functions of the vDSO.
func functions() (code [5][]byte) {
	var at [5]*[mostCode]byte
	locate(&at)
	for i, f := range at {
		code[i] = f[:bytes.Index(f[:], bytes.Repeat([]byte{0xcc}, 8))]
	}
	return code
}

// put writes values to a file from an offset on, and returns where they end.
func put(file []byte, at int, values ...any) int {
	for _, v := range values {
		n, err := binary.Encode(file[at:], binary.LittleEndian, v)
		if err != nil {
			panic(err) // the layout is ours
		}
		at += n
	}
	return at
}

func putHeaders(file []byte, kind elf.Type, entry uint64, segments ...elf.Prog64) {
	h := elf.Header64{
		Type: uint16(kind), Machine: uint16(Machine), Version: 1, Entry: entry, Phnum: uint16(len(segments)),
		Phoff: uint64(unsafe.Sizeof(elf.Header64{})), Ehsize: uint16(unsafe.Sizeof(elf.Header64{})),
		Phentsize: uint16(unsafe.Sizeof(elf.Prog64{})),
	}
	copy(h.Ident[:], elf.ELFMAG+"\x02\x01\x01") // 64 bits, little-endian, version 1
	put(file, 0, h, segments)
}

func loaded(address, size uint64) elf.Prog64 {
	const kind, flags = uint32(elf.PT_LOAD), uint32(elf.PF_R | elf.PF_X)
	return elf.Prog64{Type: kind, Flags: flags, Vaddr: address, Filesz: size, Memsz: size, Align: pageSize}
}

// program returns the stub's file, up to the shared memory.
func program() []byte {
	file, code := make([]byte, sharedAt-Base), functions()
	stack := elf.Prog64{Type: uint32(elf.PT_GNU_STACK), Flags: uint32(elf.PF_R | elf.PF_W)} // or all memory is code
	putHeaders(file, elf.ET_EXEC, bootAt, loaded(Base, uint64(len(file))), stack)
	copy(file[bootAt-Base:], code[0])
	copy(file[agentAt-Base:], code[1])
	putLibrary(file[VDSO-Base:], vdsoNames, code[2:])
	return file
}

// putLibrary writes a vDSO, as vdso(7) describes it. Go programs need the versions of its symbols.
func putLibrary(file []byte, names []string, code [][]byte) {
	const dynamicAt, hashAt, symbolsAt, versionsAt, definitionsAt = 0x100, 0x200, 0x280, 0x300, 0x380
	const textsAt = 0x400
	const library, version = "linux-vdso.so.1", vdsoVersion
	texts := []byte{0}
	text := func(s string) uint32 {
		texts = append(append(texts, s...), 0)
		return uint32(len(texts) - len(s) - 1)
	}
	// The hash table has one bucket, whose chain has all symbols.
	symbols, versions, chain := make([]elf.Sym64, 1), []uint16{0}, []uint32{0}
	for i, name := range names {
		at := vdsoCodeAt + i*mostCode
		copy(file[at:], code[i])
		symbols = append(symbols, elf.Sym64{
			Name: text(name), Info: elf.ST_INFO(elf.STB_GLOBAL, elf.STT_FUNC), Shndx: 1,
			Value: uint64(at), Size: uint64(len(code[i])),
		})
		versions, chain = append(versions, 2), append(chain, uint32(i))
	}
	put(file, hashAt, []uint32{1, uint32(len(symbols)), uint32(len(names))}, chain)
	put(file, symbolsAt, symbols)
	put(file, versionsAt, versions)
	type definition struct { // an Elf64_Verdef, and its Elf64_Verdaux
		Version, Flags, Index, Count       uint16
		Hash, NameAt, Next, Name, NextName uint32
	}
	const nameAt, size = 20, 28
	own := text(library)
	put(file, definitionsAt, []definition{
		{1, _VER_FLG_BASE, 1, 1, elfHash(library), nameAt, size, own, 0},
		{1, 0, 2, 1, elfHash(version), nameAt, 0, text(version), 0},
	})
	put(file, textsAt, texts)
	entry := func(tag elf.DynTag, value int) elf.Dyn64 { return elf.Dyn64{Tag: int64(tag), Val: uint64(value)} }
	end := put(file, dynamicAt, []elf.Dyn64{
		entry(elf.DT_SONAME, int(own)), entry(elf.DT_HASH, hashAt), entry(elf.DT_STRTAB, textsAt),
		entry(elf.DT_STRSZ, len(texts)), entry(elf.DT_SYMTAB, symbolsAt), entry(elf.DT_SYMENT, elf.Sym64Size),
		entry(elf.DT_VERSYM, versionsAt), entry(elf.DT_VERDEF, definitionsAt), entry(elf.DT_VERDEFNUM, 2), {},
	})
	putHeaders(file, elf.ET_DYN, 0, loaded(0, pageSize), elf.Prog64{
		Type: uint32(elf.PT_DYNAMIC), Flags: uint32(elf.PF_R), Off: dynamicAt, Vaddr: dynamicAt,
		Filesz: uint64(end - dynamicAt), Memsz: uint64(end - dynamicAt), Align: 8,
	})
}

// elfHash is the hash function of the System V ABI.
func elfHash(name string) (h uint32) {
	for _, c := range []byte(name) {
		h = h<<4 + uint32(c)
		h = (h ^ h>>24&0xf0) & 0x0fffffff
	}
	return h
}
