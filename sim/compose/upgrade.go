package compose

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// This file takes a stack from one release to another. A release is a Stack that has been read, and not started.

// Upgrade is a rolling upgrade, or a rollback, to a git revision. The revision "" is the working tree. Each service
// gets the programs, the files and the settings of that revision, while databases and brokers stay as they are.
//
// Upgrade takes one node after the other, in the order of their dependencies, and waits for each to be ready. Jobs run
// again. Without arguments it takes all services, starts those that are new, and stops those that are gone. If a node
// is not ready within ten minutes of virtual time, Upgrade stops there and returns an error.
func (s *Stack) Upgrade(revision string, services ...string) error {
	w := control.OfWorld(s.world)
	if w.OldRelease() != "" { // workload.Serial chooses the moments
		return nil
	}
	for _, r := range s.named(services) {
		if len(services) > 0 && (s.options.replaced[r.Name] != nil || r.server != nil) {
			s.world.Fatalf("compose: %s can't be upgraded: it runs no program of the repository", r.Name)
		}
	}
	next, err := s.release(revision, false)
	if err != nil {
		w.Refuse(fmt.Sprintf("compose: %s: %v", s.path, err))
	}
	w.Need(next.programs()...)
	s.isRetargeted = s.isRetargeted || revision != ""
	for _, p := range s.places(s, next) {
		if len(services) > 0 && !slices.Contains(services, p.service) {
			continue
		}
		if err := s.checkReplaceable(p, next); err != nil {
			s.world.Fatalf("compose: %v; name the services to upgrade", err)
		}
		if err := s.fill(p, next, "is upgraded to"); err != nil {
			return err
		}
	}
	return nil
}

// release reads the stack as a revision has it.
func (s *Stack) release(name string, isForDeploy bool) (*Stack, error) {
	o := *s.options
	next := &Stack{world: s.world, path: s.path, options: &o, isForDeploy: isForDeploy, up: make(chan struct{})}
	var err error
	control.OfWorld(s.world).Outside(func() {
		if o.revision, err = revisionNamed(name); err != nil {
			return
		}
		// The team's images have today's files, so an older revision may have to follow its Dockerfiles instead.
		isOutdated := func(one *service) bool {
			return one.outdated && !slices.Contains(o.ignored[one.Name], outdatedKey)
		}
		o.withoutOwnImages = o.withoutOwnImages || name != "" && slices.ContainsFunc(o.project().services, isOutdated)
		_, err = next.load()
	})
	if err == nil {
		err = next.assemble()
	}
	return next, o.revision.explain(err)
}

// A place is that of one replica of a service. A release may lack it.
type place struct {
	service string
	index   int
}

// in returns the service that has the place in a release, or nil.
func (p place) in(release *Stack) *running {
	if r := release.find(p.service); r != nil && p.index < r.replicas {
		return r
	}
	return nil
}

// places returns those that a deploy between two releases touches, in order.
func (s *Stack) places(from, to *Stack) (all []place) {
	add := func(r *running, replicas int) {
		for i := range replicas {
			all = append(all, place{r.Name, i})
		}
	}
	for _, r := range to.running {
		switch old := from.find(r.Name); {
		case old == nil && s.staysAsStarted(r):
			add(r, min(r.replicas, 1))
		case old == nil:
			add(r, r.replicas)
		case s.staysAsStarted(r):
		case r.localPrograms() != nil, s.differ(old, r):
			add(r, max(old.replicas, r.replicas))
		}
	}
	for _, old := range from.running {
		if to.find(old.Name) == nil && !s.staysAsStarted(old) {
			add(old, old.replicas)
		}
	}
	return all
}

// staysAsStarted reports whether a service is a server, which may hold data, or one that the test has replaced.
func (s *Stack) staysAsStarted(r *running) bool {
	return r.server != nil || r.real != nil && !r.job || s.options.replaced[r.Name] != nil
}

func (s *Stack) differ(a, b *running) (differ bool) {
	control.OfWorld(s.world).Outside(func() { differ = a.digest() != b.digest() })
	return differ
}

// checkReplaceable returns an error if a world can't give a place to another release.
func (s *Stack) checkReplaceable(p place, next *Stack) error {
	own, wanted := s.find(p.service), p.in(next)
	if own == nil || wanted == nil {
		return nil
	}
	if heir := s.heirOf(own); heir != nil {
		return fmt.Errorf("%s can't run again, since %s has taken its volume over", own.Name, heir.Name)
	}
	if wanted.real != nil || (own.container.Image == nil) != (wanted.container.Image == nil) {
		return fmt.Errorf("%s would need another image for the other release, which a world can't give it", own.Name)
	}
	return nil
}

// heirOf returns a service that has taken over a volume of the job r, or nil.
func (s *Stack) heirOf(r *running) *running {
	for _, other := range s.running {
		for _, v := range other.Inherited {
			isTaken := v.Service == r.Name && !s.choice.shares[other.Name].Covers(v.To)
			if isTaken && !slices.Contains(s.options.ignored[other.Name], "volumes") {
				return other
			}
		}
	}
	return nil
}

// nodeAt returns the node of a place, or nil if none has been started there.
func (s *Stack) nodeAt(p place) *sim.Node {
	if r := s.find(p.service); r != nil && p.index < len(r.nodes) {
		return r.nodes[p.index]
	}
	return nil
}

// fill gives a place what a release has there, and waits for that to be ready. The verb is for reports.
func (s *Stack) fill(p place, release *Stack, verb string) error {
	w, wanted, n := control.OfWorld(s.world), p.in(release), s.nodeAt(p)
	if wanted == nil {
		if n != nil && !s.isRetired(n) && !s.staysAsStarted(s.find(p.service)) {
			w.NoteUpgrade(n.Name(), fmt.Sprintf("is stopped, since %v lacks it", release.options.revision))
			control.OfNode(n).Halt(10 * time.Second)
			s.retired = append(s.retired, n)
		}
		return nil
	}
	r := s.find(p.service)
	if r == nil {
		added := *wanted
		r, s.running = &added, append(s.running, &added)
		r.started, r.ready = make(chan struct{}), make(chan struct{})
	}
	if s.staysAsStarted(wanted) {
		if n == nil {
			s.start(r)
		}
		return nil
	}
	r.service, r.job, r.replicas = wanted.service, wanted.job, wanted.replicas
	c := release.replicasOf(wanted)[p.index]
	c.Advice = func() string { return s.advice(r) }
	text := fmt.Sprintf("%s %v", verb, release.options.revision)
	if n != nil {
		w.NoteUpgrade(n.Name(), text)
		control.OfNode(n).Replace(c)
		if (release.isForDeploy || s.isRetired(n)) && !n.Running() { // no fault has taken it down
			n.Restart()
		}
		s.retired = slices.DeleteFunc(s.retired, func(other *sim.Node) bool { return other == n })
	} else {
		n = w.StartContainer(c)
		w.NoteUpgrade(n.Name(), fmt.Sprintf("is added by %v", release.options.revision))
		if r.nodes = append(r.nodes, n); p.index == 0 {
			s.publish(r, n)
		}
	}
	if !isClosed(r.ready) {
		close(r.started)
		close(r.ready)
	}
	return s.await(r, n, true)
}

func (s *Stack) isRetired(n *sim.Node) bool { return slices.Contains(s.retired, n) }

// deployable implements [control.Stack].
type deployable struct{ *Stack }

func (s deployable) Version() string {
	if s.isRetargeted {
		return ""
	}
	return s.options.version
}

func (s deployable) Has(node string) bool {
	return slices.ContainsFunc(s.Nodes(), func(n *sim.Node) bool { return n.Name() == node })
}

func (s deployable) Turns(from, to string) (turns []control.Turn, err error) {
	old, err := s.release(s.nameOf(from), true)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.path, err)
	}
	next, err := old.release(to, true)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.path, err)
	}
	s.noteServersThatDiffer(old, next)
	for _, p := range s.places(old, next) {
		if err := old.checkReplaceable(p, next); err != nil {
			return nil, err
		}
		turns = append(turns, s.turnAt(p, old, next))
	}
	return turns, nil
}

func (s deployable) turnAt(p place, old, next *Stack) control.Turn {
	t := control.Turn{Service: p.service}
	before, after := p.in(old), p.in(next)
	if before != nil {
		t.Node, t.Old = old.replicasOf(before)[p.index].Name, before.programs()
	}
	if after != nil {
		t.New = after.programs()
	}
	if before == nil && after != nil {
		t.Node = next.replicasOf(after)[p.index].Name
	}
	t.IsJob = cmp.Or(after, before).job
	t.Differs = before == nil || after == nil || s.differ(before, after)
	t.Take = func(to plan.Release) error {
		switch n := s.nodeAt(p); {
		case to == plan.NewRelease:
			return s.fill(p, next, "is upgraded to")
		case after != nil && control.OfNode(n).Succeeded(): // it is a job that nothing waits for
			return nil
		}
		return s.fill(p, old, "is rolled back to")
	}
	return t
}

// nameOf returns the test's own name for a commit, if it has one, so that no program is linked twice.
func (s *Stack) nameOf(commit string) string {
	var own revision
	control.OfWorld(s.world).Outside(func() { own, _ = revisionNamed(s.options.version) }) // release reports an error
	if own.commit == commit {
		return own.name
	}
	return commit
}

// noteServersThatDiffer tells the user of each change that a deploy leaves out.
func (s *Stack) noteServersThatDiffer(old, next *Stack) {
	for _, r := range next.running {
		if before := old.find(r.Name); before != nil && s.staysAsStarted(r) && s.differ(before, r) {
			note := fmt.Sprintf("compose: %s differs between the releases, but a deploy leaves it as it was started, "+
				"and runs none of its init scripts\n", r.Name)
			control.OfWorld(s.world).Outside(func() {
				if _, told := old.project.told.LoadOrStore(note, true); !told {
					reexec.NotifyOnce(note)
				}
			})
		}
	}
}
