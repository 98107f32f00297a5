package provider

import (
	"net/http"
	"regexp"
	"strings"
)

// An Endpoint is one of a login provider. Its value is the path that the program sim/services/servers/oidc has for it.
type Endpoint string

// The endpoints.
const (
	Discovery     Endpoint = "/.well-known/openid-configuration"
	Keys          Endpoint = "/jwks"
	Certificates  Endpoint = "/certificates"
	Authorization Endpoint = "/authorize"
	Token         Endpoint = "/oauth/token"
	UserInfo      Endpoint = "/userinfo"
	Introspection Endpoint = "/oauth/introspect"
	Revocation    Endpoint = "/revoke"
	EndSession    Endpoint = "/end_session"
)

// These match paths in lower case, without a final slash.
var (
	// jwksPath matches /.well-known/jwks.json, and also /sso/jwks/CLIENT.
	jwksPath = regexp.MustCompile(`jwks?(\.json)?$|/jwks?/[^/]+$`)
	// keysPath matches a name that other APIs have too, such as /v1/keys.
	keysPath = regexp.MustCompile(`[/_-](keys|certs)(\.json)?$`)
	// loginArea matches the paths in which such a name can only mean the keys of tokens.
	loginArea = regexp.MustCompile(`^/keys$|/certs$|/(oauth\w*|auth|oidc|discovery)/`)
	// certificatesPath matches where Google and Firebase have a certificate for each id of a key.
	certificatesPath  = regexp.MustCompile(`/metadata/x509/[^/]+$|^/oauth2/v1/certs$|/relyingparty/publickeys$`)
	userInfoPath      = regexp.MustCompile(`[/.]user[_-]?info(\.openid)?$`)
	introspectionPath = regexp.MustCompile(`/introspect(ion)?$`)
	revocationPath    = regexp.MustCompile(`/(revoke([_-]token)?|revocation)$`)
	endSessionPath    = regexp.MustCompile(`/(end[_-]?session|logout)$`)
)

// LoginEndpoint returns the endpoint of a login provider that a call is meant for, or "". Many programs don't use
// discovery, and have the paths of their provider built in. So this goes by what a request asks for, where the protocol
// shows that.
func (c *Call) LoginEndpoint() Endpoint {
	path, isGet := c.plainPath(), c.request.Method == http.MethodGet
	switch {
	case isGet && certificatesPath.MatchString(path):
		return Certificates
	case isGet && jwksPath.MatchString(path): // IdentityServer has its keys below the discovery document
		return Keys
	case isGet && keysPath.MatchString(path) && !c.hasBearerToken(): // the keys of tokens are public
		return Keys
	case strings.Contains(path, string(Discovery)), strings.Contains(path, "/.well-known/oauth-authorization-server"):
		return Discovery
	case isGet && c.Field("response_type") != "" && c.Field("client_id") != "":
		return Authorization
	case c.asksForToken():
		return Token
	case userInfoPath.MatchString(path):
		return UserInfo
	case c.Field("token") != "" && introspectionPath.MatchString(path):
		return Introspection
	case c.Field("token") != "" && revocationPath.MatchString(path):
		return Revocation
	case endSessionPath.MatchString(path) && !c.managesProvider(): // an administrator's logout of a user is an effect
		return EndSession
	}
	return ""
}

// revealsLoginProvider reports whether only a login provider would get a call.
func (c *Call) revealsLoginProvider() bool {
	switch c.LoginEndpoint() {
	case Discovery, Certificates, Authorization:
		return true
	case Keys:
		return jwksPath.MatchString(c.plainPath()) || loginArea.MatchString(c.plainPath())
	}
	return false
}

// managesProvider reports whether a call changes something through the API by which a provider's users are managed.
// No step of a login has both a bearer token and an effect.
func (c *Call) managesProvider() bool {
	return c.hasBearerToken() && !c.onlyReads && c.Field("refresh_token") == ""
}

func (c *Call) hasBearerToken() bool {
	scheme, _, _ := strings.Cut(c.request.Header.Get("Authorization"), " ")
	return strings.EqualFold(scheme, "Bearer")
}

func (c *Call) plainPath() string {
	return strings.ToLower(strings.TrimSuffix(c.request.URL.Path, "/"))
}
