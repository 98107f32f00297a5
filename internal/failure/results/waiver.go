package results

import (
	"hash/fnv"
	"slices"
)

// A Waiver lets a world go past the failures of one check that have one signature.
type Waiver struct {
	// Key is [Failure.Key].
	Key uint64 `json:"key"`
	// Only has the digests of the messages that are waived. If it is empty, all are.
	Only []uint64 `json:"only,omitempty"`
}

// Covers reports whether the waiver is for a failure with some key and message.
func (w Waiver) Covers(key uint64, message string) bool {
	return key == w.Key && (len(w.Only) == 0 || slices.Contains(w.Only, Digest(message)))
}

// Digest stands for a message where that is only compared. The message itself may have secrets.
func Digest(message string) uint64 {
	sum := fnv.New64a()
	sum.Write([]byte(message))
	return sum.Sum64()
}
