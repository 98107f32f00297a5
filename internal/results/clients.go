package results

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
	if c.NoneBegan {
		w.Unbegun++
	}
	if o.Answered == 0 && c.Failed+c.Unknown > 0 {
		w.Idle++
	}
}

// Operations returns how many operations the histories have.
func (w *Work) Operations() int { return w.Answered + w.Failed + w.Unknown }

// Fruitless reports whether clients have tried, and nothing shows that they ever got an answer.
func (w *Work) Fruitless() bool {
	if w.Operations() > 0 {
		return w.Answered == 0
	}
	return w.Dialled > 0 && w.Heard+w.Datagrams == 0
}
