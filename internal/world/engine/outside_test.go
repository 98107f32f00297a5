package engine

import "testing"

func TestIssuerOf(t *testing.T) {
	settings := []string{"ISSUER=https://a.example/", "BASE=https://b.example", "KEYS=https://b.example/r/x/oidc/certs",
		"api\x00--issuer=https://b.example/r/x\x00--verbose"}
	for loginURL, want := range map[string]string{
		"https://a.example/.well-known/openid-configuration":     "https://a.example/",
		"https://b.example/r/y/.well-known/openid-configuration": "https://b.example/r/y",
		"https://b.example/r/x/oidc/certs":                       "https://b.example/r/x",
		"http://c.example:8080/oauth/authorize":                  "http://c.example:8080",
	} {
		if got := issuerOf(loginURL, settings); got != want {
			t.Errorf("the issuer of %s is %s; want %s", loginURL, got, want)
		}
	}
}
