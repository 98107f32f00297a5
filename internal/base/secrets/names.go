package secrets

import (
	"slices"
	"strings"
)

// A kind is what a name says about its value.
type kind uint8

const (
	ordinary        kind = iota
	abbreviated          // as GH_PAT: only a generated value without signs is a secret, since SK is a sort key too
	ifRandom             // as TOKEN_FILE: only a value that looks generated is a secret
	weaklyMentioned      // as GITHUB_TOKEN_CI: the value is a secret, or else some setting or id
	mentioned            // as dbPasswordProd: the value is a secret, unless it is words, a measure or a place
	inVariable           // as DB_PASSWORD_PROD: the same, but several words are a passphrase
	someKey              // as STRIPE_KEY: the value is a secret, or else a key of some store
	likely               // as "token": the value is a secret, or else a small number or a word
	certain
	password // as certain, but people choose the value, so it may be ordinary words
)

// The endings of names, in lower case and without what separates their words.
var (
	passwordNames = strings.Fields(`password passwd passphrase passcode passwordconfirmation passwordconfirm
		requirepass masterauth`)
	certainNames = strings.Fields(`secret secretkey secretkeybase secretstring secretvalue passwordhash authorization
		cookie apikey accesskey accountkey appkey applicationkey authkey encryptionkey hmackey jwtkey licensekey
		masterkey privatekey privkey sharedkey signingkey subscriptionkey clientkeydata jsessionid phpsessid
		accesstoken apitoken authtoken bearertoken csrftoken refreshtoken securitytoken sessiontoken vaulttoken
		xsrftoken`)
	likelyNames = strings.Fields(`token credential credentials jwt signature secretid clientassertion codeverifier`)
	// ordinaryUses come before "token" or "key" in the names of values that help to understand a run.
	ordinaryUses = strings.Fields(`cache cancel cancellation change claim cluster commit continuation continue cursor
		dedup deduplication delta epoch fence fencing foreign group hash idempotence idempotency idempotent index
		leader lease lock message next object offset owner page pagination paging partition prev previous primary
		pub public queue range request resume routing row shard sort start stream sync task version watch`)
)

// endings has the last three letters of all these names. Looking there first makes a search several times faster.
var endings = func() (has [1 << 15]bool) {
	for _, name := range slices.Concat(passwordNames, certainNames, likelyNames, []string{"pwd", "sig", "pat", "_sk"}) {
		has[ending(name)] = true
	}
	return has
}()

func ending(name string) (n int) {
	for _, c := range []byte(name[len(name)-3:]) {
		n = n<<5 | int(c&31)
	}
	return n
}

// kindOf returns the kind of a name in any spelling, such as clientSecret, X-Api-Key or API_KEY_MAIL.
func kindOf(name string) kind {
	if k := kindByEnding(name); k != ordinary {
		return k
	}
	return kindByMention(name)
}

// kindByEnding returns the kind that the last words of a name give it. Digits don't count, as in DB_PASSWORD_2.
func kindByEnding(name string) kind {
	for name != "" && !isLetter(name[len(name)-1]) {
		name = name[:len(name)-1]
	}
	if len(name) < 3 || !endings[ending(name)] {
		return ordinary
	}
	var room [32]byte
	end := room[:0]
	for _, c := range []byte(name[max(0, len(name)-len(room)):]) {
		if isLetter(c) {
			end = append(end, c|0x20)
		}
	}
	endsIn := func(end []byte, list []string) bool {
		return slices.ContainsFunc(list, func(s string) bool {
			return len(s) <= len(end) && string(end[len(end)-len(s):]) == s
		})
	}
	word := lastWord(name)
	is := func(s string) bool { return strings.EqualFold(word, s) }
	switch {
	case endsIn(end, passwordNames), is("pass"), is("pwd") && name != "PWD":
		return password
	case endsIn(end, certainNames):
		return certain
	case endsIn(end, likelyNames[:1]) && endsIn(end[:len(end)-len("token")], ordinaryUses):
		return ordinary
	case endsIn(end, likelyNames), is("auth"), is("sig"):
		return likely
	case strings.HasSuffix(name, "_KEY") && !endsIn(end[:max(0, len(end)-len("key"))], ordinaryUses):
		return someKey
	case strings.HasSuffix(name, "_PAT"), strings.HasSuffix(name, "_SK"):
		return abbreviated
	}
	return ordinary
}

// lastWord returns the last word of a name in camel case, or with signs between its words.
func lastWord(name string) string {
	i := len(name)
	for i > 0 && isLetter(name[i-1]) {
		if i--; i > 0 && isUpper(name[i]) && isLower(name[i-1]) {
			break
		}
	}
	return name[i:]
}

// noValues say that there is no secret, or whether there is one.
var noValues = strings.Fields(`true false yes no null nil <nil> none ? | |- > >- [] {}`)

// hides reports whether a value is masked under a name of this kind.
func (k kind) hides(value string) bool {
	placeholder := strings.HasPrefix(value, "${") || strings.HasPrefix(value, "$") && all(value[1:], isDigit)
	if k == ordinary || strings.Trim(value, "*") == "" || placeholder ||
		slices.ContainsFunc(noValues, func(s string) bool { return strings.EqualFold(s, value) }) {
		return false
	}
	if k >= certain {
		return true
	}
	_, value = cutScheme(value)
	if k == inVariable {
		k, value = mentioned, strings.ReplaceAll(value, " ", "_")
	}
	if k == mentioned { // a generated password may have a brace, but a structure or a template begins with one
		value = value[:1] + strings.ReplaceAll(value[1:], "{", "!")
	}
	switch {
	case !isOpaque(value):
		return false
	case k == likely:
		return true
	case k == someKey:
		return isLikeKey(value)
	case isMeasureOrPlace(value):
		return false
	case k == abbreviated:
		return isRandom(value) && all(value, inName)
	case k == mentioned:
		return true
	case k == weaklyMentioned:
		return isRandom(value) || isLikeKey(value)
	}
	return isRandom(value)
}

// isOpaque reports whether a value is long enough for a secret, and has no form that a reader would recognise.
func isOpaque(value string) bool {
	switch {
	case len(value) < 8:
		return false
	case all(value, isDigit):
		return false
	case isWord(value) && len(value) < 16:
		return false
	case strings.ContainsAny(value, " {"): // a sentence, a structure or a template
		return false
	case strings.Contains(value, "://"):
		return false
	}
	return !isPath(value)
}

// isLikeKey tells the key of a service from a key in a store, such as jobs:pending.
func isLikeKey(value string) bool {
	isPlain := func(c byte) bool { return !isDigit(c) && !isUpper(c) }
	return len(value) >= 12 && !strings.Contains(value, ":") && !all(value, isPlain)
}

// cutScheme cuts the value of an Authorization header after its first word and the space.
func cutScheme(value string) (scheme, rest string) {
	for _, s := range [...]string{"bearer ", "basic ", "token ", "apikey ", "negotiate "} {
		if len(value) > len(s) && strings.EqualFold(value[:len(s)], s) {
			return value[:len(s)], value[len(s):]
		}
	}
	return "", value
}

// isWord reports whether a text could be a word of a sentence.
func isWord(text string) bool {
	text = strings.TrimRight(text, ".,;!?")
	return text != "" && isLetter(text[0]) && all(text[1:], isLower)
}

// isPath reports whether a text names a file. Base64 may begin with a slash too, but has capitals.
func isPath(text string) bool {
	return strings.HasPrefix(strings.TrimLeft(text, "."), "/") && text == strings.ToLower(text)
}

func isLower(c byte) bool  { return c >= 'a' && c <= 'z' }
func isUpper(c byte) bool  { return c >= 'A' && c <= 'Z' }
func isLetter(c byte) bool { return isLower(c | 0x20) }
func isDigit(c byte) bool  { return c >= '0' && c <= '9' }
func inName(c byte) bool   { return isLetter(c) || isDigit(c) || c == '_' || c == '-' || c == '.' }

// run returns how many bytes at the beginning of a text are of a class.
func run(text string, in func(byte) bool) (n int) {
	for n < len(text) && in(text[n]) {
		n++
	}
	return n
}

func all(text string, in func(byte) bool) bool { return run(text, in) == len(text) }
