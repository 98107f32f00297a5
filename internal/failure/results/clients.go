package results

import "cmp"

// Clients says what clients have got done, besides Outcome.Answered.
type Clients struct {
	// Failed and Unknown count the operations of histories that had no effect, and that may have had one.
	Failed  int `json:"failed,omitempty"`
	Unknown int `json:"unknown,omitempty"`
	// Dialled counts the TCP connections that client nodes asked for, and Heard counts the connections that brought
	// data.
	Dialled int `json:"dialled,omitempty"`
	Heard   int `json:"heard,omitempty"`
	// Datagrams counts the datagrams that client nodes have received.
	Datagrams int `json:"datagrams,omitempty"`
	// FoundServer says that a client has dialled a port at which somebody has ever listened.
	FoundServer bool `json:"foundServer,omitempty"`
	// Astray is an address that a client has dialled in vain, and AstrayAtNode says that it is a port of a node.
	// Listening is the address of a server, if the world has both.
	Astray       string `json:"astray,omitempty"`
	AstrayAtNode bool   `json:"astrayAtNode,omitempty"`
	Listening    string `json:"listening,omitempty"`
	// Missed counts the HTTP responses by which no handler has done its work, such as 404, and Status is one of theirs.
	// Served says that a client has got any other answer.
	Missed int  `json:"missed,omitempty"`
	Status int  `json:"status,omitempty"`
	Served bool `json:"served,omitempty"`
	// NoneBegan says that the world had clients, and ended before any had begun to run.
	NoneBegan bool `json:"noneBegan,omitempty"`
}

// Work is what clients have got done in the worlds of one test.
type Work struct {
	Clients
	Answered int
	// Idle counts the worlds that have operations, and none that succeeded.
	Idle int
	// Unbegun counts the worlds with NoneBegan.
	Unbegun int
}

// Add counts a world.
func (w *Work) Add(o *Outcome) {
	c := o.Clients
	w.Answered += o.Answered
	w.Failed += c.Failed
	w.Unknown += c.Unknown
	w.Dialled += c.Dialled
	w.Heard += c.Heard
	w.Datagrams += c.Datagrams
	w.FoundServer = w.FoundServer || c.FoundServer
	if w.Astray == "" {
		w.Astray, w.AstrayAtNode = c.Astray, c.AstrayAtNode
	}
	w.Listening = cmp.Or(w.Listening, c.Listening)
	w.Missed += c.Missed
	w.Status = cmp.Or(w.Status, c.Status)
	w.Served = w.Served || c.Served
	if c.NoneBegan {
		w.Unbegun++
	}
	if o.Answered == 0 && c.Failed+c.Unknown > 0 {
		w.Idle++
	}
}

// Operations returns how many operations the histories have.
func (w *Work) Operations() int { return w.Answered + w.Failed + w.Unknown }
