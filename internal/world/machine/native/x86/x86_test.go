package x86

import (
	"encoding/hex"
	"math/bits"
	"slices"
	"strings"
	"testing"
)

var encodings = map[string]string{
	"ret": "c3", "push r15": "4157", "call": "e800000000", "jne far": "0f8500000000", "enter": "c8100000",
	"mov rax, imm64": "48b80102030405060708", "mov ax, imm16": "66b80102", "mov eax, [moffs]": "a10102030405060708",
	"lea rax, [rip+d]": "488d0500000000", "mov eax, [rsp+8]": "8b442408", "mov rax, fs:[40]": "64488b042528000000",
	"test cl, 1": "f6c101", "not cl": "f6d1", "test ecx, 1": "f7c101000000", "long nop": "662e0f1f840000000000",
	"pshufb": "660f3800c1", "palignr": "660f3a0fc108", "vzeroupper": "c5f877", "vpshufd": "c5f970c11b",
	"vinserti128": "c4e37d38c101", "vmovdqu64": "62f1fe486f4701", "endbr64": "f30f1efa", "pop [rax]": "8f00",
}

func bytesOf(text string) []byte {
	b, err := hex.DecodeString(text)
	if err != nil {
		panic(err)
	}
	return b
}

func TestLength(t *testing.T) {
	for name, text := range encodings {
		code := bytesOf(text)
		if whole, cut := Length(append(code, 0x90)), Length(code[:len(code)-1]); whole != len(code) || cut != 0 {
			t.Errorf("%s: %d, and %d without its last byte; want %d and 0", name, whole, cut, len(code))
		}
	}
}

func TestFind(t *testing.T) {
	for text, want := range map[string][]int{
		"0fa2" + "0f31" + "f390" + "480fc7f0" + "0f01f9": {0, 2, 5, 7, 10},
		"b80fa20f31": nil, // the bytes are a number
		"480fc70f":   nil, // cmpxchg16b
		"0fa206":     {0}, // what follows is no instruction
	} {
		if got, ok := Find(bytesOf(text)); !slices.Equal(got, want) || ok != (text != "0fa206") {
			t.Errorf("%s: %v; want %v", text, got, want)
		}
	}
}

// An instruction must be known again after it has got its trap.
func FuzzDecode(f *testing.F) {
	for _, text := range []string{"0fa2", "f390", "660fc7f9", "f30fc7f8", "0f01f9", "62f1fe486f4701"} {
		f.Add(bytesOf(text))
	}
	f.Fuzz(func(t *testing.T, code []byte) {
		size := Length(code)
		if size > min(len(code), Longest) {
			t.Fatalf("%d bytes of %x", size, code)
		}
		if in := Decode(code[:size]); in.Op != None {
			halted := slices.Clone(code[:size])
			halted[in.Opcode] = Halt
			if again := DecodeHalted(halted); again != in || in.Size != size {
				t.Fatalf("%x has %d bytes and is %+v, but %+v with its trap", code, size, in, again)
			}
		}
	})
}

func TestInfoNamesEachFeature(t *testing.T) {
	flags := func(register uint32) []string {
		p := NewProcessor(func(uint32, uint32) Registers { return Registers{7, register, register, register} })
		_, rest, _ := strings.Cut(p.Info(), "flags\t\t:")
		line, _, _ := strings.Cut(rest, "\n")
		return strings.Fields(line)
	}
	want := -1 // OSXSAVE has no name
	for _, set := range []uint32{basicECX, basicEDX, structuredEBX, extendedECX, extendedEDX} {
		want += bits.OnesCount32(set)
	}
	if all, none := flags(^uint32(0)), flags(0); len(all) != want || len(none) != 0 {
		t.Errorf("with all features: %q, want %d; with none: %q", all, want, none)
	}
}
