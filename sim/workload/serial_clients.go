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

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/serial/scenario"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// serialClients implements scenario.Clients.
type serialClients[C any] struct {
	run     *run[C]
	actions []Action[C]
	listed  []serial.Action // describes each of the actions
	state   func(context.Context, C) (any, error)
	tasks   []chan func(*client[C]) // of each client

	// login is nil unless C is *HTTP. All clients use it, since a race needs one user twice.
	login *HTTP
	// loggedOut says that the latest call of Get has met a request that the client may not send.
	loggedOut bool
	// forFinal has the responses of the setup for the final request, and forOthers all others. The run's lock guards them.
	forFinal, forOthers responses
}

// responses has the responses to the named actions. They never change once they are made.
type responses struct {
	answers requests.Answers
	values  map[string]any // see Action.Func
}

func newSerialClients[C any](
	r *run[C], actions []Action[C], listed []serial.Action, state func(context.Context, C) (any, error),
) *serialClients[C] {
	s := &serialClients[C]{run: r, actions: actions, listed: listed, state: state}
	connect := r.Connect
	values := new(atomic.Int64)
	r.Connect = func(ctx context.Context, n *sim.Node, server string) (C, error) {
		if s.login != nil {
			return any(s.login.fork(r.Servers[0], server)).(C), nil
		}
		conn, err := connect(context.WithValue(ctx, valueCounter{}, values), n, server)
		if login, ok := any(conn).(*HTTP); ok && err == nil {
			s.login = login
			s.forFinal.answers, s.forOthers.answers = login.known(), login.known()
		}
		return conn, err
	}
	return s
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

// Connect adds all clients, even if it returns the error of one that can't connect.
func (s *serialClients[C]) Connect(count int) (err error) {
	for number := len(s.tasks); number < count; number++ {
		s.tasks = append(s.tasks, nil)
		s.start(number)
		if err != nil {
			continue
		}
		err = s.await(number)
	}
	return err
}

func (s *serialClients[C]) awaitServers() {
	for number := range s.tasks {
		_ = s.await(number) // its next request shows what is wrong
	}
}

// await returns an error unless the server of a client listens within a minute.
func (s *serialClients[C]) await(number int) (err error) {
	s.run.repeat(time.Minute, func(*errorCounts) bool {
		_, err = on(s, number, func(ctx context.Context, conn C) (any, error) { return nil, s.listens(ctx, conn) })
		return err == nil
	})
	return err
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

func (s *serialClients[C]) Send(number int, input serial.Input, sc *serial.Scenario) serial.Response {
	got, err := s.send(number, input, sc)
	status := statusOf(err)
	switch {
	case err == nil:
		return got.accepted()
	case errors.As(err, new(unsent)):
		return serial.Response{Outcome: serial.Unsent, Text: err.Error()}
	case failed(err):
		return serial.Response{
			Outcome: serial.Refused, Text: withoutRequest(err), Status: status, LoggedOut: isLoggedOut(err),
		}
	case status == http.StatusConflict:
		return serial.Response{Outcome: serial.Conflict, Text: withoutRequest(err), Status: status}
	}
	return serial.Response{Text: withoutRequest(err), Status: status}
}

// A reply is a successful response. A function's reply has no status.
type reply struct {
	body     string
	status   int
	redirect serial.Redirect
	cookies  string
	// Other actions may refer to these.
	answer requests.Answer
	value  any
}

func (r reply) accepted() serial.Response {
	return serial.Response{
		Outcome: serial.Accepted, Text: "accepted", Body: r.body, Status: r.status, Redirect: r.redirect,
		Cookies: r.cookies,
	}
}

// isLoggedOut reports whether an error may be due to a login that has expired, or that a restart has ended.
func isLoggedOut(err error) bool {
	return statusOf(err) == http.StatusUnauthorized || statusOf(err) == http.StatusForbidden
}

// withoutRequest returns the text of an error for a reader who knows its request.
func withoutRequest(err error) string {
	if transport, ok := errors.AsType[*url.Error](err); ok {
		return transport.Err.Error()
	}
	if _, rest, ok := strings.Cut(err.Error(), ": "); ok && statusOf(err) != 0 {
		return strings.TrimSuffix(rest, ": ")
	}
	return err.Error()
}

func (s *serialClients[C]) send(number int, input serial.Input, sc *serial.Scenario) (reply, error) {
	return on(s, number, func(ctx context.Context, conn C) (reply, error) {
		got, err := s.perform(ctx, conn, input)
		if err == nil && s.actions[input.Action].Name != "" &&
			(sc == nil || sc.Interpret(input.Action, got.accepted()).Outcome == serial.Accepted) {
			s.remember(input, got)
		}
		return got, err
	})
}

// perform calls the function of an action, or sends its request.
func (s *serialClients[C]) perform(ctx context.Context, conn C, input serial.Input) (reply, error) {
	a, value := s.actions[input.Action], input.Value(len(s.listed))
	known := s.known(input.Use)
	var needs []any
	for _, name := range a.Needs {
		need, ok := known.values[name]
		if !ok {
			return reply{}, unsent{fmt.Errorf("there is no response to %s", name)}
		}
		needs = append(needs, need)
	}
	if a.Func == nil {
		return s.exchange(ctx, any(conn).(*HTTP), input, requests.Parse(requests.WithValue(a.Request, value)))
	}
	response, err := a.Func(ctx, conn, value, needs...)
	if err != nil {
		return reply{}, err
	}
	text := s.encode("the response of "+a.Name, response)
	return reply{body: text, answer: requests.NewAnswer(nil, []byte(text)), value: response}, nil
}

// exchange sends a request on a new connection, on which package http repeats nothing by itself.
func (s *serialClients[C]) exchange(
	ctx context.Context, c *HTTP, input serial.Input, r requests.Request,
) (reply, error) {
	c.Close()
	c.setKnown(s.known(input.Use).answers)
	c = c.sender(r)
	r, err := c.fill(r)
	if err != nil {
		return reply{}, unsent{err}
	}
	got, err := c.exchange(ctx, r, r.Body)
	if failed(err) && statusOf(err) == 0 {
		return reply{}, unsent{err}
	}
	var out reply
	isRead := s.listed[input.Action].Reads
	if isRead && got.Location != nil && !got.LoggedIn && c.isLoginPage(got.Journey) {
		refusal := &requests.StatusError{Status: http.StatusUnauthorized, Text: "it is redirected to the login"}
		return reply{}, checker.Failed(refusal)
	}
	if got.Location != nil && !isRead {
		out.redirect.To = requests.PageShape(got.Location.RequestURI())
		out.redirect.ToLogin = c.isLoginPage(got.Journey)
	}
	switch {
	case err == nil:
		out.body, out.status = string(got.text), got.response.StatusCode
	case out.redirect.To != "" && (statusOf(err) == 0 || statusOf(err) == http.StatusNotFound):
		out.status, out.redirect.LacksPage = got.Status, true // the redirect was the server's response
	default:
		return reply{}, err
	}
	out.answer, out.value, out.cookies = got.answer(), out.body, cookiesOf(got)
	return out, nil
}

// cookiesOf returns the cookies that the response to a request has set, which may have been a redirect.
func cookiesOf(e exchange) (lines string) {
	own := e.response
	if e.Location != nil {
		own = &http.Response{Header: e.Header}
	}
	for _, c := range own.Cookies() {
		lines += c.Name + "=" + c.Value + "\n"
	}
	return lines
}

// known returns the responses that an action may refer to.
func (s *serialClients[C]) known(use serial.Use) responses {
	s.run.mu.Lock()
	defer s.run.mu.Unlock()
	if use == serial.Final || use == serial.FinalSetup {
		return s.forFinal
	}
	return s.forOthers
}

// remember keeps the response to a named action of the setup. The response to another action is kept only for the
// reads that would otherwise have none.
func (s *serialClients[C]) remember(input serial.Input, got reply) {
	name := s.actions[input.Action].Name
	s.run.mu.Lock()
	defer s.run.mu.Unlock()
	with := func(old responses) responses {
		all := responses{requests.Answers{}, make(map[string]any)}
		maps.Copy(all.answers, old.answers)
		maps.Copy(all.values, old.values)
		all.answers[name], all.values[name] = got.answer, got.value
		return all
	}
	_, has := s.forOthers.answers[name]
	if input.Use == serial.FinalSetup {
		s.forFinal = with(s.forFinal)
	}
	if input.Use == serial.FinalSetup || input.Use == serial.MainSetup || input.Use == serial.Main && !has {
		s.forOthers = with(s.forOthers)
	}
}

func (s *serialClients[C]) Get() state.State { return s.getThrough(0, scenario.UsualTries) }

func (s *serialClients[C]) getThrough(client, tries int) (all state.State) {
	unanswered := func(action int) bool {
		_, has := s.known(serial.Main).answers[s.actions[action].Name]
		return !has
	}
	s.loggedOut = false
	for i, r := range s.listed {
		if !r.Reads || slices.ContainsFunc(r.Needs, unanswered) {
			continue
		}
		body, err := s.get(client, i, tries)
		t := &state.Table{Name: r.Name, Origin: state.Read, Rows: state.Document(body)}
		if err != nil {
			t.Rows = []state.Row{state.Row{}.With(serial.StatusColumn, strconv.Itoa(statusOf(err)))}
		}
		if isLoggedOut(err) {
			s.loggedOut = true
		} else {
			all = append(all, t)
		}
	}
	return all
}

// get sends a GET request until it gets a response that is no server error, but at most so many times.
func (s *serialClients[C]) get(client, action, tries int) (body string, err error) {
	var got reply
	for range tries {
		got, err = s.send(client, serial.Input{Action: action}, nil)
		if err == nil || failed(err) {
			break
		}
		time.Sleep(afterError)
	}
	return got.body, err
}

func (s *serialClients[C]) State() (state.State, error) {
	if s.state == nil {
		return nil, nil
	}
	v, err := on(s, 0, s.state)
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
