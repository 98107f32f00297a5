// Package toolchain makes Terrella's Go toolchain: the user's own, with a patched standard library.
//
// It is a GOROOT in the user's cache that consists of symbolic links to the user's, and of copies
// of the packages that are patched. The changes are anchored edits, so nothing of Go's source is
// kept here. The folder's name holds a hash of all that went into it: another GOROOT or another
// edit makes another folder, and several processes may make the same one at once.
//
// Go has a place for such a toolchain. The go command looks up the value of GOTOOLCHAIN on the path
// before it thinks of downloading anything, so a program called go1.26.8-terrella, which starts the
// go command of that GOROOT, makes everything that calls the go command use it.
//
// A Go release that the edits were not made for is refused with an error that names the file and
// the anchor. Nothing falls back to the runtime as it was.
//
// # The standard library
//
// The file edits.go and its neighbours edits_*.go list the changes, and the directory inserts holds
// the added files. An edit finds its place by a declaration and a short anchor, which must occur
// exactly once. No edit adds a line, so stack traces keep their line numbers. CONTRIBUTING.md says
// how to support a new release of Go.
//
// A library can bypass the edits by go:linkname or from assembly, for example to read
// runtime.nanotime. The runtime needs the real function itself, so the linker redirects only the
// references of other packages (bypasses.go). TestReachableNamesHaveDecisions lists all that can be
// reached in this way, and wants a decision for each name.
//
// # Package-level variables
//
// The toolchain also has its own compiler and linker. They are built from the user's sources, with
// the changes that compiler.go lists and the files in the directory compiler. They give each
// simulated process its own package-level variables:
//
//  1. The file packages.go tells the compiler which packages belong to the standard library or the
//     simulator. All others belong to the program.
//  2. The linker lays the variables side by side.
//  3. For each process, the runtime makes a copy of that block, called an image, and runs the init
//     functions there (sim_variables.go).
//  4. Each goroutine knows the offset of its process's image, and the compiler adds that offset to
//     each address of such a variable.
//  5. Each package of the program has a word that masks the offset. So the runtime can begin or cease
//     to share a package between one world and the next, without another build (sim_helpers.go).
//
// As a result, a test that reads a variable which only nodes have changed checks nothing. To catch
// that mistake, the compiler reports each use of a variable that a test may be looking at
// (ir/sim_watched.go), and the runtime compares fingerprints of the processes' copies (sim_used.go).
// If the variable belongs to a package of test helpers, the world runs again with that package
// shared. Otherwise the user gets a message. The file sim_set.go does the same for the other
// direction, where a test sets a variable and no node sees the new value.
package toolchain
