package main

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A broker has only groups.
type broker struct{ *server }

func (b broker) ask(r kmsg.Request) kmsg.Response {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.coordinate(b.cluster.Members[0], header{}, r)
}

// inGroup runs a test with a broker. A session lasts 10 s, and a rebalance a minute.
func inGroup(t *testing.T, test func(b broker, join func(id string, instance *string) *kmsg.JoinGroupResponse)) {
	synctest.Test(t, func(*testing.T) {
		b := broker{&server{config: configOf(t, ""), groups: make(map[string]*group)}}
		b.startCluster()
		test(b, func(id string, instance *string) *kmsg.JoinGroupResponse {
			return b.ask(&kmsg.JoinGroupRequest{
				Version: 1, Group: "g", MemberID: id, InstanceID: instance, ProtocolType: "consumer",
				SessionTimeoutMillis: 10000, RebalanceTimeoutMillis: 60000,
				Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range"}},
			}).(*kmsg.JoinGroupResponse)
		})
	})
}

func beat(b broker, m *kmsg.JoinGroupResponse, instance *string) error {
	r := &kmsg.HeartbeatRequest{Group: "g", MemberID: m.MemberID, InstanceID: instance, Generation: m.Generation}
	return kerr.ErrorForCode(b.ask(r).(*kmsg.HeartbeatResponse).ErrorCode)
}

// A member that beats and never joins holds the others up for longer than their sessions, but not for good.
func TestARebalanceEndsInTime(t *testing.T) {
	inGroup(t, func(b broker, join func(string, *string) *kmsg.JoinGroupResponse) {
		slow := join("", nil)
		var others sync.WaitGroup
		for range 12 {
			others.Go(func() {
				if m := join("", nil); m.ErrorCode != 0 || m.Generation != 2 {
					t.Errorf("a member gets %+v", m)
				}
			})
			if time.Sleep(4 * time.Second); beat(b, slow, nil) != kerr.RebalanceInProgress {
				t.Error("the slow member is not told to join")
			}
		}
		for beat(b, slow, nil) == kerr.RebalanceInProgress {
			time.Sleep(time.Second)
		}
		others.Wait()
		if err := beat(b, slow, nil); err != kerr.UnknownMemberID {
			t.Errorf("the slow member gets %v", err)
		}
	})
}

func TestAMemberLeavesWhileItWaitsForItsAssignment(t *testing.T) {
	inGroup(t, func(b broker, join func(string, *string) *kmsg.JoinGroupResponse) {
		leader, second := join("", nil), make(chan *kmsg.JoinGroupResponse)
		go func() { second <- join("", nil) }()
		synctest.Wait()
		join(leader.MemberID, nil)
		m := <-second
		go b.ask(&kmsg.SyncGroupRequest{Group: "g", MemberID: m.MemberID, Generation: m.Generation})
		synctest.Wait()
		b.ask(&kmsg.LeaveGroupRequest{Group: "g", MemberID: m.MemberID})
		if again := join(leader.MemberID, nil); again.Generation != 3 || len(again.Members) != 1 {
			t.Errorf("the leader gets %+v", again)
		}
	})
}

func TestANewInstanceFencesTheOld(t *testing.T) {
	inGroup(t, func(b broker, join func(string, *string) *kmsg.JoinGroupResponse) {
		name := new("static")
		old, fresh := join("", name), join("", name)
		if first, second := beat(b, old, name), beat(b, fresh, name); first != kerr.FencedInstanceID || second != nil {
			t.Errorf("the instances get %v and %v", first, second)
		}
		if time.Sleep(11 * time.Second); beat(b, fresh, name) != kerr.UnknownMemberID {
			t.Error("a silent member stays")
		}
	})
}

func TestAStaticMemberRestartsWithoutARebalance(t *testing.T) {
	inGroup(t, func(b broker, join func(string, *string) *kmsg.JoinGroupResponse) {
		names, second := []*string{new("leader"), new("follower")}, make(chan *kmsg.JoinGroupResponse)
		first := join("", names[0])
		go func() { second <- join("", names[1]) }()
		synctest.Wait()
		members := []*kmsg.JoinGroupResponse{join(first.MemberID, names[0]), <-second}
		assigned := func(i int, plan ...kmsg.SyncGroupRequestGroupAssignment) string {
			r := &kmsg.SyncGroupRequest{Group: "g", MemberID: members[i].MemberID, Generation: 2, GroupAssignment: plan}
			return string(b.ask(r).(*kmsg.SyncGroupResponse).MemberAssignment)
		}
		var plan []kmsg.SyncGroupRequestGroupAssignment
		for i, m := range members {
			plan = append(plan, kmsg.SyncGroupRequestGroupAssignment{MemberID: m.MemberID, MemberAssignment: []byte(*names[i])})
		}
		assigned(0, plan...)

		for i, name := range names {
			old := members[i]
			if members[i] = join("", name); members[i].Generation != 2 || members[i].LeaderID == members[i].MemberID {
				t.Errorf("the new %s gets %+v; want the same generation, and nothing to assign", *name, members[i])
			}
			if got := assigned(i); got != *name {
				t.Errorf("the new %s is assigned %q", *name, got)
			}
			own, other := beat(b, old, name), beat(b, members[1-i], names[1-i])
			if own != kerr.FencedInstanceID || other != nil {
				t.Errorf("the old %s gets %v, and the other member %v", *name, own, other)
			}
		}
	})
}
