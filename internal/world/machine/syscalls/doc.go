// Package syscalls answers the system calls of Linux. The file table.go names the handler of each call, and
// each other file has the handlers of one family. They reach their caller only by package memory.
package syscalls
