//go:build linux

package native

import (
	"debug/elf"
	"encoding/binary"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// load does in an empty process what Linux does at exec. The linker has no file if the program needs none.
func (t *Thread) load(main, linker executable, name string, env []string) error {
	from, to := main.Span()
	var bias, linkerBias uint64
	if main.Movable {
		bias = movableAt - from
	}
	if err := t.mapSegments(main, bias); err != nil {
		return err
	}
	t.space.heap, t.space.breakPoint = to+bias, to+bias
	entry := main.Entry + bias
	if linker.Open != nil {
		if from, to := linker.Span(); linker.Movable {
			linkerBias = t.space.place(to-from, mappingsEnd) - from
		}
		if err := t.mapSegments(linker, linkerBias); err != nil {
			return err
		}
		entry = linker.Entry + linkerBias
	}
	if err := t.growStack(); err != nil {
		return err
	}
	first := firstStack(t.args, env, name, t.Is(), []uint64{
		_AT_PHDR, main.Headers + bias, _AT_PHENT, uint64(unsafe.Sizeof(elf.Prog64{})),
		_AT_PHNUM, uint64(main.Count), _AT_ENTRY, main.Entry + bias, _AT_BASE, linkerBias,
	})
	r := t.thread.Registers()
	r.IP, r.SP = entry, stackEnd-uint64(len(first))
	return t.thread.Write(r.SP, first)
}

func (t *Thread) mapSegments(e executable, bias uint64) error {
	for _, s := range e.Segments {
		var protection uintptr
		for flag, bit := range [...]uintptr{
			elf.PF_X: syscall.PROT_EXEC, elf.PF_W: syscall.PROT_WRITE, elf.PF_R: syscall.PROT_READ,
		} {
			protection |= bit * uintptr(vfs.Bit(s.Flags&elf.ProgFlag(flag) != 0))
		}
		skip := s.Address % pageSize
		start, filled, end := bias+s.Address-skip, bias+s.Address+s.Bytes, pages(bias+s.Address+s.Size)
		if s.Bytes > 0 {
			const fixed = syscall.MAP_PRIVATE | syscall.MAP_FIXED
			a := arguments{uintptr(start), uintptr(filled - start), protection, fixed, 0, uintptr(s.Offset - skip)}
			if _, err := t.mapFile(a, e.Open, e.Image); err != nil {
				return err
			}
			if start = pages(filled); s.Size > s.Bytes && s.Flags&elf.PF_W != 0 {
				if err := t.thread.Write(filled, make([]byte, start-filled)); err != nil {
					return err
				}
			}
		}
		if end > start {
			zeros := arguments{uintptr(start), uintptr(end - start), protection, anonymous}
			if _, err := t.mapAnonymous(zeros); err != nil {
				return err
			}
		}
	}
	return nil
}

// firstStack returns what a program finds at the end of its stack, as the System V ABI describes it.
func firstStack(args, env []string, name string, is *users.Credentials, auxiliary []uint64) []byte {
	const randomSize = 16
	size := randomSize + len(platform) + len(name) + 2 + 8
	for _, list := range [][]string{args, env} {
		for _, s := range list {
			size += len(s) + 1
		}
	}
	size = (size + 15) &^ 15
	texts := make([]byte, randomSize, size)
	vfs.Random{}.TryRead(texts)
	add := func(s string) uint64 {
		at := stackEnd - uint64(size-len(texts))
		texts = append(append(texts, s...), 0)
		return at
	}
	platformAt, words := add(platform), []uint64{uint64(len(args))}
	for _, list := range [][]string{args, env} { // programs that set their title need these side by side
		for _, s := range list {
			words = append(words, add(s))
		}
		words = append(words, 0)
	}
	secure := vfs.Bit(is.User.Real != is.User.Effective || is.Group.Real != is.Group.Effective)
	words = append(append(words, auxiliary...),
		_AT_PAGESZ, pageSize, _AT_UID, uint64(is.User.Real), _AT_EUID, uint64(is.User.Effective),
		_AT_GID, uint64(is.Group.Real), _AT_EGID, uint64(is.Group.Effective),
		_AT_PLATFORM, platformAt, _AT_HWCAP, capabilities(), _AT_CLKTCK, 100,
		_AT_SECURE, uint64(secure), _AT_RANDOM, stackEnd-uint64(size), _AT_EXECFN, add(name),
		_AT_SYSINFO_EHDR, stub.VDSO, _AT_MINSIGSTKSZ, _MINSIGSTKSZ, 0, 0)
	if len(words)%2 != 0 {
		words = append(words, 0)
	}
	stack, _ := binary.Append(nil, binary.LittleEndian, words) // numbers can always be written
	return append(stack, texts[:size]...)
}
