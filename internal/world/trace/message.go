package trace

import "fmt"

// A Message is what a node has said in a protocol, or in a structured log line. Messages are read from the
// attachments of a run, so no hash depends on them.
type Message struct {
	// First and Last are the events that sent its first and its last byte. Arrived is the event that delivered
	// the last byte, or None.
	First   uint64 `json:"first"`
	Last    uint64 `json:"last"`
	Arrived uint64 `json:"arrived"`
	// From and To are nodes. To is "" for a log line.
	From string `json:"from"`
	To   string `json:"to,omitempty"`
	// Protocol is "postgres", "mysql", "mongodb", "redis", "http", "grpc", "kafka", "nats", "amqp" or "log".
	Protocol string `json:"protocol"`
	// Verb says what it does, and holds no data: "POST", "INSERT orders", "COMMIT", "produce invoices". An answer
	// has the verb of its request.
	Verb string `json:"verb"`
	// Text is one short line: "produce invoices/0 @41", "POST /send", "200 OK".
	Text string `json:"text"`
	// Fields are all that was decoded: statement, parameters, rows, headers, keys, bodies. Secrets are masked.
	Fields []Field `json:"fields,omitempty"`
	// Answer says that it is one. Request is then the index of the message that it answers, or -1.
	Answer  bool `json:"answer,omitempty"`
	Request int  `json:"request"`
	// Failed says that it reports an error.
	Failed bool `json:"failed,omitempty"`
	// Transaction is the same for all messages of one transaction, and else 0.
	Transaction int `json:"transaction,omitempty"`
	// Positions are the places in logs that it writes, hands out or confirms.
	Positions []Position `json:"positions,omitempty"`
	// Routine says that it only keeps a connection going: a handshake, a heartbeat, an empty poll.
	Routine bool `json:"routine,omitempty"`
}

// A Field is a named part of a message.
type Field struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// A Position is that of a record in a partition or a stream.
type Position struct {
	Log    string `json:"log"` // such as "invoices/0"
	Offset int64  `json:"offset"`
	// Field is the index of the field that has the record. It is -1 in a message that confirms all records
	// before Offset. An acknowledgement of JetStream confirms one record, so it names the field with its verdict.
	Field int `json:"field"`
}

// checkMessages returns an error if a message refers to something that the run does not have.
func (r *Run) checkMessages() error {
	for i, m := range r.Messages {
		ok := r.At(m.First) != nil && r.At(m.Last) != nil && (m.Arrived == None || r.At(m.Arrived) != nil) &&
			m.Request >= -1 && m.Request < len(r.Messages) && (i == 0 || r.Messages[i-1].Last <= m.Last)
		for _, p := range m.Positions {
			ok = ok && p.Field >= -1 && p.Field < len(m.Fields)
		}
		if !ok {
			return fmt.Errorf("message %d is out of order, or its event, request or field is missing", i)
		}
	}
	return nil
}
