package effects

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/smtp"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// serveSite logs users in by a link in a mail, and forgets them when it starts again. Its form redirects in any case.
func serveSite(pay func(value string) bool) error {
	var sessions sync.Map
	mux := http.NewServeMux()
	mux.HandleFunc("POST /login", func(_ http.ResponseWriter, r *http.Request) {
		token := rand.Text()
		sessions.Store(token, r.URL.Query().Get("name"))
		time.AfterFunc(time.Second, func() {
			text := "\nOpen https://shop.example/confirm?token=" + token
			smtp.SendMail("smtp.example:25", nil, "shop@example.com", []string{"user@example.com"}, []byte(text))
		})
	})
	mux.HandleFunc("GET /confirm", func(w http.ResponseWriter, r *http.Request) {
		http.SetCookie(w, &http.Cookie{Name: "session", Value: r.FormValue("token"), Secure: true})
	})
	mux.HandleFunc("GET /", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, "<h1>a page</h1>") })
	mux.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		next := "/login"
		if session, err := r.Cookie("session"); err == nil && session.Value == r.Header.Get("X-CSRF-Token") {
			if user, known := sessions.Load(session.Value); known && pay(fmt.Sprint(user, "-", r.URL.RawQuery)) {
				next = "/orders/" + r.URL.RawQuery
			} else if known {
				next = "/orders?failed"
			}
		}
		http.Redirect(w, r, next, http.StatusSeeOther)
	})
	return http.ListenAndServe(":80", mux)
}

func testSite(t *testing.T, expect string, pay func(value string) bool) {
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	sim.Config{Planted: expect != "", Expect: expect}.Test(t, func(w *sim.World) {
		services.Fake(w, "http://pay.example")
		services.SMTP(w, "smtp.example:25")
		w.Node("api", func(context.Context, *sim.Node) error { return serveSite(pay) })
		connect := func(ctx context.Context, n *sim.Node, server string) (*workload.HTTP, error) {
			c, _ := workload.ConnectHTTP(ctx, n, server)
			return c, c.Send(ctx, "ann = POST /login?name=ann password=a", "GET ${ann.mail.link}",
				"bob = as bob: POST /login?name=bob password=b", "as bob: GET ${bob.mail.link}")
		}
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: connect},
			workload.Serial[*workload.HTTP]{
				Requests: []string{"as bob: POST /orders?$value\nX-CSRF-Token: ${bob.session}"},
			})
	})
}

func payOnce(value string) bool {
	return postToAPI("http://pay.example/charges", value, value) == http.StatusOK
}

// Neither the redirect after an error nor the one to the login promises anything.
func TestFormThatRedirects(t *testing.T) { testSite(t, "", payOnce) }

// The kill that loses the charge also keeps the client from loading the next page.
func TestFormThatRedirectsTooEarly(t *testing.T) {
	testSite(t, "^lost effect: .*bob-value.*POST /orders as bob", func(value string) bool {
		time.AfterFunc(time.Millisecond, func() {
			for !payOnce(value) {
				time.Sleep(time.Second)
			}
		})
		return true
	})
}

// The form shows itself again after an error, so the GET request has no id to ask for. The page after a success depends
// on a later call, which a fault may hit.
func TestPagesAfterAFormAreNotItsResponse(t *testing.T) {
	long(t)
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	sim.Test(t, func(w *sim.World) {
		services.Fake(w, "http://pay.example", services.ReadOnly("POST /balance"))
		mux := http.NewServeMux()
		mux.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
			if payOnce(r.URL.RawQuery) {
				http.Redirect(w, r, "/orders/7/thanks", http.StatusSeeOther)
			} else {
				fmt.Fprint(w, "<h1>try again</h1>")
			}
		})
		mux.HandleFunc("GET /orders/7", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "an order") })
		mux.HandleFunc("GET /orders/7/thanks", func(w http.ResponseWriter, _ *http.Request) {
			isKnown := postToAPI("http://pay.example/balance", "", "{}") == http.StatusOK
			fmt.Fprint(w, "<h1>order 7</h1>Your balance is known: ", isKnown)
		})
		w.Node("api", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", mux) })
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{
				Requests: []string{"order = POST /orders?$value", "GET /orders/${order.Location.2}"},
			})
	})
}
