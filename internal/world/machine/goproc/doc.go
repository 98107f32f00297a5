// Package goproc makes a group of goroutines a process of a simulated machine. The patched standard
// library calls it in place of the real kernel; see internal/build/toolchain/edits_system.go.
package goproc
