package overlap

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/serial"
)

// curl returns a command of one line that sends a request to the server at $URL, with a mask in the place of each
// secret.
func curl(r *serial.Request) string {
	known := secrets.NewSet(settingsOf(r), nil)
	header := make(http.Header)
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		for _, value := range r.Header[name] {
			header.Add(name, secrets.Replace(value, known.FindInField(name, value)))
		}
	}
	words := slices.Concat([]string{"curl"}, methodWords(r), targetWords(known.Mask(r.Target)), headerWords(r, header))
	if len(r.Body) > 0 {
		words = append(words, bodyWords(known.Mask(string(r.Body)), header))
	}
	return strings.Join(words, " ")
}

func methodWords(r *serial.Request) []string {
	switch {
	case r.Method != http.MethodHead:
		return []string{"-X", shell.Quote(cmp.Or(r.Method, http.MethodGet))}
	case len(r.Body) == 0:
		return []string{"--head"} // with -X, curl would wait for the body of the response
	}
	return []string{"-X", http.MethodHead, "--ignore-content-length", "-H", shell.Quote("Connection: close")}
}

func targetWords(target string) (words []string) {
	target = strings.ReplaceAll(target, " ", "%20") // only a test without a socket can have one
	isAltered := func(c rune) bool { return c == '#' || c < ' ' || c > '~' }
	if !strings.HasPrefix(target, "/") || strings.ContainsFunc(target, isAltered) {
		return []string{`"$URL"`, "--request-target", shell.Quote(target)}
	}
	words = []string{`"$URL"` + shell.Quote(target)}
	if strings.ContainsAny(target, "[]{}") {
		words = append(words, "--globoff")
	}
	if strings.Contains(target, "/.") {
		words = append(words, "--path-as-is")
	}
	return words
}

// headerWords returns the flags for the Host of a request and for its header, which it changes.
func headerWords(r *serial.Request, header http.Header) (words []string) {
	header.Del("Host") // a handler takes it from the request alone
	address, err := netip.ParseAddrPort(r.Host)
	isOfTestServer := err == nil && address.Addr().IsLoopback() // $URL takes its place
	if r.Host != "" && !isOfTestServer {
		header.Set("Host", r.Host)
	}
	addedByCurl := []string{"Accept", "User-Agent"}
	if len(r.Body) > 0 {
		header.Del("Content-Length") // curl counts the body, in which a mask has yet to be replaced
		addedByCurl = append(addedByCurl, "Content-Type")
	}
	if len(r.Body) > 1024 {
		addedByCurl = append(addedByCurl, "Expect")
	}
	for _, name := range slices.Sorted(maps.Keys(header)) {
		for _, value := range header[name] {
			line := name + ": " + value
			if strings.TrimSpace(value) == "" {
				line = name + ";" // with a colon, curl would leave the header out
			}
			words = append(words, "-H", shell.Quote(line))
		}
	}
	for _, name := range addedByCurl {
		if header[name] == nil {
			words = append(words, "-H", name+":")
		}
	}
	if header.Get("Accept-Encoding") != "" {
		words = append(words, "--compressed") // so that the response can be read
	}
	return words
}

func bodyWords(body string, header http.Header) string {
	const maxBodyLen = 8000
	// If the file is missing, the shell runs nothing. Curl itself would send an empty body.
	const fromFile = "--data-binary @- <body # write the body to that file first; it is not shown, since it "
	switch {
	case cmp.Or(header.Get("Content-Encoding"), "identity") != "identity":
		return fromFile + "is compressed" // which hides its secrets from the masks
	case len(body) > maxBodyLen:
		return fromFile + fmt.Sprintf("has %d bytes", len(body))
	case strings.HasSuffix(body, "\n"), strings.Contains(body, "\x00"): // no argument on one line can hold that
		return "--data-binary @<(printf '" + shell.Format(body) + "')"
	}
	return "--data-raw " + shell.Quote(body)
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
