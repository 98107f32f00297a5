//go:build ignore

package runtime

// simCodeTable describes the code of a test's program. The linker fills it; see its sim_code.go. Keep in sync with
// internal/world/kernel.
var simCodeTable simProgramCode

type simProgramCode struct {
	packages []simPackageCode
	rest     [16]byte
}

// A simPackageCode has a byte and a digest for each function of a package.
type simPackageCode struct {
	entered []byte
	digests [][16]byte
}
