// Oidc is an OpenID Connect provider that accepts any client and any secret, and logs a user in without a form. The
// library zitadel/oidc speaks the protocol.
//
// No program under test talks to it. The fake on the issuer's node passes their requests on, and adds a header with the
// claims that the test wants in the tokens. All state is in memory, because no fault reaches this program.
package main

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"flag"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"

	"github.com/zitadel/oidc/v3/pkg/op"
)

// Package provider of sim/services has these too.
const (
	address      = "127.0.0.1:8080"
	claimsHeader = "Terrella-Claims"
	signingPath  = "/terrella/sign"
	// certificatesPath has the keys in Google's older form.
	certificatesPath = "/certificates"
)

func main() {
	log.SetFlags(0)
	issuer := flag.String("issuer", "", "the `URL` that tokens name as their issuer")
	flag.Parse()
	s, err := newServer(*issuer)
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe(address, s))
}

type server struct {
	issuer   string
	storage  *storage
	provider http.Handler
	// certificate makes one for the key when it is first needed.
	certificate func() (*x509.Certificate, error)
}

func newServer(issuer string) (*server, error) {
	s := &server{issuer: issuer, storage: newStorage()}
	s.certificate = sync.OnceValues(s.storage.key.certificate)
	config := &op.Config{
		CodeMethodS256: true, AuthMethodPost: true, GrantTypeRefreshToken: true, DefaultLogoutRedirectURI: issuer,
	}
	var err error
	s.provider, err = op.NewProvider(config, s.storage, op.StaticIssuer(issuer),
		op.WithAllowInsecure(), op.WithCustomKeysEndpoint(op.NewEndpoint("jwks")))
	return s, err
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	v, err := visitOf(r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	r = r.WithContext(context.WithValue(r.Context(), visitKey{}, v))
	switch r.URL.Path {
	case signingPath:
		token, err := s.storage.sign(s.issuer, v.claims)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		w.Write([]byte(token))
	case "/authorize":
		s.authorize(w, r)
	case "/jwks":
		s.serveKeys(w)
	case certificatesPath:
		s.serveCertificates(w)
	case "/oauth/token":
		s.grantTokens(w, r)
	case "/oauth/introspect":
		s.introspect(w, r)
	case "/end_session":
		s.logOut(w, r)
	default:
		s.provider.ServeHTTP(w, r)
	}
}

// authorize skips the page on which a user would log in.
func (s *server) authorize(w http.ResponseWriter, r *http.Request) {
	if r.Form.Get("scope") == "" { // plain OAuth needs none
		r.Form.Set("scope", "openid")
	}
	first := httptest.NewRecorder()
	s.provider.ServeHTTP(first, r)
	if id, ok := strings.CutPrefix(first.Header().Get("Location"), loginPage); ok {
		next := httptest.NewRequestWithContext(r.Context(), http.MethodGet, "/authorize/callback?id="+id, nil)
		s.provider.ServeHTTP(w, next)
		return
	}
	passOn(w, first)
}

func passOn(w http.ResponseWriter, response *httptest.ResponseRecorder) {
	maps.Copy(w.Header(), response.Header())
	w.WriteHeader(response.Code)
	w.Write(response.Body.Bytes())
}

// A visit is what the storage needs to know of the present request.
type visit struct {
	form      url.Values
	hasSecret bool
	claims    claims
}

type visitKey struct{}

func visitOf(r *http.Request) (*visit, error) {
	v := &visit{claims: make(claims)}
	if err := r.ParseForm(); err != nil {
		return nil, err
	}
	if strings.HasPrefix(r.Header.Get("Content-Type"), "application/json") { // some providers take that too
		var fields map[string]string
		if err := json.NewDecoder(r.Body).Decode(&fields); err != nil {
			return nil, err
		}
		for name, value := range fields {
			r.Form.Set(name, value)
			r.PostForm.Set(name, value)
		}
	}
	v.form = r.Form
	_, secret, _ := r.BasicAuth()
	v.hasSecret = secret != "" || r.Form.Get("client_secret") != ""
	text, err := url.QueryUnescape(r.Header.Get(claimsHeader))
	if err != nil || text == "" {
		return v, err
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	return v, decoder.Decode(&v.claims)
}

func visitIn(ctx context.Context) *visit { return ctx.Value(visitKey{}).(*visit) }
