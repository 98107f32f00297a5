package main

// This file has what the providers that programs are written for offer beyond the library's reading of the protocol.

import (
	"cmp"
	"crypto/sha1"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"net/url"

	"github.com/go-jose/go-jose/v4"
	"github.com/zitadel/oidc/v3/pkg/oidc"
)

// serveKeys gives the key as a certificate too, as Auth0, Entra and Keycloak do.
func (s *server) serveKeys(w http.ResponseWriter) {
	certificate, err := s.certificate()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	key := publicKey{s.storage.key}
	thumbprint := sha1.Sum(certificate.Raw)
	respond(w, jose.JSONWebKeySet{Keys: []jose.JSONWebKey{{
		KeyID: key.ID(), Algorithm: string(key.Algorithm()), Use: key.Use(), Key: key.Key(),
		Certificates: []*x509.Certificate{certificate}, CertificateThumbprintSHA1: thumbprint[:],
	}}})
}

// serveCertificates responds as Google does. Firebase's SDKs keep the certificates for as long as its header says.
func (s *server) serveCertificates(w http.ResponseWriter) {
	certificate, err := s.certificate()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw})
	w.Header().Set("Cache-Control", "public, max-age=21600")
	respond(w, map[string]string{s.storage.key.ID(): string(text)})
}

// grantTokens gives a refresh token for each code, as Cognito and Keycloak do. The library would give one only for the
// scope offline_access.
func (s *server) grantTokens(w http.ResponseWriter, r *http.Request) {
	g, err := s.storage.find(r.Form.Get("code")) // the library uses the code up
	response := httptest.NewRecorder()
	s.provider.ServeHTTP(response, r)
	var tokens oidc.AccessTokenResponse
	if err != nil || response.Code != http.StatusOK || json.Unmarshal(response.Body.Bytes(), &tokens) != nil {
		passOn(w, response)
		return
	}
	if tokens.RefreshToken == "" {
		tokens.RefreshToken = s.storage.add(g)
	}
	w.Header().Set("Cache-Control", "no-store")
	respond(w, tokens)
}

// introspect also takes a client's secret from the form. The library looks only for Basic authentication.
func (s *server) introspect(w http.ResponseWriter, r *http.Request) {
	if secret := r.Form.Get("client_secret"); secret != "" {
		r.SetBasicAuth(url.QueryEscape(r.Form.Get("client_id")), url.QueryEscape(secret))
	}
	s.provider.ServeHTTP(w, r)
}

// logOut also takes the parameters returnTo of Auth0 and logout_uri of Cognito, and revokes a refresh token as
// Keycloak does.
func (s *server) logOut(w http.ResponseWriter, r *http.Request) {
	s.storage.RevokeToken(r.Context(), r.Form.Get("refresh_token"), "", "")
	const standard = "post_logout_redirect_uri"
	target := cmp.Or(r.Form.Get(standard), r.Form.Get("returnTo"), r.Form.Get("logout_uri"))
	if target == "" { // a real provider would show a page of its own
		w.WriteHeader(http.StatusNoContent)
		return
	}
	r.Form.Set(standard, target)
	if r.Form.Get("client_id") == "" && r.Form.Get("id_token_hint") == "" { // the library would ignore the target
		r.Form.Set("client_id", "any")
	}
	s.provider.ServeHTTP(w, r)
}

func respond(w http.ResponseWriter, body any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(body) // the client may have hung up
}
