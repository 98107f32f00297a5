package state

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
)

// Headers has a [Fingerprint] for each header of a request, by its name. A value may be a secret, so no table has it.
type Headers map[string]string

var digits = regexp.MustCompile(`\d+`)

// Fingerprint returns a word for the text around the numbers of a value, and then one for each number.
func Fingerprint(value string) string {
	words := []string{Digest(digits.ReplaceAllString(value, "0"))}
	for _, number := range digits.FindAllString(value, -1) {
		switch strings.TrimLeft(number, "0") {
		case "":
			words = append(words, "0")
		case "1":
			words = append(words, "1")
		default:
			words = append(words, Digest(number))
		}
	}
	return strings.Join(words, " ")
}

// Agrees reports whether a fingerprint is the expected one. A count of attempts begins at 0 or 1, so such a number may
// have risen.
func Agrees(own, expected string) bool {
	return slices.EqualFunc(strings.Fields(own), strings.Fields(expected), func(word, wanted string) bool {
		return word == wanted || wanted == "0" || wanted == "1" && word != "0"
	})
}

// KeepCommon keeps of each header the fingerprint with which both agree, and deletes it if there is none.
func (h Headers) KeepCommon(other Headers) {
	for name, own := range h {
		switch {
		case Agrees(other[name], own):
		case Agrees(own, other[name]):
			h[name] = other[name]
		default:
			delete(h, name)
		}
	}
}

// Digest returns a short text that is the same for equal texts, and that does not show them.
func Digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:6])
}

// Digest is the same for rows with the same cells in the same order.
func (r Row) Digest() string { return Digest(r.Text()) }
