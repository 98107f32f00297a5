package explore

import (
	"net/http"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A Statement is the result of running one of the user's SQL statements.
type Statement struct {
	// Tables has the tables that the statement changed, and Error is the error of its last try.
	Tables []string
	Error  string
}

// exploreAuthenticated logs in, and sends all requests.
func exploreAuthenticated(g Guesses, s System, way *session, idle background) *explorer {
	if way.isShared() {
		g.Routes = withoutPasswords(g.Routes)
	}
	e := newExplorer(g, s)
	defer e.close()
	e.observer, e.session = &observer{system: s, background: idle}, way
	e.statements = make([]Statement, len(g.SQL))
	e.logIn()
	// Any request may change something, such as the time at which its session was last used.
	e.observer.learn(settleTime, func() { e.isLoggedIn(e.session) })
	e.visit()
	e.schemas = e.introspect()
	for _, l := range e.leads {
		if again := l.best; again.rank() == failing && again.Method != http.MethodGet {
			l.logged = s.Logged(again.Server, func() { e.send(&again, e.newValue()) })
		}
	}
	if err := s.OpenTransaction(); err != nil {
		e.openTransaction = err.Error()
	}
	return e
}

// logIn takes the steps of the session. With the statements before and between them, they are the opening.
func (e *explorer) logIn() {
	e.observer.look()
	e.runStatements()
	interrupted := false
	take := func(r Request) bool {
		if !e.sendStep(&r, loginValue) {
			return false
		}
		r.Changes = e.observer.changes(settleTime)
		e.addToLog(Step{Request: r})
		return true
	}
	for i, r := range e.session.steps {
		if !take(r) {
			for _, earlier := range e.session.prelude {
				take(earlier)
			}
			if !take(r) {
				e.session = new(session)
				break
			}
		}
		if e.runStatements() && i < len(e.session.steps)-1 {
			interrupted = true
		}
	}
	if header := e.session.header; header != "" {
		e.use(header)
		e.addToLog(Step{Credential: header})
	}
	e.opening, e.log = e.log, nil
	e.graph = requests.NewGraph()
	e.keepsSession = true
	for i, step := range e.opening {
		e.opening[i].order = 0                // that is for the log
		if interrupted && step.Method != "" { // in a test, each call of Send has a value of its own
			e.opening[i].Request.Request = step.fixed().Request
		}
	}
}

// stayLoggedIn logs in again if a request has ended the session, or if that has expired. It takes the old account if
// it can, since the resources that were made belong to that.
func (e *explorer) stayLoggedIn() {
	steps := slices.Clone(e.session.steps)
	if steps == nil || e.isLoggedIn(e.session) {
		return
	}
	e.keepsSession = false
	if !e.sendStep(&steps[len(steps)-1], loginValue) {
		value := e.newValue()
		for i := range steps {
			e.sendStep(&steps[i], value)
		}
	}
	e.keepsSession = true
	e.observer.changes(settleTime)
}

// runStatements runs the statements that have changed nothing so far, and reports whether any does now. So each finds
// its place by itself: an UPDATE that makes a user an administrator comes after the registration.
func (e *explorer) runStatements() (changed bool) {
	for i := range e.statements {
		s := &e.statements[i]
		if s.Tables != nil {
			continue
		}
		e.observer.look()
		database, err := e.exec(e.SQL[i])
		if err != nil {
			s.Error = err.Error()
			continue
		}
		*s = Statement{Tables: e.observer.changes(0).Tables}
		if s.Tables != nil {
			e.addToLog(Step{SQL: e.SQL[i], Database: database})
			changed = true
		}
	}
	return changed
}

// exec runs a statement in the first database that takes it.
func (e *explorer) exec(sql string) (database string, first error) {
	for _, database := range e.Databases {
		err := e.system.Exec(database, sql)
		if err == nil {
			return database, nil
		}
		if first == nil {
			first = err
		}
	}
	return "", first
}

// addToLog returns the place of a step in the log.
func (e *explorer) addToLog(s Step) (order int) {
	s.order = e.graph.Add(s.Name, s.needs()) + 1
	e.log = append(e.log, s)
	return s.order
}
