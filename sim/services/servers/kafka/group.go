package main

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A group is a consumer group. It follows GroupCoordinator.scala and GroupMetadata.scala. The caller of each method
// holds the server's lock.
type group struct {
	server         *server
	name, state    string
	generation     int32
	kind, protocol string            // kind is the protocol type, or "" if the group has never had a member
	members        []*member         // the first is the leader
	invited        map[string]*alarm // IDs that are given out, and have not joined yet
	deadline       alarm             // of the present step of a rebalance
	delayed, grown bool              // the first rebalance waits for more members, and one has come
	term           int32             // of the coordinator that has loaded it
	stored         storedGroup

	offsets map[place]offset
	pending map[int64]map[place]offset // by the producers whose transactions they wait for
	commits uint64                     // so far
}

// The states, by Kafka's names. Transactional IDs can be empty and dead too.
const empty, joining, syncing, stable, dead = "Empty", "PreparingRebalance", "CompletingRebalance", "Stable", "Dead"

type member struct {
	storedMember
	session  alarm
	isNew    bool // it has not been in a generation yet
	unsynced bool // it has not asked for its assignment in this generation

	// waiting is the response to a JoinGroup or a SyncGroup that is held back until answered is closed.
	waiting  kmsg.Response
	answered chan struct{}
}

// A storedGroup is what outlives a coordinator: the last generation that has become stable or empty.
type storedGroup struct {
	Name, Kind, Protocol string
	Generation           int32
	Members              []storedMember
	Time                 int64 // in milliseconds
	Dead                 bool
}

type storedMember struct {
	ID, Client string
	Join       *kmsg.JoinGroupRequest
	Assignment []byte
}

// store makes the present generation outlive the coordinator.
func (g *group) store() {
	next := storedGroup{
		Name: g.name, Kind: g.kind, Protocol: g.protocol, Generation: g.generation, Time: time.Now().UnixMilli(),
	}
	for _, m := range g.members {
		next.Members = append(next.Members, m.storedMember)
	}
	g.server.store(fact{Group: &next})
}

// unload ends all that a coordinator has under way (onGroupUnloaded).
func (g *group) unload() {
	for len(g.members) > 0 {
		g.remove(g.members[0], kerr.NotCoordinator)
	}
	for id := range g.invited {
		g.disinvite(id)
	}
	g.deadline.stop()
}

// load has a new coordinator begin with what is stored. It knows nothing of a rebalance that was under way, and gives
// the members a new session (onGroupLoaded).
func (g *group) load() {
	g.unload()
	g.term, _ = g.server.term(groupKey, g.name)
	g.state, g.generation, g.kind, g.protocol = empty, g.stored.Generation, g.stored.Kind, g.stored.Protocol
	for _, stored := range g.stored.Members {
		m := &member{storedMember: stored}
		g.state, g.members = stable, append(g.members, m)
		g.renew(m)
	}
}

// static returns the member that has an instance ID, or nil.
func (g *group) static(instance *string) *member {
	for _, m := range g.members {
		if instance != nil && m.Join.InstanceID != nil && *m.Join.InstanceID == *instance {
			return m
		}
	}
	return nil
}

// find returns a member, or why a request of it is refused. An instance is that of a static member, or nil.
func (g *group) find(id string, instance *string) (*member, *kerr.Error) {
	i := slices.IndexFunc(g.members, func(m *member) bool { return m.ID == id })
	switch static := g.static(instance); {
	case static != nil && static.ID != id:
		return nil, kerr.FencedInstanceID
	case i < 0 || instance != nil && static == nil:
		return nil, kerr.UnknownMemberID
	}
	return g.members[i], nil
}

// current is find for a request that names a generation.
func (g *group) current(id string, instance *string, generation int32) (*member, *kerr.Error) {
	m, err := g.find(id, instance)
	if err == nil && generation != g.generation {
		return nil, kerr.IllegalGeneration
	}
	return m, err
}

// metadata returns what a member says for a protocol, and whether it has that protocol.
func (m *member) metadata(protocol string) ([]byte, bool) {
	for _, p := range m.Join.Protocols {
		if p.Name == protocol {
			return p.Metadata, true
		}
	}
	return nil, false
}

// common returns the first protocol of a request that all members have, or "".
func (g *group) common(r *kmsg.JoinGroupRequest) string {
	for _, p := range r.Protocols {
		lacks := func(m *member) bool {
			_, has := m.metadata(p.Name)
			return !has
		}
		if !slices.ContainsFunc(g.members, lacks) {
			return p.Name
		}
	}
	return ""
}

// vote returns the protocol that most members prefer among those that all have.
func (g *group) vote() (chosen string) {
	votes := make(map[string]int)
	for _, m := range g.members {
		p := g.common(m.Join)
		if votes[p]++; votes[p] > votes[chosen] {
			chosen = p
		}
	}
	return chosen
}

// hasRoom reports whether group.max.size lets a member join. In a rebalance, those that come first stay.
func (g *group) hasRoom(id string) bool {
	counted := g.members
	if g.state == joining {
		counted = slices.DeleteFunc(slices.Clone(counted), isAway)
	}
	return len(counted) < g.server.maxGroup || slices.ContainsFunc(counted, func(m *member) bool { return m.ID == id })
}

// newMemberWait is how long a new member waits for its first generation at most (NewMemberJoinTimeoutMs).
const newMemberWait = 5 * 60 * 1000

// join fills in a response, or returns a channel that is closed when it has.
func (g *group) join(client string, r *kmsg.JoinGroupRequest,
	out *kmsg.JoinGroupResponse) (chan struct{}, *kerr.Error) {
	m, err := g.find(r.MemberID, r.InstanceID)
	switch {
	case !g.hasRoom(r.MemberID):
		if g.disinvite(r.MemberID); m != nil {
			g.remove(m, nil)
		}
		g.completeIfAllJoined()
		out.MemberID = ""
		return nil, kerr.GroupMaxSizeReached
	case g.common(r) == "" || r.ProtocolType == "" || g.state != empty && r.ProtocolType != g.kind:
		return nil, kerr.InconsistentGroupProtocol
	case r.MemberID == "":
		r.MemberID = *cmp.Or(r.InstanceID, &client) + "-" + rand.Text()
		if r.Version >= 4 && r.InstanceID == nil {
			g.invite(r)
			out.MemberID = r.MemberID
			return nil, kerr.MemberIDRequired
		}
		if m = g.static(r.InstanceID); m == nil {
			m = g.add(client, r)
		} else if done, err := g.takeOver(m, r, out); done {
			return nil, err
		}
	case g.disinvite(r.MemberID):
		m = g.add(client, r)
	case err != nil:
		return nil, err
	case slices.EqualFunc(m.Join.Protocols, r.Protocols, sameProtocol):
		if g.state == syncing || g.state == stable && m != g.members[0] { // it has missed the answer
			g.describe(m, out)
			return nil, nil
		}
	}
	r.InstanceID, m.Join = m.Join.InstanceID, r
	g.prepare()
	answered := g.hold(m, out)
	g.completeIfAllJoined()
	return answered, nil
}

func sameProtocol(a, b kmsg.JoinGroupRequestProtocol) bool {
	return a.Name == b.Name && bytes.Equal(a.Metadata, b.Metadata)
}

// invite gives out an ID, which lasts for a session (KIP-394).
func (g *group) invite(r *kmsg.JoinGroupRequest) {
	g.invited[r.MemberID] = new(alarm)
	g.after(g.invited[r.MemberID], r.SessionTimeoutMillis, func() { g.leave(r.MemberID, nil) })
}

// disinvite takes back an ID that was given out, and reports whether there was such an ID.
func (g *group) disinvite(id string) bool {
	a := g.invited[id]
	if a != nil {
		a.stop()
		delete(g.invited, id)
	}
	return a != nil
}

func (g *group) add(client string, r *kmsg.JoinGroupRequest) *member {
	m := &member{storedMember: storedMember{ID: r.MemberID, Client: client, Join: r}, isNew: true}
	g.grown = g.state == joining && g.generation == 0
	g.kind, g.members = r.ProtocolType, append(g.members, m)
	g.after(&m.session, newMemberWait, func() { g.leave(m.ID, nil) })
	return m
}

// takeOver puts the new process of a static member in the place of the old one. It reports whether the group goes on
// without a rebalance, which it does if it is stable and keeps its protocol (KIP-345; updateStaticMemberAndRebalance).
// It has filled in the response then.
func (g *group) takeOver(m *member, r *kmsg.JoinGroupRequest, out *kmsg.JoinGroupResponse) (bool, *kerr.Error) {
	old, leader := m.storedMember, g.members[0].ID
	g.release(m, kerr.FencedInstanceID)
	m.ID, m.Join = r.MemberID, r
	if g.renew(m); g.state != stable || g.vote() != g.protocol {
		return false, nil
	}
	if !g.canStore() {
		m.storedMember = old
		return true, kerr.CoordinatorNotAvailable
	}
	g.store()
	// A leader must not assign anew. It is told so (KIP-814), or else takes its old self for the leader.
	if g.describe(m, out); r.Version >= 9 {
		out.SkipAssignment = m == g.members[0]
	} else {
		out.LeaderID, out.Members = leader, nil
	}
	return true, nil
}

func (g *group) canStore() bool {
	r := g.server.partitionOf(groupKey, g.name).Leader()
	return r != nil && r.HasEnough()
}

// describe tells a member of the present generation.
func (g *group) describe(to *member, out *kmsg.JoinGroupResponse) {
	out.Generation, out.MemberID, out.LeaderID = g.generation, to.ID, g.members[0].ID
	out.ProtocolType, out.Protocol = new(g.kind), new(g.protocol)
	if to != g.members[0] {
		return
	}
	for _, m := range g.members {
		metadata, _ := m.metadata(g.protocol)
		one := kmsg.JoinGroupResponseMember{MemberID: m.ID, InstanceID: m.Join.InstanceID, ProtocolMetadata: metadata}
		out.Members = append(out.Members, one)
	}
}

// sync is like join. The leader's request has the assignments that the others wait for.
func (g *group) sync(r *kmsg.SyncGroupRequest, out *kmsg.SyncGroupResponse) (chan struct{}, *kerr.Error) {
	m, err := g.current(r.MemberID, r.InstanceID, r.Generation)
	switch {
	case err != nil:
		return nil, err
	case r.ProtocolType != nil && *r.ProtocolType != g.kind, r.Protocol != nil && *r.Protocol != g.protocol:
		return nil, kerr.InconsistentGroupProtocol
	case g.state == joining:
		return nil, kerr.RebalanceInProgress
	}
	out.ProtocolType, out.Protocol, m.unsynced = new(g.kind), new(g.protocol), false
	answered := g.hold(m, out)
	if g.state == syncing && m == g.members[0] {
		g.assign(r.GroupAssignment)
	}
	for _, m := range g.members {
		if waiting, ok := m.waiting.(*kmsg.SyncGroupResponse); ok && g.state == stable {
			waiting.MemberAssignment = m.Assignment
			g.release(m, nil)
		}
	}
	return answered, nil
}

// assign makes the group stable, if its coordinator can store that.
func (g *group) assign(plan []kmsg.SyncGroupRequestGroupAssignment) {
	if !g.canStore() {
		for _, m := range g.members {
			g.release(m, kerr.CoordinatorNotAvailable)
		}
		g.prepare()
		return
	}
	for _, a := range plan {
		if to, _ := g.find(a.MemberID, nil); to != nil {
			to.Assignment = a.MemberAssignment
		}
	}
	g.state = stable
	g.store()
}

func (g *group) heartbeat(r *kmsg.HeartbeatRequest) *kerr.Error {
	m, err := g.current(r.MemberID, r.InstanceID, r.Generation)
	if err != nil {
		return err
	}
	if g.renew(m); g.state == joining {
		return kerr.RebalanceInProgress
	}
	return nil
}

func (g *group) leave(id string, instance *string) *kerr.Error {
	if m := g.static(instance); m != nil && id == "" {
		id = m.ID
	}
	if !g.disinvite(id) {
		m, err := g.find(id, instance)
		if err != nil {
			return err
		}
		g.remove(m, kerr.UnknownMemberID)
		g.prepare()
	}
	g.completeIfAllJoined()
	return nil
}
