//go:build ignore

package crypto

import (
	"hash"
	"unsafe"
)

//go:linkname runtime_simOwned runtime.simOwned
func runtime_simOwned(variable unsafe.Pointer, make func() any) any

// simHashes returns the registry of hash functions. A process of a world has its own, which begins with
// those that the binary has registered.
func simHashes() []func() hash.Hash {
	own, ok := runtime_simOwned(unsafe.Pointer(&hashes), func() any {
		return append([]func() hash.Hash(nil), hashes...)
	}).([]func() hash.Hash)
	if !ok {
		return hashes
	}
	return own
}
