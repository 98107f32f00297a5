package provider

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

// loginRequest reads a line such as "POST /revoke?token=x". A third word is a bearer token.
func loginRequest(line string) *http.Request {
	words := strings.Fields(line)
	r := httptest.NewRequest(words[0], words[1], nil)
	if len(words) > 2 {
		r.Header.Set("Authorization", "Bearer "+words[2])
	}
	return r
}

func TestPathsOfRealProviders(t *testing.T) {
	for want, lines := range map[Endpoint][]string{
		Discovery: {"GET /realms/shop/.well-known/openid-configuration"},
		Keys: {
			"GET /common/discovery/v2.0/keys", "GET /oauth2/default/v1/keys", "GET /auth/keys", "GET /dex/keys",
			"GET /application/o/shop/jwks/", "GET /.well-known/openid-configuration/jwks", "GET /token_keys",
			"GET /sso/jwks/client_1", "GET /oauth2/v3/certs", "GET /pf/JWKS", "GET /v1/jwks token",
		},
		Certificates: {
			"GET /robot/v1/metadata/x509/securetoken@system.gserviceaccount.com", "GET /oauth2/v1/certs",
		},
		UserInfo:      {"GET /oauth2/userInfo token", "POST /application/o/userinfo/ token"},
		Introspection: {"POST /application/o/introspect/?token=x", "POST /token/introspection?token=x"},
		Revocation:    {"POST /connect/revocation?token=x", "POST /application/o/revoke/?token=x"},
		EndSession: {
			"GET /v2/logout", "GET /connect/endsession", "POST /protocol/openid-connect/logout?refresh_token=x token",
		},
		"": {"GET /admin/realms/shop/keys token", "POST /admin/users/7/logout token", "GET /monkeys", "POST /keys"},
	} {
		for _, line := range lines {
			if got := new(API).newCall(loginRequest(line), nil).LoginEndpoint(); got != want {
				t.Errorf("%s goes to %q; want %q", line, got, want)
			}
		}
	}
}

func TestWhichKeysRevealALoginProvider(t *testing.T) {
	for line, want := range map[string]bool{"GET /oauth2/default/v1/keys": true, "GET /v1/licences/keys": false} {
		if got := new(API).newCall(loginRequest(line), nil).revealsLoginProvider(); got != want {
			t.Errorf("for %s it is %v", line, got)
		}
	}
}

func TestUnknownPaths(t *testing.T) {
	known, _ := ParseRoute("GET /users")
	for _, row := range []struct {
		line                  string
		isLogin               bool
		status                int
		notFound, isEmptyRead bool
	}{
		{line: "GET /me token", isLogin: true, status: http.StatusNotFound, notFound: true},
		{line: "POST /device/code", isLogin: true, status: http.StatusNotFound, notFound: true},
		{line: "POST /users token", isLogin: true, status: http.StatusOK},
		{line: "GET /users token", isLogin: true, status: http.StatusOK},
		{line: "GET /me", status: http.StatusOK, isEmptyRead: true},
		{line: "POST /hooks", status: http.StatusOK},
	} {
		api := &API{Records: true, Delivered: func(string, bool) {}, Samples: []Sample{{known, http.StatusOK, "[]"}}}
		if row.isLogin {
			api.Login = new(Login).HandlerFor
		}
		r, got := loginRequest(row.line), httptest.NewRecorder()
		api.ServeHTTP(got, r)
		usage, route := api.Usage(), r.Method+" "+r.URL.Path
		isNoted := slices.Contains(usage.NotFound, route) == row.notFound &&
			slices.Contains(usage.EmptyReads, route) == row.isEmptyRead
		if got.Code != row.status || !isNoted {
			t.Errorf("%+v gets %d, and the usage is %+v", row, got.Code, usage)
		}
	}
}
