package faults

import (
	"bytes"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/footprint"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// This file tells what the first request of a scenario touches, so that a sweep can leave out the races that can't
// differ from a serial order; see package footprint.

// traffic is what a survey notes for that of all nodes, whether or not their calls get faults.
type traffic struct {
	sessions map[sessionID]*footprint.Session
	// dialling has the nodes that send requests to others, and firstPeers those that get any from a client while the
	// first request is on its way.
	dialling, firstPeers map[string]bool
	// senders has the stacks of requests and responses. It is true for those of requests.
	senders map[*site.Stack]bool
	// storers has the nodes that keep data in files. To have made a directory at the start is not enough.
	storers map[string]bool
	// firstNames has the changes of names on each disk by its node's first call.
	firstNames map[string]uint64
}

type sessionID struct {
	connection
	incarnation int
}

// A message is what is known of the bytes of a request.
type message struct {
	footprint.Sent
	// isPipeline says that it may have several commands of Redis.
	isPipeline bool
}

// LearnFootprints has a sweep say what requests touch. It is called before the world begins.
func (sv *Surveyor) LearnFootprints() {
	sv.traffic = &traffic{
		sessions: make(map[sessionID]*footprint.Session), senders: make(map[*site.Stack]bool),
		dialling: make(map[string]bool), firstPeers: make(map[string]bool),
		storers: make(map[string]bool), firstNames: make(map[string]uint64),
	}
}

// noteTraffic is given each call, with the bytes that it sends.
func (sv *Surveyor) noteTraffic(c *reached, data []byte) (m message) {
	t := sv.traffic
	if t == nil {
		return m
	}
	t.noteFiles(c, sv.in.cluster)
	if c.Conn == nil || c.Kind == site.Receive {
		return m
	}
	t.senders[c.stack] = t.senders[c.stack] || c.Kind == site.Request
	if c.Kind != site.Request {
		return m
	}
	if peer := c.Conn.PeerHost(); peer != c.Node {
		t.dialling[c.Node] = true
		if sv.survey.phase == Requesting && slices.Contains(sv.Clients, c.Node) {
			t.firstPeers[peer] = true
		}
	}
	id := sessionID{connection{c.Node, c.Conn.ClientPort()}, c.Incarnation}
	if t.sessions[id] == nil {
		t.sessions[id] = new(footprint.Session)
	}
	return message{t.sessions[id].Send(data), bytes.Contains(data, []byte("\r\n*"))}
}

// noteFiles also sees the changes that no call shows, such as those of a mapped file.
func (t *traffic) noteFiles(c *reached, cluster Cluster) {
	if c.Kind == site.Write || c.Creates {
		t.storers[c.Node] = true
	}
	if t.storers[c.Node] || !slices.Contains(messageCalls, c.Kind) {
		return
	}
	names, hasData := cluster.DiskChanges(c.Node)
	if _, isKnown := t.firstNames[c.Node]; !isKnown {
		t.firstNames[c.Node] = names
	}
	t.storers[c.Node] = hasData || names != t.firstNames[c.Node]
}

// onlyQueries reports whether the statements of a call show that it changes nothing, as those of a login do.
func (pl *Planner) onlyQueries(c *surveyedCall) bool {
	catalog := pl.Catalogs[c.peer]
	mayWrite := func(sql string) bool {
		key := [2]string{c.peer, sql}
		if _, isKnown := pl.queries[key]; !isKnown {
			pl.queries[key] = catalog.OnlyReads(sql)
		}
		return !pl.queries[key]
	}
	return catalog != nil && c.message.IsPostgres && !slices.ContainsFunc(c.message.Statements, mayWrite)
}

// An accessFinder finds the footprints in a world without faults.
type accessFinder struct {
	*Planner
	writes     func(*surveyedCall) bool
	statements map[[2]string]footprint.Set // by server and SQL
}

// ofCall returns the footprint of one call. A message between programs has none, since their own calls show its work.
func (a *accessFinder) ofCall(c *surveyedCall) footprint.Set {
	switch {
	case c.stack.Funcs == nil: // the memory of a real program can't be watched
		return footprint.Anything()
	case c.Kind == site.Answer:
		return footprint.Set{}
	case c.Kind == site.Send:
		return footprint.Anything()
	case c.Kind != site.Request:
		return footprint.Of(filesPlace, c.Kind != site.Read && (c.Kind != site.Open || c.Creates))
	case a.isProgram(c.peer):
		return footprint.Set{}
	case a.traffic.dialling[c.peer], !slices.Contains(a.in.cluster.Machines(), c.peer): // it may pass the request on
		return footprint.Anything()
	case a.Catalogs[c.peer] == nil:
		return footprint.Of("server "+services([]string{c.peer})[0], a.writes(c) || c.message.isPipeline)
	case !c.message.IsPostgres:
		return footprint.Anything()
	}
	var all footprint.Set
	for _, sql := range c.message.Statements {
		key := [2]string{c.peer, sql}
		if _, isKnown := a.statements[key]; !isKnown {
			a.statements[key] = a.Catalogs[c.peer].Touches(sql)
		}
		all = footprint.Union(all, a.statements[key])
	}
	return all
}

// filesPlace stands for all files, since nodes may share a volume.
const filesPlace = "files"

// isProgram reports whether the survey has all calls of a node.
func (pl *Planner) isProgram(node string) bool {
	return pl.survey.swept[node] && !slices.Contains(pl.Outsiders, node)
}

// throughout returns what a request may touch at any time between its calls.
func (a *accessFinder) throughout(working []*surveyedCall) footprint.Set {
	for peer := range a.traffic.firstPeers {
		if !a.isProgram(peer) { // the client has gone to a server, or through one
			return footprint.Anything()
		}
	}
	all := a.memory()
	if slices.ContainsFunc(working, func(c *surveyedCall) bool { return a.traffic.storers[c.Node] }) {
		all = footprint.Union(all, footprint.Of(filesPlace, true)) // a store in the process needs no call to read them
	}
	return all
}

// memory returns the footprint of the locks that the request has taken, and that an idle system does not take.
func (a *accessFinder) memory() (all footprint.Set) {
	if a.requestLocks == nil {
		return footprint.Anything()
	}
	for at, isRoutine := range a.requestLocks.taken {
		if !isRoutine {
			all = footprint.Union(all, a.ofLock(at.lock))
		}
	}
	return all
}

func (a *accessFinder) ofLock(l *site.Lock) footprint.Set {
	if !a.guardsData(l) {
		return footprint.Set{}
	}
	place := "memory" // nodes may share what the test's function has captured
	if l.Libraries != nil {
		place += " of " + moduleOf(l.Libraries[0])
	}
	return footprint.Of(place, !l.OnlyReads)
}

// telemetry has the libraries of logs, metrics and traces. No request reads what another has given to them.
var telemetry = []string{
	"github.com/prometheus/", "go.opentelemetry.io/", "go.uber.org/zap", "github.com/rs/zerolog",
	"github.com/sirupsen/logrus",
}

// guardsData reports whether one request may pass something to another through a lock. That is not so for the locks of
// a library that carries messages, since the calls show all that goes through it.
func (pl *Planner) guardsData(l *site.Lock) bool {
	switch {
	case l.IsStandard:
		return false
	case l.Libraries == nil:
		return true
	case l.IsPool:
		return false
	}
	for i, pkg := range l.Libraries {
		if slices.ContainsFunc(telemetry, func(prefix string) bool { return strings.HasPrefix(pkg, prefix) }) {
			return false
		}
		// A server has all of its middleware on the stack, so only its own locks are left out.
		if isClient, sends := pl.transports()[moduleOf(pkg)]; isClient || sends && i == 0 {
			return false
		}
	}
	return true
}

// transports returns the libraries that send messages. It is true for those that send requests.
func (pl *Planner) transports() map[string]bool {
	if pl.modules == nil {
		pl.modules = make(map[string]bool)
		for stack, isRequest := range pl.traffic.senders {
			for _, pkg := range stack.Libraries {
				pl.modules[moduleOf(pkg)] = pl.modules[moduleOf(pkg)] || isRequest
			}
		}
	}
	return pl.modules
}

// moduleOf returns the part of a package's path that its module most likely has.
func moduleOf(pkg string) string {
	parts, length := strings.Split(pkg, "/"), 2
	if parts[0] == "github.com" || parts[0] == "gitlab.com" || parts[0] == "golang.org" {
		length = 3
	}
	return strings.Join(parts[:min(length, len(parts))], "/")
}

// pollers returns the footprint of each task that works while the system is idle.
func (a *accessFinder) pollers() map[string]footprint.Set {
	tasks := make(map[string]footprint.Set)
	for _, c := range a.survey.calls {
		if c.phase == Idling && a.isSwept(c) && c.path.Task != "" {
			tasks[c.path.Task] = footprint.Union(tasks[c.path.Task], a.ofCall(c))
		}
	}
	if a.requestLocks == nil {
		return tasks
	}
	for at, isRoutine := range a.requestLocks.taken {
		if isRoutine && at.path.Task != "" {
			tasks[at.path.Task] = footprint.Union(tasks[at.path.Task], a.ofLock(at.lock))
		}
	}
	return tasks
}

// ofPollers returns the footprint of the routine work that has to do with a request. A poller may carry what it finds
// in one table to another table or into memory, where the next poller finds it.
func (a *accessFinder) ofPollers(request footprint.Set) (all footprint.Set) {
	others := a.pollers()
	for count := -1; count != len(others); {
		count = len(others)
		for name, task := range others {
			if task.Conflicts(request) || task.Conflicts(all) {
				all = footprint.Union(all, task)
				delete(others, name)
			}
		}
	}
	return all
}

// footprints returns that of the working calls. It also returns, for each of some chosen calls, what another request
// has to touch for a stall there to matter: this call, one before the next chosen one, or an earlier write, after which
// the other request may take a new course.
func (pl *Planner) footprints(
	working, chosen []*surveyedCall, writes func(*surveyedCall) bool,
) (whole footprint.Set, atStalls map[*surveyedCall]footprint.Set) {
	atStalls = make(map[*surveyedCall]footprint.Set)
	if pl.traffic == nil || pl.Catalogs == nil || pl.survey.hasJob || pl.survey.truncated {
		for _, c := range chosen {
			atStalls[c] = footprint.Anything()
		}
		return footprint.Anything(), atStalls
	}
	a := &accessFinder{pl, writes, make(map[[2]string]footprint.Set)}
	var ofCalls footprint.Set
	var latest *surveyedCall
	for _, c := range working {
		if slices.Contains(chosen, c) {
			latest = c
			atStalls[c] = ofCalls.Writes()
		}
		own := a.ofCall(c)
		ofCalls = footprint.Union(ofCalls, own)
		atStalls[latest] = footprint.Union(atStalls[latest], own)
	}
	always := a.throughout(working)
	always = footprint.Union(always, a.ofPollers(footprint.Union(always, ofCalls)))
	for _, c := range chosen {
		atStalls[c] = footprint.Union(atStalls[c], always)
	}
	return footprint.Union(ofCalls, always), atStalls
}
