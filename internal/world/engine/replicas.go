package engine

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/hooks/props"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/replicas"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// replicaChecks compare nodes with each other and with their past, by what they claim themselves or expose.
type replicaChecks struct {
	mu       turn.Lock
	ledger   replicas.Ledger
	exposed  []exposure // in the order in which nodes have first called Expose
	watchers []*watcher

	// While a watcher looks at a node, the claims of its goroutine count as that node's.
	watched   *node.Node
	watchedBy uint64
}

// An exposure is the state that one process of a node lets the test see.
type exposure struct {
	node        *node.Node
	incarnation int
	state       func() any
}

// A watcher is one call of sim.Watch.
type watcher struct {
	wants   string // the type of the states
	at      plan.Site
	hasSeen bool
}

// claim is behind prop.Agree and prop.Monotonic.
func claim(kind props.Kind, name string, key, value any) {
	w := here()
	if w == nil {
		return
	}
	var compared bool
	var conflict *replicas.Conflict
	var err error
	c := replicas.Claim{Name: name, Key: key, Value: value, Place: placeOfClaim}
	kernel.Aside(func() {
		m, _ := kernel.Now()
		c.At = m.At.Sub(w.nodes.Start)
		c.Node, c.Start = w.nodes.Owner(m.Group)
		r := &w.replicas
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.watched != nil && r.watchedBy == m.Goroutine {
			c.Node, c.Start = r.watched.Name, r.watched.Incarnation()
		}
		if kind == props.Agree {
			compared, conflict, err = r.ledger.Agree(c)
		} else {
			compared, conflict, err = r.ledger.Monotonic(c)
		}
	})
	if err != nil {
		w.misused("prop.%v %q: %v", kind, name, err)
	}
	if w.checks.count(checkID{kind, name}, compared) {
		w.log.Add(trace.Reached, "", name)
	}
	if conflict != nil {
		w.failByConflict(conflict)
	}
}

func placeOfClaim() string {
	if stack, _ := site.Here(""); stack.Places != nil {
		return stack.Places[0]
	}
	return "the simulator"
}

func (w *World) failByConflict(c *replicas.Conflict) {
	key := c.Later.Key
	if name, isBytes := key.([]byte); isBytes { // it may be the name of a secret
		key = string(name)
	}
	w.masking.noteDetails([]any{key, c.Earlier.Value, key, c.Later.Value})
	w.failAssertion(&failure{
		Failure: results.Failure{Property: c.Later.Name, Message: c.String(), Site: place.Caller(), Node: c.Later.Node},
		gist:    c.Gist,
		named:   []string{c.Subject},
	})
}

// expose notes the state of a node's present process.
func (r *replicaChecks) expose(n *node.Node, state func() any) {
	e := exposure{n, n.Incarnation(), state}
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range r.exposed {
		if r.exposed[i].node == n {
			r.exposed[i] = e
			return
		}
	}
	r.exposed = append(r.exposed, e)
}

// newDisk notes that a node has got another disk.
func (r *replicaChecks) newDisk(node string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ledger.ForgetHighest(node)
}

// Watch implements [api.World].
func (w *World) Watch(wants string, look func(n api.Node, state any) (isWanted bool)) {
	r, own := &w.replicas, &watcher{wants: wants, at: place.Caller()}
	r.mu.Lock()
	r.watchers = append(r.watchers, own)
	r.mu.Unlock()
	w.Invariant("the checks of what nodes expose", func() error {
		m, _ := kernel.Now()
		r.mu.Lock()
		exposed := r.exposed
		r.mu.Unlock()
		for _, e := range exposed {
			if e.node.Running() && e.node.Incarnation() == e.incarnation {
				r.lookAt(e.node, m.Goroutine)
				own.hasSeen = look(nodeOf(e.node), e.state()) || own.hasSeen
			}
		}
		r.lookAt(nil, 0)
		return nil
	})
}

func (r *replicaChecks) lookAt(n *node.Node, by uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.watched, r.watchedBy = n, by
}

// refuseBlindWatchers fails a world that has come to its end, if a call of Watch has checked nothing in it.
func (w *World) refuseBlindWatchers() {
	for _, own := range w.replicas.watchers {
		if !own.hasSeen {
			message := fmt.Sprintf("sim: Watch has checked nothing, because no node has exposed a %s; "+
				"call Node.Expose where the node starts", own.wants)
			w.failWith(&failure{Failure: results.Failure{Message: message, Site: own.at, Misuse: true}})
		}
	}
}
