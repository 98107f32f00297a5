// Callsc has C code, so an external linker links it. Its note has the cycle counter, as Go's runtime reads it.
package main

// int one(void) { return 1; }
import "C"

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	_ "unsafe"
)

//go:linkname cputicks runtime.cputicks
func cputicks() int64

func main() {
	text := fmt.Sprintf("== callsc\nC: %d\nCPUs: %d\n# %d\n", C.one(), runtime.NumCPU(), cputicks())
	if err := os.WriteFile(filepath.Join(os.Args[1], "output"), []byte(text), 0o644); err != nil {
		panic(err)
	}
}
