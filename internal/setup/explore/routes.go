package explore

// This file finds out which routes the programs have, and the best request for each.

import (
	"net/http"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// An explorer visits all routes with one client.
type explorer struct {
	Guesses
	*client
	session   *session
	leads     []*lead
	producers []Request
	budget    int              // of further requests, which keeps init quick in a large repository
	nowhere   map[string]reply // by method and server
	written   map[string]bool  // the routes that have changed a table

	// The log has the accepted writes and the statements that came after the opening, and the graph says which of them
	// need which.
	log   []Step
	graph *requests.Graph

	// Only an authenticated explorer has these. The opening is what it did to log in.
	observer        *observer
	opening         []Step
	statements      []Statement
	openTransaction string
	schemas         []Schema
}

// A lead is what is known of one route.
type lead struct {
	Route
	// best is the best request that has reached a handler. A program answers a path that it lacks as it answers any
	// other. But a handler may say the same of a resource that it lacks, and middleware of a missing login. Such a
	// request is only uncertain.
	best, uncertain Request
	logged          []string // by the program, while the best request failed
	tried           bool
	// These have the texts of its requests that were accepted, and of those that no header has helped.
	accepted, hopeless map[string]bool
	// wrongTargets has the guessed targets that were not found, each after its server.
	wrongTargets map[string]bool
	guesses      int // the number of requests with such guesses that it has sent
	// refusals keeps one try from searching for a missing header again with each form of a request.
	refusals map[refusedRequest]bool
}

type refusedRequest struct {
	server, target, body string
	status               int
}

func newExplorer(g Guesses, s System) *explorer {
	return &explorer{
		Guesses: g, client: newClient(s), session: new(session), budget: 12_000,
		nowhere: make(map[string]reply), written: make(map[string]bool), graph: requests.NewGraph(),
	}
}

// visit makes resources before it changes them, and deletes them last.
func (e *explorer) visit() {
	reads := func(l *lead) bool { return l.Method == http.MethodGet }
	deletes := func(l *lead) bool { return l.Method == http.MethodDelete }
	e.addLeads(e.Routes)
	e.pursue(func(l *lead) bool {
		return l.Source >= Recorded && !deletes(l) || l.Method == http.MethodPost && !hasParameter(l.Paths[0])
	})
	e.pursue(func(l *lead) bool { return !reads(l) && !deletes(l) })
	e.pursue(reads)
	e.pursue(deletes)
	if !slices.ContainsFunc(e.answered(), Request.Works) {
		e.addLeads(e.Usual)
		e.pursue(reads)
	}
}

func (e *explorer) addLeads(routes []Route) {
	for _, route := range routes {
		e.leads = append(e.leads, &lead{
			Route: route, accepted: map[string]bool{}, hopeless: map[string]bool{}, wrongTargets: map[string]bool{},
		})
	}
}

// pursue tries some of the leads. Each gets another chance whenever there is new data, which it may need.
func (e *explorer) pursue(wanted func(*lead) bool) {
	for before := -1; before < len(e.log); {
		before = len(e.log)
		for _, l := range e.leads {
			if wanted(l) && e.mayImprove(l) {
				e.try(l)
			}
		}
		e.runStatements()
	}
}

func (e *explorer) mayImprove(l *lead) bool {
	isWritten := func(path string) bool { return e.written[l.keyFor(path)] }
	switch {
	case e.isDone(l.best):
		return false
	case l.Source == Answer:
		return true
	case e.budget <= 0, l.Source == Guessed && slices.ContainsFunc(l.Paths, isWritten):
		return false
	}
	return !l.tried || l.result().rank() != unsent || hasParameter(l.Paths[0]) || l.Source == Recorded
}

// isDone reports whether a request has done what one can expect of it.
func (e *explorer) isDone(r Request) bool {
	return r.Accepted() && (r.Changes.Tables != nil || r.onlyReads() || e.observer == nil)
}

// result returns the request that stands for a lead. It has no method if no program seems to have the route.
func (l *lead) result() Request {
	if l.best.rank() == unsent {
		return l.uncertain
	}
	return l.best
}

// answered returns the requests that handlers have answered, or may have.
func (e *explorer) answered() (found []Request) {
	isSure := slices.ContainsFunc(e.leads, func(l *lead) bool { return l.best.Status != 0 })
	for _, l := range e.leads {
		switch r := l.result(); {
		case r.Status == 0:
		case l.best.Status != 0, r.Status == http.StatusNotFound, !isSure && r.Status != http.StatusBadRequest:
			found = append(found, r)
		}
	}
	return found
}

// try sends the requests that a lead may stand for.
func (e *explorer) try(l *lead) {
	var best Request
	l.tried, l.uncertain = true, Request{}
	l.refusals = make(map[refusedRequest]bool)
	for _, form := range append([]Route{l.Route}, l.Fallbacks...) {
		// Of two refusals, that of the later form is about the request as the user has given it.
		if r := e.tryBodies(l, form); r.betterThan(best) || l.Source >= Recorded && r.rank() == best.rank() {
			best = r
		}
		if best.Accepted() || l.best.Accepted() {
			break
		}
	}
	if l.best.Accepted() && !best.betterThan(l.best) {
		return
	}
	if best.Accepted() {
		e.giveName(&best, l.Name)
	}
	if best.Changes.Tables != nil {
		e.written[best.key()] = true
	}
	l.best = best
}

// tryBodies returns the best request for one form of a lead.
func (e *explorer) tryBodies(l *lead, form Route) (best Request) {
	for _, body := range append([]string{form.Body}, form.Fuller...) {
		form.Body = body
		if r := e.tryBody(l, form); r.betterThan(best) {
			best = r
		}
		if best.Accepted() && e.observer == nil {
			break
		}
	}
	return best
}

// tryBody returns the best request for one body of a lead.
func (e *explorer) tryBody(l *lead, form Route) (best Request) {
	for _, server := range e.Servers {
		none := e.replyOfNowhere(form.Method, server)
		if none.status == 0 {
			continue // it speaks another protocol
		}
		for _, v := range e.variants(l, form, server) {
			r := v.Request
			r.User = l.User
			r.Source, r.File, r.Line, r.isLogin = l.Source, l.File, l.Line, l.Name == loginName
			text := server + r.String()
			if l.accepted[text] {
				continue
			}
			if v.isGuess && !e.guessWorks(l, &r, best, none) || !v.isGuess && !e.reachesHandler(l, &r, none) {
				continue
			}
			e.acceptIfWritten(&r)
			refusal := refusedRequest{server, r.Target, r.Body, r.Status}
			if r.rank() == invalid && (!l.hopeless[text] || l.Source >= Recorded) && !l.refusals[refusal] {
				l.refusals[refusal] = true
				e.addHeader(&r)
				l.hopeless[text] = server+r.String() == text
			}
			if r.Accepted() {
				l.accepted[text] = true
				e.noteWrite(&r)
			}
			if e.isDone(r) {
				return r
			}
			// Middleware may refuse any path below its prefix, so a less likely path counts only if it is accepted.
			if r.betterThan(best) && (r.Accepted() || best.rank() == unsent || r.pattern == best.pattern) {
				best = r
			}
		}
	}
	return best
}

// maxGuesses limits the requests of one lead that guess an id, so that they can't use up the budget.
const maxGuesses = 40

// guessWorks sends a request with a guessed id unless there is no need, and reports whether the id seems to be right.
func (e *explorer) guessWorks(l *lead, r *Request, best Request, none reply) bool {
	isNeedless := best.Accepted() || l.best.Accepted() || best.Status == http.StatusUnauthorized
	if isNeedless || l.wrongTargets[r.Server+r.Target] || l.guesses >= maxGuesses {
		return false
	}
	l.guesses++
	isHandled := e.reachesHandler(l, r, none)
	if text := r.Server + r.String(); isHandled && r.rank() == invalid && !l.hopeless[text] {
		e.addHeader(r)
		l.hopeless[text] = !r.Accepted()
	}
	l.wrongTargets[r.Server+r.Target] = r.Status == http.StatusNotFound || r.Status == http.StatusUnauthorized
	return isHandled && r.Accepted()
}

// sendAdapted sends a request. If that is refused, it takes a form with adapted guards that gets further.
func (e *explorer) sendAdapted(r *Request) reply {
	e.budget--
	got := e.send(r, e.newValue())
	for _, other := range e.adapted(*r) {
		e.budget--
		otherReply := e.send(&other, e.newValue())
		passesGuard := r.Status == http.StatusForbidden && other.Status == http.StatusUnauthorized
		if other.rank() < r.rank() || passesGuard {
			*r = other
			got = otherReply
		}
		if r.Accepted() {
			break
		}
	}
	return got
}

// reachesHandler sends a request, and reports whether the reply differs from that to a path which the server lacks.
func (e *explorer) reachesHandler(l *lead, r *Request, none reply) bool {
	got := e.sendAdapted(r)
	switch {
	case r.Status == 0:
		e.system.Wait(settleTime) // the program may have crashed
	case r.Status == http.StatusMethodNotAllowed, r.Status == http.StatusNotImplemented:
		return false
	case got == none || got.status == none.status && r.Status >= http.StatusBadRequest:
		isOwn := got != none && (hasParameter(r.pattern) || r.Body != "")
		isRefused := r.NeedsLogin() || r.Status/100 == 4 && r.Status != http.StatusNotFound
		if l.uncertain.Status == 0 && (isOwn || isRefused) {
			l.uncertain = *r
		}
		return false
	}
	return true
}

// noteWrite gives an accepted request its changes, and its place in the log. A GET request is there only if it has a
// name, which giveName sees to.
func (e *explorer) noteWrite(r *Request) {
	if !r.onlyReads() {
		if e.observer != nil {
			e.system.Linger(longTime - settleTime) // or the work of a slow poller would count for the next request
		}
		r.Changes = r.Changes.with(e.observer.changes(settleTime))
		r.order = e.addToLog(Step{Request: *r})
		e.stayLoggedIn()
	}
}

// replyOfNowhere returns how a server says that it lacks a path.
func (e *explorer) replyOfNowhere(method, server string) reply {
	key := method + " " + server
	if _, known := e.nowhere[key]; !known {
		r := Request{Request: requests.Request{Method: method, Target: "/no-such-route"}, Server: server}
		e.nowhere[key] = e.send(&r, "")
	}
	return e.nowhere[key]
}

// addHeader gives a refused request a further header, such as Idempotency-Key, if that gets it another status.
func (e *explorer) addHeader(r *Request) {
	plain := *r
	for _, name := range e.Headers {
		if slices.ContainsFunc(plain.Header, func(line string) bool { return strings.HasPrefix(line, name+":") }) {
			continue
		}
		with := plain
		with.Header = append(slices.Clip(plain.Header), name+": $value")
		e.budget--
		e.send(&with, e.newValue())
		if with.Accepted() || r.Status == plain.Status && with.Status > plain.Status && with.rank() <= invalid {
			*r = with
		}
		if r.Accepted() {
			return
		}
	}
}
