package overlap

import (
	"bytes"
	"cmp"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/serial"
)

func TestCurlMasksSecretsAndKeepsTextAsText(t *testing.T) {
	got := curl(&serial.Request{
		Method: "POST", Target: "/login?next=$(id)&token=9f86d081884c7d65",
		Header: map[string][]string{
			"Authorization": {"Bearer 4c7d659a2feaa0c55ad0"}, "Cookie": {"session=15d6c15b0f00a08"},
			"Content-Type": {"application/json"}, "Content-Length": {"48"},
		},
		Body: []byte(`{"name": "O'Hara", "password": "correct horse"}`),
	})
	const want = `curl -X POST "$URL"'/login?next=$(id)&token=***' -H 'Authorization: ***' ` +
		`-H 'Content-Type: application/json' -H 'Cookie: ***' -H Accept: -H User-Agent: ` +
		`--data-raw '{"name": "O'\''Hara", "password": "***"}'`
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if again := secrets.NewSet(nil, nil).Mask(got); again != got {
		t.Errorf("the masks of a report turn the command into %s", again)
	}
}

func TestCurlSendsTheVeryRequest(t *testing.T) {
	for _, program := range []string{"bash", "curl"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("the commands are run by %s, which is not installed", program)
		}
	}
	arrived := make(chan serial.Request, 10)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Header.Del("Content-Length")
		r.Header.Del("Connection")
		arrived <- serial.Request{Method: r.Method, Target: r.RequestURI, Host: r.Host, Header: r.Header, Body: body}
		io.WriteString(w, "done")
	}))
	server.Config.DisableGeneralOptionsHandler = true
	server.Start()
	defer server.Close()
	type header = map[string][]string
	for name, r := range map[string]serial.Request{
		"no body":                {},
		"brackets":               {Target: "/a?sort[by]=name&ids={1,2}&range=[1-3]"},
		"dot segments":           {Target: "/a/../b/./c//d/.."},
		"signs of the shell":     {Target: "/a?x=$(id)&y='!`"},
		"a number sign":          {Target: "/a?colour=#fff"},
		"letters beyond ASCII":   {Target: "/a?name=Zoë"},
		"a star":                 {Method: "OPTIONS", Target: "*"},
		"HEAD":                   {Method: "HEAD"},
		"HEAD with a body":       {Method: "HEAD", Body: []byte("a")},
		"GET with a body":        {Method: "GET", Body: []byte("a")},
		"a tenant's host":        {Host: "acme.shop.example:8443"},
		"a final newline":        {Body: []byte("{\"share\": \"5%\"}\r\n\n")},
		"inner newlines":         {Body: []byte("-a\n\\n'b'")},
		"zero bytes":             {Body: []byte("\x00\x001\xff\x00")},
		"bytes that are no text": {Body: []byte("\xff\x01")},
		"an at sign":             {Body: []byte("@ann")},
		"a longer body":          {Body: []byte(strings.Repeat("ab", 2000))},
		"empty headers":          {Header: header{"X-Flag": {""}, "Accept": {""}, "User-Agent": {""}}},
		"repeated headers":       {Header: header{"X-Tag": {"b", "", "a", "b"}, "Accept": {"text/csv", "text/html"}}},
		"headers of the client":  {Header: header{"User-Agent": {"app/2"}, "Accept-Encoding": {"gzip"}}},
	} {
		t.Run(name, func(t *testing.T) {
			r.Method = cmp.Or(r.Method, "POST")
			r.Target = cmp.Or(r.Target, "/a")
			r.Host = cmp.Or(r.Host, "example.com")
			command := curl(&r)
			if outside.Line(command) != command {
				t.Errorf("a report would change the command %q", command)
			}
			cmd := exec.Command("bash", "-c", command)
			cmd.Env = []string{"URL=" + server.URL, "PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir()}
			if out, err := cmd.CombinedOutput(); err != nil || len(arrived) != 1 {
				t.Fatalf("%s\nsends %d requests: %v\n%s", command, len(arrived), err, out)
			}
			got := <-arrived
			sameHead := got.Method == r.Method && got.Target == r.Target && got.Host == r.Host
			if !sameHead || !maps.EqualFunc(got.Header, r.Header, slices.Equal) || !bytes.Equal(got.Body, r.Body) {
				t.Errorf("%s\nsends %+v\nwant  %+v", command, got, r)
			}
		})
	}
}

func TestCurlShowsNoSecretInAnyFormOfBody(t *testing.T) {
	const secret = "Kq7vXw2mZp9d"
	for name, r := range map[string]serial.Request{
		"with a final newline": {Body: []byte(`{"password": "` + secret + "\"}\n")},
		"repeated without a name": {
			Header: map[string][]string{"X-Api-Key": {secret}}, Body: []byte("\x00" + secret),
		},
		"compressed": {Header: map[string][]string{"content-encoding": {"gzip"}}, Body: []byte("\x1f\x8b" + secret)},
	} {
		if command := curl(&r); strings.Contains(command, secret) {
			t.Errorf("%s: %s", name, command)
		}
	}
}

func TestSecretsOfRequestAreMaskedInStatements(t *testing.T) {
	known := secrets.NewSet(settingsOf(&serial.Request{
		Target: "/reset?token=9f86d081884c7d65", Body: []byte("name=margaret-h&token=MivFxYiSMMA4An9dP2%3D%3D"),
		Header: map[string][]string{"Authorization": {"Bearer 4c7d659a2feaa0c55ad0"}, "X-Api-Key": {"15d6c15b0f00a08"}},
	}), nil)
	got := known.Mask("SELECT (9f86d081884c7d65, MivFxYiSMMA4An9dP2==, 4c7d659a2feaa0c55ad0, 15d6c15b0f00a08, margaret-h)")
	if want := "SELECT (***, ***, ***, ***, margaret-h)"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestHandlersGetTheWholeBody(t *testing.T) {
	for _, size := range []int{0, 10, 3 << 20} {
		sent := strings.Repeat("x", size)
		r := httptest.NewRequest("POST", "/", io.MultiReader(strings.NewReader(sent))) // its length is not known
		peeked, isWhole := peekBody(r)
		if isWhole != (size < 1<<20) || isWhole && string(peeked) != sent {
			t.Errorf("of %d bytes, the watcher has %d, and whole is %t", size, len(peeked), isWhole)
		}
		if left, err := io.ReadAll(r.Body); string(left) != sent || err != nil {
			t.Errorf("of %d bytes, the handler gets %d, and the error %v", size, len(left), err)
		}
	}
}
