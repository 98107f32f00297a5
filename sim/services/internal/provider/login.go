package provider

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// The protocol of a login provider is the work of a library, which has to stay out of users' go.mod. So it runs in a
// program of its own, on a node that no fault reaches. The API on the issuer's node passes requests on to that program.

var loginProgram = control.OwnProgram("sim/services/servers/oidc")

// The program has these too.
const (
	loginAddress = "127.0.0.1:8080"
	claimsHeader = "Terrella-Claims"
	signingPath  = "/terrella/sign"
)

// Claims are the contents of a token.
type Claims map[string]json.RawMessage

// ParseClaims reads a JSON object, or "".
func ParseClaims(object string) (claims Claims, _ error) {
	if strings.TrimSpace(object) == "" {
		return nil, nil
	}
	if err := json.Unmarshal([]byte(object), &claims); err != nil {
		return nil, fmt.Errorf(`the claims %.80q are no JSON object such as {"sub": "ann"}: %w`, object, err)
	}
	return claims, nil
}

// A Login is the running program of a login provider.
type Login struct {
	transport *http.Transport
	usual     Claims

	mu   turn.Lock
	user string // the claims of whoever logs in next
}

// StartLogin starts the program for an issuer, and returns when it responds. Node is the name of the issuer's node.
func StartLogin(w *sim.World, node, issuer string, usual []Claims) *Login {
	control.OfWorld(w).Need(loginProgram)
	n := control.OfWorld(w).StartContainer(control.Container{
		Name: "oidc-of-" + node, Internal: true, Spared: true, Sink: true, Server: true,
		Steps: []control.Step{{Program: loginProgram, Args: []string{"oidc", "-issuer=" + issuer}}},
	})
	l := &Login{usual: make(Claims)}
	l.transport = &http.Transport{DialContext: n.Net().DialContext, DisableKeepAlives: true}
	for _, claims := range usual {
		maps.Copy(l.usual, claims)
	}
	_ = l.SignIn("") // no claims are valid ones
	for end := time.Now().Add(server.Patience); ; time.Sleep(time.Millisecond) {
		request, _ := http.NewRequest(http.MethodGet, "http://"+loginAddress+"/healthz", nil)
		if _, _, err := l.send(request); err == nil {
			return l
		} else if time.Now().After(end) {
			w.Fatalf("services: the login provider at %s does not respond: %v", issuer, err)
		}
	}
}

// merged returns some claims together with the usual ones, in the form of the header.
func (l *Login) merged(object string) (text string, err error) {
	kernel.Aside(func() {
		var own Claims
		own, err = ParseClaims(object)
		all := maps.Clone(l.usual)
		maps.Copy(all, own)
		encoded, _ := json.Marshal(all) // each value was JSON
		text = url.QueryEscape(string(encoded))
	})
	return text, err
}

// SignIn sets the claims of the users who log in from now on.
func (l *Login) SignIn(claims string) error {
	user, err := l.merged(claims)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.user = user
	return err
}

// Token returns a JWT with some claims.
func (l *Login) Token(claims string) (string, error) {
	header, err := l.merged(claims)
	if err != nil {
		return "", err
	}
	request, _ := http.NewRequest(http.MethodPost, "http://"+loginAddress+signingPath, nil)
	request.Header.Set(claimsHeader, header)
	response, body, err := l.send(request)
	if err == nil && response.StatusCode != http.StatusOK {
		err = errors.New(string(bytes.TrimSpace(body)))
	}
	return string(body), err
}

// HandlerFor is an [API.Login].
func (l *Login) HandlerFor(c *Call) http.Handler {
	endpoint := c.LoginEndpoint()
	if endpoint == "" {
		return nil
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		request := l.requestFor(endpoint, c)
		response, body, err := l.send(request)
		if err != nil {
			refuse(w, http.StatusBadGateway, err.Error())
			return
		}
		response.Header.Del("Connection")
		maps.Copy(w.Header(), response.Header)
		w.WriteHeader(response.StatusCode)
		w.Write(body) // the client may have hung up
	})
}

// requestFor returns a call as the program wants it.
func (l *Login) requestFor(endpoint Endpoint, c *Call) *http.Request {
	target := url.URL{Scheme: "http", Host: loginAddress, Path: string(endpoint), RawQuery: c.request.URL.RawQuery}
	request, _ := http.NewRequest(c.request.Method, target.String(), bytes.NewReader(c.body)) // both have been parsed
	request.Header = c.request.Header.Clone()
	claims, _ := l.merged("")
	if endpoint == Authorization {
		l.mu.Lock()
		claims = l.user
		l.mu.Unlock()
	}
	request.Header.Set(claimsHeader, claims)
	return request
}

func (l *Login) send(request *http.Request) (*http.Response, []byte, error) {
	response, err := l.transport.RoundTrip(request)
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	body, err := outside.ReadAll(response.Body, maxBodyBytes)
	return response, body, err
}
