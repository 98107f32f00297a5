package workload

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/protocol"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/requests"
)

// This file implements scenario.Logins. Connect may also prepare data, so it does not run again. Only the requests that
// have logged the users in are repeated.

func (s *serialClients[C]) IsLoggedOut() bool { return s.loggedOut }

// LogInAgain drops all errors, since the next request shows whether it has worked.
func (s *serialClients[C]) LogInAgain(setup []int) {
	if s.login == nil {
		return
	}
	_, _ = on(s, 0, func(ctx context.Context, _ C) (any, error) {
		s.login.Close()
		s.login.setKnown(s.known(serial.Main).answers)
		for _, r := range s.login.loginRequests() {
			if s.login.send(ctx, r, true) == nil && r.Name != "" {
				s.renew(r.Name, s.login.known()[r.Name])
			}
		}
		return nil, nil
	})
	hasLoggedIn := make(map[string]bool) // by user
	for _, action := range slices.Backward(setup) {
		r := requests.Parse(s.actions[action].Request)
		if requests.CarriesPassword(r.Body) && !hasLoggedIn[r.User] {
			hasLoggedIn[r.User] = true
			s.Send(0, serial.Input{Action: action, Use: serial.FinalSetup}, nil)
			s.Send(0, serial.Input{Action: action, Use: serial.MainSetup}, nil)
		}
	}
}

// renew replaces the response to a named request of Connect.
func (s *serialClients[C]) renew(name string, answer requests.Answer) {
	s.run.mu.Lock()
	defer s.run.mu.Unlock()
	for _, known := range []*responses{&s.forFinal, &s.forOthers} {
		answers := requests.Answers{}
		maps.Copy(answers, known.answers)
		answers[name] = answer
		known.answers = answers
	}
}

// loginRequests returns those of Send that it takes to log the users in. Besides the logins themselves, those are the
// requests that only fetch a page, and the requests that send or use a mail.
func (c *HTTP) loginRequests() (again []requests.Request) {
	all := c.shared()
	all.mu.Lock()
	sent, users := all.sent, slices.Concat([]*HTTP{c}, all.users)
	all.mu.Unlock()
	var logins []int
	for _, user := range users {
		logins = append(logins, user.loginAmong(sent))
	}
	for i, r := range sent {
		usesItsMail := func(later requests.Request) bool { return strings.Contains(later.String(), "${"+r.Name+".mail.") }
		switch {
		case slices.Contains(logins, i), protocol.IsSafeMethod(r.Method):
		case strings.Contains(r.String(), ".mail."), slices.ContainsFunc(sent[i:], usesItsMail):
		default:
			continue
		}
		again = append(again, r)
	}
	return again
}

// loginAmong returns the index of the request that has logged the client's user in, or -1. That is the last one whose
// response the client sends in a header, or else its last one with a password.
func (c *HTTP) loginAmong(sent []requests.Request) int {
	var inHeader []string
	for _, name := range slices.Sorted(maps.Keys(c.Header)) {
		inHeader = append(inHeader, requests.Needs(c.Header.Get(name))...)
	}
	withToken, withPassword := -1, -1
	for i, r := range sent {
		if slices.Contains(inHeader, r.Name) && !protocol.IsSafeMethod(r.Method) {
			withToken = i
		}
		if r.User == c.user && requests.CarriesPassword(r.Body) {
			withPassword = i
		}
	}
	if withToken >= 0 {
		return withToken
	}
	return withPassword
}
