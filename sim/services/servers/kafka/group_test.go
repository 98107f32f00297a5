package main

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// inGroup runs a test with a broker that has only groups. A session lasts 10 s, and a rebalance a minute.
func inGroup(t *testing.T, test func(b *broker, join func(id string, instance *string) *kmsg.JoinGroupResponse)) {
	synctest.Test(t, func(*testing.T) {
		b := &broker{config: config{maxSession: hour}, groups: make(map[string]*group)}
		test(b, func(id string, instance *string) *kmsg.JoinGroupResponse {
			return b.coordinate(header{}, &kmsg.JoinGroupRequest{
				Version: 1, Group: "g", MemberID: id, InstanceID: instance, ProtocolType: "consumer",
				SessionTimeoutMillis: 10000, RebalanceTimeoutMillis: 60000,
				Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range"}},
			}).(*kmsg.JoinGroupResponse)
		})
	})
}

func beat(b *broker, m *kmsg.JoinGroupResponse, instance *string) error {
	r := &kmsg.HeartbeatRequest{Group: "g", MemberID: m.MemberID, InstanceID: instance, Generation: m.Generation}
	return kerr.ErrorForCode(b.coordinate(header{}, r).(*kmsg.HeartbeatResponse).ErrorCode)
}

// A member that beats and never joins holds the others up for longer than their sessions, but not for good.
func TestARebalanceEndsInTime(t *testing.T) {
	inGroup(t, func(b *broker, join func(string, *string) *kmsg.JoinGroupResponse) {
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
	inGroup(t, func(b *broker, join func(string, *string) *kmsg.JoinGroupResponse) {
		leader, second := join("", nil), make(chan *kmsg.JoinGroupResponse)
		go func() { second <- join("", nil) }()
		synctest.Wait()
		join(leader.MemberID, nil)
		m := <-second
		go b.coordinate(header{}, &kmsg.SyncGroupRequest{Group: "g", MemberID: m.MemberID, Generation: m.Generation})
		synctest.Wait()
		b.coordinate(header{}, &kmsg.LeaveGroupRequest{Group: "g", MemberID: m.MemberID})
		if again := join(leader.MemberID, nil); again.Generation != 3 || len(again.Members) != 1 {
			t.Errorf("the leader gets %+v", again)
		}
	})
}

func TestANewInstanceFencesTheOld(t *testing.T) {
	inGroup(t, func(b *broker, join func(string, *string) *kmsg.JoinGroupResponse) {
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
