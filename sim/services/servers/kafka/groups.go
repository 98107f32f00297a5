package main

import (
	"maps"
	"slices"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// group returns a group, which is new and not kept if nobody has joined it.
func (s *server) group(name string) *group {
	if g := s.groups[name]; g != nil {
		return g
	}
	term := func() (int32, bool) { return s.term(name) }
	return &group{lock: &s.mu, term: term, state: empty, invited: make(map[string]bool)}
}

// coordinate answers a request of a member. It gives up the lock while it waits for other members.
func (s *server) coordinate(m *cluster.Member, h header, request kmsg.Request) kmsg.Response {
	response := request.ResponseKind()
	var answered chan struct{}
	var err *kerr.Error
	isOwn := func(group string) bool {
		err = s.coordinates(m, groupKey, group, false)
		return err == nil
	}
	switch r := request.(type) {
	case *kmsg.JoinGroupRequest:
		out := response.(*kmsg.JoinGroupResponse)
		if out.Generation, out.Protocol = -1, new(""); isOwn(r.Group) {
			answered, err = s.join(h, r, out)
		}
		out.ErrorCode = code(err)
	case *kmsg.SyncGroupRequest:
		out := response.(*kmsg.SyncGroupResponse)
		if isOwn(r.Group) {
			answered, err = s.group(r.Group).sync(r, out)
		}
		out.ErrorCode = code(err)
	case *kmsg.HeartbeatRequest:
		if g := s.group(r.Group); isOwn(r.Group) {
			if _, err = g.current(r.MemberID, r.InstanceID, r.Generation); err == nil && g.state == joining {
				err = kerr.RebalanceInProgress
			}
		}
		response.(*kmsg.HeartbeatResponse).ErrorCode = code(err)
	case *kmsg.LeaveGroupRequest:
		g, out := s.group(r.Group), response.(*kmsg.LeaveGroupResponse)
		if !isOwn(r.Group) {
			r.Members = nil
		} else if r.Version < 3 {
			err = g.leave(r.MemberID, nil)
		}
		out.ErrorCode = code(err)
		for _, m := range r.Members {
			left := kmsg.LeaveGroupResponseMember{MemberID: m.MemberID, InstanceID: m.InstanceID}
			left.ErrorCode = code(g.leave(m.MemberID, m.InstanceID))
			out.Members = append(out.Members, left)
		}
	}
	if answered != nil {
		s.mu.Unlock()
		<-answered
		s.mu.Lock()
	}
	return response
}

func (s *server) join(h header, r *kmsg.JoinGroupRequest, out *kmsg.JoinGroupResponse) (chan struct{}, *kerr.Error) {
	if r.Group == "" {
		return nil, kerr.InvalidGroupID
	}
	if session := int(r.SessionTimeoutMillis); session < s.minSession || session > s.maxSession {
		return nil, kerr.InvalidSessionTimeout
	}
	if r.Version == 0 {
		r.RebalanceTimeoutMillis = r.SessionTimeoutMillis
	}
	client := ""
	if h.client != nil {
		client = *h.client
	}
	s.groups[r.Group] = s.group(r.Group)
	return s.groups[r.Group].join(client, r, out)
}

// checkMembers returns why the members of a group forbid a change, or nil. It takes the member out of the request,
// since for kfake no group has any.
func (s *server) checkMembers(request kmsg.Request) (err *kerr.Error) {
	switch r := request.(type) {
	case *kmsg.OffsetCommitRequest:
		if g := s.group(r.Group); r.Generation >= 0 || g.state != empty {
			if _, err = g.current(r.MemberID, r.InstanceID, r.Generation); err == nil && g.state == syncing {
				err = kerr.RebalanceInProgress
			}
		}
		r.Generation, r.MemberID, r.InstanceID = -1, "", nil
	case *kmsg.TxnOffsetCommitRequest:
		if r.Generation >= 0 || r.MemberID != "" {
			_, err = s.group(r.Group).current(r.MemberID, r.InstanceID, r.Generation)
		}
		r.Generation, r.MemberID, r.InstanceID = -1, "", nil
	case *kmsg.OffsetDeleteRequest:
		if s.group(r.Group).state != empty {
			err = kerr.NonEmptyGroup
		}
	}
	return err
}

// deleteGroups deletes those groups of a request that have no members.
func (s *server) deleteGroups(m *cluster.Member, r *kmsg.DeleteGroupsRequest) (kmsg.Response, error) {
	out := r.ResponseKind().(*kmsg.DeleteGroupsResponse)
	for _, name := range r.Groups {
		result := kmsg.DeleteGroupsResponseGroup{Group: name, ErrorCode: kerr.NonEmptyGroup.Code}
		if err := s.coordinates(m, groupKey, name, true); err != nil {
			result.ErrorCode = err.Code
		} else if s.group(name).state == empty {
			response, err := s.record(m, &kmsg.DeleteGroupsRequest{Groups: []string{name}})
			if err != nil {
				return nil, err
			}
			if result = response.(*kmsg.DeleteGroupsResponse).Groups[0]; s.groups[name] != nil {
				result.ErrorCode = 0
			}
			delete(s.groups, name)
		}
		out.Groups = append(out.Groups, result)
	}
	return out, nil
}

// addMembers adds to what kfake says of groups. A broker lists only the groups and transactions that it coordinates.
func (s *server) addMembers(broker *cluster.Member, request kmsg.Request, response kmsg.Response) {
	isOwn := func(kind int8, key string) bool { return s.coordinates(broker, kind, key, false) == nil }
	switch r := response.(type) {
	case *kmsg.DescribeGroupsResponse:
		for i := range r.Groups {
			out := &r.Groups[i]
			g := s.groups[out.Group]
			if g == nil || !isOwn(groupKey, out.Group) {
				continue
			}
			out.ErrorCode, out.State, out.Protocol = 0, g.state, g.protocol
			for _, m := range g.members {
				metadata, _ := m.metadata(g.protocol)
				out.ProtocolType = m.join.ProtocolType
				out.Members = append(out.Members, kmsg.DescribeGroupsResponseGroupMember{
					MemberID: m.id, InstanceID: m.join.InstanceID, ClientID: m.client,
					ProtocolMetadata: metadata, MemberAssignment: m.assignment,
				})
			}
		}
	case *kmsg.ListGroupsResponse:
		known := func(g kmsg.ListGroupsResponseGroup) bool { return s.groups[g.Group] != nil }
		r.Groups = slices.DeleteFunc(r.Groups, known)
		states := request.(*kmsg.ListGroupsRequest).StatesFilter
		for _, name := range slices.Sorted(maps.Keys(s.groups)) {
			if state := s.groups[name].state; len(states) == 0 || slices.Contains(states, state) {
				r.Groups = append(r.Groups, kmsg.ListGroupsResponseGroup{
					Group: name, ProtocolType: "consumer", GroupState: state, GroupType: "classic",
				})
			}
		}
		r.Groups = slices.DeleteFunc(r.Groups, func(g kmsg.ListGroupsResponseGroup) bool {
			return !isOwn(groupKey, g.Group)
		})
	case *kmsg.ListTransactionsResponse:
		r.TransactionStates = slices.DeleteFunc(r.TransactionStates,
			func(t kmsg.ListTransactionsResponseTransactionState) bool {
				return !isOwn(transactionKey, t.TransactionalID)
			})
	}
}
