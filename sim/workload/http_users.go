package workload

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// This file has the users of an HTTP client, and their logins.

// people is what the users of one client have in common.
type people struct {
	mu      turn.Lock
	answers requests.Answers
	// loggedIn says that Send was called, which is how a client logs in. Logins has the paths that have got a password.
	loggedIn bool
	logins   []string
	users    []*HTTP // see HTTP.As
	// sent has the first requests of Send that were accepted.
	sent []requests.Request
}

// As returns the client of another user, who has cookies and a Header of their own. A request is sent by that client if
// it begins with the user's name, as in "as bob: POST /bids". All users share the responses that have names.
func (c *HTTP) As(user string) *HTTP {
	all := c.shared()
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, other := range all.users {
		if other.user == user {
			return other
		}
	}
	other := &HTTP{Header: make(http.Header), base: c.base, client: requests.NewClient(), world: c.world}
	other.client.Transport = c.client.Transport
	other.user, other.first = user, c.firstUser()
	all.users = append(all.users, other)
	return other
}

func (c *HTTP) firstUser() *HTTP { return cmp.Or(c.first, c) }
func (c *HTTP) shared() *people  { return &c.firstUser().people }

// sender returns the client that sends a request.
func (c *HTTP) sender(r requests.Request) *HTTP {
	if r.User == "" {
		return c
	}
	return c.As(r.User)
}

// fork returns a client with the login of one that was made for some server, and with connections of its own to
// another server.
func (c *HTTP) fork(server, other string) *HTTP {
	f := c.movedTo(server, other, new(http.Transport))
	all := c.shared()
	all.mu.Lock()
	f.people.answers, f.people.logins = all.answers, all.logins
	users := slices.Clone(all.users)
	all.mu.Unlock()
	for _, user := range users {
		moved := user.movedTo(server, other, f.client.Transport)
		moved.user, moved.first = user.user, f
		f.people.users = append(f.people.users, moved)
	}
	return f
}

// movedTo is fork for one user.
func (c *HTTP) movedTo(server, other string, transport http.RoundTripper) *HTTP {
	f := &HTTP{Header: c.Header, base: c.base, client: c.client, world: c.world}
	f.client.Transport = transport
	from, fromErr := url.Parse(c.base)
	to, toErr := url.Parse(baseOf(other))
	if other != server && c.base == baseOf(server) && fromErr == nil && toErr == nil {
		f.base = to.String()
		f.client.Jar = requests.WithAlias(c.client.Jar, to.Host, from.Host) // as behind one load balancer
	}
	return f
}

// noteLogins is told of the requests of Send.
func (c *HTTP) noteLogins(texts []string) {
	var paths []string
	kernel.Aside(func() {
		for _, text := range texts {
			if r := requests.Parse(text); requests.CarriesPassword(r.Body) {
				path, _, _ := strings.Cut(r.Target, "?")
				paths = append(paths, path)
			}
		}
	})
	all := c.shared()
	all.mu.Lock()
	defer all.mu.Unlock()
	all.loggedIn = true
	all.logins = slices.Concat(all.logins, paths)
}

// noteSent is told of each request of Send that was accepted.
func (c *HTTP) noteSent(r requests.Request) {
	const maxSent = 100 // a login comes early, and other workloads may call Send all the time
	r.User = cmp.Or(r.User, c.user)
	kernel.Aside(func() {
		all := c.shared()
		all.mu.Lock()
		defer all.mu.Unlock()
		if len(all.sent) < maxSent {
			all.sent = append(all.sent, r)
		}
	})
}

// known returns the answers that have names. The result never changes.
func (c *HTTP) known() requests.Answers {
	all := c.shared()
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.answers
}

func (c *HTTP) setKnown(answers requests.Answers) {
	all := c.shared()
	all.mu.Lock()
	defer all.mu.Unlock()
	all.answers = answers
}

// isLoginPage reports whether a redirect leads to where the client has logged in.
func (c *HTTP) isLoginPage(j requests.Journey) bool {
	all := c.shared()
	all.mu.Lock()
	defer all.mu.Unlock()
	return j.LoggedIn || slices.Contains(all.logins, j.Location.Path)
}
