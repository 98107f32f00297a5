// Package p is tested twice: on the patched runtime, and without it.
package p

import "github.com/terrella-go/terrella/app.example/lib"

// Twice has the only statement of the package.
func Twice() int { return lib.Answer() * 2 }

// Kind tells this file from the one that an overlay puts in its place.
const Kind = "as it is"
