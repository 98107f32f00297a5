package explore

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/requests"
)

// A client sends requests as workload.HTTP does.
type client struct {
	system  System
	http    http.Client
	header  []string // of each request
	answers requests.Answers
	// keepsSession says that it ignores the cookies that it gets for a password, which would make it somebody else.
	keepsSession bool
	values       int
	waited       time.Duration
}

func newClient(s System) *client {
	jar, _ := cookiejar.New(nil) // it has no options that could be wrong
	return &client{system: s, http: http.Client{Transport: new(http.Transport), Jar: jar}, answers: requests.Answers{}}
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
	return status > 0 && status < http.StatusBadRequest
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

// windows are those of the usual rate limits, for a response that does not say how long to wait.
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
	r.Status, r.Diverted, r.value = 0, false, value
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
	sender := c.http
	sender.Timeout = longTime
	if c.keepsSession && r.mayLogIn() {
		sender.Jar = sealedJar{sender.Jar}
	}
	response, err := sender.Do(request)
	if err != nil {
		return reply{}, err
	}
	defer response.Body.Close()
	const largest = 16 << 20
	text, err := outside.ReadAll(response.Body, largest)
	if err != nil {
		return reply{}, err
	}
	// A router may add or remove a slash. A redirect that keeps a method other than GET has only moved the route.
	first, last := request.URL.Path, response.Request
	moved := strings.TrimSuffix(last.URL.Path, "/") == strings.TrimSuffix(first, "/") || r.Method != http.MethodGet
	r.Status, r.Diverted = response.StatusCode, last.Method != r.Method || !moved
	r.answer, r.text = requests.NewAnswer(response.Header, text), string(text)
	if r.Diverted {
		r.text = "redirected to " + last.URL.Path
	}
	if r.Accepted() && r.Name != "" {
		c.answers[r.Name] = r.answer
	}
	return reply{r.Status, sha256.Sum256([]byte(strings.ReplaceAll(string(text), first, "")))}, nil
}

func (c *client) newRequest(r Request) (*http.Request, error) {
	if name := c.lacks(r); name != "" && r.Source == Answer { // elsewhere it may be the program's own text
		return nil, fmt.Errorf("it refers to %s, but no accepted request has that name", name)
	}
	r.Header = slices.Concat(c.header, r.Header)
	filled, err := c.answers.Fill(r.fixed().Request)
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
