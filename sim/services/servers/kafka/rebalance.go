package main

import (
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file has the steps of a rebalance, and the timeouts of a group. It follows GroupCoordinator.scala.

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

// after sets an alarm that gives members some time to reach their coordinator. They get that time again if there is no
// coordinator to hear them at its end.
func (g *group) after(a *alarm, milliseconds int32, f func()) {
	a.set(&g.server.mu, milliseconds, func() {
		if term, hears := g.server.term(groupKey, g.name); hears && term == g.term {
			f()
		} else {
			g.after(a, max(milliseconds, 1000), f)
		}
	})
}

// hold has a member wait for a response. An earlier request of it waits no longer.
func (g *group) hold(m *member, response kmsg.Response) chan struct{} {
	g.release(m, kerr.RebalanceInProgress)
	m.waiting, m.answered = response, make(chan struct{})
	return m.answered
}

// isAway reports whether a member waits for no response. In the first step of a rebalance, it has not joined then.
func isAway(m *member) bool { return m.waiting == nil }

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
	if !m.isNew {
		g.after(&m.session, m.Join.SessionTimeoutMillis, func() {
			if isAway(m) {
				g.leave(m.ID, nil)
			}
		})
	}
}

func (g *group) remove(m *member, why *kerr.Error) {
	g.release(m, why)
	m.session.stop()
	g.members = slices.DeleteFunc(g.members, func(other *member) bool { return other == m })
}

// patience returns how long each step of a rebalance may take.
func (g *group) patience() (longest int32) {
	for _, m := range g.members {
		longest = max(longest, m.Join.RebalanceTimeoutMillis)
	}
	return longest
}

// prepare begins a rebalance, unless one is under way.
func (g *group) prepare() {
	if g.state == joining {
		return
	}
	delay := int32(g.server.initialDelay)
	g.state, g.delayed = joining, g.state == empty && delay > 0
	for _, m := range g.members {
		m.Assignment = nil
		g.release(m, kerr.RebalanceInProgress)
	}
	if g.delayed {
		g.delay(delay, max(g.patience()-delay, 0))
	} else {
		g.after(&g.deadline, g.patience(), g.complete)
	}
}

// delay has the first rebalance wait for as long as new members keep coming (KIP-134; InitialDelayedJoin).
func (g *group) delay(milliseconds, left int32) {
	g.after(&g.deadline, milliseconds, func() {
		if g.grown && left > 0 {
			g.grown = false
			g.delay(min(int32(g.server.initialDelay), left), max(left-milliseconds, 0))
		} else {
			g.complete()
		}
	})
}

// completeIfAllJoined begins the next generation if a rebalance has nobody to wait for.
func (g *group) completeIfAllJoined() {
	if g.state == joining && !g.delayed && len(g.invited) == 0 && !slices.ContainsFunc(g.members, isAway) {
		g.complete()
	}
}

// complete begins the next generation without the dynamic members that have not joined. A static member stays until its
// session ends, and gets partitions, but it can't lead (onCompleteJoin).
func (g *group) complete() {
	g.delayed = false
	for _, m := range slices.Clone(g.members) {
		if isAway(m) && m.Join.InstanceID == nil {
			g.remove(m, nil)
		}
	}
	if len(g.members) == 0 {
		g.state, g.generation, g.protocol = empty, g.generation+1, ""
		g.deadline.stop()
		g.store()
		return
	}
	leader := slices.IndexFunc(g.members, func(m *member) bool { return !isAway(m) })
	if leader < 0 {
		g.after(&g.deadline, max(g.patience(), 1000), g.complete)
		return
	}
	g.members[0], g.members[leader] = g.members[leader], g.members[0]
	g.state, g.generation, g.protocol = syncing, g.generation+1, g.vote()
	for _, m := range g.members {
		if m.isNew, m.unsynced = false, true; isAway(m) {
			g.renew(m)
		} else {
			g.describe(m, m.waiting.(*kmsg.JoinGroupResponse))
			g.release(m, nil)
		}
	}
	g.after(&g.deadline, g.patience(), g.dropUnsynced)
}

// dropUnsynced removes the members that have not asked for their assignments in time, even from a group that is stable
// (onExpirePendingSync).
func (g *group) dropUnsynced() {
	late := slices.DeleteFunc(slices.Clone(g.members), func(m *member) bool { return !m.unsynced })
	for _, m := range late {
		g.remove(m, nil)
	}
	if len(late) > 0 {
		g.prepare()
		g.completeIfAllJoined()
	}
}

func code(err *kerr.Error) int16 {
	if err == nil {
		return 0
	}
	return err.Code
}
