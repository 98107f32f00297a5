package state

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
)

// Headers has a fingerprint for each header of a request, by its name. A value may be a secret, so no table has it.
// A request agrees with an expected fingerprint if its own begins with that one.
type Headers map[string]string

// KeepCommon deletes the headers that other lacks, or for which it has another fingerprint.
func (h Headers) KeepCommon(other Headers) {
	maps.DeleteFunc(h, func(name, fingerprint string) bool { return other[name] != fingerprint })
}

// Digest returns a short text that is the same for equal texts, and that does not show them.
func Digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:6])
}

// Digest is the same for rows with the same cells in the same order.
func (r Row) Digest() string { return Digest(r.Text()) }
