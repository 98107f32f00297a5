package explore

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/graphql"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A client sends requests as workload.HTTP does.
type client struct {
	system  System
	http    http.Client
	header  []string               // of each request of the usual user
	others  map[string]http.Client // the other users
	answers requests.Answers
	// keepsSession says that it ignores the cookies that it gets for a password, which would make it somebody else.
	keepsSession bool
	values       int
	waited       time.Duration
}

func newClient(s System) *client {
	c := &client{
		system: s, http: requests.NewClient(), answers: requests.Answers{}, others: make(map[string]http.Client),
	}
	if token := s.Token(); token != "" {
		c.answers[providerName] = requests.NewAnswer(nil, []byte(token))
	}
	return c
}

const (
	providerName = "token_of_provider"
	// ProviderCredential stands for a header with a token of the login provider.
	ProviderCredential = "Authorization: Bearer ${" + providerName + "}"
)

// browserOf returns the client of a user.
func (c *client) browserOf(user string) http.Client {
	if user == "" {
		return c.http
	}
	if _, known := c.others[user]; !known {
		other := requests.NewClient()
		other.Transport = c.http.Transport
		c.others[user] = other
	}
	return c.others[user]
}

func (c *client) close() { c.http.CloseIdleConnections() }

// loginValue is the one that workload.Serial gives the first call of Send.
const loginValue = "value-100000001"

func (c *client) newValue() string {
	c.values++
	return fmt.Sprint("value-", 100_000+c.values)
}

// sendStep sends a request of a setup, and reports whether it has worked. A form answers with a redirect.
func (c *client) sendStep(r *Request, value string) bool {
	status := c.send(r, value).status
	return status > 0 && status < http.StatusBadRequest && !r.HasErrors
}

// setUp reports whether all of some steps work.
func (c *client) setUp(steps []Step) bool {
	for _, s := range steps {
		switch {
		case s.Credential != "":
			c.use(s.Credential)
		case s.SQL != "":
			if c.system.Exec(s.Database, s.SQL) != nil {
				return false
			}
		case !c.sendStep(&s.Request, loginValue):
			return false
		}
	}
	return true
}

// A sealedJar takes no further cookies.
type sealedJar struct{ http.CookieJar }

func (sealedJar) SetCookies(*url.URL, []*http.Cookie) {}

// A reply is what tells the answer of a handler from that to a path which the program lacks.
type reply struct {
	status int      // 0 for none
	text   [32]byte // a hash, without the request's path
}

// windows are the periods of the usual rate limits, for a response that does not say how long to wait.
var windows = []time.Duration{time.Second, time.Minute, 15 * time.Minute}

// patience is how long a client waits for rate limits in all.
const patience = 2 * time.Hour

// send fills in the outcome of a request, and remembers its answer if it has a name. Many wrong guesses may have used
// up a rate limit, so it waits for that.
func (c *client) send(r *Request, value string) reply {
	got := c.sendOnce(r, value)
	for _, wait := range windows {
		if r.Status != http.StatusTooManyRequests || c.waited >= patience {
			break
		}
		after, _ := r.answer.Field("Retry-After")
		if seconds, err := strconv.ParseUint(after, 10, 16); err == nil {
			wait = min(time.Duration(seconds+1)*time.Second, slices.Max(windows))
		}
		c.waited += wait
		c.system.Wait(wait)
		got = c.sendOnce(r, value)
	}
	return got
}

func (c *client) sendOnce(r *Request, value string) reply {
	r.Status, r.Diverted, r.offersLogin = 0, false, false
	r.HasErrors = false
	r.value = value
	got, err := c.exchange(r)
	if transport := new(url.Error); errors.As(err, &transport) {
		r.text = transport.Err.Error()
	} else if err != nil {
		r.text = err.Error()
	}
	return got
}

func (c *client) exchange(r *Request) (reply, error) {
	request, err := c.newRequest(*r)
	if err != nil {
		return reply{}, err
	}
	mail := c.system.Mail()
	response, journey, err := requests.Follow(c.senderOf(r), request)
	var text []byte
	if err == nil {
		defer response.Body.Close()
		const largest = 16 << 20
		text, err = outside.ReadAll(response.Body, largest)
	}
	switch {
	case journey.LacksPage(r.Method, response):
		r.Status, r.answer, text = journey.Status, requests.NewAnswer(nil, nil), nil
	case err != nil:
		return reply{}, err
	default:
		r.Status, r.answer = response.StatusCode, requests.NewAnswer(response.Header, text)
	}
	r.answer, r.text = r.answer.Redirected(journey), string(text)
	r.answer.Mail = mail
	r.HasErrors = requests.OperationOf(r.Body).Kind != "" && graphql.IsRefusal(text)
	first := request.URL.Path
	r.page = ""
	if journey.Location != nil {
		r.page = requests.PageShape(journey.Location.RequestURI())
		isBack := r.Method == http.MethodGet && !r.offersLogin && response != nil && response.Request.URL.Path == first
		r.Diverted = r.page != r.pageAfterWrite && !isBack
	}
	if r.Diverted {
		r.text = "redirected to " + journey.Location.Path
	}
	if r.Accepted() && r.Name != "" {
		c.answers[r.Name] = r.answer
	}
	return reply{r.Status, sha256.Sum256([]byte(strings.ReplaceAll(string(text), first, "")))}, nil
}

// senderOf returns the client for a request. One that keeps its session does not go on to a login provider.
func (c *client) senderOf(r *Request) http.Client {
	sender := c.browserOf(r.User)
	sender.Timeout = longTime
	if !c.keepsSession || r.User != "" {
		return sender
	}
	if r.mayLogIn() {
		sender.Jar = sealedJar{sender.Jar}
	}
	check := sender.CheckRedirect
	sender.CheckRedirect = func(next *http.Request, earlier []*http.Request) error {
		if requests.IsAuthorization(next) {
			r.offersLogin = true
			return http.ErrUseLastResponse
		}
		return check(next, earlier)
	}
	return sender
}

func (c *client) newRequest(r Request) (*http.Request, error) {
	if name := c.lacks(r); name != "" && r.Source == Answer { // elsewhere it may be the program's own text
		return nil, fmt.Errorf("it refers to %s, but no accepted request has that name", name)
	}
	if r.User == "" {
		r.Header = slices.Concat(c.header, r.Header)
	}
	filled, err := c.answers.Fill(r.fixed().Request, requests.Cookies(c.browserOf(r.User), r.Server+r.Target))
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequest(filled.Method, r.Server+filled.Target, strings.NewReader(filled.Body))
	if err != nil {
		return nil, err
	}
	if filled.Body != "" {
		request.Header.Set("Content-Type", "application/json")
	}
	filled.AddTo(request.Header)
	request.Host = cmp.Or(request.Header.Get("Host"), request.Host)
	return request, nil
}

// lacks returns the name of a response that a request refers to and that the client does not have, or "".
func (c *client) lacks(r Request) string {
	for _, name := range r.needs() {
		if _, has := c.answers[name]; !has {
			return name
		}
	}
	return ""
}
