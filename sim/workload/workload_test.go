package workload_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// Each system has bugs that can be planted, with the properties that they have to break.
var systems = []struct {
	name  string
	loads func(*store) loads
	bugs  map[string]string
}{
	{"register", register, map[string]string{
		"reads an old value": "stale read", "drops a write": "lost write", "damages a value": "phantom value",
		"always swaps": "double compare-and-set", "c never answers": "no recovery",
		"refuses a swap": "false refusal", "drops writes after healing": "lost write"}},
	{"writes", writes, map[string]string{
		"drops a write": "lost write", "does not replicate": "replicas differ", "refuses and writes": "phantom value",
		"drops writes after healing": "lost write"}},
	{"log", log, map[string]string{
		"drops a write": "lost write", "c stays behind": "replicas differ", "forgets to count": "offset reused",
		"writes twice": "duplicate record", "fills a gap": "wrong order", "reads backwards": "wrong order",
		"skips a record": "read skips a record", "refuses and writes": "phantom value",
		"drops writes after healing": "lost write"}},
	{"queue", queue, map[string]string{
		"drops a write": "lost write", "keeps a value": "duplicate delivery", "refuses and writes": "phantom value",
		"never delivers": "never succeeded"}},
	{"queue with acks", ackedQueue, map[string]string{
		"drops a write": "lost write", "keeps a value": "duplicate delivery", "confirms by itself": "lost write",
		"ignores acks": "duplicate delivery"}},
	{"bank", bank, map[string]string{
		"only withdraws": "wrong total", "overdraws": "negative balance", "drops a write": "wrong balance",
		"c stays behind": "replicas differ", "never transfers": "wrong balance",
		"borrows from a stranger": "negative balance"}},
	{"lock", lock, map[string]string{
		"forgets the holder": "two holders", "forgets to count": "token reused", "fills a gap": "token goes back",
		"gives no token": "token goes back", "never releases": "no recovery"}},
	{"leases", leases, map[string]string{"forgets the holder": "two holders", "never expires": "lease never ends"}},
	{"transactions", transactions, map[string]string{
		"reads a snapshot": "write skew (G2-item)", "refuses and writes": "aborted read (G1a)",
		"drops a write": "lost write", "c stays behind": "replicas differ",
		"drops writes after healing": "lost write"}},
	{"watch", watch, map[string]string{
		"reads an old revision": "revision goes back", "forgets to count": "revision reused",
		"writes twice": "write applied twice", "drops a write": "lost write", "c stays behind": "replicas differ",
		"goes back": "watch goes back, watch begins too early", "sends progress first": "progress overtakes an event",
		"skips a put": "watch misses an event", "compacts the last delete": "watch misses a delete",
		"refuses and writes": "phantom value", "delivers nothing": "no recovery", "has no history": "no recovery",
		"old watches hang": "watch falls silent", "hangs after 20 events": "watch falls silent",
		"overlooks a key": "lost write", "reads nothing": "revision goes back", "repeats a delete": "phantom value"}},
}

func TestCorrectSystemsPass(t *testing.T) {
	for _, system := range systems {
		t.Run(system.name, func(t *testing.T) {
			sim.Test(t, func(w *sim.World) {
				s := newStore(w, "")
				w.Inject(sim.Storm{})
				workload.Run(w, s.system(), system.loads(s)...)
			})
		})
	}
}

func TestWorkloadsRunSideBySide(t *testing.T) {
	sim.Config{Runs: 4}.Test(t, func(w *sim.World) {
		s := newStore(w, "")
		w.Inject(sim.Storm{})
		system := s.system()
		system.Every = 0
		workload.Run(w, system, slices.Concat(register(s), log(s), watch(s), transactions(s))...)
	})
}

// A lenient world notes the properties that fail, and lets its test pass.
type lenient struct {
	control.Inside
	seen map[string]string
}

func (l lenient) FailProperty(property, message string, _ trace.Problem) bool {
	l.seen[property] = message
	return false
}

// broken runs worlds until all wanted properties have failed, and returns those that have, with their messages.
func broken(t *testing.T, wanted []string, world func(*sim.World)) map[string]string {
	seen := make(map[string]string)
	convert := control.ConvertWorld
	defer func() { control.ConvertWorld = convert }()
	control.ConvertWorld = func(w api.World) control.Inside { return lenient{convert(w), seen} }
	missing := func(property string) bool { return seen[property] == "" }
	for seed := uint64(0); seed < 200 && slices.ContainsFunc(wanted, missing); seed++ {
		sim.Config{Runs: 1, Seed: seed}.Test(t, world)
	}
	return seen
}

func TestPlantedBugsAreCaught(t *testing.T) {
	for _, system := range systems {
		for _, bug := range slices.Sorted(maps.Keys(system.bugs)) {
			t.Run(system.name+"/"+bug, func(t *testing.T) {
				wanted := strings.Split(system.bugs[bug], ", ")
				seen := broken(t, wanted, func(w *sim.World) {
					s := newStore(w, bug)
					workload.Run(w, s.system(), system.loads(s)...)
				})
				for _, property := range wanted {
					if seen[property] == "" {
						t.Errorf("%q holds; these do not: %q", property, slices.Sorted(maps.Keys(seen)))
					}
					t.Logf("%s: %s", property, seen[property])
				}
			})
		}
	}
}

func TestViolationFailsTheWorld(t *testing.T) {
	sim.Config{Planted: true, Expect: "^lost write: "}.Test(t, func(w *sim.World) {
		s := newStore(w, "drops a write")
		workload.Run(w, s.system(), log(s)...)
	})
}

func TestFunctionThatNeverReturns(t *testing.T) {
	seen := broken(t, []string{"no recovery"}, func(w *sim.World) {
		workload.Run(w, newStore(w, "").system(), workload.Writes[*conn]{
			Write: func(context.Context, *conn, string) error { return nil },
			Read: func(context.Context, *conn) ([]string, error) {
				time.Sleep(24 * time.Hour)
				return nil, nil
			},
		})
	})
	if len(seen) != 1 || !strings.Contains(seen["no recovery"], "does the function heed its context?") {
		t.Errorf("got %q; want only no recovery, with a hint", seen)
	}
}

func TestBadInputFailsTheWorld(t *testing.T) {
	type system = workload.System[*conn]
	for name, change := range map[string]func(*system, *loads){
		"no servers":   func(s *system, _ *loads) { s.Servers = nil },
		"negative":     func(s *system, _ *loads) { s.Timeout = -1 },
		"no workload":  func(_ *system, l *loads) { *l = nil },
		"no functions": func(_ *system, l *loads) { *l = loads{workload.Log[*conn]{}} },
		"a negative redelivery": func(_ *system, l *loads) {
			q := ackedQueue(nil)[0].(workload.Queue[*conn])
			q.Redelivery = -1
			*l = loads{q}
		},
		"no action":        func(_ *system, l *loads) { *l = append(*l, workload.Operator[*conn]{"compact": nil}) },
		"an unknown level": func(_ *system, l *loads) { *l = loads{withLevel((*l)[0], "strong")} },
	} {
		t.Run(name, func(t *testing.T) {
			sim.Config{Planted: true, Runs: 1, Expect: "^workload: "}.Test(t, func(w *sim.World) {
				s := newStore(w, "")
				system, l := s.system(), transactions(s)
				change(&system, &l)
				workload.Run(w, system, l...)
			})
		})
	}
}
