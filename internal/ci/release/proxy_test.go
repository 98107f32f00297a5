package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// startProxy starts a module proxy, and returns its URL. It serves Terrella only from a directory of archives, and
// other modules from this machine's module cache or its usual proxy. A list in GOPROXY would not do, because the go
// command also tries each prefix of a package's path, and would ask the whole list for a version that is not published.
func startProxy(t *testing.T, archives string) string {
	goEnv := func(name string) string { return must(run(".", nil, "go", "env", name))(t) }
	cached := filepath.Join(goEnv("GOMODCACHE"), "cache", "download")
	proxies := strings.FieldsFunc(goEnv("GOPROXY"), func(r rune) bool { return r == ',' || r == '|' })
	upstream := slices.IndexFunc(proxies, func(url string) bool { return strings.HasPrefix(url, "http") })
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		module, _, _ := strings.Cut(r.URL.Path[1:], "@")
		_, err := os.Stat(filepath.Join(cached, r.URL.Path))
		switch {
		case strings.HasPrefix(module, mainModule+"/") || strings.HasPrefix(mainModule, module):
			http.ServeFile(w, r, filepath.Join(archives, r.URL.Path))
		case err == nil || upstream < 0:
			http.ServeFile(w, r, filepath.Join(cached, r.URL.Path))
		default:
			http.Redirect(w, r, strings.TrimSuffix(proxies[upstream], "/")+r.URL.EscapedPath(), http.StatusFound)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}
