package x86

// Real runs CPUID on the real processor.
func Real(leaf, sub uint32) (r Registers) {
	r[0], r[1], r[2], r[3] = cpuid(leaf, sub)
	return r
}

func cpuid(leaf, sub uint32) (a, b, c, d uint32)
