package traffic

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/trace"
)

// masked stands for a secret in a text. In bytes, each one is a star, so that offsets stay right.
const masked = "***"

// secretNames are how the names of headers, members and parameters end whose values are secrets. "token" alone is
// not among them: the tokens of locks and leases tell much.
var secretNames = strings.Fields(`authorization cookie password passwd api-key api_key apikey auth-token auth_token
	security-token access_token refresh_token client_secret secret_key "pass`)

// A rule says where the secrets are that follow a word: in the groups of an expression.
type rule struct {
	word  []byte
	after *regexp.Regexp
}

var rules = sync.OnceValue(func() []rule {
	all := []rule{
		{[]byte("://"), regexp.MustCompile(`^[^/\s:@"]{0,256}:([^/\s@"]{1,256})@`)},
		{[]byte("\r\nauth\r\n"), regexp.MustCompile(`^\$\d+\r\n([^\r]*)(?:\r\n\$\d+\r\n([^\r]*))?`)}, // Redis
	}
	value := regexp.MustCompile(`^(?:` + strings.Join([]string{
		`: *([^\r\n]*)\r\n`,                     // a header
		`"\s*:\s*\[?"((?:[^"\\]|\\.)*)`,         // JSON
		`\\":\\"([^"\\]*)`,                      // JSON in a string
		`="((?:[^"\\]|\\.)*)`,                   // logfmt
		`(?: ?= ?| )'([^']*)`,                   // SQL
		`=([^\x00- "$&,\x7f][^\x00- "&,\x7f]*)`, // a form, a URL, logfmt
	}, "|") + `)`)
	for _, name := range secretNames {
		all = append(all, rule{[]byte(name), value})
	}
	return all
})

// longest is how many bytes of a secret are found.
const longest = 16 << 10

// secrets returns where data has secrets that are known by their names, whatever its protocol is.
func secrets(data []byte) (found []span) {
	lower := make([]byte, len(data))
	for i, c := range data {
		if lower[i] = c; c >= 'A' && c <= 'Z' {
			lower[i] += 'a' - 'A'
		}
	}
	for _, r := range rules() {
		for at := 0; ; {
			i := bytes.Index(lower[at:], r.word)
			if i < 0 {
				break
			}
			at += i + len(r.word)
			groups := r.after.FindSubmatchIndex(data[at:min(len(data), at+longest)])
			for g := 2; g < len(groups); g += 2 {
				if groups[g] < groups[g+1] {
					found = append(found, span{Begin: at + groups[g], End: at + groups[g+1]})
				}
			}
			if groups != nil {
				at += groups[1]
			}
		}
	}
	return found
}

func star(data []byte, secrets []span) {
	for _, s := range secrets {
		for i := s.Begin; i < s.End; i++ {
			data[i] = '*'
		}
	}
}

func maskText(text string) string {
	if !strings.ContainsAny(text, ":='$") { // each rule needs one of them
		return text
	}
	found := secrets([]byte(text))
	if len(found) == 0 {
		return text
	}
	slices.SortFunc(found, func(a, b span) int { return a.Begin - b.Begin })
	var b strings.Builder
	at := 0
	for _, s := range found {
		if s.Begin >= at {
			b.WriteString(text[at:s.Begin] + masked)
		}
		at = max(at, s.End)
	}
	return b.String() + text[at:]
}

func maskMessage(m *trace.Message) {
	m.Text = maskText(m.Text)
	for i := range m.Fields {
		f := &m.Fields[i]
		name := strings.ToLower(f.Name)
		if slices.ContainsFunc(secretNames, func(end string) bool { return strings.HasSuffix(name, end) }) {
			f.Value = masked
		}
		f.Value = maskText(f.Value)
	}
}

// maskRun masks the secrets in the packets, files and log lines of a run. It replaces the data of attachments,
// which the run shares with its log.
func maskRun(run *trace.Run, conns []*conn) {
	done := make(map[*trace.Attachment]bool)
	for _, c := range conns {
		for _, s := range []*stream{c.client, c.server} {
			found := secrets(s.data)
			for _, at := range c.found.Secrets {
				if c.side(at) == s {
					found = append(found, at)
				}
			}
			star(s.data, found)
			for _, p := range s.pieces {
				if done[p.Attachment] = true; len(found) > 0 {
					p.Data = s.data[p.offset:][:len(p.Data):len(p.Data)]
				}
			}
		}
	}
	for i := range run.Attachments {
		a := &run.Attachments[i]
		if done[a] || a.Key != trace.AttachedPayload && a.Key != trace.AttachedDecoded {
			continue
		}
		if found := secrets(a.Data); len(found) > 0 {
			a.Data = slices.Clone(a.Data)
			star(a.Data, found)
		}
	}
	for i := range run.Events {
		if e := &run.Events[i]; e.Kind == trace.LogLine {
			e.Subject = maskText(e.Subject)
		}
	}
}
