// Package link puts main packages into a test binary, so that nodes can run them.
//
// The test is built once more, with an overlay for the go command. The overlay adds a test file that
// imports the programs, and offers their main functions through the patched runtime.
//
// A program of the test's own module stays in place, so that coverage and mutants reach it. Only its package
// clause changes, since a test can't import a package called main. Any other program is listed in its own
// module, with its own versions of libraries. The packages that differ from the test's are copied, under
// other import paths. So one binary can hold several versions of a package, and go.mod does not change.
//
// The compiler reads the changed package name as main, and the linker takes the prefix of the copies
// out of the names of their functions. Packages that only programs import are dormant, which means
// that only the processes of those programs initialize them.
//
// # Programs that need C
//
// The goroutines of a world can't call C. So a program that needs it is built by itself (cgo.go), and
// a small Go process runs it as its child. Some libraries compile to stubs without cgo. Their copies
// report each call of a stub (stubs.go), and the world then runs again with the other build. Each
// world decides that anew, so the choice never depends on which worlds ran before.
package link
