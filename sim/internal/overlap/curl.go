package overlap

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/serial"
)

// ofTransport has the headers that curl sets by itself.
var ofTransport = []string{"Accept-Encoding", "Connection", "Content-Length", "User-Agent"}

// curl returns a command that sends a request to the server at $URL, with a mask in the place of each secret.
func curl(r *serial.Request) string {
	const maxBodyLen = 2000
	known := secrets.NewSet(nil, nil)
	words := []string{"curl", "-X", shell.Quote(cmp.Or(r.Method, "GET")), `"$URL"` + shell.Quote(known.Mask(r.Target))}
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		for _, value := range r.Header[name] {
			if !slices.Contains(ofTransport, name) {
				words = append(words, "-H", shell.Quote(name+": "+secrets.Replace(value, known.FindInField(name, value))))
			}
		}
	}
	switch {
	case len(r.Body) == 0:
	case len(r.Body) > maxBodyLen || !utf8.Valid(r.Body):
		words = append(words, fmt.Sprintf("--data-binary @body # of %d bytes, which are not shown", len(r.Body)))
	default:
		words = append(words, "--data-raw", shell.Quote(known.Mask(strings.TrimSuffix(string(r.Body), "\n"))))
	}
	return strings.Join(words, " ")
}

// settingsOf returns the parts of a request in the form of settings. A world that has those masks the request's secrets
// wherever they turn up, as in the parameters of a statement.
func settingsOf(r *serial.Request) []string {
	settings := []string{"target=" + r.Target, "body=" + string(r.Body)}
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		for _, value := range r.Header[name] {
			settings = append(settings, name+"="+value)
		}
	}
	return settings
}
