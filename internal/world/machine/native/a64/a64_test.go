package a64

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"
)

// The encodings in these tests are what GNU as makes of the instructions.
func TestReplacement(t *testing.T) {
	for _, c := range []struct {
		name string
		in   uint32
		op   Op
		to   int
	}{
		{"mrs x3, cntvct_el0", 0xd53be043, Counter, 3},
		{"mrs x30, cntpct_el0", 0xd53be03e, Counter, 30},
		{"mrs x1, cntfrq_el0", 0xd53be001, Frequency, 1},
		{"mrs x2, ctr_el0", 0xd53b0022, CacheType, 2},
		{"mrs x0, rndr", 0xd53b2400, Random, 0},
		{"yield", 0xd503203f, Pause, 31},
		{"udf #0", 0, None, 0},
	} {
		if op, to := Trapped(Replacement(c.in)); op != c.op || to != c.to {
			t.Errorf("%s has the trap %d for the register %d", c.name, op, to)
		}
	}
	for in, want := range map[uint32]uint32{
		0xd53b00e5: 0xd2800285, // mrs x5, dczid_el0 becomes mov x5, #0x14
		0xd5380001: 0xd2a001e1, // mrs x1, midr_el1 becomes mov x1, #0xf0000
		0xd5380602: 0xd2800002, // mrs x2, id_aa64isar0_el1 becomes mov x2, #0
		0xd53bd040: 0xd53bd040, // mrs x0, tpidr_el0 stays
		0xd503201f: 0xd503201f, // and so does nop
	} {
		if got := Replacement(in); got != want {
			t.Errorf("%#x becomes %#x; want %#x", in, got, want)
		}
	}
}

func found(code []byte) (offsets []int) {
	Find(code, func(offset int) { offsets = append(offsets, offset) })
	return offsets
}

func TestFind(t *testing.T) {
	const nop = 0xd503201f
	code, _ := binary.Append(nil, binary.LittleEndian, []uint32{
		isb, nop, isb, readCNTVCT, isb, nop, wfe, dsb | 0xb00, isb,
	})
	if got := found(append(code, 0xd5)); !slices.Equal(got, []int{0, 12, 24}) {
		t.Errorf("found instructions at %v", got)
	}
}

func FuzzFind(f *testing.F) {
	f.Add([]byte{0xdf, 0x3f, 0x03, 0xd5, 0x40, 0xe0, 0x3b, 0xd5})
	f.Fuzz(func(t *testing.T, code []byte) {
		for _, offset := range found(code) {
			in := binary.LittleEndian.Uint32(code[offset:])
			if put := Replacement(in); offset%Size != 0 || put == in || Replacement(put) != put {
				t.Fatalf("%#x at %d becomes %#x", in, offset, put)
			}
		}
	})
}

func TestProcessorHidesFeatures(t *testing.T) {
	if all := NewProcessor(^uint64(0)); all != 0x1fb {
		t.Errorf("a machine with all features shows %#x", all)
	}
	if info := NewProcessor(0x887).Info(); !strings.Contains(info, ": fp asimd crc32\n") {
		t.Errorf("a machine without atomics shows:\n%s", info)
	}
}
