package overlap

import (
	"io"
	"net/http/httptest"
	"strings"
	"testing"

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
		`-H 'Content-Type: application/json' -H 'Cookie: ***' ` +
		`--data-raw '{"name": "O'\''Hara", "password": "***"}'`
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if again := secrets.NewSet(nil, nil).Mask(got); again != got {
		t.Errorf("the masks of a report turn the command into %s", again)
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
