// Package stub controls real processes, one system call at a time. It knows nothing of worlds,
// and does not use ptrace.
//
// Linux executes one program only: the stub, a few instructions that this package writes to a file in
// memory. The stub installs a seccomp filter, which all its descendants keep. Its process is the keeper.
// It forks empty processes, is the real parent of all others, and kills them if the supervisor dies.
//
// A frequent call of a program becomes a notification, and its thread waits for the answer. Any other call
// raises SIGSYS. The handler of that and of all faults is the agent. It asks the supervisor for a system
// call, makes it, and asks again. One such call is rt_sigreturn, which lets the program go on. The filter
// allows the agent's calls by their address.
//
// The agent runs on a stack that the supervisor has mapped too. So registers are read and written without
// a call, and nothing of the real machine gets on the program's stack.
//
// The supervisor reaches a program's memory by process_vm_readv and process_vm_writev, or by /proc/PID/mem where a
// container refuses these calls.
//
// What differs between architectures is in the files that end in _amd64 and _arm64, which declare the same names.
package stub
