package x86

import (
	"encoding/binary"
	"fmt"
	"strings"
)

// Registers are the results of CPUID: EAX, EBX, ECX and EDX.
type Registers [4]uint32

// A Processor answers CPUID the same on every core, and on every machine that has the level x86-64-v3.
// So libraries choose the same code everywhere. It has no instruction for random numbers.
type Processor struct{ basic, extended, structured Registers }

// The features that a Processor has if the real one does.
const (
	// SSE3, PCLMULQDQ, SSSE3, FMA, CX16, SSE4.1, SSE4.2, MOVBE, POPCNT, AES, XSAVE, OSXSAVE, AVX, F16C
	basicECX = 1<<0 | 1<<1 | 1<<9 | 1<<12 | 1<<13 | 1<<19 | 1<<20 | 1<<22 | 1<<23 | 1<<25 | 1<<26 | 1<<27 | 1<<28 | 1<<29
	// FPU, TSC, CX8, CMOV, CLFLUSH, MMX, FXSR, SSE, SSE2
	basicEDX      = 1<<0 | 1<<4 | 1<<8 | 1<<15 | 1<<19 | 1<<23 | 1<<24 | 1<<25 | 1<<26
	structuredEBX = 1<<3 | 1<<5 | 1<<8    // BMI1, AVX2, BMI2
	extendedECX   = 1<<0 | 1<<5           // LAHF, LZCNT
	extendedEDX   = 1<<11 | 1<<27 | 1<<29 // SYSCALL, RDTSCP, long mode
)

const maker, model = "AuthenticAMD", "Terrella simulated processor"

// extended is the first of the extended leaves.
const extended = 0x80000000

// NewProcessor returns the processor for a machine, whose own answers come from real.
func NewProcessor(real func(leaf, sub uint32) Registers) Processor {
	const family, lineAndCores = 0x00830f10, 4<<16 | 8<<8 // 17h; cache lines of 64 bytes
	var p Processor
	r := real(1, 0)
	p.basic = Registers{family, lineAndCores, r[2] & basicECX, r[3] & basicEDX}
	r = real(extended+1, 0)
	p.extended = Registers{family, 0, r[2] & extendedECX, r[3] & extendedEDX}
	if real(0, 0)[0] >= 7 {
		p.structured[1] = real(7, 0)[1] & structuredEBX
	}
	return p
}

// CPUID answers that instruction.
func (p Processor) CPUID(leaf, sub uint32) Registers {
	const name = model + "                   \x00"
	text := func(s string, i uint32) uint32 { return binary.LittleEndian.Uint32([]byte(s[4*i:])) }
	vendor := func(last uint32) Registers { // C libraries know no third one
		return Registers{last, text(maker, 0), text(maker, 2), text(maker, 1)}
	}
	switch {
	case leaf == 0:
		return vendor(0xd)
	case leaf == 1:
		return p.basic
	case leaf == 7 && sub == 0:
		return p.structured
	case leaf == 0xd && sub == 0:
		// XSAVE stores what the real processor has. So there is room for all that programs ask it for.
		const room = 2752
		return Registers{7, room, room, 0}
	case leaf == 0xd && sub == 2:
		return Registers{256, 576, 0, 0} // the upper halves of AVX registers
	case leaf == extended:
		return vendor(extended + 8)
	case leaf == extended+1:
		return p.extended
	case leaf >= extended+2 && leaf <= extended+4:
		i := 4 * (leaf - extended - 2)
		return Registers{text(name, i), text(name, i+1), text(name, i+2), text(name, i+3)}
	case leaf == extended+5:
		const first = 32<<24 | 8<<16 | 1<<8 | 64 // 32 KB, 8 ways
		return Registers{0, 0, first, first}
	case leaf == extended+6:
		return Registers{0, 0, 512<<16 | 6<<12 | 1<<8 | 64, 32<<18 | 8<<12 | 1<<8 | 64} // 512 KB and 16 MB
	case leaf == extended+8:
		return Registers{48<<8 | 48, 0, 3, 0} // bits of addresses, and four cores
	}
	return Registers{}
}

// Info returns the lines of /proc/cpuinfo that describe the processor.
func (p Processor) Info() string {
	var flags []string
	add := func(register uint32, names []string) {
		for bit, name := range names {
			if register>>bit&1 != 0 {
				flags = append(flags, name)
			}
		}
	}
	add(p.basic[3], []string{
		0: "fpu", 4: "tsc", 8: "cx8", 15: "cmov", 19: "clflush", 23: "mmx", 24: "fxsr", 25: "sse", 26: "sse2",
	})
	add(p.extended[3], []string{11: "syscall", 27: "rdtscp", 29: "lm"})
	add(p.basic[2]&^(1<<27), []string{ // Linux does not list OSXSAVE
		0: "pni", 1: "pclmulqdq", 9: "ssse3", 12: "fma", 13: "cx16", 19: "sse4_1", 20: "sse4_2", 22: "movbe",
		23: "popcnt", 25: "aes", 26: "xsave", 28: "avx", 29: "f16c",
	})
	add(p.extended[2], []string{0: "lahf_lm", 5: "abm"})
	add(p.structured[1], []string{3: "bmi1", 5: "avx2", 8: "bmi2"})
	return fmt.Sprintf("vendor_id\t: %s\ncpu family\t: 23\nmodel\t\t: 49\nmodel name\t: %s\nstepping\t: 0\n"+
		"cpu MHz\t\t: 2000.000\ncache size\t: 512 KB\nfpu\t\t: yes\ncpuid level\t: 13\nflags\t\t: %s\n"+
		"bogomips\t: 4000.00\nclflush size\t: 64\ncache_alignment\t: 64\n"+
		"address sizes\t: 48 bits physical, 48 bits virtual\n", maker, model, strings.Join(flags, " "))
}
