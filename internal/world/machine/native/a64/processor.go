package a64

import "strings"

// What the registers of the processor hold.
const (
	Hertz = 1_000_000_000 // CNTFRQ_EL0
	Cache = 0x8444c004    // CTR_EL0: lines of 64 bytes, and changed code has to be flushed
)

// features are those that a Processor has if the real one does, by their bits in AT_HWCAP. Vectors of another size,
// random numbers and the ID registers are left out.
var features = []string{0: "fp", 1: "asimd", 3: "aes", 4: "pmull", 5: "sha1", 6: "sha2", 7: "crc32", 8: "atomics"}

// A Processor is the same on every machine that has ARMv8.1 and its instructions for cryptography. So libraries choose
// the same code everywhere. Its value is that of AT_HWCAP.
type Processor uint64

// NewProcessor returns the processor for a machine with the given AT_HWCAP.
func NewProcessor(real uint64) (p Processor) {
	for bit, name := range features {
		if name != "" {
			p |= Processor(real) & (1 << bit)
		}
	}
	return p
}

// Info returns the lines of /proc/cpuinfo that describe the processor.
func (p Processor) Info() string {
	var names []string
	for bit, name := range features {
		if p>>bit&1 != 0 {
			names = append(names, name)
		}
	}
	return "BogoMIPS\t: 2000.00\nFeatures\t: " + strings.Join(names, " ") + "\nCPU implementer\t: 0x00\n" +
		"CPU architecture: 8\nCPU variant\t: 0x0\nCPU part\t: 0x000\nCPU revision\t: 0\n"
}
