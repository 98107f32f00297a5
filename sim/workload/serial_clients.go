package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/requests"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// serialClients implements scenario.Clients.
type serialClients[C any] struct {
	Serial[C]
	run    *run[C]
	listed []serial.Request
	tasks  [2]chan func(*client[C]) // of each client

	// login is nil unless C is *HTTP. Both clients use it, since a race needs one user twice.
	login *HTTP
	// answers has those to the requests with names: of the setup for the final request, and of the
	// others. The run's lock guards them.
	finalAnswers, answers requests.Answers
}

// on has a client call a function, and waits for the result. It gives up on one that ignores its context.
func on[C, T any](s *serialClients[C], number int, f func(context.Context, C) (T, error)) (T, error) {
	type result struct {
		value T
		err   error
	}
	done := make(chan result, 1)
	s.tasks[number] <- func(c *client[C]) {
		ctx, cancel := context.WithTimeout(s.run.over, c.timeout)
		defer cancel()
		var r result
		if err := c.connect(); err != nil {
			r.err = unsent{err}
		} else {
			r.value, r.err = f(ctx, c.conn)
			c.ended(r.err)
		}
		done <- r
	}
	select {
	case r := <-done:
		return r.value, r.err
	case <-time.After(2*s.run.Timeout + time.Second):
		s.start(number)
		return *new(T), errors.New("the function has not returned when its context ended")
	}
}

// unsent marks the error of a request that has not reached a server.
type unsent struct{ error }

// start adds the node of a client.
func (s *serialClients[C]) start(number int) {
	tasks, r := make(chan func(*client[C]), 1), s.run
	s.tasks[number] = tasks
	r.newClient(r.Servers[number%len(r.Servers)], func(_ context.Context, c *client[C]) {
		for {
			select {
			case task := <-tasks:
				task(c)
			case <-r.over.Done():
				return
			}
		}
	})
}

func (s *serialClients[C]) Connect() error {
	connect := s.run.Connect
	values := new(atomic.Int64)
	s.run.Connect = func(ctx context.Context, n *sim.Node, server string) (C, error) {
		if s.login != nil {
			return any(s.login.fork(s.run.Servers[0], server)).(C), nil
		}
		conn, err := connect(context.WithValue(ctx, valueCounter{}, values), n, server)
		if login, ok := any(conn).(*HTTP); ok && err == nil {
			s.login, s.answers, s.finalAnswers = login, login.known(), login.known()
		}
		return conn, err
	}
	for number := range s.tasks {
		s.start(number)
		var err error
		_, connected := s.run.repeat(time.Minute, func(*errorCounts) bool {
			_, err = on(s, number, func(ctx context.Context, conn C) (any, error) { return nil, s.listens(ctx, conn) })
			return err == nil
		})
		if !connected {
			return err
		}
	}
	return nil
}

// listens returns an error while the server of an HTTP client is still starting.
func (s *serialClients[C]) listens(ctx context.Context, conn C) error {
	c, ok := any(conn).(*HTTP)
	if !ok {
		return nil
	}
	base, err := url.Parse(c.base)
	if err != nil {
		return err
	}
	address := net.JoinHostPort(base.Hostname(), cmp.Or(base.Port(), base.Scheme))
	probe, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return probe.Close()
}

func (s *serialClients[C]) Send(number int, step serial.Step) serial.Response {
	body, err := s.send(number, step)
	switch status := statusOf(err); {
	case err == nil:
		return serial.Response{Outcome: serial.Accepted, Text: "accepted", Body: body}
	case errors.As(err, new(unsent)):
		return serial.Response{Outcome: serial.Unsent, Text: err.Error()}
	case failed(err):
		return serial.Response{Outcome: serial.Refused, Text: withoutRequest(err), LoggedOut: isLoggedOut(err)}
	case status == http.StatusConflict:
		return serial.Response{Outcome: serial.Conflict, Text: withoutRequest(err)}
	}
	return serial.Response{Text: withoutRequest(err)}
}

// isLoggedOut reports whether an error may be due to a login that has expired, or that a restart has ended.
func isLoggedOut(err error) bool {
	return statusOf(err) == http.StatusUnauthorized || statusOf(err) == http.StatusForbidden
}

// withoutRequest returns the text of an error for a reader who knows its request.
func withoutRequest(err error) string {
	var transport *url.Error
	if errors.As(err, &transport) {
		return transport.Err.Error()
	}
	if _, rest, ok := strings.Cut(err.Error(), ": "); ok && statusOf(err) != 0 {
		return strings.TrimSuffix(rest, ": ")
	}
	return err.Error()
}

func (s *serialClients[C]) send(number int, step serial.Step) (body string, err error) {
	value := step.Value(len(s.listed))
	return on(s, number, func(ctx context.Context, conn C) (string, error) {
		if step.Request < len(s.Requests) {
			return s.exchange(ctx, any(conn).(*HTTP), step, requests.Parse(requests.WithValue(s.Requests[step.Request], value)))
		}
		name := s.listed[step.Request].Route
		response, err := s.Funcs[name](ctx, conn, value)
		if err != nil {
			return "", err
		}
		return s.encode("the response of "+name, response), nil
	})
}

// exchange sends a request on a new connection, on which package http repeats nothing by itself.
func (s *serialClients[C]) exchange(
	ctx context.Context, c *HTTP, step serial.Step, r requests.Request,
) (string, error) {
	c.Close()
	known := s.known(step.Use)
	c.mu.Lock()
	c.answers = known
	c.mu.Unlock()
	r, err := known.Fill(r)
	if err != nil {
		return "", unsent{err}
	}
	header, text, err := c.exchange(ctx, r, r.Body)
	if failed(err) && statusOf(err) == 0 {
		return "", unsent{err}
	}
	if err == nil && r.Name != "" {
		s.remember(step.Use, r.Name, requests.NewAnswer(header, text))
	}
	return string(text), err
}

// known returns the answers that a request may refer to.
func (s *serialClients[C]) known(use serial.Use) requests.Answers {
	s.run.mu.Lock()
	defer s.run.mu.Unlock()
	if use == serial.Final || use == serial.FinalSetup {
		return s.finalAnswers
	}
	return s.answers
}

// remember keeps the answer to a request of the setup. That of another request is kept only for
// the GET requests that would otherwise have none.
func (s *serialClients[C]) remember(use serial.Use, name string, a requests.Answer) {
	s.run.mu.Lock()
	defer s.run.mu.Unlock()
	with := func(old requests.Answers) requests.Answers {
		all := requests.Answers{}
		maps.Copy(all, old)
		all[name] = a
		return all
	}
	_, has := s.answers[name]
	if use == serial.FinalSetup {
		s.finalAnswers = with(s.finalAnswers)
	}
	if use == serial.FinalSetup || use == serial.MainSetup || use == serial.Main && !has {
		s.answers = with(s.answers)
	}
}

func (s *serialClients[C]) Get() (all state.State) {
	unanswered := func(request int) bool {
		_, has := s.known(serial.Main)[requests.Parse(s.Requests[request]).Name]
		return !has
	}
	for i, r := range s.listed {
		if !r.Reads || slices.ContainsFunc(r.Needs, unanswered) {
			continue
		}
		body, err := s.get(i)
		t := &state.Table{Name: r.Name, Origin: state.Read, Rows: state.Document(body)}
		if err != nil {
			t.Rows = []state.Row{state.Row{}.With(serial.StatusColumn, strconv.Itoa(statusOf(err)))}
		}
		if !isLoggedOut(err) {
			all = append(all, t)
		}
	}
	return all
}

// get tries a GET request a few times, since a server may first have to notice its dead connections.
func (s *serialClients[C]) get(request int) (body string, err error) {
	const tries = 4
	for range tries {
		body, err = s.send(0, serial.Step{Request: request})
		if err == nil || failed(err) {
			break
		}
		time.Sleep(afterError)
	}
	return body, err
}

func (s *serialClients[C]) State() (state.State, error) {
	if s.Serial.State == nil {
		return nil, nil
	}
	v, err := on(s, 0, s.Serial.State)
	if err != nil {
		return nil, err
	}
	return state.Tables("State", s.encode("the result of State", v)), nil
}

// encode returns a result of the test's own function as JSON, unless it is text already.
func (s *serialClients[C]) encode(what string, v any) string {
	text, err := bytesOf(v)
	if err != nil {
		control.OfWorld(s.run.w).Refuse(fmt.Sprintf("workload: Serial can't compare %s: %v", what, err))
	}
	return string(text)
}
