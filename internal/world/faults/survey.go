package faults

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// A survey notes the calls that a world makes while its storms last, so that a sweep can plan a
// fault for each of them.
type survey struct {
	storms   []surveyedStorm // that are under way
	scripted []Fault         // that the test names itself
	sites    map[surveyedID]*surveyedSite
	all      []*surveyedSite // in the order of their first calls
	byNode   map[nodeCall][]*surveyedCall
	latest   map[connection]*surveyedCall // the latest request on each connection
	// unanswered has the delivered request on each connection that still waits for its response.
	unanswered map[connection]*surveyedCall
	writers    map[string]bool // the nodes that change their disks
	swept      map[string]bool // the nodes that have made a call which a storm could strike
	calls      []*surveyedCall
	aimed      map[string]*surveyedCall // at which faults have begun, by their lines
	struck     []struck                 // the faults whose moments have come
	truncated  bool
	sequence   sequence
	phase      Phase
	hasJob     bool           // the phase has been Working
	syncs      map[string]int // by node
}

// maxSurveyed limits the calls that a survey notes.
const maxSurveyed = 1 << 18

// A surveyedStorm knows the number of the first call that came after its beginning.
type surveyedStorm struct {
	*generator
	first int
}

type surveyedID struct {
	targetID
	path  *site.Path
	swept bool // if not, it only has answers to the requests of other sites
}

type surveyedSite struct {
	target
	path    *site.Path
	swept   bool
	commits bool // see site.Stack.Commits
	calls   []*surveyedCall
}

type nodeCall struct{ node, kind string }

// A connection is known to both of its ends by the node and the port that have dialled it.
type connection struct {
	node string
	port uint16
}

type surveyedCall struct {
	recentCall
	number, index int // among all calls, and among those of its node and kind
	storm         surveyedStorm
	site          *surveyedSite
	peer          string
	statement     statement
	message       message
	before        *surveyedCall // the previous request on its connection
	answer        *surveyedCall // the first that has followed a request on its connection
	request       *surveyedCall // that it is the first answer to
	caller        *site.Path    // of the latest request on its connection that has a known one, or nil
	next          *surveyedSite // that the same task has called next, or nil
	phase         Phase
	syncs         int  // of its peer, by then
	synced        bool // its peer has synced a file before it answered
	branches      int  // how many different ones the program had taken by then
	clientPort    uint16
	delivery      delivery
	// besideDelivery says that an outside service has got some request on its connection.
	besideDelivery bool
}

// A statement tells apart the requests of one site. A library may send all of them from one
// goroutine, and a poller commits its empty transactions from the same line as its full ones.
type statement struct {
	command string
	after   *site.Stack // of the request before a commit
}

// Survey has the injector note what Sweep, Hits and Window need. It is called before Inject.
func (sv *Surveyor) Survey() {
	if sv.survey != nil {
		return
	}
	sv.survey = &survey{
		sites: make(map[surveyedID]*surveyedSite), byNode: make(map[nodeCall][]*surveyedCall),
		latest: make(map[connection]*surveyedCall), writers: make(map[string]bool),
		aimed: make(map[string]*surveyedCall), syncs: make(map[string]int),
		unanswered: make(map[connection]*surveyedCall), swept: make(map[string]bool),
	}
}

// FollowPlan has the calls noted that the faults of the test's own plan may strike, as if a storm had begun. A sweep
// keeps to real storms, so this does nothing for one.
func (sv *Surveyor) FollowPlan(storm func() Storm) {
	s, in := sv.survey, sv.in
	if s == nil || sv.clocks != nil {
		return
	}
	g := &generator{in: in, storm: storm(), began: in.now()}
	in.sites.change(func() { s.storms = append(s.storms, surveyedStorm{g, len(s.calls)}) })
}

// sweeps reports whether the calls of a node get the faults of a sweep. A server's do only if the
// storm has no other nodes, since the server is then what is being tested.
func (s *Storm) sweeps(node string) bool {
	own := func(name string) bool { return !s.isServer(name) }
	return slices.Contains(s.Nodes, node) && (own(node) || !slices.ContainsFunc(s.Nodes, own))
}

// add notes a call, if a storm could strike it or if it may be the answer to such a call. Some
// faults may begin at it. The survey may be nil.
func (s *survey) add(c *reached, m message, due []Fault) {
	if s == nil || len(s.storms) == 0 || c.Kind == site.Receive {
		return
	}
	if c.Kind == site.Sync {
		s.syncs[c.Node]++
	}
	i := slices.IndexFunc(s.storms, func(g surveyedStorm) bool {
		return g.storm.sweeps(c.Node) && (g.end == 0 || c.at < g.end)
	})
	if i < 0 && c.Kind != site.Answer {
		return
	}
	if s.truncated = len(s.calls) == maxSurveyed; s.truncated {
		return
	}
	at, own := s.site(c, i >= 0), nodeCall{c.Node, c.Kind}
	call := &surveyedCall{recentCall: recentCall{*c, &at.target}, site: at, message: m, phase: s.phase}
	call.number, call.index = len(s.calls), len(s.byNode[own])
	if i >= 0 {
		call.storm = s.storms[i]
		s.swept[c.Node] = true
	}
	if call.Conn = nil; c.Conn != nil { // the survey must keep no connection alive
		call.peer = c.Conn.PeerHost()
		at.peer = cmp.Or(at.peer, call.peer)
		s.pair(call, c.Conn.ClientPort())
	}
	if c.Kind == site.Write || c.Creates {
		s.writers[c.Node] = true
	}
	s.byNode[own], at.calls = append(s.byNode[own], call), append(at.calls, call)
	s.calls = append(s.calls, call)
	s.sequence.add(call)
	for _, f := range due {
		s.aimed[f.String()] = call
	}
}

// noteUnsynced counts the node of a message as a writer if its disk has a change that no call has shown, such as a new
// directory or link. The survey may be nil.
func (s *survey) noteUnsynced(c *reached, cluster Cluster) {
	if s == nil || s.writers[c.Node] || !slices.Contains(messageCalls, c.Kind) {
		return
	}
	s.writers[c.Node] = cluster.HasUnsynced(c.Node)
}

// site returns the site of a call. Replicas of a program share their sites.
func (s *survey) site(c *reached, swept bool) *surveyedSite {
	id := surveyedID{targetID{call: c.Kind, subject: c.Subject(c.stack), stack: c.stack}, c.path, swept}
	if s.sites[id] == nil {
		s.sites[id] = &surveyedSite{
			target: target{targetID: id.targetID}, path: c.path, swept: swept, commits: c.stack.Commits(),
		}
		s.all = append(s.all, s.sites[id])
	}
	return s.sites[id]
}

// pair relates a call to the earlier ones on its connection.
func (s *survey) pair(c *surveyedCall, port uint16) {
	c.clientPort = port
	if c.Kind == site.Answer {
		if r := s.unanswered[connection{c.peer, port}]; r != nil && r.peer == c.Node {
			r.answer, c.request = c, r
			delete(s.unanswered, connection{c.peer, port})
		}
		if r := s.latest[connection{c.peer, port}]; r != nil && r.peer == c.Node {
			c.caller = r.caller
		}
		for r := s.latest[connection{c.peer, port}]; r != nil && r.answer == nil && r.peer == c.Node; r = r.before {
			r.answer, c.request = c, cmp.Or(c.request, r)
			r.synced = s.syncs[c.Node] > r.syncs
		}
		return
	}
	conn := connection{c.Node, port}
	c.syncs = s.syncs[c.peer]
	if c.before, s.latest[conn] = s.latest[conn], c; c.Request == "" {
		c.statement.command = c.Command()
	}
	c.besideDelivery = c.before != nil && c.before.besideDelivery && c.before.peer == c.peer
	if c.path.Key != "" {
		c.caller = c.path
	} else if c.before != nil {
		c.caller = c.before.caller
	}
	if c.before != nil && (c.site.commits || c.Commits()) {
		c.statement.after = c.before.stack
	}
}

// moment returns the words by which a plan finds a call, if it waits for it from the beginning of a
// storm on.
func (s *survey) moment(c *surveyedCall, from surveyedStorm) (When, bool) {
	var others []*site.Stack
	for _, o := range s.all {
		if o.stack != c.stack && o.call == c.Kind && o.subject == c.site.subject {
			others = append(others, o.stack)
		}
	}
	backward := func(yield func(*recentCall) bool) {
		for _, earlier := range slices.Backward(s.byNode[nodeCall{c.Node, c.Kind}][:c.index+1]) {
			if earlier.number < from.first || !yield(&earlier.recentCall) {
				return
			}
		}
	}
	return momentOf(&c.reached, c.target, others, AtStart, backward, from.began)
}
