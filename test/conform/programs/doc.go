// Package programs holds C programs that print the same on a node of a world as on the machine itself.
// It has tests only, for Linux.
//
// Each file in testdata has the cases of one topic; cases.h says how to write one. A case prints no
// process id, address or time, but it prints how such values relate. The cases in testdata/world.c show
// what only a world promises. Their output is in the test.
package programs
