package database

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/sqltext"
)

var stateNames = map[sqltext.State]string{
	sqltext.AdvisoryLock:      "An advisory lock",
	sqltext.PreparedStatement: "A prepared statement",
	sqltext.Setting:           "A setting",
	sqltext.Subscription:      "A subscription",
	sqltext.TemporaryTable:    "A temporary table",
}

// preparedErrors are the codes for a prepared statement that a session lacks or already has, and for parameters that
// don't fit the statement that it has.
var preparedErrors = []string{"26000", "42P05", "08P01"}

// stateOf returns the kind of session state that a request creates or uses.
func stateOf(request *flow.Item) sqltext.State {
	if request.Response != nil && slices.Contains(preparedErrors, request.Response.Field("code")) {
		return sqltext.PreparedStatement
	}
	return request.SQL.State
}

// leavesState reports whether there is a request, and its state is still in the session afterwards.
func leavesState(request *flow.Item) bool {
	return request != nil && request.Confirmed() && !request.SQL.Releases
}

// sessionMixUp finds state that a client has left in a session of PostgreSQL, which a pooler has then taken from it.
// Two requests that both use the state are the better evidence, so it looks for such a pair first.
func sessionMixUp(s *scene) *finding {
	pooled := flow.Filter(s.Items, func(it *flow.Item) bool {
		return it.Pooler != "" && !it.IsResponse && it.At <= s.harm
	})
	for i, request := range slices.Backward(pooled) {
		if f := s.usedInWrongSession(pooled[:i], request); f != nil {
			return f
		}
	}
	for i, request := range slices.Backward(pooled) {
		if f := leftBehind(request, pooled[i+1:]); f != nil {
			return f
		}
	}
	return nil
}

// usedInWrongSession checks whether a request has met the state of another client, or has missed its own.
func (s *scene) usedInWrongSession(earlier []*flow.Item, request *flow.Item) *finding {
	state := stateOf(request)
	if state == sqltext.NoState {
		return nil
	}
	users := flow.Filter(earlier, func(it *flow.Item) bool {
		prepares := it.Verb == "prepare" && it.Field("statement") == request.Field("statement")
		sameState := stateOf(it) == state || prepares && state == sqltext.PreparedStatement
		return sameState && it.Pooler == request.Pooler && it.Confirmed()
	})
	byClient := flow.Last(users, func(it *flow.Item) bool { return it.Conn == request.Conn })
	inSession := flow.Last(users, func(it *flow.Item) bool { return it.Session == request.Session })
	moved := byClient != nil && byClient.Session != request.Session
	inherited := leavesState(inSession) && inSession.Conn != request.Conn && !s.resetBetween(inSession, request)
	switch {
	case inherited && (!moved || request.Verb == "prepare"):
		return sharedSession(state, inSession, request)
	case moved && leavesState(byClient):
		return movedClient(state, byClient, request)
	}
	return nil
}

// leftBehind checks whether a request is its client's last use of some state, and the client then changed sessions.
func leftBehind(request *flow.Item, later []*flow.Item) *finding {
	state := stateOf(request)
	if state == sqltext.NoState || !leavesState(request) {
		return nil
	}
	later = flow.Filter(later, func(it *flow.Item) bool { return it.Conn == request.Conn })
	moved := flow.First(later, func(it *flow.Item) bool { return it.Session != request.Session })
	if moved == nil || slices.ContainsFunc(later, func(it *flow.Item) bool { return stateOf(it) == state }) {
		return nil
	}
	return movedClient(state, request, moved)
}

// resetBetween reports whether the pooler has reset a session between two requests, as it does in session pooling.
func (s *scene) resetBetween(first, second *flow.Item) bool {
	return slices.ContainsFunc(s.Items[first.Index:second.Index], func(it *flow.Item) bool {
		return it.From == first.Pooler && it.SQL.ResetsSession
	})
}

func sharedSession(state sqltext.State, first, second *flow.Item) *finding {
	other := second.From
	if other == first.From {
		other = "another connection of " + other
	}
	text := fmt.Sprintf("%s belongs to a session, and %s gave its session %d first to %s and then to %s.",
		stateNames[state], second.Pooler, second.Session, first.From, other)
	return &finding{text: text, evidence: []*flow.Item{first, second}}
}

func movedClient(state sqltext.State, first, second *flow.Item) *finding {
	text := fmt.Sprintf("%s belongs to a session, and %s moved a connection of %s from its session %d to session %d.",
		stateNames[state], first.Pooler, first.From, first.Session, second.Session)
	return &finding{text: text, evidence: []*flow.Item{first, second}}
}
