package faults

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// A stackAim is what a storm needs to spend its faults on the user's code, in a world that also has servers. An even
// spread would give most of them to the files of a database, whose recovery is rarely what the test is about.
//
// Such a storm always aims at calls, and favours borders. It takes servers down too, but at calls of the user's
// code, so that a request is under way.
type stackAim struct {
	own    []string // the storm's nodes that are no servers
	calm   bool     // it has few faults at times, and those of nodes spare the servers
	family family   // of all its strikes, unless it is mixed
	single bool     // no fault begins at a call while another one lasts
	hangs  bool     // it forgets connections
	pace   float64  // mean seconds between faults at calls

	commits map[*site.Stack]bool // caches Stack.Commits
	borders float64              // the weight of the chosen targets that are borders
	others  float64              // and of the rest of them
	quiet   time.Duration        // no fault begins at a call until then
	rested  time.Duration        // no server is taken down until then
}

// A border is a call at which one side of a connection knows more than the other.
type border uint8

const (
	noBorder  border = iota
	commit           // a request that commits, acknowledges or publishes, or an answer that confirms a change
	confirmed        // the receive that follows such a request
	midway           // a part of a long message
)

const (
	// borderShare is the part of the faults that goes to borders, however many other sites there are.
	borderShare = 2.0 / 3
	// serverRest is how long a server is left up, so that its clients get beyond connecting.
	serverRest = 2 * time.Second
	// longRead is the size from which a receive probably leaves more of its message to come.
	longRead = 1024
)

// drawStack has three of four storms favour the user's code, if the world has servers and the storm has other nodes.
// The rest treat servers like any node, and so reach their files.
func (g *generator) drawStack() {
	s, r := &g.storm, g.key.Name("stack").Stream()
	own := slices.DeleteFunc(slices.Clone(g.names), s.isServer)
	// Faults at calls would take a part of the test's pace from a relay, whose times saved failures depend on.
	if len(s.Servers) == 0 || len(own) == 0 || r.Chance(1, 4) || g.theme.relay && s.Every > 0 {
		return
	}
	g.stack = &stackAim{
		own:    own,
		calm:   r.Chance(2, 3) && !g.theme.relay && s.Kinds == nil && s.Every == 0,
		family: family(r.IntN(int(mixed) + 1)),
		single: r.Chance(1, 2) && s.Every == 0,
		// A program without timeouts does nothing more after that, which would hide its other bugs.
		hangs:   r.Chance(1, 3) || s.Kinds != nil,
		pace:    logUniform(r, 0.2, 2),
		commits: make(map[*site.Stack]bool),
	}
}

func (s *Storm) isServer(node string) bool { return slices.Contains(s.Servers, node) }

// stackStrikes returns the strikes of a storm that favours the user's code, of all families.
func (g *generator) stackStrikes() []strike {
	return slices.DeleteFunc(slices.Concat(strikes, stackStrikes), func(st strike) bool {
		return !g.storm.aims(st.kind) || st.kind == "forget-conns" && !g.stack.hangs ||
			st.family == outages && len(g.stack.own) == len(g.names)
	})
}

// A talk is what a node has last done on a connection.
type talk struct {
	conn    site.Stream
	kind    string      // of the latest call
	border  border      // of the latest call
	request *site.Stack // of the latest request
}

// talks are those of the connections that a node has used last, the latest first. They are in no map, because a
// pointer that is used as a key changes the order of the program's own maps.
type talks []talk

// of returns the talk of a connection.
func (list *talks) of(conn site.Stream) *talk {
	const most = 32
	i := slices.IndexFunc(*list, func(t talk) bool { return t.conn == conn })
	if i < 0 {
		*list = append((*list)[:min(len(*list), most-1)], talk{conn: conn})
		i = len(*list) - 1
	}
	found := (*list)[i]
	copy((*list)[1:], (*list)[:i])
	(*list)[0] = found
	return &(*list)[0]
}

// locate adds to the site of a call whether it is a border. It reports false for a call that gets no faults.
func (s *stackAim) locate(id *targetID, c *reached, who *callerState) bool {
	if c.Conn == nil {
		return !who.server
	}
	before := who.talks.of(c.Conn)
	switch {
	case c.Kind == site.Answer && before.kind == site.Answer, c.Kind == site.Receive && c.Size >= longRead:
		id.border = midway
	case who.server:
	case c.Kind == site.Receive:
		if before.kind == site.Request && before.border == commit {
			id.border = confirmed
		}
	case c.Commits() || c.Kind == site.Request && s.commitsIn(c.stack):
		// A poller commits many empty transactions from the same place. The request before tells them apart.
		id.border, id.after = commit, before.request
	}
	if before.kind, before.border = c.Kind, id.border; c.Kind == site.Request {
		before.request = c.stack
	}
	return !who.server || c.Kind == site.Answer
}

func (s *stackAim) commitsIn(stack *site.Stack) bool {
	commits, known := s.commits[stack]
	if !known {
		commits = stack.Commits()
		s.commits[stack] = commits
	}
	return commits
}

// weigh gives a new target its weight. It is the nth with its functions. One in three gets no weight, so that the
// faults at one site don't hide what those at another would show in every world.
func (s *stackAim) weigh(t *target, nth int) {
	const few = 4
	t.weight *= min(1, few/float64(nth))
	switch {
	case t.lot < 1.0/3:
		t.weight = 0
	case t.border == noBorder:
		s.others += t.weight
	default:
		s.borders += t.weight
	}
}

// share returns the part of the faults that a target gets.
func (s *stackAim) share(t *target) float64 {
	switch {
	case t.weight == 0:
		return 0
	case s.borders == 0 || s.others == 0:
		return t.weight / (s.borders + s.others)
	case t.border == noBorder:
		return (1 - borderShare) * t.weight / s.others
	}
	return borderShare * t.weight / s.borders
}

// drawDelay draws the length of a delay. Each has its own scale, because a commit is overtaken only if it waits for
// longer than the next one takes to come, and not as long as its timeout.
func drawDelay(r *prng.Stream) time.Duration { return round(logUniform(r, 0.1, 6)) }

// began notes a fault that begins now.
func (s *stackAim) began(f *Fault, st *strike, now time.Duration) {
	if s.single {
		s.quiet = now + f.For
	}
	if st.family == outages {
		s.rested = now + f.For + serverRest
	}
}
