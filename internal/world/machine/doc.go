// Package machine is a node as its programs see it: files on the node's disk, sockets on the simulated
// network, an identity, and a table of processes. What is not simulated is refused, with a line in the
// log that says who asked for it.
//
// Each package in this list imports only those before it:
//
//	memory     the memory of whoever makes a system call, behind an interface
//	hostfs     the programs and libraries that are installed on the real machine
//	vfs        open files of each kind, their locks, and one way to wait for them
//	fdtable    the numbers by which a process knows open files
//	process    pid, descriptors, working directory, limits, signals, mappings and children
//	machine    disk, network, /proc and the processes
//	socket     sockets as open files: addresses, options, messages, and a name server
//	syscalls   the table of system calls, and their handlers
//	native     processes that run real Linux programs
//	goproc     processes whose threads are goroutines
//	provision  runs a real program once, outside of any world, and keeps its files
//
// The programs in test/conform/system (Go) and test/conform/programs (C) print the same on
// a node as on a real machine.
//
// # The path of a system call
//
// On Linux, the patched standard library sends each system call of a node to package goproc, which
// passes it to the handler that syscalls/table.go names. The handler finds the open file in the
// process's table of descriptors, and reaches its arguments through memory.Memory. So it does not
// know whether its caller is a goroutine or a thread of a real program.
//
// A mapped file is real memory, which vfs/views.go compares with the disk at each sync or read. Where
// Linux can tell which pages were written, only those are compared, and the run is the same either
// way. The ranges that a Go program has unmapped last stay reserved, so that a later access faults in
// every run (goproc/unmapped.go).
//
// Machines that share a disk are containers on one kernel. They have one table of record locks, mapped files, named
// pipes and watches (vfs/inodes.go), from which the processes of each withdraw when they end.
//
// A machine's state is safe from races because only one goroutine runs at a time. So the compiler
// does not instrument these packages for the race detector, and the runtime tells the detector that
// the system calls of a process come one at a time.
//
// # Limits
//
// There is no io_uring, and there are no terminals or raw sockets. Only real programs have extended attributes
// and chroot. All programs run as one user, who owns all files of the disk, unless the machine has a
// container's image. Then the threads of a process share their credentials, which count for files and
// signals, but not for the times of files.
//
// A path is walked from the root, so each directory above the working directory must be searchable.
// Direct I/O does not check the address of its buffer. A store to mapped memory for which the disk has no
// room fails the next sync, where Linux sends SIGBUS.
//
// The descriptors of a Go program have large numbers, which differ between processes, so the sets of
// select can't hold them. Its clocks of CPU time show how long it has run. Its call of a function written
// in C is refused.
//
// Real programs need Linux. A thread loses its turn only at a system call, a reading of the clock, or
// an instruction such as PAUSE. A real program with the runtime of Go sees one CPU, and can spin if
// GOMAXPROCS is raised. Generated code gets the real answers of CPUID and RDTSC. CPU time counts calls and
// polling, but no computing.
//
// There are no message queues and no namespaces. The objects of System V and the files in /dev/shm end
// with the node's first process. The name server has only IPv4 addresses, and only UDP. Unix sockets and futexes
// do not work between machines that share a disk.
package machine
