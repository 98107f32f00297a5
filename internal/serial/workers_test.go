package serial

import (
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

func TestWhichSitesOfAWorkerAreWatched(t *testing.T) {
	poll, work := Site{Key: "poll", Task: "worker"}, Site{Key: "work", Task: "worker"}
	heartbeat := Site{Key: "heartbeat", Task: "monitor"}
	withWorker := func(r route) program {
		return adjusted(programOf(r), func(script Script, r *Reference) {
			r.WorkSites, r.LateSites = []Site{poll, heartbeat}, []Site{poll, heartbeat}
			if hasRequest(script) {
				r.WorkSites = append(r.WorkSites, work)
			}
		})
	}
	for _, row := range []struct {
		name  string
		route route
		polls []Site
	}{
		{"a final request reaches the worker", buy, nil},
		{"without one, the worker has to keep polling", closeShop, []Site{poll}},
	} {
		sc := complete(withWorker(row.route).spec().Resolve(plan.Scenario{Steps: alone(row.route.Name)}))
		if !slices.Equal(sc.WorkSites, []Site{work}) || !slices.Equal(sc.Polls, row.polls) {
			t.Errorf("%s: its work is at %v, and its polls at %v; want %v and %v", row.name, sc.WorkSites, sc.Polls, work, row.polls)
		}
	}
}

func TestWorkerWhoseOnlyCallAlsoDoesTheWork(t *testing.T) {
	handler, poll := Site{Key: "handler", Task: "server"}, Site{Key: "poll", Task: "worker"}
	for _, row := range []struct {
		name  string
		route route
		late  []Site // the further calls after the response
		polls []Site
	}{
		{"only the poll can have done it", closeShop, nil, []Site{poll}},
		{"a consumer has done it", closeShop, []Site{{Key: "work", Task: "consumer"}}, nil},
		{"nothing is left after the response", setting("reset", 5), nil, nil},
	} {
		p := adjusted(programOf(row.route), func(script Script, r *Reference) {
			r.WorkSites, r.LateSites = []Site{poll}, []Site{poll}
			if hasRequest(script) {
				r.EarlySites, r.WorkSites = []Site{handler}, append(r.WorkSites, row.late...)
			}
		})
		sc := complete(p.spec().Resolve(plan.Scenario{Steps: alone(row.route.Name)}))
		if !slices.Equal(sc.Polls, row.polls) {
			t.Errorf("%s: the polls are %v; want %v", row.name, sc.Polls, row.polls)
		}
	}
}

func TestRenewalsFollowTheClock(t *testing.T) {
	const now = time.Hour
	isTime := func(c state.Cell) bool { return compare.IsTime(c.Value) }
	at := func(d time.Duration) state.Row { return state.Row{}.With("until", epoch.Add(d).Format(time.RFC3339)) }
	for _, row := range []struct {
		name          string
		before, after state.Row
		want          bool
	}{
		{"a time becomes the present", at(-day), at(now), true},
		{"a lease moves as far as the clock", at(time.Minute), at(now + time.Minute), true},
		{"a membership gains a day", at(time.Minute), at(day), false},
		{"a time moves back", at(2 * day), at(day), false},
		{"a time becomes a word", at(0), state.Row{}.With("until", "never"), false},
		{"nothing changes", at(0), at(0), false},
	} {
		if got := OnlyRenews(state.Change{Before: row.before, After: row.after}, isTime, epoch, epoch.Add(now)); got != row.want {
			t.Errorf("if %s, OnlyRenews is %t; want %t", row.name, got, row.want)
		}
	}
}

func TestTwinsOfAnExistingTestShareItsBeginning(t *testing.T) {
	pair := Script{Pair: Pair{Test: "TestCart"}}
	for _, row := range []struct {
		script    Script
		beginning Twin
		delay     int
	}{
		{Script{Twin: Twin{Shift: 1}}, Twin{Shift: 1}, 0},
		{pair.twin(Twin{Salt: 1}), Twin{}, 0},
		{pair.twin(Twin{Shift: 3}), Twin{}, 1},
		{pair.twin(Twin{Anew: true}), Twin{Salt: 1, Shift: 1}, 0},
		{pair.twin(Twin{Schedule: 3}), Twin{Schedule: 1}, 0},
	} {
		if s := row.script; s.Beginning() != row.beginning || s.Delay() != row.delay {
			t.Errorf("%+v begins with %+v, and has the delay %d; want %+v and %d",
				s.Twin, s.Beginning(), s.Delay(), row.beginning, row.delay)
		}
	}
}
