// Package a64 knows the instructions of arm64 whose results no seed decides, and what a world puts in their place. It
// also describes the one processor that all real programs see.
//
// The encodings are those of the Arm Architecture Reference Manual, where the instruction set is called A64.
package a64

import "encoding/binary"

// Size is that of each instruction.
const Size = 4

// An Op is what an instruction does that a world has to answer.
type Op uint32

// The operations.
const (
	None      Op = iota
	Counter      // reads the real time
	Frequency    // of that counter
	CacheType    // reads CTR_EL0
	Random       // reads RNDR or RNDRRS
	Pause        // a thread waits for another, in a loop without a system call
)

const (
	register = 0x1f // the bits of an instruction that say where its result goes

	// These read a system register with MRS.
	readCNTFRQ, readCNTPCT, readCNTVCT = 0xd53be000, 0xd53be020, 0xd53be040
	readCNTPCTSS, readCNTVCTSS         = 0xd53be0a0, 0xd53be0c0
	readCTR, readDCZID                 = 0xd53b0020, 0xd53b00e0
	readRNDR, readRNDRRS               = 0xd53b2400, 0xd53b2420
	readMIDR                           = 0xd5380000 // the other ID registers differ from it in the lowest 12 bits

	isb, yield, wfe = 0xd5033fdf, 0xd503203f, 0xd503205f
	dsb             = 0xd503309f // without its domain

	movz, shifted = 0xd2800000, 1 << 21 // sets a register to 16 bits, which may be shifted by 16
	trapMark      = 0x7e00              // a UDF with such a number has an Op and a register in its lowest 8 bits
)

// Replacement returns the instruction that runs in the place of another, which is the same for most. What a
// single instruction can answer takes no trap, since memset reads DCZID_EL0 in each call.
func Replacement(in uint32) uint32 {
	const prohibited, ownMake = 0x14, 0xf // DC ZVA may not be used; the implementer is "software"
	to := in & register
	trap := func(op Op) uint32 { return trapMark | uint32(op)<<5 | to }
	switch in {
	case isb, yield, wfe:
		return trap(Pause)
	}
	switch in &^ register {
	case readCNTPCT, readCNTVCT, readCNTPCTSS, readCNTVCTSS:
		return trap(Counter)
	case readCNTFRQ:
		return trap(Frequency)
	case readCTR:
		return trap(CacheType)
	case readRNDR, readRNDRRS:
		return trap(Random)
	case readDCZID:
		return movz | prohibited<<5 | to
	case readMIDR:
		return movz | shifted | ownMake<<5 | to
	}
	if in&^0xfff == readMIDR { // zeros promise no more than each processor has
		return movz | to
	}
	return in
}

// Trapped returns what a Replacement stands for, and the register that gets its result. The number 31 is no register.
func Trapped(in uint32) (op Op, to int) {
	if op = Op(in >> 5 & 7); in&^0xff != trapMark || op > Pause {
		return None, 0
	}
	return op, int(in & register)
}

// Find calls f with the offset of each instruction in code that has to be replaced. An ISB is no sign of a wait
// where it orders a reading of the counter, or follows the DSB with which changed code is flushed.
func Find(code []byte, f func(offset int)) {
	at := func(offset int) uint32 { return binary.LittleEndian.Uint32(code[offset:]) }
	readsCounter := func(offset int) bool {
		if offset < 0 || offset+Size > len(code) {
			return false
		}
		op, _ := Trapped(Replacement(at(offset)))
		return op == Counter
	}
	for offset := 0; offset+Size <= len(code); offset += Size {
		const system = 0xd5 // the highest byte of all that are replaced
		switch in := at(offset); {
		case in>>24 != system || Replacement(in) == in:
		case in == isb && (readsCounter(offset-Size) || readsCounter(offset+Size)):
		case in == isb && offset > 0 && at(offset-Size)&^0xf00 == dsb:
		default:
			f(offset)
		}
	}
}
