package main

import (
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/go-jose/go-jose/v4"
	"github.com/zitadel/oidc/v3/pkg/oidc"
)

func start(t *testing.T) *server {
	t.Helper()
	s, err := newServer("https://login.example")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// ask sends a GET request, or a POST if there is a form. It decodes the response if that is JSON.
func (s *server) ask(target, form string, into any) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodGet, target, nil)
	if form != "" {
		r = httptest.NewRequest(http.MethodPost, target, strings.NewReader(form))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	response := httptest.NewRecorder()
	s.ServeHTTP(response, r)
	_ = json.Unmarshal(response.Body.Bytes(), into)
	return response
}

func TestCertificatesVerifyTokens(t *testing.T) {
	s := start(t)
	var set jose.JSONWebKeySet
	s.ask("/jwks", "", &set)
	var byID map[string]string
	s.ask(certificatesPath, "", &byID)
	signed := s.ask(signingPath, "", nil).Body.String()
	token, err := jose.ParseSignedCompact(signed, []jose.SignatureAlgorithm{jose.RS256})
	if err != nil {
		t.Fatal(err)
	}
	id := token.Signatures[0].Header.KeyID
	block, _ := pem.Decode([]byte(byID[id]))
	if block == nil || len(set.Key(id)) != 1 || len(set.Key(id)[0].Certificates) != 1 {
		t.Fatalf("the key %s lacks a certificate in %v or in %v", id, set, byID)
	}
	ofGoogle, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	for _, certificate := range []*x509.Certificate{set.Key(id)[0].Certificates[0], ofGoogle} {
		if _, err := token.Verify(certificate.PublicKey); err != nil {
			t.Error(err)
		}
	}
}

func TestSessionWithoutOfflineAccess(t *testing.T) {
	const client = "client_id=shop&client_secret=any&redirect_uri=http://shop.example/back"
	s := start(t)
	back, err := url.Parse(s.ask("/authorize?response_type=code&"+client, "", nil).Header().Get("Location"))
	if err != nil {
		t.Fatal(err)
	}
	exchange := client + "&grant_type=authorization_code&code=" + back.Query().Get("code")
	var tokens oidc.AccessTokenResponse
	s.ask("/oauth/token", exchange, &tokens)
	if tokens.RefreshToken == "" || tokens.IDToken == "" || tokens.Scope.String() != "openid" {
		t.Fatalf("the code gives %+v", tokens)
	}
	var introspection struct{ Active bool }
	if s.ask("/oauth/introspect", client+"&token="+tokens.AccessToken, &introspection); !introspection.Active {
		t.Error("the access token is not active")
	}
	refresh := client + "&grant_type=refresh_token&refresh_token=" + tokens.RefreshToken
	for _, step := range []struct {
		what, path, form string
		want             int
	}{
		{"the used code", "/oauth/token", exchange, http.StatusBadRequest},
		{"introspection without a secret", "/oauth/introspect", "client_id=shop&token=x", http.StatusUnauthorized},
		{"the refresh token", "/oauth/token", refresh, http.StatusOK},
		{"the logout", "/end_session", client + "&refresh_token=" + tokens.RefreshToken, http.StatusNoContent},
		{"the refresh token after the logout", "/oauth/token", refresh, http.StatusBadRequest},
	} {
		if got := s.ask(step.path, step.form, nil); got.Code != step.want {
			t.Errorf("%s gets %d %s; want %d", step.what, got.Code, got.Body, step.want)
		}
	}
}

func TestLogoutLeadsBack(t *testing.T) {
	const home = "https://shop.example/bye"
	s := start(t)
	for _, parameter := range []string{"post_logout_redirect_uri", "returnTo", "logout_uri"} {
		if got := s.ask("/end_session?"+parameter+"="+home, "", nil).Header().Get("Location"); got != home {
			t.Errorf("a logout with %s leads to %q", parameter, got)
		}
	}
}
