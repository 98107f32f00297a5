package main

import (
	"bytes"
	"crypto/rand"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A group has the members of a consumer group. Its offsets are in kfake. The members are not, since kfake
// drops a member that waits for an answer, and can then stay in a rebalance for good.
//
// Members do not outlive a single broker's process: they join again. The caller of each method holds the server's lock.
type group struct {
	lock       sync.Locker
	term       func() (epoch int32, hears bool) // see server.term
	state      string
	generation int32
	protocol   string
	members    []*member       // the first is the leader
	invited    map[string]bool // IDs that are given out, and have not joined yet
	deadline   alarm           // of the present state
}

// The states, by Kafka's names.
const empty, joining, syncing, stable = "Empty", "PreparingRebalance", "CompletingRebalance", "Stable"

type member struct {
	id, client string
	join       *kmsg.JoinGroupRequest
	assignment []byte
	session    alarm

	// waiting is the response to a JoinGroup or a SyncGroup that is held back until answered is closed.
	waiting  kmsg.Response
	answered chan struct{}
}

// An alarm calls a function under a lock, unless it is stopped or set anew before.
type alarm struct{ timer *time.Timer }

func (a *alarm) set(lock sync.Locker, milliseconds int32, f func()) {
	a.stop()
	var timer *time.Timer
	timer = time.AfterFunc(time.Duration(milliseconds)*time.Millisecond, func() {
		lock.Lock()
		defer lock.Unlock()
		if a.timer == timer {
			a.timer = nil
			f()
		}
	})
	a.timer = timer
}

func (a *alarm) stop() {
	if a.timer != nil {
		a.timer.Stop()
		a.timer = nil
	}
}

// find returns a member, or why a request of it is refused. An instance is that of a static member, or nil.
func (g *group) find(id string, instance *string) (*member, *kerr.Error) {
	for _, m := range g.members {
		if instance != nil && m.is(*instance) && m.id != id {
			return nil, kerr.FencedInstanceID
		}
	}
	if i := slices.IndexFunc(g.members, func(m *member) bool { return m.id == id }); i >= 0 {
		return g.members[i], nil
	}
	return nil, kerr.UnknownMemberID
}

// current is find for a request that names a generation. It renews the member's session.
func (g *group) current(id string, instance *string, generation int32) (*member, *kerr.Error) {
	m, err := g.find(id, instance)
	if err != nil {
		return nil, err
	}
	if generation != g.generation {
		return nil, kerr.IllegalGeneration
	}
	g.renew(m)
	return m, nil
}

func (m *member) is(instance string) bool {
	return m.join.InstanceID != nil && *m.join.InstanceID == instance
}

// metadata returns what a member says for a protocol, and whether it has that protocol.
func (m *member) metadata(protocol string) ([]byte, bool) {
	for _, p := range m.join.Protocols {
		if p.Name == protocol {
			return p.Metadata, true
		}
	}
	return nil, false
}

// common returns the first protocol of a request that all other members have, or "".
func (g *group) common(r *kmsg.JoinGroupRequest) string {
	for _, p := range r.Protocols {
		lacks := func(m *member) bool {
			_, has := m.metadata(p.Name)
			return m.id != r.MemberID && (!has || m.join.ProtocolType != r.ProtocolType)
		}
		if !slices.ContainsFunc(g.members, lacks) {
			return p.Name
		}
	}
	return ""
}

// join fills in a response, or returns a channel that is closed when it has.
func (g *group) join(client string, r *kmsg.JoinGroupRequest,
	out *kmsg.JoinGroupResponse) (chan struct{}, *kerr.Error) {
	if g.common(r) == "" {
		return nil, kerr.InconsistentGroupProtocol
	}
	if r.MemberID == "" {
		r.MemberID = client + "-" + rand.Text()
		if g.invited[r.MemberID] = true; r.Version >= 4 && r.InstanceID == nil {
			out.MemberID = r.MemberID
			return nil, kerr.MemberIDRequired
		}
		if g.takeOver(client, r, out) {
			return nil, nil
		}
	}
	m, err := g.find(r.MemberID, r.InstanceID)
	same := func(a, b kmsg.JoinGroupRequestProtocol) bool {
		return a.Name == b.Name && bytes.Equal(a.Metadata, b.Metadata)
	}
	switch {
	case g.invited[r.MemberID]:
		delete(g.invited, r.MemberID)
		m = &member{id: r.MemberID, client: client}
		g.members = append(g.members, m)
	case err != nil:
		return nil, err
	case slices.EqualFunc(m.join.Protocols, r.Protocols, same):
		if g.state == syncing || g.state == stable && m != g.members[0] { // it has missed the answer
			g.describe(m, out)
			return nil, nil
		}
	}
	m.join = r
	g.prepare()
	answered := g.hold(m, out)
	g.rebalance()
	return answered, nil
}

// takeOver puts the new process of a static member in the place of the old one. It reports whether the group goes on
// without a rebalance, which it does if it is stable and keeps its protocol (KIP-345; GroupCoordinator.scala,
// updateStaticMemberAndRebalance). It has filled in the response then.
func (g *group) takeOver(client string, r *kmsg.JoinGroupRequest, out *kmsg.JoinGroupResponse) bool {
	i := slices.IndexFunc(g.members, func(m *member) bool { return r.InstanceID != nil && m.is(*r.InstanceID) })
	if i < 0 {
		return false
	}
	m, leader := g.members[i], g.members[0].id
	if g.state != stable {
		g.remove(m, kerr.FencedInstanceID)
		return false
	}
	delete(g.invited, r.MemberID)
	m.id, m.client, m.join = r.MemberID, client, r
	if g.renew(m); g.common(g.members[0].join) != g.protocol {
		g.prepare()
		return false
	}
	// A leader must not assign anew. It is told so (KIP-814), or else takes its old self for the leader.
	if g.describe(m, out); r.Version >= 9 {
		out.SkipAssignment = i == 0
	} else {
		out.LeaderID, out.Members = leader, nil
	}
	return true
}

// describe tells a member of the present generation.
func (g *group) describe(to *member, out *kmsg.JoinGroupResponse) {
	out.Generation, out.MemberID, out.LeaderID = g.generation, to.id, g.members[0].id
	out.ProtocolType, out.Protocol = new(to.join.ProtocolType), new(g.protocol)
	if to != g.members[0] {
		return
	}
	for _, m := range g.members {
		metadata, _ := m.metadata(g.protocol)
		one := kmsg.JoinGroupResponseMember{MemberID: m.id, InstanceID: m.join.InstanceID, ProtocolMetadata: metadata}
		out.Members = append(out.Members, one)
	}
}

// sync is like join. The leader's request has the assignments that the others wait for.
func (g *group) sync(r *kmsg.SyncGroupRequest, out *kmsg.SyncGroupResponse) (chan struct{}, *kerr.Error) {
	m, err := g.current(r.MemberID, r.InstanceID, r.Generation)
	if err != nil {
		return nil, err
	} else if g.state == joining {
		return nil, kerr.RebalanceInProgress
	}
	out.ProtocolType, out.Protocol = new(m.join.ProtocolType), new(g.protocol)
	answered := g.hold(m, out)
	if g.state == syncing && m == g.members[0] {
		for _, a := range r.GroupAssignment {
			if to, _ := g.find(a.MemberID, nil); to != nil {
				to.assignment = a.MemberAssignment
			}
		}
		g.state = stable
		g.deadline.stop()
	}
	for _, m := range g.members {
		if waiting, ok := m.waiting.(*kmsg.SyncGroupResponse); ok && g.state == stable {
			waiting.MemberAssignment = m.assignment
			g.release(m, nil)
		}
	}
	return answered, nil
}

func (g *group) leave(id string, instance *string) *kerr.Error {
	for _, m := range g.members {
		if id == "" && instance != nil && m.is(*instance) {
			id = m.id
		}
	}
	m, err := g.find(id, instance)
	if err == nil {
		g.remove(m, kerr.UnknownMemberID)
		g.rebalance()
	}
	return err
}

// hold has a member wait for a response. An earlier request of it waits no longer.
func (g *group) hold(m *member, response kmsg.Response) chan struct{} {
	g.release(m, kerr.RebalanceInProgress)
	m.waiting, m.answered = response, make(chan struct{})
	return m.answered
}

// release sends the response that a member waits for, if there is one.
func (g *group) release(m *member, err *kerr.Error) {
	switch r := m.waiting.(type) {
	case nil:
		return
	case *kmsg.JoinGroupResponse:
		r.ErrorCode = code(err)
	case *kmsg.SyncGroupResponse:
		r.ErrorCode = code(err)
	}
	close(m.answered)
	m.waiting = nil
	g.renew(m)
}

// renew begins a member's session anew. It does not end while the member waits for the broker.
func (g *group) renew(m *member) {
	g.after(&m.session, m.join.SessionTimeoutMillis, func() {
		if m.waiting == nil {
			g.leave(m.id, nil)
		}
	})
}

// after sets an alarm that gives members some time to reach their coordinator. A new coordinator gives them that time
// again (GroupCoordinator.scala, onGroupLoaded).
func (g *group) after(a *alarm, milliseconds int32, f func()) {
	began, _ := g.term()
	a.set(g.lock, milliseconds, func() {
		if epoch, hears := g.term(); hears && epoch == began {
			f()
		} else {
			g.after(a, max(milliseconds, 1000), f)
		}
	})
}

func (g *group) remove(m *member, why *kerr.Error) {
	g.release(m, why)
	m.session.stop()
	g.members = slices.DeleteFunc(g.members, func(other *member) bool { return other == m })
}

// prepare begins a rebalance, unless one is under way.
func (g *group) prepare() {
	if g.state == joining {
		return
	}
	g.state = joining
	for _, m := range g.members {
		m.assignment = nil
		g.release(m, kerr.RebalanceInProgress)
	}
	g.setDeadline()
}

// setDeadline has the members removed that do not come to the present step of a rebalance in time.
func (g *group) setDeadline() {
	var longest int32
	for _, m := range g.members {
		longest = max(longest, m.join.RebalanceTimeoutMillis)
	}
	g.after(&g.deadline, longest, func() {
		for _, m := range slices.Clone(g.members) {
			if m.waiting == nil {
				g.remove(m, nil)
			}
		}
		g.rebalance()
	})
}

// rebalance has all members join. If they have, it begins the next generation.
func (g *group) rebalance() {
	if g.prepare(); slices.ContainsFunc(g.members, func(m *member) bool { return m.waiting == nil }) {
		return
	}
	if g.generation++; len(g.members) == 0 {
		g.state = empty
		g.deadline.stop()
		return
	}
	g.state, g.protocol = syncing, g.common(g.members[0].join)
	for _, m := range g.members {
		g.describe(m, m.waiting.(*kmsg.JoinGroupResponse))
		g.release(m, nil)
	}
	g.setDeadline()
}

func code(err *kerr.Error) int16 {
	if err == nil {
		return 0
	}
	return err.Code
}
