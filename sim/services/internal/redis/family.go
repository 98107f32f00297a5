package redis

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// familyOf returns the name of a key's table, which has a star for each part of the key that may vary:
//
//	cart:ann             cart:*
//	shop:cart:ann        shop:cart:*
//	user:10601:cart      user:*:cart
//	session_7hQx         session_*
//	points               points
//
// A family only groups keys, and the whole key is compared in any case. But no other run would have a table whose name
// holds a generated id. So a part gets a star in doubt, and the last part does unless it follows an id.
func familyOf(key string) string {
	if isName(key) || abbreviation.MatchString(key) {
		return key
	}
	if !strings.Contains(key, ":") {
		return familyWithoutColons(key)
	}
	parts := strings.Split(key, ":")
	var family []string
	for i, part := range parts {
		followsID := i > 0 && family[len(family)-1] == "*"
		isConstant := isFixedPart(part, i == 0)
		if i == len(parts)-1 && !followsID {
			isConstant = false
		}
		if isConstant {
			family = append(family, part)
		} else if !followsID {
			family = append(family, "*")
		}
	}
	return strings.Join(family, ":")
}

// familyWithoutColons keeps only the names at the start of a key, since an id may have the key's separator inside it.
func familyWithoutColons(key string) string {
	at := strings.IndexFunc(key, func(c rune) bool { return !unicode.IsLetter(c) })
	if at < 0 || !strings.ContainsRune("_-./|#= ", rune(key[at])) {
		return "*"
	}
	var family strings.Builder
	parts := strings.Split(key, key[at:at+1])
	for _, part := range parts[:len(parts)-1] {
		if !isName(part) {
			break
		}
		family.WriteString(part + key[at:at+1])
	}
	return family.String() + "*"
}

var (
	// abbreviation matches what is too short to be a generated id, such as "otp" and "v2".
	abbreviation = regexp.MustCompile(`^(?:[a-z]{1,3}|v\d)$`)
	// prefixWord matches any word in one case, such as "myapp", "USER" and "oauth2". Few keys begin with an id.
	prefixWord = regexp.MustCompile(`^(?:[a-z]+|[A-Z]+)\d?$`)
)

// isFixedPart reports whether a part between colons was written by a programmer, as "last-seen" and "{shop}" were.
func isFixedPart(part string, isFirst bool) bool {
	alsoFixed := abbreviation
	if isFirst {
		alsoFixed = prefixWord
	}
	words := strings.FieldsFunc(part, func(c rune) bool { return strings.ContainsRune("_-.{}", c) })
	isOther := func(word string) bool { return !isName(word) && !alsoFixed.MatchString(word) }
	return len(words) > 0 && !slices.ContainsFunc(words, isOther)
}

var (
	// camelCase matches words of three or more letters, each of which may begin with a capital.
	camelCase = regexp.MustCompile(`^[A-Z]?[a-z]{3,}(?:[A-Z][a-z]{2,})*$`)
	// syllables matches the letters that can be pronounced as English.
	syllables = regexp.MustCompile(`^(?:` + onset + `?` + vowel + coda + `?)+$`)
)

const (
	onset = `(?:[bcdfghjklmnprstvw]|[bcfgps]l|[bcdfgpt]r|[cpstw]h|s[ckmnptw]|s[cpt]r|sch|thr|qu|tw|wr)`
	vowel = `(?:[aeiouy]|a[iuy]|e[aeuy]|i[aeo]|o[aiouy]|u[aei]|eue)`
	coda  = `(?:(?:[bcdfgklmnprtwx]|ck|[cfnpsx]t|[lnr][dk]|l[flt]|mp|ng|r[gmnt]|[cst]h|[nrt]ch|ght|rst|[nr]th|mpt|ff|ss)s?|s)`
)

// isName reports whether a text is made of words, such as "cart" or "shoppingCart". Few random letters pass for that.
func isName(text string) bool {
	const maxLen = 24
	return len(text) <= maxLen && camelCase.MatchString(text) && syllables.MatchString(strings.ToLower(text))
}
