package main

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/zitadel/oidc/v3/pkg/oidc"
)

// A user's tokens have to survive the skips of a test. A program's own expire, so that its code for that runs.
const userLifetime, clientLifetime = 10 * 365 * 24 * time.Hour, time.Hour

type claims map[string]any

func (c claims) text(name string) string {
	text, _ := c[name].(string)
	return text
}

// ofUser returns the claims, and adds the usual claims of a person that are missing.
func (c claims) ofUser() claims {
	email := cmp.Or(c.text("email"), cmp.Or(c.text("sub"), "ann")+"@example.com")
	name, _, _ := strings.Cut(email, "@")
	sum := sha256.Sum256([]byte(email))
	all := claims{
		"sub":   fmt.Sprintf("%x-%x-4000-8000-%x", sum[:4], sum[4:6], sum[6:12]), // many programs want a UUID
		"email": email, "email_verified": true, "name": name, "preferred_username": name,
	}
	maps.Copy(all, c)
	return all
}

// audiences returns the claim aud, which is a text or a list.
func (c claims) audiences() (all []string) {
	if one := c.text("aud"); one != "" {
		return []string{one}
	}
	list, _ := c["aud"].([]any)
	for _, value := range list {
		all = append(all, fmt.Sprint(value))
	}
	return all
}

// A grant is what a user has allowed a client. It is an op.AuthRequest and an op.RefreshTokenRequest.
type grant struct {
	id        string
	request   oidc.AuthRequest
	claims    claims
	audiences []string
	began     time.Time
	lifetime  time.Duration
}

// newGrant returns a grant for a user, without an id.
func newGrant(v *visit, request oidc.AuthRequest) *grant {
	g := &grant{request: request, claims: v.claims.ofUser(), began: time.Now(), lifetime: userLifetime}
	for _, audience := range slices.Concat(v.claims.audiences(), v.form["audience"], v.form["resource"]) {
		if !slices.Contains(g.audiences, audience) {
			g.audiences = append(g.audiences, audience)
		}
	}
	return g
}

func (g *grant) GetID() string                      { return g.id }
func (g *grant) GetACR() string                     { return "" }
func (g *grant) GetAMR() []string                   { return nil }
func (g *grant) GetAudience() []string              { return slices.Clone(g.audiences) }
func (g *grant) GetAuthTime() time.Time             { return g.began }
func (g *grant) GetClientID() string                { return g.request.ClientID }
func (g *grant) GetNonce() string                   { return g.request.Nonce }
func (g *grant) GetRedirectURI() string             { return g.request.RedirectURI }
func (g *grant) GetResponseType() oidc.ResponseType { return g.request.ResponseType }
func (g *grant) GetResponseMode() oidc.ResponseMode { return g.request.ResponseMode }
func (g *grant) GetScopes() []string                { return g.request.Scopes }
func (g *grant) GetState() string                   { return g.request.State }
func (g *grant) GetSubject() string                 { return fmt.Sprint(g.claims["sub"]) }
func (g *grant) Done() bool                         { return true }
func (g *grant) SetCurrentScopes([]string)          {}

func (g *grant) GetCodeChallenge() *oidc.CodeChallenge {
	if g.request.CodeChallenge == "" {
		return nil
	}
	return &oidc.CodeChallenge{Challenge: g.request.CodeChallenge, Method: g.request.CodeChallengeMethod}
}

// describe gives the user info the claims of the grant's user.
func (g *grant) describe(info *oidc.UserInfo) {
	info.Subject = g.GetSubject()
	info.Claims = maps.Clone(g.claims)
}
