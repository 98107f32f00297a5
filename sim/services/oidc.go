package services

import (
	"fmt"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/provider"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// A LoginProvider plays an OpenID Connect provider. A request that is no part of that protocol gets the status 404,
// unless a [Response] or a [Handler] takes it. Only a write with a bearer token, as to the provider's API for managing
// users, is accepted by its [FakeAPI].
type LoginProvider struct {
	*FakeAPI
	login *provider.Login
}

// OIDC adds a login provider at the URL of its issuer, and returns when it responds. Call it before your programs
// start.
//
//	login := services.OIDC(w, "https://login.example/realms/shop", services.Claims(`{"aud": "shop-api"}`))
//	…
//	c.Header.Set("Authorization", "Bearer "+login.Token(`{"sub": "ann", "roles": ["admin"]}`))
//
// It has discovery, keys, the authorization code flow, client credentials, refresh tokens, user info and introspection.
// It accepts any client and any secret, and logs a user in without a form. It takes [Claims], and the options of
// [Fake].
func OIDC(w *sim.World, issuer string, options ...Option) *LoginProvider {
	u, err := parseAddress(issuer, "http", "https")
	if err == nil && u.Scheme == "" {
		err = fmt.Errorf(`the issuer is %q; want a URL such as "https://login.example"`, issuer)
	}
	o := readOptions(w, "OIDC", err, append([]string{"Claims"}, apiOptions...), options)
	login := provider.StartLogin(w, nodeName(u, portsAt(u)), issuer, server.Given[provider.Claims](o))
	api := newAPI(w, u, o)
	api.Login = login.HandlerFor
	return &LoginProvider{startFake(w, u, api), login}
}

// Claims gives each token of an [OIDC] provider some claims, as a JSON object. Most programs want their audience there.
func Claims(object string) Option {
	return newOption("Claims", func(o *server.Options) error {
		claims, err := provider.ParseClaims(object)
		o.More = append(o.More, claims)
		return err
	})
}

// Token returns a signed JWT, which serves as an access token and as an ID token. The claims are a JSON object, or "".
// They go before the claims of the option [Claims].
//
// By default the token is one of ann@example.com, and lasts ten years, so that it survives a skip of time. If you give
// either "sub" or "email", the other follows from it.
func (p *LoginProvider) Token(claims string) string {
	token, err := p.login.Token(claims)
	if err != nil {
		p.World().Fatalf("services: Token: %v", err)
	}
	return token
}

// SignIn says who logs in from now on, when a program redirects a client to the provider. The claims are as for
// [LoginProvider.Token].
func (p *LoginProvider) SignIn(claims string) {
	if err := p.login.SignIn(claims); err != nil {
		p.World().Fatalf("services: SignIn: %v", err)
	}
}
