package requests

import (
	"strings"
	"testing"
)

func TestValuesOfABrowser(t *testing.T) {
	const page = `<meta content="m1" name="csrf-token"><INPUT data-if="a > b" value='f&amp;1' name=csrf>` +
		`<input name="gorilla.csrf.Token" value="g1">`
	answer := NewAnswer(nil, []byte(page))
	answer.Mail = func() [][]string {
		return [][]string{{"Welcome.", ""}, {
			"See https://shop.example/help. Your code is 204816.",
			`<p style="color:#123456"><a href="https://shop.example/confirm?u=7&amp;token=t%2B1">confirm</a>`,
		}}
	}
	cookie := func(name string) (string, bool) { return "c1", name == "csrf" || name == "session" }
	for text, want := range map[string]string{
		"GET /${p.csrf}/${p.cookie.csrf}/${p.session}":  "GET /f%261/c1/c1",
		"GET /${p.csrf-token}/${p.gorilla.csrf.Token}":  "GET /m1/g1",
		"GET ${p.mail.link}":                            "GET /help",
		"as bob: GET ${p.mail.link.confirm}&more=1":     "as bob: GET /confirm?u=7&token=t%2B1&more=1",
		"GET /${p.mail.link}":                           "GET /help",
		`POST /a {"${p.mail.token}": "${p.mail.code}"}`: `POST /a {"t+1": "204816"}`,
	} {
		if got, err := (Answers{"p": answer}).Fill(Parse(text), cookie); err != nil || got.String() != want {
			t.Errorf("%s becomes %s (%v); want %s", text, got, err, want)
		}
	}
}

func FuzzPage(f *testing.F) {
	f.Add(`<input name="a" value='b'><a href="http://a/?b=c">123456`, "link.a")
	f.Fuzz(func(t *testing.T, text, name string) {
		formField(text, name)
		if link, ok := mailField([]string{text, text}, "link"); ok && !strings.HasPrefix(link, "http") {
			t.Errorf("%q is no link", link)
		}
		mailField([]string{text, text}, name)
	})
}
