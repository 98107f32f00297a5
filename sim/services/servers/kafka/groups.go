package main

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// group returns a group, which is new and not kept if nobody has used it.
func (s *server) group(name string) *group {
	if g := s.groups[name]; g != nil {
		return g
	}
	g := &group{
		server: s, name: name, invited: make(map[string]*alarm),
		offsets: make(map[place]offset), pending: make(map[int64]map[place]offset),
	}
	g.load()
	return g
}

// keep returns a group, which exists from then on.
func (s *server) keep(name string) *group {
	s.groups[name] = s.group(name)
	return s.groups[name]
}

// moveGroups loads the groups that have a new coordinator, or none.
func (s *server) moveGroups() {
	for _, name := range slices.Sorted(maps.Keys(s.groups)) {
		if term, _ := s.term(groupKey, name); term != s.groups[name].term {
			s.groups[name].load()
		}
	}
}

// serves is coordinates for the requests that need the name of a group.
func (s *server) serves(m *cluster.Member, group string, writes bool) *kerr.Error {
	if group == "" {
		return kerr.InvalidGroupID
	}
	return s.coordinates(m, groupKey, group, writes)
}

// coordinate answers a request of a member. It gives up the lock while it waits for other members.
func (s *server) coordinate(m *cluster.Member, h header, request kmsg.Request) kmsg.Response {
	response := request.ResponseKind()
	var answered chan struct{}
	var err *kerr.Error
	isOwn := func(group string) bool {
		err = s.serves(m, group, false)
		return err == nil
	}
	switch r := request.(type) {
	case *kmsg.JoinGroupRequest:
		out := response.(*kmsg.JoinGroupResponse)
		if out.Generation, out.Protocol, out.MemberID = -1, new(""), r.MemberID; isOwn(r.Group) {
			answered, err = s.join(h, r, out)
		}
		out.ErrorCode = cmp.Or(out.ErrorCode, code(err))
	case *kmsg.SyncGroupRequest:
		out := response.(*kmsg.SyncGroupResponse)
		if isOwn(r.Group) {
			answered, err = s.group(r.Group).sync(r, out)
		}
		out.ErrorCode = cmp.Or(out.ErrorCode, code(err))
	case *kmsg.HeartbeatRequest:
		if isOwn(r.Group) {
			err = s.group(r.Group).heartbeat(r)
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
	switch session := int(r.SessionTimeoutMillis); {
	case session < s.minSession || session > s.maxSession:
		return nil, kerr.InvalidSessionTimeout
	case r.MemberID != "" && s.groups[r.Group] == nil:
		return nil, kerr.UnknownMemberID
	case r.Version == 0:
		r.RebalanceTimeoutMillis = r.SessionTimeoutMillis
	}
	return s.keep(r.Group).join(*cmp.Or(h.client, new("")), r, out)
}

// deleteGroups deletes those groups of a request that have no members, with their offsets.
func (s *server) deleteGroups(m *cluster.Member, r *kmsg.DeleteGroupsRequest) kmsg.Response {
	out := r.ResponseKind().(*kmsg.DeleteGroupsResponse)
	for _, name := range r.Groups {
		err := s.coordinates(m, groupKey, name, true)
		switch g := s.groups[name]; {
		case err != nil:
		case g == nil:
			err = kerr.GroupIDNotFound
		case g.state != empty:
			err = kerr.NonEmptyGroup
		default:
			s.store(fact{Group: &storedGroup{Name: name, Dead: true}})
		}
		out.Groups = append(out.Groups, kmsg.DeleteGroupsResponseGroup{Group: name, ErrorCode: code(err)})
	}
	return out
}

// describeGroups calls a group dead that does not exist. Only a stable one shows its protocol and assignments.
func (s *server) describeGroups(m *cluster.Member, r *kmsg.DescribeGroupsRequest) kmsg.Response {
	response := r.ResponseKind().(*kmsg.DescribeGroupsResponse)
	for _, name := range r.Groups {
		out := kmsg.NewDescribeGroupsResponseGroup()
		out.Group, out.ErrorCode = name, code(s.coordinates(m, groupKey, name, false))
		if g := s.groups[name]; out.ErrorCode == 0 && g == nil {
			out.State = dead
		} else if out.ErrorCode == 0 {
			out.State, out.ProtocolType = g.state, g.kind
			for _, m := range g.members {
				one := kmsg.NewDescribeGroupsResponseGroupMember()
				one.MemberID, one.InstanceID, one.ClientID = m.ID, m.Join.InstanceID, m.Client
				if g.state == stable {
					out.Protocol, one.MemberAssignment = g.protocol, m.Assignment
					one.ProtocolMetadata, _ = m.metadata(g.protocol)
				}
				out.Members = append(out.Members, one)
			}
		}
		response.Groups = append(response.Groups, out)
	}
	return response
}

// listGroups lists those that a broker coordinates.
func (s *server) listGroups(m *cluster.Member, r *kmsg.ListGroupsRequest) kmsg.Response {
	passes := func(filter []string, value string) bool {
		isValue := func(one string) bool { return strings.EqualFold(one, value) }
		return len(filter) == 0 || slices.ContainsFunc(filter, isValue)
	}
	response := r.ResponseKind().(*kmsg.ListGroupsResponse)
	for _, name := range slices.Sorted(maps.Keys(s.groups)) {
		g := s.groups[name]
		if s.coordinates(m, groupKey, name, false) == nil && passes(r.StatesFilter, g.state) &&
			passes(r.TypesFilter, "classic") {
			response.Groups = append(response.Groups, kmsg.ListGroupsResponseGroup{
				Group: name, ProtocolType: g.kind, GroupState: g.state, GroupType: "classic",
			})
		}
	}
	return response
}
