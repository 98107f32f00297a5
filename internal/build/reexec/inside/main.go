// Command inside stands in a Linux container for a test binary of another system. It builds that test for Linux, with
// the patched runtime, and becomes it.
package main

import "github.com/terrella-go/terrella/internal/build/reexec"

func main() { reexec.Inside() }
