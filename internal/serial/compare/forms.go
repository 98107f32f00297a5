package compare

import (
	"crypto"
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strings"
	"unicode/utf8"
)

// A program may hand on a random word in another form: it shows the first digits of an id, wraps that id in a token,
// or stores the hash of a secret. These forms are only candidates. One counts where all references have it.

// formsOf returns what a program may have made of a word, or what it may have made that word of. Only forms with one of
// some lengths can be in the data.
func formsOf(word string, lengths []int) (forms []string) {
	const shortestPart = 3
	plain := strings.ReplaceAll(word, "-", "")
	for _, whole := range slices.Compact([]string{word, plain, strings.ToUpper(word), strings.ToLower(word)}) {
		forms = append(forms, whole)
		for _, n := range lengths {
			if shortestPart <= n && n < len(whole) {
				forms = append(forms, whole[:n], whole[len(whole)-n:])
			}
		}
	}
	forms = slices.Concat(forms, hashesOf(word, lengths), decodedWords(word))
	slices.Sort(forms)
	return slices.DeleteFunc(slices.Compact(forms), func(form string) bool { return form == word })
}

// hashesOf returns the usual hashes of a word, as programs write them. It takes those that the test has linked in,
// since a further package would add steps to its worlds.
func hashesOf(word string, lengths []int) (all []string) {
	for _, kind := range []crypto.Hash{crypto.MD5, crypto.SHA1, crypto.SHA256, crypto.SHA512} {
		isLongEnough := func(n int) bool { return n >= base64.RawURLEncoding.EncodedLen(kind.Size()) }
		if !kind.Available() || !slices.ContainsFunc(lengths, isLongEnough) {
			continue
		}
		h := kind.New()
		h.Write([]byte(word))
		sum := h.Sum(nil)
		digits := hex.EncodeToString(sum)
		inBytea := "x" + digits // PostgreSQL begins with \x, and the backslash is no part of a word
		all = append(all, digits, inBytea)
		all = append(all, base64.StdEncoding.EncodeToString(sum), base64.RawURLEncoding.EncodeToString(sum))
	}
	return all
}

// decodedWords returns the words of the texts that a word has in Base64. A JSON Web Token has two, between dots.
func decodedWords(word string) (all []string) {
	for part := range strings.SplitSeq(strings.TrimRight(word, "="), ".") {
		encoding := base64.RawURLEncoding
		if strings.ContainsAny(part, "+/") {
			encoding = base64.RawStdEncoding
		}
		if text, err := encoding.DecodeString(part); err == nil && utf8.Valid(text) {
			for _, inner := range words(string(text)) {
				all = append(all, inner)
			}
		}
	}
	return all
}
