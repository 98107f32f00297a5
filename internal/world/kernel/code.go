package kernel

import "github.com/terrella-go/terrella/internal/world/kernel/patched"

var simCodeTable = patched.Func("runtime.simCodeTable", new(programCode))

// These two types are declared again in package runtime.
type (
	programCode struct {
		packages []packageCode
		rest     [16]byte
	}
	packageCode struct {
		entered []byte
		digests [][16]byte
	}
)

// A Digest stands for a function of the program, with the constants, types and initial values that it uses. It stays
// the same when other functions are edited.
type Digest = [16]byte

// Code returns the digests of the program's functions, and one of all other code in this binary. A function that the
// linker has left out has the zero digest. There are no functions unless Terrella's own compiler has built the binary.
func Code() (functions []Digest, rest Digest) {
	for _, p := range simCodeTable.packages {
		functions = append(functions, p.digests...)
	}
	return functions, simCodeTable.rest
}

// Functions is a set of the program's functions. It has a bit for each index of [Code].
type Functions []byte

// All yields the indexes of the set.
func (set Functions) All(yield func(int) bool) {
	for i := range 8 * len(set) {
		if set[i/8]>>(i%8)&1 != 0 && !yield(i) {
			return
		}
	}
}

// With returns the set with one more function. Like append, it may change the set's own memory.
func (set Functions) With(index int) Functions {
	set = append(set, make([]byte, max(index/8+1-len(set), 0))...)
	set[index/8] |= 1 << (index % 8)
	return set
}

// Entered returns the functions that this process has entered so far, apart from those that [MarkEntered] has undone.
//
//go:norace
func Entered() (set Functions) {
	first := 0
	for _, p := range simCodeTable.packages {
		for i, entered := range p.entered {
			if entered != 0 {
				set = set.With(first + i)
			}
		}
		first += len(p.entered)
	}
	return set
}

// MarkEntered returns a function that forgets all functions which are first entered from now on.
func MarkEntered() (undo func()) {
	var saved []byte
	for _, p := range simCodeTable.packages {
		saved = append(saved, p.entered...)
	}
	return func() {
		rest := saved
		for _, p := range simCodeTable.packages {
			rest = rest[copy(p.entered, rest):]
		}
	}
}
