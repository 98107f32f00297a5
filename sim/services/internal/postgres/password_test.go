package postgres

import (
	"strings"
	"testing"
)

func FuzzAuthenticationRequest(f *testing.F) {
	f.Add("\x00\x00\x00\x05salt")
	f.Add("\x00\x00\x00\x0br=terrella1,s=c2FsdA==,i=2")
	f.Add("\x00\x00\x00\x0br=terrella1,s=,i=-1")
	f.Fuzz(func(t *testing.T, request string) {
		const password = "open, sesame" // no nonce has a comma
		response, _ := account{user: "ann", password: password}.prove(request)
		if asked := strings.HasPrefix(request, "\x00\x00\x00\x03"); strings.Contains(response, password) != asked {
			t.Errorf("the response to %q is %q", request, response)
		}
	})
}
