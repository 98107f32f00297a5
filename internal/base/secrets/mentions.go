package secrets

import (
	"slices"
	"strings"
	"time"
)

// A secret word may also stand at the beginning or in the middle of a name. DB_PASSWORD_PROD then has a secret, and
// PASSWORD_MIN_LENGTH has none, so the value has to decide.

var (
	// attributes end the names of settings about a secret, whose values are seldom the secret itself.
	attributes = strings.Fields(`address alg algo algorithm arn at audience bucket channel class dir directory domain
		email encoding endpoint env error field file filename format header host issuer kind label length method mode
		name namespace param path policy prefix provider queue reason ref region scheme scope scopes source status
		subject suffix table template topic type uri url username var version`)
	// wordings end the names of variables about a secret whose values have several words, and are no passphrase.
	wordings = strings.Fields(`args banner body cmd command cron description flags help hint message msg notice options
		opts placeholder prompt question requirements rule rules schedule text title warning`)
	// identifiers end the names of values that reports follow from one message to the next, however random they look.
	identifiers = strings.Fields(`id ids uuid`)
	// gluedWords count even without a sign or a capital around them, as in DBPASSWORDPROD and API_TOKENS.
	gluedWords = strings.Fields(`password passwd secret apikey privatekey accesskey token credential`)
)

// kindByMention returns the kind of a name that does not end in a secret word.
func kindByMention(name string) kind {
	if !hasEnding(name) {
		return ordinary
	}
	strongest := ordinary
	for end := 1; end < len(name); end++ {
		if endsWord(name, end) {
			strongest = max(strongest, kindByEnding(name[:end]))
		}
	}
	last := strings.ToLower(lastWord(strings.TrimRight(name, "0123456789_-.")))
	switch {
	case slices.Contains(identifiers, last):
		return ordinary
	case strongest <= abbreviated && hasGluedWord(name):
		return ifRandom
	case strongest <= abbreviated:
		return strongest
	case slices.Contains(attributes, last):
		return ifRandom
	case strongest >= certain && name == strings.ToUpper(name) && !slices.Contains(wordings, last):
		return inVariable
	case strongest >= certain:
		return mentioned
	}
	return weaklyMentioned
}

// hasEnding reports whether a name has the last three letters of a secret word anywhere. Most names don't.
func hasEnding(name string) bool {
	for end := 3; end <= len(name); end++ {
		if endings[ending(name[:end])] {
			return true
		}
	}
	return false
}

// endsWord reports whether a word of a name ends at an offset, by a sign, a digit or camel case.
func endsWord(name string, end int) bool {
	last, next := name[end-1], name[end]
	if !isLetter(last) {
		return false
	}
	beginsWord := isLower(last) || end+1 < len(name) && isLower(name[end+1]) // as in apiKey, or in JWTValue
	return !isLetter(next) || isUpper(next) && beginsWord
}

func hasGluedWord(name string) bool {
	name = strings.ToLower(strings.ReplaceAll(strings.ReplaceAll(name, "_", ""), "-", ""))
	return slices.ContainsFunc(gluedWords, func(word string) bool {
		before, _, found := strings.Cut(name, word)
		isOfOrdinaryUse := func(use string) bool { return strings.HasSuffix(before, use) }
		return found && !(word == "token" && slices.ContainsFunc(ordinaryUses, isOfOrdinaryUse)) // as in nextPageToken
	})
}

// isRandom reports whether a value looks generated. No word, and no id such as order-18, does.
func isRandom(value string) bool {
	has := func(class func(byte) bool) bool { return slices.ContainsFunc([]byte(value), class) }
	switch {
	case strings.ContainsAny(value, " \n"):
		return false
	case has(isDigit) && has(isUpper) && has(isLower):
		return len(value) >= 8
	case has(isDigit) && has(isLetter):
		return len(value) >= 16
	}
	return len(value) >= 20 && all(value, isLetter)
}

// isMeasureOrPlace reports whether a value is a number, a duration, a time, a file or a host.
func isMeasureOrPlace(value string) bool {
	if _, err := time.ParseDuration(value); err == nil {
		return true
	}
	if len(value) >= len(time.DateOnly) {
		if _, err := time.Parse(time.DateOnly, value[:len(time.DateOnly)]); err == nil {
			return true
		}
	}
	if !strings.ContainsFunc(value, func(c rune) bool { return c < 128 && isLetter(byte(c)) }) {
		return true // such as 0.0000125 or 10.0.0.1:8200
	}
	return isFileOrHost(value)
}

func isFileOrHost(value string) bool {
	if strings.ContainsAny(value, "!#$%&*+=?^|") { // as Base64 and passwords have them
		return false
	}
	if rest, isRooted := strings.CutPrefix(strings.TrimLeft(value, ".~"), "/"); isRooted {
		first, _, _ := strings.Cut(rest, "/")
		return !isRandom(first) // Base64 may begin with a slash too
	}
	if slices.ContainsFunc(strings.FieldsFunc(value, func(c rune) bool { return c == '/' || c == '.' }), isRandom) {
		return false
	}
	host, port, _ := strings.Cut(value, ":")
	suffix := host[strings.LastIndexByte(host, '.')+1:] // such as pem or com
	hasSuffix := suffix != host && suffix != "" && all(suffix, isLower)
	hasPort := port != "" && all(port, isDigit)
	return hasSuffix || hasPort || strings.Contains(value, "/") && value == strings.ToLower(value)
}
