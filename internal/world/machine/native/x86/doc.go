// Package x86 knows the instructions of amd64 whose results no seed decides, and how to find them in
// code. It also describes the one processor that all real programs see.
//
// The encodings are those of Intel's Software Developer's Manual, volume 2, appendix A.
package x86
