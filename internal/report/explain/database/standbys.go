package database

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/phrase"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// hangingRequests finds a client that is still waiting for an old primary, on connections that nobody has closed.
func hangingRequests(s *scene) *finding {
	hanging := flow.Filter(s.Items, func(it *flow.Item) bool { return s.onOldConnection(it) && s.hangs(it) })
	if hanging == nil {
		return nil
	}
	first := hanging[0]
	text := fmt.Sprintf("%s got no response to %s to %s, on connections from before the failover.",
		cmp.Or(first.Pooler, first.From), source.Count(len(sameNodes(hanging, first)), "request"), first.To)
	return &finding{text: text, evidence: []*flow.Item{first}}
}

func (s *scene) hangs(request *flow.Item) bool {
	waiting := request.ExpectsResponse() && !request.HungUp && !request.GotResponse()
	return waiting && s.harm-request.At > flow.Slow && s.ExitAfter(request.Event, request.From) == nil
}

// onOldConnection reports whether a request's connection leads to a primary that has since been replaced.
func (s *scene) onOldConnection(request *flow.Item) bool {
	server := s.Replicated(request.To)
	return server != nil && slices.ContainsFunc(server.Failovers, func(f trace.Failover) bool {
		return f.From == request.To && request.Dialled < f.Began() && s.harm-f.Fenced > flow.Slow
	})
}

// served returns the commands that servers with standbys have received before the harm, and have responded to.
func (s *scene) served() []*flow.Item {
	return flow.Filter(s.Items, func(it *flow.Item) bool {
		handled := it.Response != nil && it.ArrivedAt <= s.harm
		return handled && isCommand(it) && s.Replicated(it.To) != nil
	})
}

// reachedPrimary reports whether a request arrived at a primary. There are two primaries until the old one is fenced.
func (s *scene) reachedPrimary(request *flow.Item) bool {
	server, at := s.Replicated(request.To), request.ArrivedAt
	return server.PrimaryAt(at) == request.To || slices.ContainsFunc(server.Failovers, func(f trace.Failover) bool {
		return f.To == request.To && f.Began() <= at && at < f.Fenced
	})
}

// writesToStandby finds a client whose writes a standby has refused, and that has not found the primary since.
func writesToStandby(s *scene) *finding {
	var refused []*flow.Item
	for _, it := range s.served() {
		switch primary := s.reachedPrimary(it); {
		case primary && !it.OnlyReads():
			refused = slices.DeleteFunc(refused, func(earlier *flow.Item) bool { return earlier.From == it.From })
		case !primary && refusedAsReadOnly(it):
			refused = append(refused, it)
		}
	}
	if len(refused) == 0 {
		return nil
	}
	last := refused[len(refused)-1]
	refused = sameNodes(refused, last)
	text := fmt.Sprintf("%s sent %s to %s, which %s",
		last.From, source.Count(len(refused), "write"), last.To, describeStandby(s.Replicated(last.To), last))
	return &finding{text: text, evidence: []*flow.Item{refused[0], last}}
}

func refusedAsReadOnly(request *flow.Item) bool {
	const readOnlySQLTransaction = "25006"
	r := request.Response
	return request.Failed() && (r.Field("code") == readOnlySQLTransaction || strings.HasPrefix(r.Text, "READONLY"))
}

// describeStandby completes a sentence with the reason why the receiver of a request was not the primary.
func describeStandby(server *trace.Replicated, request *flow.Item) string {
	for _, f := range slices.Backward(server.Failovers) {
		if f.From != request.To || f.Fenced > request.ArrivedAt {
			continue
		}
		if f.Promoted == 0 || f.Promoted > request.ArrivedAt {
			return fmt.Sprintf("has not been the primary since %s.", phrase.Time(f.Fenced))
		}
		return fmt.Sprintf("%s replaced as the primary at %s. %s",
			f.To, phrase.Time(f.Promoted), describeRoute(server, request))
	}
	return "is a standby."
}

// describeRoute says whether DNS, an old connection or a cached address has sent a request to the old primary. It
// compares the time at which the connection was opened with the last change of the server's name.
func describeRoute(server *trace.Replicated, request *flow.Item) string {
	node, moved := server.Nodes[0], time.Duration(0)
	for _, f := range server.Failovers {
		if f.Moved > 0 && f.Moved <= request.ArrivedAt {
			node, moved = f.To, f.Moved
		}
	}
	if node == request.To {
		return fmt.Sprintf("The name %s still resolved to %s.", server.Name, node)
	}
	mistake := "has kept the connection that it opened"
	if request.Dialled >= moved {
		mistake = "dialled the old address"
	}
	return fmt.Sprintf("The name %s has resolved to %s since %s, but %s %s at %s.", server.Name, node,
		phrase.Time(moved), cmp.Or(request.Pooler, request.From), mistake, phrase.Time(request.Dialled))
}

// staleRead finds a read from a standby, just before the harm, that may have missed an acknowledged write.
func staleRead(s *scene) *finding {
	read := flow.Last(s.served(), func(it *flow.Item) bool {
		recent := it.Confirmed() && s.harm-it.Response.ArrivedAt < flow.Slow
		return recent && it.OnlyReads() && !s.reachedPrimary(it)
	})
	if read == nil {
		return nil
	}
	tableOrKey := read.Table() + read.Key()
	write := flow.Last(s.Items[:read.Index], func(it *flow.Item) bool {
		sameData := s.Replicated(it.To) == s.Replicated(read.To) && it.Table()+it.Key() == tableOrKey
		acknowledged := it.Final().Confirmed() && it.Final().Response.Arrival <= read.Event
		return sameData && acknowledged && changedData(it)
	})
	if write == nil || returnsDataOf(read, write) {
		return nil
	}
	age := read.At - write.Final().Response.At
	between := func(f *action.Action) bool { return f.At <= read.At && (f.Until == 0 || f.Until+flow.Slow > write.At) }
	if age > flow.Slow && !slices.ContainsFunc(s.Faults, between) {
		return nil // Without a fault, the standby has long caught up.
	}
	text := fmt.Sprintf("%s read from the standby %s, %s after %s had acknowledged a write to %s.",
		read.From, read.To, age.Round(time.Millisecond), write.To, tableOrKey)
	return &finding{text: text, evidence: []*flow.Item{write, read}}
}

// returnsDataOf reports whether a read has returned a value, or a whole row, that a write had sent.
func returnsDataOf(read, write *flow.Item) bool {
	return slices.ContainsFunc(read.Response.Contents(), func(row string) bool {
		for column := range strings.SplitSeq(row, ", ") {
			if !write.Has(column[strings.IndexByte(column, '=')+1:]) {
				return false
			}
		}
		return true
	})
}
