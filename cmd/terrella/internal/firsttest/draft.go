package firsttest

import (
	"bytes"
	"crypto/sha256"
	"fmt"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// A test whose programs don't start, or that checks no data, is a draft: the user will want to run init again, with one
// more answer. Init may replace a draft, but never one that somebody has worked on. So a draft ends with its own
// checksum.

const draftLine = "\n// Until you edit this file, terrella init may write it anew."

// asDraft returns a test with that last line.
func asDraft(test []byte) []byte {
	return fmt.Appendf(bytes.Clone(test), "%s Its checksum is %.4x.\n", draftLine, sha256.Sum256(test))
}

// isDraft reports whether a file is a draft that has not been edited.
func isDraft(file string) bool {
	text, _ := outside.ReadFile(file, largestSource)
	i := bytes.LastIndex(text, []byte(draftLine))
	return i >= 0 && bytes.Equal(asDraft(text[:i]), text)
}
