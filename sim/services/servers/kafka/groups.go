package main

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// group returns a group, which is new and not kept if nobody has joined it. The caller holds the lock.
func (b *broker) group(name string) *group {
	if g := b.groups[name]; g != nil {
		return g
	}
	return &group{lock: &b.mu, state: empty, invited: make(map[string]bool)}
}

// coordinate answers a request of a member. It may wait for other members.
func (b *broker) coordinate(h header, request kmsg.Request) kmsg.Response {
	response := request.ResponseKind()
	var answered chan struct{}
	var err *kerr.Error
	b.mu.Lock()
	switch r := request.(type) {
	case *kmsg.JoinGroupRequest:
		out := response.(*kmsg.JoinGroupResponse)
		answered, err = b.join(h, r, out)
		out.ErrorCode = code(err)
	case *kmsg.SyncGroupRequest:
		out := response.(*kmsg.SyncGroupResponse)
		answered, err = b.group(r.Group).sync(r, out)
		out.ErrorCode = code(err)
	case *kmsg.HeartbeatRequest:
		g := b.group(r.Group)
		if _, err = g.current(r.MemberID, r.InstanceID, r.Generation); err == nil && g.state == joining {
			err = kerr.RebalanceInProgress
		}
		response.(*kmsg.HeartbeatResponse).ErrorCode = code(err)
	case *kmsg.LeaveGroupRequest:
		g, out := b.group(r.Group), response.(*kmsg.LeaveGroupResponse)
		if r.Version < 3 {
			out.ErrorCode = code(g.leave(r.MemberID, nil))
		}
		for _, m := range r.Members {
			left := kmsg.LeaveGroupResponseMember{MemberID: m.MemberID, InstanceID: m.InstanceID}
			left.ErrorCode = code(g.leave(m.MemberID, m.InstanceID))
			out.Members = append(out.Members, left)
		}
	}
	b.mu.Unlock()
	if answered != nil {
		<-answered
	}
	return response
}

func (b *broker) join(h header, r *kmsg.JoinGroupRequest, out *kmsg.JoinGroupResponse) (chan struct{}, *kerr.Error) {
	out.Generation, out.Protocol = -1, new("")
	if r.Group == "" {
		return nil, kerr.InvalidGroupID
	}
	if session := int(r.SessionTimeoutMillis); session < b.minSession || session > b.maxSession {
		return nil, kerr.InvalidSessionTimeout
	}
	if r.Version == 0 {
		r.RebalanceTimeoutMillis = r.SessionTimeoutMillis
	}
	client := ""
	if h.client != nil {
		client = *h.client
	}
	b.groups[r.Group] = b.group(r.Group)
	return b.groups[r.Group].join(client, r, out)
}

// checkMembers returns the refusal of a change that the members of a group forbid, or nil. Otherwise it takes
// the member out of the request, since for kfake no group has any. The caller holds the lock.
func (b *broker) checkMembers(request kmsg.Request) kmsg.Response {
	switch r := request.(type) {
	case *kmsg.OffsetCommitRequest:
		g := b.group(r.Group)
		_, err := g.current(r.MemberID, r.InstanceID, r.Generation)
		if err == nil && g.state == syncing {
			err = kerr.RebalanceInProgress
		}
		if err == nil || r.Generation < 0 && g.state == empty {
			r.Generation, r.MemberID, r.InstanceID = -1, "", nil
			return nil
		}
		out := r.ResponseKind().(*kmsg.OffsetCommitResponse)
		for _, asked := range r.Topics {
			t := kmsg.OffsetCommitResponseTopic{Topic: asked.Topic}
			for _, p := range asked.Partitions {
				refused := kmsg.OffsetCommitResponseTopicPartition{Partition: p.Partition, ErrorCode: err.Code}
				t.Partitions = append(t.Partitions, refused)
			}
			out.Topics = append(out.Topics, t)
		}
		return out
	case *kmsg.TxnOffsetCommitRequest:
		_, err := b.group(r.Group).current(r.MemberID, r.InstanceID, r.Generation)
		if err == nil || r.Generation < 0 && r.MemberID == "" {
			r.Generation, r.MemberID, r.InstanceID = -1, "", nil
			return nil
		}
		out := r.ResponseKind().(*kmsg.TxnOffsetCommitResponse)
		for _, asked := range r.Topics {
			t := kmsg.TxnOffsetCommitResponseTopic{Topic: asked.Topic}
			for _, p := range asked.Partitions {
				refused := kmsg.TxnOffsetCommitResponseTopicPartition{Partition: p.Partition, ErrorCode: err.Code}
				t.Partitions = append(t.Partitions, refused)
			}
			out.Topics = append(out.Topics, t)
		}
		return out
	case *kmsg.OffsetDeleteRequest:
		if b.group(r.Group).state != empty {
			return &kmsg.OffsetDeleteResponse{Version: r.Version, ErrorCode: kerr.NonEmptyGroup.Code}
		}
	}
	return nil
}

// deleteGroups deletes those groups of a request that have no members. The caller holds the lock.
func (b *broker) deleteGroups(p pipe, r *kmsg.DeleteGroupsRequest) (kmsg.Response, error) {
	out := r.ResponseKind().(*kmsg.DeleteGroupsResponse)
	for _, name := range r.Groups {
		result := kmsg.DeleteGroupsResponseGroup{Group: name, ErrorCode: kerr.NonEmptyGroup.Code}
		if b.group(name).state == empty {
			response, err := b.record(p, header{}, &kmsg.DeleteGroupsRequest{Groups: []string{name}})
			if err != nil {
				return nil, err
			}
			if result = response.(*kmsg.DeleteGroupsResponse).Groups[0]; b.groups[name] != nil {
				result.ErrorCode = 0
			}
			delete(b.groups, name)
		}
		out.Groups = append(out.Groups, result)
	}
	return out, nil
}

// addMembers adds to what kfake says of groups.
func (b *broker) addMembers(request kmsg.Request, response kmsg.Response) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch r := response.(type) {
	case *kmsg.DescribeGroupsResponse:
		for i := range r.Groups {
			out := &r.Groups[i]
			g := b.group(out.Group)
			if b.groups[out.Group] != nil {
				out.ErrorCode, out.State, out.Protocol = 0, g.state, g.protocol
			}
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
		known := func(g kmsg.ListGroupsResponseGroup) bool { return b.groups[g.Group] != nil }
		r.Groups = slices.DeleteFunc(r.Groups, known)
		states := request.(*kmsg.ListGroupsRequest).StatesFilter
		for _, name := range slices.Sorted(maps.Keys(b.groups)) {
			if state := b.groups[name].state; len(states) == 0 || slices.Contains(states, state) {
				r.Groups = append(r.Groups, kmsg.ListGroupsResponseGroup{
					Group: name, ProtocolType: "consumer", GroupState: state, GroupType: "classic",
				})
			}
		}
	}
}
