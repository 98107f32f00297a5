// Package machine is a node as its programs see it: files on the node's disk, sockets on the simulated
// network, an identity, and a table of processes. What is not simulated is refused, with a line in the
// log that says who asked for it.
//
// Each package in this list imports only those before it:
//
//	memory    the memory of whoever makes a system call, behind an interface
//	vfs       open files of each kind, their locks, and one way to wait for them
//	fdtable   the numbers by which a process knows open files
//	process   pid, descriptors, working directory, limits, signals and mappings
//	machine   disk, network, /proc and the processes
//	socket    sockets as open files: addresses, options and messages
//	syscalls  the table of system calls, and their handlers
//	goproc    processes whose threads are goroutines
//
// The programs in internal/ci/conform/system print the same on a node as on a real machine.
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
// A call of a function written in C is refused. On arm64 the calls of golang.org/x/sys/unix that return
// no error (Getpid, Getuid, Exit and others) still reach the real machine.
package machine
