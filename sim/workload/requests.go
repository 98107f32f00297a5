package workload

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// Requests keep an HTTP service busy, so that faults meet its handlers. Each is a method, a path or a URL, and perhaps a
// body, in which $value stands for a new name such as value-18, $number for its 18, and $value.uuid for a UUID
// that ends in 18:
//
//	workload.Requests{"GET /orders", `POST /orders {"note": "$value"}`}
//
// A request with a name lets later ones use its response, and a client sends it first if it has no such response yet.
// Headers go on further lines, with an empty line before the body:
//
//	workload.Requests{
//		"order = POST /orders\nIdempotency-Key: $value\n\n" + `{"sku": "mug"}`,
//		"GET /orders/${order.id}",
//	}
//
// A reference may also name what a browser would have after that response: an input of its page as in ${page.csrf},
// a cookie as in ${page.cookie.session}, or a link of the next mail as in ${signup.mail.link}. A request that begins
// with "as bob: " comes from another user; see [HTTP.As]. The header "Authorization: Basic ann:${key.secret}" is
// encoded after its references are filled.
//
// Now and then a client repeats its last request, which leads handlers into their code for conflicts. Responses during
// a storm are not judged. After healing, each request has to get a status below 500 again through each server, or else
// the property is "no recovery". That is also the property if one server goes on refusing a request that another
// accepts, although all had accepted it before. A handler with a run-time error fails the world. To find those
// that call panic too, set [sim.Config.FailOnRecover].
type Requests []string

func (l Requests) begin(r *run[*HTTP]) ending[*HTTP] {
	r.need(len(l) > 0, "Requests", "a request")
	named, before := make(map[string]string), make(map[string][]string) // the requests that each refers to
	for _, line := range l {
		request := requests.Parse(line)
		r.need(len(strings.Fields(line)) > 1 && (request.Name == "" || request.Target != ""), "Requests",
			fmt.Sprintf(`a method and a path, as in "GET /", but has %q`, line))
		if _, again := before[line]; again {
			continue
		}
		before[line] = nil
		for _, name := range requests.Needs(line) {
			if named[name] != "" {
				before[line] = append(before[line], named[name])
			}
		}
		if request.Name != "" {
			named[request.Name] = line
		}
	}
	var h checker.History[call, string]
	valueFor := func(line string) string {
		if requests.Varies(line) {
			return r.newValue()
		}
		return ""
	}
	var exchange func(ctx context.Context, conn *HTTP, line, value string) error
	exchange = func(ctx context.Context, conn *HTTP, line, value string) error {
		for _, first := range before[line] {
			if _, has := conn.known()[requests.Parse(first).Name]; !has {
				if err := exchange(ctx, conn, first, valueFor(first)); err != nil {
					return err
				}
			}
		}
		err := conn.send(ctx, requests.Parse(requests.WithValue(line, value)), false)
		control.OfWorld(r.w).NoteRequest(nameOfRequest(line), statusOf(err))
		return err
	}
	send := func(c *client[*HTTP], line, value string) error {
		in := call{kind: nameOfRequest(line), value: value, server: c.server}
		_, err := do(c, &h, in, func(ctx context.Context, conn *HTTP) (string, error) {
			return "ok", exchange(ctx, conn, line, value)
		})
		if statusOf(err) == http.StatusUnauthorized && c.connected && c.conn.shared().loggedIn {
			c.disconnect() // its session has ended, so it logs in again
		}
		return err
	}
	const again = "the last one again"
	anyRequest := r.mix("requests", slices.Concat(l, []string{again})...)
	r.start(func(c *client[*HTTP]) func() {
		var line, value string
		return func() {
			if next := sim.Draw(r.w, anyRequest, "request"); next != again {
				line, value = next, valueFor(next)
			} else if line == "" {
				line, value = l[0], valueFor(l[0])
			}
			send(c, line, value)
		}
	})
	return ending[*HTTP]{inspect: func() {}, resume: func() {
		for _, line := range l {
			final := func(c *client[*HTTP]) error { return send(c, line, valueFor(line)) }
			if !insistOnAnswers(r, kindOfCall(nameOfRequest(line), &h), final) {
				return
			}
		}
	}}
}

// insistOnAnswers sends a request through each server until it has a status below 500, and reports whether that
// happened in time. If all servers have accepted it at the same time before, none may go on refusing what another
// accepts.
func insistOnAnswers(r *run[*HTTP], k kind, send func(*client[*HTTP]) error) bool {
	var accepting string
	refused := false
	answered := r.insistEverywhere(k, r.Recovery, func(c *client[*HTTP]) error {
		err := send(c)
		if err == nil {
			accepting = c.server
		}
		refused = refused || err != nil
		return unlessRefusal(err)
	})
	serversDiffer := refused && accepting != ""
	if !answered || !serversDiffer || !r.workedEverywhere(k) {
		return answered
	}
	return r.insistEverywhere(k, r.Recovery, func(c *client[*HTTP]) error {
		err := send(c)
		if err != nil && r.through(accepting, send) != nil { // the stock may have run out
			return unlessRefusal(err)
		}
		return err
	})
}

// unlessRefusal returns nil for a response with a status below 500, and otherwise the error.
func unlessRefusal(err error) error {
	if status := statusOf(err); status > 0 && status < http.StatusInternalServerError {
		return nil
	}
	return err
}

// nameOfRequest returns the method and the target of a request.
func nameOfRequest(line string) string {
	r := requests.Parse(line)
	return strings.Join(strings.Fields(r.Method + " " + r.Target)[:2], " ")
}

// statusOf returns the status that a request has got, which is 200 for each success. It returns 0 if there was no answer.
func statusOf(err error) int {
	var answer *requests.StatusError
	switch {
	case err == nil:
		return http.StatusOK
	case errors.As(err, &answer):
		return answer.Status
	}
	return 0
}
