//go:build cgo

// Package inc has a function written in C.
package inc

// static int add(int a, int b) { return a + b; }
import "C"

// Add adds two numbers.
func Add(a, b int) int { return int(C.add(C.int(a), C.int(b))) }
