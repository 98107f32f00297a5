package faults

import (
	"slices"
	"strconv"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// This file has the errors of outside APIs, and what a sweep needs to plan them. The bytes of a call don't tell a
// request from a handshake of TLS, nor a charge from a request for a token. So the fake tells the survey what it has
// received.

// The kinds of faults that an outside API carries out.
const (
	TooManyRequests = "http-429"
	Unavailable     = "http-503"
	ErrorAfterWork  = "http-500"
)

// apiKinds are drawn only by a storm that names them, so that other storms keep their worlds.
var apiKinds = []Kind{
	{Name: TooManyRequests, Victims: Nodes, Params: []string{"times"}, Storm: Usage{OnRequest: true},
		Example: "http-429 b times=1 at 3s for 1s",
		Does:    "an outside API refuses one request with 429 and `Retry-After: 1`",
		Begins:  "%s {begins|begin} to refuse requests with status 429", Ends: "%s {accepts|accept} requests again",
		Apply: apiErrs},
	{Name: Unavailable, Victims: Nodes, Params: []string{"times"}, Storm: Usage{OnRequest: true},
		Example: "http-503 b at 3s for 1s",
		Does:    "an outside API refuses each request with 503",
		Begins:  "%s {begins|begin} to refuse requests with status 503", Ends: "%s {accepts|accept} requests again",
		Apply: apiErrs},
	{Name: ErrorAfterWork, Victims: Nodes, Params: []string{"times"}, Storm: Usage{OnRequest: true},
		Example: "http-500 b at 3s for 1s",
		Does:    "an outside API carries out each request, and then responds with 500",
		Begins:  "%s {begins|begin} to respond with status 500 to requests that have taken effect",
		Ends:    "%s {responds|respond} normally again",
		Apply:   apiErrs},
}

var apiErrs = each(func(c Cluster, a *Active, machine string) (func(), error) {
	times, _ := strconv.ParseInt(a.Fault.Param("times"), 10, 64) // without the parameter it is 0
	return c.Err(machine, a.Fault.Kind, times), nil
})

// IsOfAPI reports whether an outside API carries the fault out.
func (f *Fault) IsOfAPI() bool {
	return f.Kind == TooManyRequests || f.Kind == Unavailable || f.Kind == ErrorAfterWork
}

// An apiFault is an error that a sweep tries at a request to an outside API.
type apiFault struct {
	kind   string
	effect Effect
	once   bool
}

// apiStrikes has single errors, which test the code that retries, and lasting ones, which get past that code.
var apiStrikes = []apiFault{
	{ErrorAfterWork, ResponseLost, true},
	{Unavailable, Fails, false},
	{TooManyRequests, Fails, true},
	{ErrorAfterWork, ResponseLost, false},
}

// arrivalTime is how long a single error waits for its request.
const arrivalTime = time.Second

// A delivery says what an outside service has received by a call.
type delivery int

const (
	undelivered delivery = iota
	deliveredRead
	deliveredWrite
)

// NoteDelivery tells the survey that a server has received a whole request or mail, on the connection from a port. The
// caller is inside kernel.Aside.
func (sv *Surveyor) NoteDelivery(server string, clientPort uint16, onlyReads bool) {
	sv.in.sites.mu.Lock()
	defer sv.in.sites.mu.Unlock()
	if sv.survey == nil {
		return
	}
	c := sv.survey.lastRequest(server, clientPort)
	if c == nil {
		return
	}
	c.delivery = deliveredWrite
	if onlyReads {
		c.delivery = deliveredRead
	}
	c.answer = nil // an earlier one was no response to this request
	sv.survey.unanswered[connection{c.Node, clientPort}] = c
	for earlier := c; earlier != nil && !earlier.besideDelivery; earlier = earlier.before {
		earlier.besideDelivery = true
	}
}

// lastRequest returns the call that has completed a request on a connection, or nil. It passes over what the
// client's library has sent by itself since then, such as an acknowledgement of HTTP/2.
func (s *survey) lastRequest(server string, clientPort uint16) *surveyedCall {
	for _, c := range slices.Backward(s.calls) {
		if c.Kind != site.Request || c.peer != server || c.clientPort != clientPort {
			continue
		}
		for own := c; own != nil && own.delivery == undelivered; own = own.before {
			if own.path.Key != "" {
				return own
			}
		}
		return c
	}
	return nil
}

// isOverhead reports whether a call only belongs to the protocol around a delivered request, as a handshake does. A
// fault there does the same as one at the request. That does not hold if another line of the program makes the call.
func isOverhead(c *surveyedCall, deliveringLines map[string]bool) bool {
	return c.besideDelivery && c.delivery == undelivered && (c.path.Key == "" || deliveringLines[c.path.Key])
}

// deliveringLines returns the lines of the program that have delivered a request.
func (s *survey) deliveringLines() map[string]bool {
	lines := make(map[string]bool)
	for _, c := range s.calls {
		if c.delivery != undelivered {
			lines[c.path.Key] = true
		}
	}
	return lines
}

// maySweep reports whether a sweep tries a kind of error at a delivered request. A node that is not marked as external
// refuses only what its handler refuses, unless the storm names that kind, because released tests rely on that.
func (pl *Planner) maySweep(kind string, c *surveyedCall) bool {
	storm := &c.storm.storm
	if !storm.aims(kind) || !pl.in.cluster.CanErr(c.peer, kind) {
		return false
	}
	if kind == ErrorAfterWork {
		return c.delivery == deliveredWrite
	}
	return pl.in.cluster.IsExternal(c.peer) || slices.Contains(storm.Kinds, kind)
}

// apiFaults returns the errors with which the peer of a call can respond to it.
func (pl *Planner) apiFaults(c *surveyedCall) (list []SweptFault) {
	if c.delivery == undelivered {
		return nil
	}
	for _, st := range apiStrikes {
		if !pl.maySweep(st.kind, c) {
			continue
		}
		f := SweptFault{Effect: st.effect, At: c.at}
		f.Fault = Fault{Kind: st.kind, Inject: c.storm.call, Groups: [][]string{{c.peer}}, When: When{At: c.at}}
		c.storm.lengthenSwept(&f.Fault, st.effect)
		if st.once {
			f.Params = []Param{{"times", "1"}}
			f.For = min(f.For, arrivalTime)
		}
		if when, ok := pl.survey.moment(c, c.storm); ok {
			f.When = when
			list = append(list, f)
		}
	}
	return list
}
