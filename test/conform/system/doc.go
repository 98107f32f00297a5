// Package system holds small programs that print the same on a node of a world as on the machine
// itself. It has tests only, for Linux.
//
// A program is a function that writes to what it is given, and otherwise uses the standard library
// and golang.org/x/sys/unix as programs do. It knows nothing of Terrella. On the machine it runs in
// a process of its own, in an empty folder. What can't be the same, such as a port or a process id,
// it does not print, but it prints how such values relate.
//
// To add a program, write a function and name it in the table at the top of its file.
package system
