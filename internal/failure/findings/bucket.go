package findings

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/samebug"
)

// A Key identifies the bucket of a finding.
type Key struct {
	// Text is the whole key, for reading: the parts, with " | " between them.
	Text string
	// ID is a short hash of the text: eight hexadecimal digits.
	ID string
}

// Key returns the key of the finding's bucket. It is made of package, test, kind, property, the
// function and the assertion that found the failure, and the kinds of faults. It has no line numbers
// and no messages, which change with unrelated edits and from seed to seed. If the plan was not
// minimized, its faults are left out.
func (f *Finding) Key() Key {
	if f.Joins != "" {
		return Key{Text: f.Joins, ID: idOf(f.Joins)}
	}
	faults := "not shrunk"
	switch {
	case !f.hasPlan():
		faults = "no plan"
	case f.Shrunk && len(f.FaultKinds) == 0:
		faults = "no faults"
	case f.Shrunk:
		faults = strings.Join(f.FaultKinds, "+")
	}
	place := cmp.Or(f.Site.Declared(), f.Site.File)
	if f.Site.Assertion != "" {
		place += ": " + f.Site.Assertion
	}
	if f.Site.Inside != "" { // one line may call a whole suite of checks
		place += " in " + f.Site.Former().Declared()
	}
	parts := []string{f.Package, f.Test, string(f.Kind), f.Property, place, faults}
	for i, p := range parts {
		parts[i] = strings.NewReplacer("\\", `\\`, "|", `\|`, "\n", `\n`).Replace(p)
	}
	text := strings.Join(parts, " | ")
	return Key{Text: text, ID: idOf(text)}
}

func idOf(key string) string {
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:4])
}

// A Bucket holds the findings that are probably one bug.
type Bucket struct {
	Key Key
	// Count is the number of findings, including those that were only counted. Fresh is how many of
	// them were not kept from earlier runs.
	Count, Fresh int
	// Smallest holds the smallest findings in order, at most Kept of those that look alike.
	Smallest []*Finding
}

// Kept is how many findings that look alike a bucket keeps.
const Kept = 4

// add keeps a finding if it is among the smallest. If a failure comes twice, the smaller form is
// kept.
func (b *Bucket) add(f *Finding, id identity) {
	for i, have := range b.Smallest {
		if identityOf(have) != id {
			continue
		}
		if compare(f, have) >= 0 {
			return
		}
		b.Smallest = slices.Delete(b.Smallest, i, i+1)
		break
	}
	at, _ := slices.BinarySearchFunc(b.Smallest, f, compare)
	b.Smallest = slices.Insert(b.Smallest, at, f)
	for i := len(b.Smallest) - 1; i >= Kept; i-- {
		alike := 0
		for _, smaller := range b.Smallest[:i] {
			if b.Smallest[i].repeats(smaller) {
				alike++
			}
		}
		if alike >= Kept {
			b.Smallest = slices.Delete(b.Smallest, i, i+1)
		}
	}
}

// repeats reports whether a finding adds nothing to another one of its bucket. Of a finding of an
// earlier release, the key may be all that is known.
func (f *Finding) repeats(shown *Finding) bool {
	vague := func(f *Finding) bool { return f.Cause == nil && f.Signature == nil }
	return vague(f) || vague(shown) || samebug.Repeats(shown.Failure(), f.Failure())
}

// Others returns the smallest finding of each further symptom or window of the bug.
func (b *Bucket) Others() (list []*Finding) {
	for i, f := range b.Smallest {
		if i > 0 && !slices.ContainsFunc(b.Smallest[:i], f.repeats) {
			list = append(list, f)
		}
	}
	return list
}
