package kernel

import "github.com/terrella-go/terrella/internal/world/kernel/patched"

var simSetSalt = patched.Func("runtime.simSetSalt", func(salt uint64) { noWorld[int]() })

// SetSalt changes what math/rand, crypto/rand and the nodes' random devices give in this world from now on. It leaves
// the schedule and the order of maps alone, so whatever else changes has followed from those bytes. The salt 0 changes
// nothing.
func SetSalt(salt uint64) { simSetSalt(salt) }
