package secrets

import (
	"regexp"
	"strings"
	"sync"
)

// A shape is a secret that shows itself by a fixed text. The groups of the expression are the secret. It is
// matched where the mark begins, since searching for a fixed text is much faster.
type shape struct {
	marks []string
	match *regexp.Regexp
}

var shapes = sync.OnceValue(func() []shape {
	of := func(marks, pattern string) shape {
		return shape{strings.Split(marks, "|"), regexp.MustCompile(`^(?:` + pattern + `)`)}
	}
	const (
		word     = `[^\x00- "'\\]`
		argument = `(?:'([^'\n]*)|"([^"\n]*)|(` + word + `+))`
		command  = `(?:[ \x00][^\x00- |;&]+){0,16}?[ \x00]` // up to a flag
		// answer is a step of a login to SMTP, in Base64. A line of capitals is the next command instead.
		answer = `([A-Z]*[a-z0-9+/=][A-Za-z0-9+/=]*)`
	)
	return []shape{
		of("://", `://[^\x00- /:@"]*:([^\x00- /"]+)@|://([\w-]{20,})@`),
		of("\r\nAUTH\r\n|\r\nauth\r\n", `\r\n\w+\r\n\$\d+\r\n([^\r]*)(?:\r\n\$\d+\r\n([^\r]*))?`), // Redis
		of("\r\nAUTH ", `\r\nAUTH [\w-]+(?: `+answer+`)?\r\n(?:`+answer+`\r\n)?(?:`+answer+`\r\n)?`),
		of("\r\nPASS ", `\r\nPASS ([^\r\n]+)\r\n`),                       // FTP and POP3
		of(" LOGIN ", ` LOGIN (?:"[^"\r\n]*"|\S+) ("[^\r\n]*"|\S+)\r\n`), // IMAP
		of("eyJ", `(eyJ[\w-]{8,}(?:\.[\w-]*){2,4})`),                     // a JSON Web Token
		of("Bearer |bearer ", `\w+ ((?:[a-zA-Z]*[0-9_-]|\w{20})[\w.~+/-]*=*)`),
		of("IDENTIFIED |identified ", `(?i)identified (?:with \w+ )?by `+argument),
		of("mysql|mariadb", `[\w-]+`+command+`-p`+argument),
		of("redis-cli|valkey-cli", `[\w-]+`+command+`-a[ \x00]`+argument),
		of("curl", `curl`+command+`(?:-u|--user)[ \x00]["']?[^\x00- :]*:(`+word+`+)`),
		of("hooks.slack.com/", `[a-z.]+/services/([\w/]{20,})`),
		// The prefixes by which well-known services mark their keys for scanners like this one.
		of("AKIA|ASIA", `(A[KS]IA[0-9A-Z]{16})\b`),
		of("AIza|ghp_|gho_|ghs_|ghu_|ghr_|github_pat_|glpat-|hvs.|npm_|sk-ant-|sk-proj-|whsec_|xoxb-|xoxp-|ya29.",
			`([\w.-]{5}[\w-]{19,})`),
		of("sk_live_|sk_test_|rk_live_|rk_test_", `(\w{16,})`),
		of("SG.", `(SG\.[\w-]{16,}\.[\w-]{16,})`),
	}
})

// byShape returns the secrets that need no name to be known.
func byShape(text string) (found []Span) {
	for _, s := range shapes() {
		for _, mark := range s.marks {
			each(text, mark, func(at int) int {
				m := s.match.FindStringSubmatchIndex(text[at:min(len(text), at+longest)])
				if m == nil {
					return 0
				}
				for g := 2; g < len(m); g += 2 {
					if m[g] >= 0 {
						found = append(found, Span{at + m[g], at + m[g+1]})
					}
				}
				return m[1]
			})
		}
	}
	for _, mark := range [...]string{"@tcp(", "@tcp4(", "@tcp6(", "@unix(", "@(", "@tcp/", "@/"} {
		each(text, mark, func(at int) int {
			found = append(found, dataSourcePassword(text, at))
			return 0
		})
	}
	each(text, "PRIVATE KEY", func(at int) (n int) {
		found, n = appendPrivateKey(found, text, at)
		return n
	})
	return found
}

// each calls f with each offset at which a mark begins. F returns how many bytes it has dealt with.
func each(text, mark string, f func(at int) int) {
	for at := 0; ; {
		i := strings.Index(text[at:], mark)
		if i < 0 {
			return
		}
		at += i + max(1, f(at+i))
	}
}

// dataSourcePassword returns the password of a data source name of MySQL, "user:password@tcp(host)/database",
// given where its "@" is.
func dataSourcePassword(text string, at int) Span {
	begin := at
	for begin > 0 && at-begin < 256 && text[begin-1] > ' ' && text[begin-1] < 0x7f && text[begin-1] != '"' {
		begin--
	}
	if i := strings.Index(text[begin:at], "://"); i >= 0 {
		begin += i + len("://")
	}
	if i := strings.IndexByte(text[begin:at], ':'); i > 0 {
		return Span{begin + i + 1, at}
	}
	return Span{}
}

var (
	keyBegins = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`-----BEGIN [A-Z0-9 ]*$`) })
	// keyLine matches a line of a key, and an escaped newline before it. Logs put a prefix before each.
	keyLine = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?:\\+[nr])?(?:([A-Za-z0-9+/=]{16,})|([A-Za-z0-9+/=]+)(?:\r?\n|\\+[nr]|\s*$))|\\+[nr]`)
	})
)

// appendPrivateKey adds the lines of a key in PEM, given where the words "PRIVATE KEY" of its first line are.
// It also returns how many bytes it has read.
func appendPrivateKey(found []Span, text string, at int) ([]Span, int) {
	if !keyBegins().MatchString(text[max(0, at-40):at]) {
		return found, 0
	}
	label, rest, _ := strings.Cut(text[at:min(len(text), at+longest)], "-----")
	body, _, whole := strings.Cut(rest, "-----END")
	begin := at + len(label) + len("-----")
	for _, m := range keyLine().FindAllStringSubmatchIndex(body, -1) {
		if m[2] >= 0 {
			found = append(found, Span{begin + m[2], begin + m[3]})
		} else if m[4] >= 0 && whole { // else the text that follows a cut key would lose its words
			found = append(found, Span{begin + m[4], begin + m[5]})
		}
	}
	return found, len(label) + len(body)
}
