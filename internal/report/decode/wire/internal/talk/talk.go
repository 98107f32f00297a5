// Package talk has what the decoders of all protocols have in common: connections, messages, and data as text.
package talk

// A Conn is a connection: all bytes that each side has sent.
type Conn struct {
	Protocol       string
	Client, Server []byte
	Number         int `json:"-"` // among those of a run
	Found          `json:"-"`
}

// Found is what a decoder has found in a connection.
type Found struct {
	Messages []*Message `json:",omitempty"`
	Secrets  []Span     `json:",omitempty"`
}

// A Span is a part of what one side has sent.
type Span struct {
	Server     bool `json:",omitempty"`
	Begin, End int
}

// A Message is Terrella's trace.Message, with bytes in the place of events. Request and Transaction count
// within the connection.
type Message struct {
	Span
	Protocol, Verb, Text string
	Fields               []Field `json:",omitempty"`
	Answer               bool    `json:",omitempty"`
	Request              int
	Failed               bool       `json:",omitempty"`
	Transaction          int        `json:",omitempty"`
	Positions            []Position `json:",omitempty"`
	Routine              bool       `json:",omitempty"`
	// Shared names a transaction that may span connections. It takes the place of Transaction.
	Shared string `json:",omitempty"`

	index int
}

// A Field is a named part of a message.
type Field struct{ Name, Value string }

// A Position is that of a record in a log. Field is -1 if all records before it are confirmed.
type Position struct {
	Log    string
	Offset int64
	Field  int
}

// Masked stands for a secret.
const Masked = "***"

// Say adds a message that answers none.
func (c *Conn) Say(at Span, verb, text string) *Message {
	m := &Message{Span: at, Protocol: c.Protocol, Verb: verb, Text: Line(text), Request: -1, index: len(c.Messages)}
	c.Messages = append(c.Messages, m)
	return m
}

// Routine adds a message that only keeps the connection going.
func (c *Conn) Routine(at Span, verb string) *Message {
	m := c.Say(at, verb, verb)
	m.Routine = true
	return m
}

// Reply adds the answer to a request.
func (c *Conn) Reply(request *Message, at Span, text string) *Message {
	m := c.Say(at, "", text)
	m.Answers(request)
	return m
}

// Hide notes that some bytes hold a secret.
func (c *Conn) Hide(at Span) { c.Secrets = append(c.Secrets, at) }

// Answers makes m the answer to a request.
func (m *Message) Answers(request *Message) {
	m.Answer, m.Request = true, request.index
	m.Protocol, m.Verb, m.Transaction, m.Routine = request.Protocol, request.Verb, request.Transaction, request.Routine
	m.Shared = request.Shared
}

// Fail says that m reports an error, which is never routine.
func (m *Message) Fail(text string) { m.Text, m.Failed, m.Routine = Line(text), true, false }

// Add adds a field, and returns its index.
func (m *Message) Add(name, value string) int {
	m.Fields = append(m.Fields, Field{name, Cut(value, mostValue)})
	return len(m.Fields) - 1
}
