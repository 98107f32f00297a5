package x86

// The tables say what follows each opcode:
//
//	.  nothing              m  ModRM                 x  the opcode is invalid
//	b  1 byte               B  ModRM and 1 byte      p  it is a prefix
//	w  2 bytes              Z  ModRM and as z        r  it is a REX prefix
//	e  3 bytes              f  ModRM, and for TEST 1 byte
//	j  4 bytes              F  ModRM, and for TEST as z
//	z  2 or 4 bytes         J  ModRM and 4 bytes
//	v  2, 4 or 8 bytes      o  an address            +  another byte of the opcode
const (
	oneByte = "" +
		"mmmmbzxxmmmmbzx+" + "mmmmbzxxmmmmbzxx" + "mmmmbzpxmmmmbzpx" + "mmmmbzpxmmmmbzpx" +
		"rrrrrrrrrrrrrrrr" + "................" + "xx+mppppzZbB...." + "bbbbbbbbbbbbbbbb" +
		"BZxBmmmmmmmmmmm+" + "..........x....." + "oooo....bz......" + "bbbbbbbbvvvvvvvv" +
		"BBw.++BZe.w..bx." + "mmmmxxx.mmmmmmmm" + "bbbbbbbbjjxb...." + "p.pp..fF......mm"
	twoBytes = "" +
		"mmmmx.....x.xm.B" + "mmmmmmmmmmmmmmmm" + "mmmmxxxxmmmmmmmm" + "......x.+x+xxxxx" +
		"mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmmm" + "BBBBmmm.mmmmmmmm" +
		"jjjjjjjjjjjjjjjj" + "mmmmmmmmmmmmmmmm" + "...mBmmm...mBmmm" + "mmmmmmmmmmBmmmmm" +
		"mmBmBBBm........" + "mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmmm"
)

// Longest is how many bytes an instruction can have.
const Longest = 15

// prefixes are what stands before an opcode.
type prefixes struct {
	size         int
	rex          byte
	short, small bool // operands have 16 bits; addresses have 32
	repeat       bool
}

func readPrefixes(code []byte) (p prefixes) {
	for ; p.size < min(len(code), Longest); p.size++ {
		switch b := code[p.size]; oneByte[b] {
		case 'r':
			p.rex = b
		case 'p':
			p.rex, p.short, p.small, p.repeat = 0, p.short || b == 0x66, p.small || b == 0x67, p.repeat || b == 0xf3
		default:
			return p
		}
	}
	return p
}

func (p prefixes) wide() bool { return p.rex&8 != 0 }

// Length returns the size of the instruction at the beginning of code. It is 0 if there is none.
func Length(code []byte) int {
	var room [2 * Longest]byte // zeros after the end spare each step a check
	copy(room[:Longest], code)
	p := readPrefixes(room[:])
	n, form := opcode(room[p.size:])
	n += p.size
	operand := 4
	if p.short && !p.wide() {
		operand = 2
	}
	test := room[n]>>3&7 < 2
	switch form {
	case 'm', 'B', 'Z', 'J', 'f', 'F':
		n += addressing(room[n:])
	}
	switch {
	case form == 'x':
		return 0
	case form == 'b', form == 'B', form == 'f' && test:
		n++
	case form == 'w':
		n += 2
	case form == 'e':
		n += 3
	case form == 'j', form == 'J', form == 'o' && p.small:
		n += 4
	case form == 'o', form == 'v' && p.wide():
		n += 8
	case form == 'z', form == 'Z', form == 'v', form == 'F' && test:
		n += operand
	}
	if n > min(len(code), Longest) {
		return 0
	}
	return n
}

// opcode returns the size of an opcode, with any prefix of VEX, EVEX or XOP, and what follows it.
func opcode(b []byte) (size int, form byte) {
	switch {
	case oneByte[b[0]] != '+':
		return 1, oneByte[b[0]]
	case b[0] == 0x0f && b[1] == 0x38:
		return 3, 'm'
	case b[0] == 0x0f && b[1] == 0x3a:
		return 3, 'B'
	case b[0] == 0x0f:
		return 2, twoBytes[b[1]]
	case b[0] == 0xc5:
		return 3, inMap(1, b[2])
	case b[0] == 0x62:
		return 5, inMap(b[1]&7, b[4])
	case b[0] == 0x8f && b[1]&0x1f < 8: // POP
		return 1, 'm'
	}
	return 4, inMap(b[1]&0x1f, b[3])
}

// inMap returns what follows an opcode of a map that a prefix has chosen.
func inMap(number, opcode byte) byte {
	const maps = "xxmBxmmxBmJ"
	switch form := twoBytes[opcode]; {
	case number == 1 && (form == 'm' || form == 'B' || opcode == 0x77):
		return form
	case int(number) < len(maps):
		return maps[number]
	}
	return 'x'
}

// addressing returns the size of a ModRM byte with its index and its displacement.
func addressing(b []byte) int {
	mode, base, size := b[0]>>6, b[0]&7, 1
	if mode != 3 && base == 4 {
		base, size = b[1]&7, 2
	}
	switch {
	case mode == 1:
		size++
	case mode == 2, mode == 0 && base == 5:
		size += 4
	}
	return size
}
