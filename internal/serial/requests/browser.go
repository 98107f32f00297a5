package requests

import (
	"errors"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/internal/base/protocol"
)

// A world's client stands in for a browser. But it reaches the server by the name of its node and without TLS, while
// the program believes that it has a public URL. This file bridges that difference.

// NewClient returns a client with cookies and connections of its own.
func NewClient() http.Client {
	jar, _ := cookiejar.New(nil) // it has no options that could be wrong
	return http.Client{Transport: new(http.Transport), Jar: lenientJar{jar}, CheckRedirect: redirect}
}

// A lenientJar also takes the cookies that a server has meant for HTTPS, or for its public domain.
type lenientJar struct{ http.CookieJar }

func (j lenientJar) SetCookies(from *url.URL, cookies []*http.Cookie) {
	for _, c := range cookies {
		c.Secure = c.Secure && from.Scheme == "https"
		if !strings.HasSuffix("."+from.Hostname(), "."+strings.TrimPrefix(c.Domain, ".")) {
			c.Domain = ""
		}
	}
	j.CookieJar.SetCookies(from, cookies)
}

// WithAlias returns a jar in which a second host has the cookies of some server, whatever their paths.
func WithAlias(jar http.CookieJar, alias, server string) http.CookieJar {
	return aliasedJar{jar, alias, server}
}

type aliasedJar struct {
	http.CookieJar
	alias, server string
}

func (j aliasedJar) real(u *url.URL) *url.URL {
	own := *u
	if own.Host == j.alias {
		own.Host = j.server
	}
	return &own
}

func (j aliasedJar) Cookies(u *url.URL) []*http.Cookie { return j.CookieJar.Cookies(j.real(u)) }
func (j aliasedJar) SetCookies(u *url.URL, all []*http.Cookie) {
	j.CookieJar.SetCookies(j.real(u), all)
}

// redirect is an http.Client.CheckRedirect. A login provider sends a browser back to the public URL that the program
// has named as its redirect_uri (RFC 6749, section 3.1.2). That host is the server of the first request.
func redirect(next *http.Request, earlier []*http.Request) error {
	const maxRedirects = 10
	if len(earlier) >= maxRedirects {
		return errors.New("stopped after 10 redirects")
	}
	for _, r := range earlier {
		if public := callbackOf(r); public != nil && public.Host == next.URL.Host {
			next.URL.Scheme, next.URL.Host = earlier[0].URL.Scheme, earlier[0].URL.Host
			next.Host = earlier[0].Host
		}
	}
	return nil
}

// callbackOf returns the redirect_uri of an authorization request, and nil for any other request.
func callbackOf(r *http.Request) *url.URL {
	if !strings.Contains(r.URL.RawQuery, "redirect_uri=") {
		return nil
	}
	callback, _ := url.Parse(r.URL.Query().Get("redirect_uri"))
	return callback
}

// IsAuthorization reports whether a request asks a login provider to log the user in.
func IsAuthorization(r *http.Request) bool { return callbackOf(r) != nil }

// generatedWord matches one with a digit, or a long one.
var generatedWord = regexp.MustCompile(`[\w-]*\d[\w-]*|[\w-]{16,}`)

// PageShape is the same for the targets of one kind of page, such as /orders/7 and /orders/8.
func PageShape(target string) string { return generatedWord.ReplaceAllString(target, "*") }

// A Journey says how a request has come to its last response.
type Journey struct {
	// Location is where the server has sent the client once it had handled the request, and is nil without such a
	// redirect. One that only moves the route, as by adding a slash, does not count.
	Location *url.URL
	// LoggedIn says that the client has been to a login provider and back.
	LoggedIn bool
	// Status and Header come from the response with the Location.
	Status int
	Header http.Header

	isElsewhere bool // the last redirect has led to another host
}

// Follow has a client of [NewClient] send a request, and follow its redirects. It returns the journey even with an
// error.
func Follow(client http.Client, request *http.Request) (*http.Response, Journey, error) {
	var j Journey
	if request.Host != "" && request.Host != request.URL.Host {
		client.Jar = WithAlias(client.Jar, request.Host, request.URL.Host)
	}
	check := client.CheckRedirect
	client.CheckRedirect = func(next *http.Request, earlier []*http.Request) error {
		err := check(next, earlier)
		j.isElsewhere = next.URL.Host != request.URL.Host
		keepsPath := strings.TrimSuffix(next.URL.Path, "/") == strings.TrimSuffix(request.URL.Path, "/")
		isMoved := next.Method == request.Method && (keepsPath || request.Method != http.MethodGet)
		if j.Location == nil && !isMoved {
			j.Location, j.Status, j.Header = next.URL, next.Response.StatusCode, next.Response.Header
		}
		if IsAuthorization(earlier[len(earlier)-1]) && !j.isElsewhere && next.URL.Query().Has("code") {
			j.LoggedIn = true
		}
		return err
	}
	response, err := client.Do(request)
	return response, j, err
}

// LacksPage reports whether a write was redirected to a page that the world does not have. An example is a front end
// that another server delivers, or the checkout of a payment provider.
func (j Journey) LacksPage(method string, last *http.Response) bool {
	if j.Location == nil || protocol.IsSafeMethod(method) && !j.LoggedIn {
		return false
	}
	if last == nil {
		return j.isElsewhere
	}
	return last.StatusCode == http.StatusNotFound
}

// Cookies returns a function that finds the cookie with a name among the cookies that a client would send to a URL.
func Cookies(client http.Client, target string) func(name string) (string, bool) {
	return func(name string) (string, bool) {
		u, err := url.Parse(target)
		if err != nil {
			return "", false
		}
		for _, c := range client.Jar.Cookies(u) {
			if c.Name == name {
				return c.Value, true
			}
		}
		return "", false
	}
}
