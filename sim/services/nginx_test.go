package services_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim"
)

// serves returns a check that a page has a text.
func serves(url, want string) func() error {
	return func() error {
		c := http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
		r, err := c.Get(url)
		if err != nil {
			return err
		}
		defer r.Body.Close()
		got, err := io.ReadAll(r.Body)
		if err == nil && string(got) != want {
			err = fmt.Errorf("%s: %q, want %q", url, got, want)
		}
		return err
	}
}

func TestImageOfNginxInStorms(t *testing.T) {
	need(t, installed.Nginx)
	static := standIn(t, stack.Service{Name: "static", Image: "nginx",
		Files: []stack.File{mounted("/usr/share/nginx/html/index.html", 0o644, "page")}})
	proxy := standIn(t, stack.Service{
		Name: "proxy", Image: "nginx:alpine",
		Env: []string{"API=api:8080", "FILES=static"}, Command: []string{"nginx", "-g", "daemon off;"},
		Files: []stack.File{
			mounted("/etc/nginx/nginx.conf", 0o644, `user nginx; worker_processes auto;
				error_log /var/log/nginx/error.log; pid /var/run/own.pid; events {}
				http { include /etc/nginx/mime.types; include /etc/nginx/conf.d/*.conf; }`),
			mounted("/etc/nginx/templates/default.conf.template", 0o644, `server { listen 80;
				location /fixed { proxy_pass http://${FILES}/; }
				location / { resolver 127.0.0.11 valid=1s; set $to $API; proxy_pass http://$to; } }`),
		},
	})
	sim.Config{Runs: runs(2, 50)}.Test(t, func(w *sim.World) {
		w.Node("api", func(context.Context, *sim.Node) error {
			go http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				io.WriteString(w, r.URL.Path)
			}))
			return nil
		})
		static(w)
		proxy(w)
		holds(w, serves("http://proxy/fixed", "page"))
		w.Inject(sim.Storm{})
		w.Run(15 * time.Second)
		w.Heal()
		w.Eventually(time.Minute, "it serves files", serves("http://static/", "page"))
		w.Eventually(time.Minute, "it hands requests on", serves("http://proxy/a", "/a"))
	})
}
