// Package machine answers the system calls of programs that run on nodes of a world. A program
// that uses packages os, net and syscall as ever finds a machine of its own: files on the node's
// disk, sockets on the simulated network, an identity, signals, standard output.
//
// Terrella's toolchain has package syscall call this package for goroutines whose group has a
// process; see internal/toolchain/edits_system.go. What is not simulated is refused, with a line in
// the log that says who asked for it: no call of a node ever reaches the real machine.
//
// The files call.go and table.go receive calls. Each other file answers those of one kind. The programs
// in internal/conform/system print the same on a node as on a real machine.
//
// # Limits
//
// Descriptors have large numbers, which differ between processes, so the sets of select can't hold
// them. There are no extended attributes, no io_uring and no ownership: all programs run as
// one user, who owns all files. A path is walked from the root, so each directory above the working
// directory must be searchable. Direct I/O does not check the address of its buffer. A store to
// mapped memory for which the disk has no room fails the next sync, where Linux sends SIGBUS. The
// clocks of CPU time show how long the process has run.
//
// Functions written in C are refused. On arm64 the calls of
// golang.org/x/sys/unix that return no error (Getpid, Getuid, Exit and others) still reach the real
// machine.
package machine
