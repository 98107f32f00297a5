package requests

import (
	"net/http"
	"net/url"
	"testing"
)

func TestAliasHasTheCookiesOfAllPaths(t *testing.T) {
	jar := NewClient().Jar
	second := WithAlias(jar, "api2", "api1")
	login := &url.URL{Scheme: "http", Host: "api1", Path: "/api/login"}
	jar.SetCookies(login, []*http.Cookie{{Name: "session", Value: "ann"}})
	for path, want := range map[string]int{"/api/deposits": 1, "/": 0} {
		if got := second.Cookies(&url.URL{Scheme: "http", Host: "api2", Path: path}); len(got) != want {
			t.Errorf("the alias has the cookies %v for %s; want %d", got, path, want)
		}
	}
}
