package workload_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// jobs get their results a second after they were submitted.
func jobs(s *store) workload.Jobs[*conn] {
	type job struct {
		name string
		due  time.Duration
	}
	const never = 1000 * time.Hour
	var all []job
	list := func(done bool) func(context.Context, *conn) ([]string, error) {
		return func(ctx context.Context, c *conn) ([]string, error) {
			return ask(ctx, c, func() (names []string, _ error) {
				for _, j := range all {
					if j.due <= s.w.Elapsed() == done {
						names = append(names, j.name)
					}
				}
				if s.bug == "lists other names" {
					names = nil
				}
				return append(names, "a row from before the test"), nil
			})
		}
	}
	submit := func(name string) error {
		now := s.w.Elapsed()
		switch due := now + time.Second; {
		case s.strikes("drops a job"), s.bug == "doubles one, and drops another" && name == "job-5":
		case s.bug == "doubles one, and drops another" && name == "job-1":
			all = append(all, job{name, due}, job{name, due})
		case s.strikes("runs a job again"):
			all = append(all, job{name, due}, job{name, now + 4*time.Minute})
		case s.bug == "fans out", s.bug == "has two owners" && now > 2*time.Second && len(all)%2 == 0,
			s.bug == "has two owners until a lease ends" && now > 2*time.Second && now < 5*time.Minute,
			s.bug == "doubles now and then" && strings.HasSuffix(name, "0"):
			all = append(all, job{name, due}, job{name, due}, job{"another row", due})
		case s.bug == "stops confirming" && now > 2*time.Second: // the pause before the second run grows
			all = append(all, job{name, due}, job{name, due + min(now-2*time.Second, 30*time.Second)})
		case s.bug == "fans out, and doubles" && now > 2*time.Second:
			all = append(all, job{name, due}, job{name, due}, job{name, due})
		case s.bug == "fans out, and doubles":
			all = append(all, job{name, due}, job{name, due})
		case s.strikes("retries late"):
			all = append(all, job{name, now + 4*time.Minute})
		case s.strikes("sets a job aside"), s.strikes("misses a wake-up") && now < time.Minute,
			s.bug == "stops working" && now > 2*time.Second:
			all = append(all, job{name, never})
		case s.bug == "has a backlog":
			all = append(all, job{name, time.Duration(len(all)) * 30 * time.Second})
		default:
			all = append(all, job{name, due})
		}
		for i := range all {
			if s.bug == "misses a wake-up" && now > time.Minute {
				all[i].due = now
			}
		}
		return s.refusal()
	}
	return workload.Jobs[*conn]{
		Submit: func(ctx context.Context, c *conn, name string) error {
			return tell(ctx, c, func() error { return submit(name) })
		},
		Results: list(true), Pending: list(false), ExactlyOnce: true,
	}
}

func TestKnownDoubledJobHidesNoLostOne(t *testing.T) {
	wanted := []string{"doubled job", "lost job"}
	seen := broken(t, wanted, func(w *sim.World) {
		s := newStore(w, "doubles one, and drops another")
		workload.Run(w, s.system(), jobs(s))
	})
	if !strings.HasPrefix(seen["doubled job"], "job-1 ") || !strings.HasPrefix(seen["lost job"], "job-5 ") {
		t.Errorf("the violations are %q; want job-1 doubled and job-5 lost", seen)
	}
}

func TestJobsTellLostDoubledAndStuckApart(t *testing.T) {
	for _, c := range []struct {
		bug            string
		pending, once  bool
		property, says string // "" if the system is right
	}{
		{"drops a job", false, false, "lost job", "although new jobs complete"},
		{"drops a job", true, false, "lost job", "is neither done nor pending"},
		{"runs a job again", false, true, "doubled job", "was done 2 times"},
		{"runs a job again", false, false, "", ""},
		{"has two owners", false, false, "doubled job", "was done 2 times, long after"},
		{"stops confirming", false, false, "doubled job", "was done 2 times, long after"},
		{"fans out, and doubles", false, false, "doubled job", "was done 3 times, long after"},
		{"fans out", false, false, "", ""},
		{"has two owners until a lease ends", false, false, "", ""},
		{"doubles now and then", false, false, "", ""},
		{"sets a job aside", true, false, "stuck job", "is still pending"},
		{"stops working", false, false, "stuck job", "new jobs don't complete either"},
		{"misses a wake-up", false, false, "stuck job", "until a new job was submitted"},
		{"refuses and writes", false, false, "phantom value", "its submission had failed"},
		{"lists other names", false, false, "never succeeded", "a row from before the test"},
		{"retries late", true, true, "", ""},
		{"has a backlog", true, true, "", ""},
	} {
		t.Run(c.bug, func(t *testing.T) {
			world := func(w *sim.World) {
				s := newStore(w, c.bug)
				l := jobs(s)
				if l.ExactlyOnce = c.once; !c.pending {
					l.Pending = nil
				}
				workload.Run(w, s.system(), l)
			}
			if c.property == "" {
				sim.Config{Runs: 3}.Test(t, world)
				return
			}
			seen := broken(t, []string{c.property}, world)
			if len(seen) != 1 || !strings.Contains(seen[c.property], c.says) {
				t.Errorf("%q fail, and %s says %q; want only that, with %q", slices.Sorted(maps.Keys(seen)), c.property, seen[c.property], c.says)
			}
		})
	}
}

// The store keeps a job back as long as a session is open, whose client loses power.
func TestJobBehindADeadSessionIsStuck(t *testing.T) {
	seen := broken(t, []string{"stuck job"}, func(w *sim.World) {
		s, locked := newStore(w, ""), true
		w.Node("db", func(ctx context.Context, n *sim.Node) error {
			l, _ := n.Net().Listen("tcp", ":1")
			session, err := l.Accept()
			if err == nil {
				session.(interface{ SetKeepAlive(bool) error }).SetKeepAlive(false)
				session.Read(make([]byte, 1))
				locked = false
				<-ctx.Done()
			}
			return err
		})
		time.Sleep(time.Second)
		worker := w.Node("worker", func(ctx context.Context, n *sim.Node) error {
			_, err := n.Net().Dial("tcp", "db:1")
			<-ctx.Done()
			return err
		})
		time.Sleep(time.Second)
		worker.Crash()
		l := jobs(s)
		results := l.Results
		l.Pending, l.Results = nil, func(ctx context.Context, c *conn) ([]string, error) {
			names, err := results(ctx, c)
			return slices.DeleteFunc(names, func(name string) bool { return locked && name == "job-1" }), err
		}
		workload.Run(w, s.system(), l)
	})
	if want := "until the half-open connections of db to worker timed out"; !strings.Contains(seen["stuck job"], want) {
		t.Errorf("the failures are %q; want a stuck job, with %q", seen, want)
	}
}

// A test may go on with faults of its own after healing, and those may double any job.
func TestJobsMayDoubleWhileFaultsGoOn(t *testing.T) {
	for name, fault := range map[string]func(*sim.World, *sim.Node){
		"by hand":   func(_ *sim.World, n *sim.Node) { n.Kill(); n.Restart() },
		"by a plan": func(w *sim.World, _ *sim.Node) { w.Inject(sim.Plan{"pause worker at 1s for 1s"}) },
	} {
		t.Run(name, func(t *testing.T) {
			sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
				s := newStore(w, "has two owners")
				worker := w.Node("worker", func(ctx context.Context, _ *sim.Node) error { <-ctx.Done(); return nil })
				defer time.AfterFunc(2*time.Minute, func() { fault(w, worker) }).Stop()
				l := jobs(s)
				l.ExactlyOnce = false
				workload.Run(w, s.system(), l)
			})
		})
	}
}

func TestCorrectJobsPassStorms(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		s := newStore(w, "")
		w.Inject(sim.Storm{})
		workload.Run(w, s.system(), jobs(s))
	})
}
