package x86

import "bytes"

// An Op is an instruction that a world has to answer.
type Op uint8

// The instructions.
const (
	None   Op = iota
	CPUID     // tells cores and machines apart
	RDTSC     // reads the real time
	RDTSCP    // the same, and the number of the core
	RDPID     // the number of the core
	RDRAND    // and RDSEED
	PAUSE     // a thread waits for another, in a loop without a system call
)

// Traps is a set of instructions that the processor itself can be told to trap.
type Traps uint8

// The members.
const (
	TrapCPUID   Traps = 1 << iota
	TrapCounter       // RDTSC and RDTSCP
)

// TrapFor returns the trap for the instruction at the beginning of code, 0 if the processor has none.
func TrapFor(code []byte) Traps {
	switch Decode(code).Op {
	case CPUID:
		return TrapCPUID
	case RDTSC, RDTSCP:
		return TrapCounter
	}
	return 0
}

// Halt is written over the first byte of such an opcode. A program faults there.
const Halt = 0xf4

// An Instruction is one that a world answers.
type Instruction struct {
	Op       Op
	Opcode   int // where its opcode begins
	Size     int
	Register int // that gets the result of RDRAND or RDPID, as the processor numbers it
	Bits     int // of that result
}

// Decode returns the instruction at the beginning of code, if a world has to answer it.
func Decode(code []byte) Instruction { return decode(code, 0x0f, 0x90) }

// DecodeHalted is Decode for an instruction that has got Halt.
func DecodeHalted(code []byte) Instruction { return decode(code, Halt, Halt) }

func decode(code []byte, escape, pause byte) Instruction {
	p := readPrefixes(code)
	var b [3]byte
	copy(b[:], code[p.size:])
	in := Instruction{Opcode: p.size, Size: p.size + 3, Register: int(b[2]&7 | p.rex&1<<3), Bits: 32}
	if p.wide() {
		in.Bits = 64
	} else if p.short {
		in.Bits = 16
	}
	switch escaped := b[0] == escape; {
	case escaped && b[1] == 0xc7 && b[2] >= 0xf8 && p.repeat:
		in.Op = RDPID
	case b[0] == pause && p.repeat && p.size == 1:
		in.Op, in.Size = PAUSE, 2
	case !escaped || p.repeat:
	case b[1] == 0xc7 && b[2] >= 0xf0:
		in.Op = RDRAND
	case b[1] == 0x01 && b[2] == 0xf9:
		in.Op = RDTSCP
	case b[1] == 0x31:
		in.Op, in.Size = RDTSC, p.size+2
	case b[1] == 0xa2:
		in.Op, in.Size = CPUID, p.size+2
	}
	if in.Op == None || in.Size > len(code) {
		return Instruction{}
	}
	return in
}

// patterns are bytes of which each such instruction has one pair.
var patterns = [][]byte{{0x0f, 0xa2}, {0x0f, 0x31}, {0x01, 0xf9}, {0x0f, 0xc7}, {0xf3, 0x90}}

// Suspects calls f with each offset at which code has bytes of such an instruction. Most are parts of others.
func Suspects(code []byte, f func(offset int)) {
	for _, p := range patterns {
		for at := 0; ; at++ {
			k := bytes.IndexByte(code[at:], p[1]) // the second byte is the rarer one
			if k < 0 {
				break
			}
			if at += k; at > 0 && code[at-1] == p[0] {
				f(at - 1)
			}
		}
	}
}

// Find returns where the opcodes of such instructions are in a function. It stops and reports false at bytes that
// are no instruction.
func Find(function []byte) (opcodes []int, ok bool) {
	for at := 0; at < len(function); {
		size := Length(function[at:])
		if size == 0 {
			return opcodes, false
		}
		if in := Decode(function[at : at+size]); in.Op != None {
			opcodes = append(opcodes, at+in.Opcode)
		}
		at += size
	}
	return opcodes, true
}
