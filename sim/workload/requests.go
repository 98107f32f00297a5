package workload

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// Requests keep an HTTP service busy, so that faults meet its handlers. Each is a method, a path or a URL, and perhaps a
// body, in which $value stands for a new name such as value-18, and $number for its 18:
//
//	workload.Requests{"GET /orders", `POST /orders {"note": "$value"}`}
//
// Now and then a client repeats its last request, which leads handlers into their code for conflicts. Answers during a
// storm are not judged. After healing, each request has to get a status below 500 again through each server, or else
// the property is "no recovery". To find handlers that panic, set [sim.Config.FailOnRecover].
type Requests []string

func (l Requests) begin(r *run[*HTTP]) ending {
	r.need(len(l) > 0, "Requests", "a request")
	for _, line := range l {
		r.need(len(strings.Fields(line)) > 1, "Requests", fmt.Sprintf(`a method and a path, as in "GET /", but has %q`, line))
	}
	var h checker.History[call, string]
	valueFor := func(line string) string {
		if strings.Contains(line, "$value") || strings.Contains(line, "$number") {
			return r.newValue()
		}
		return ""
	}
	send := func(c *client[*HTTP], line, value string) error {
		in := call{kind: nameOfRequest(line), value: value, server: c.server}
		filled := strings.NewReplacer("$value", in.value, "$number", strings.TrimPrefix(in.value, "value-")).Replace(line)
		method, rest, _ := strings.Cut(strings.TrimSpace(filled), " ")
		path, body, _ := strings.Cut(strings.TrimSpace(rest), " ")
		_, err := do(c, &h, in, func(ctx context.Context, conn *HTTP) (string, error) {
			err := conn.Do(ctx, method, path, body, nil)
			control.OfWorld(r.w).NoteRequest(in.kind, statusOf(err))
			return "ok", err
		})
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
	return ending{inspect: func() {}, resume: func() {
		for _, line := range l {
			answered := r.insistEverywhere(kindOfCall(nameOfRequest(line), &h), r.Recovery, func(c *client[*HTTP]) error {
				err := send(c, line, valueFor(line))
				if status := statusOf(err); status > 0 && status < http.StatusInternalServerError {
					return nil
				}
				return err
			})
			if !answered {
				return
			}
		}
	}}
}

// nameOfRequest returns a request without its body.
func nameOfRequest(line string) string { return strings.Join(strings.Fields(line)[:2], " ") }

// statusOf returns the status that a request has got, which is 200 for each success. It returns 0 if there was no answer.
func statusOf(err error) int {
	var answer *statusError
	switch {
	case err == nil:
		return http.StatusOK
	case errors.As(err, &answer):
		return answer.status
	}
	return 0
}
