package amqp

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A method has the number of its class in its upper half.
type method uint32

const (
	connectionStart        method = 10<<16 | 10
	connectionStartOk      method = 10<<16 | 11
	connectionSecure       method = 10<<16 | 20
	connectionSecureOk     method = 10<<16 | 21
	connectionOpen         method = 10<<16 | 40
	connectionClose        method = 10<<16 | 50
	connectionBlocked      method = 10<<16 | 60
	connectionUnblocked    method = 10<<16 | 61
	connectionUpdateSecret method = 10<<16 | 70
	channelOpen            method = 20<<16 | 10
	channelOpenOk          method = 20<<16 | 11
	channelClose           method = 20<<16 | 40
	exchangeDeclare        method = 40<<16 | 10
	exchangeDelete         method = 40<<16 | 20
	exchangeBind           method = 40<<16 | 30
	exchangeUnbind         method = 40<<16 | 40
	exchangeUnbindOk       method = 40<<16 | 51
	queueDeclare           method = 50<<16 | 10
	queueBind              method = 50<<16 | 20
	queuePurge             method = 50<<16 | 30
	queueDelete            method = 50<<16 | 40
	queueUnbind            method = 50<<16 | 50
	basicQos               method = 60<<16 | 10
	basicConsume           method = 60<<16 | 20
	basicConsumeOk         method = 60<<16 | 21
	basicCancel            method = 60<<16 | 30
	basicPublish           method = 60<<16 | 40
	basicReturn            method = 60<<16 | 50
	basicDeliver           method = 60<<16 | 60
	basicGet               method = 60<<16 | 70
	basicGetOk             method = 60<<16 | 71
	basicGetEmpty          method = 60<<16 | 72
	basicAck               method = 60<<16 | 80
	basicReject            method = 60<<16 | 90
	basicRecover           method = 60<<16 | 110
	basicNack              method = 60<<16 | 120
	confirmSelect          method = 85<<16 | 10
	txSelect               method = 90<<16 | 10
	txCommit               method = 90<<16 | 20
	txRollback             method = 90<<16 | 30
)

func (m method) secret() bool {
	return m == connectionStartOk || m == connectionSecure || m == connectionSecureOk || m == connectionUpdateSecret
}

func (m method) hasContent() bool {
	return m == basicPublish || m == basicReturn || m == basicDeliver || m == basicGetOk
}

// request returns the method that m would answer. As a rule, an answer has the next number.
func (m method) request() method {
	switch m {
	case exchangeUnbindOk:
		return exchangeUnbind
	case basicGetEmpty:
		return basicGet
	}
	return m - 1
}

// A call is a request of a client that the server answers.
type call struct {
	verb    string
	names   int    // how many names of queues, exchanges and keys follow its first two bytes
	noWait  uint64 // the bit after them which says that no answer is wanted
	routine bool
}

var calls = map[method]call{
	connectionOpen:  {verb: "connect", routine: true},
	channelOpen:     {verb: "open channel", routine: true},
	basicQos:        {verb: "qos", routine: true},
	confirmSelect:   {verb: "select confirms", noWait: 1, routine: true},
	txSelect:        {verb: "select transactions", routine: true},
	txCommit:        {verb: "COMMIT"},
	txRollback:      {verb: "ROLLBACK"},
	basicRecover:    {verb: "recover"},
	exchangeDeclare: {"declare exchange", 2, 16, true},
	exchangeDelete:  {"delete exchange", 1, 2, false},
	exchangeBind:    {"bind exchange", 3, 1, true},
	exchangeUnbind:  {"unbind exchange", 3, 1, false},
	queueDeclare:    {"declare queue", 1, 16, true},
	queueBind:       {"bind queue", 3, 1, true},
	queueUnbind:     {"unbind queue", 3, 0, false},
	queuePurge:      {"purge queue", 1, 1, false},
	queueDelete:     {"delete queue", 1, 4, false},
	basicConsume:    {"consume", 2, 8, true},
	basicGet:        {"get", 1, 0, true},
}

// replySuccess is the code of a close that is no error.
const replySuccess = 200

// say adds the message of a command, unless its arguments are malformed.
func (m *command) say(c *talk.Conn, at talk.Span, r *reader) bool {
	m.Message = new(talk.Message) // which stands in until the arguments are known to be whole
	if m.describe(r, at.Server); r.Bad {
		return false
	}
	draft := m.Message
	m.Message = c.Say(at, draft.Verb, draft.Text)
	m.Fields, m.Routine, m.Failed = draft.Fields, draft.Routine, draft.Failed
	if m.method.hasContent() {
		m.field = m.Add("body", talk.Show(m.body))
		m.Add("exchange", m.exchange)
		m.Add("routing-key", m.key)
		for _, p := range m.properties {
			m.Add(p.Name, p.Value)
		}
	}
	return true
}

func (m *command) describe(r *reader, server bool) {
	switch m.method {
	case basicPublish:
		r.Bytes(2)
		m.exchange, m.key = r.short(), r.short()
		m.name("publish", m.exchange, m.key)
	case basicReturn:
		m.Verb = "return"
		m.Fail(fmt.Sprint("returned: ", r.Big(2), " ", r.short()))
		m.exchange, m.key = r.short(), r.short()
	case basicDeliver, basicGetOk:
		if m.method == basicDeliver {
			m.consumer = r.short()
		}
		if m.tag = r.Big(8); r.Big(1)&1 != 0 {
			m.Add("redelivered", "true")
		}
		m.exchange, m.key = r.short(), r.short()
		m.name("deliver")
	case basicAck:
		m.tag, m.multiple = r.Big(8), r.Big(1)&1 != 0
		m.name("ack")
	case basicNack, basicReject:
		m.tag = r.Big(8)
		bits := r.Big(1)
		if m.method == basicNack {
			m.multiple, bits = bits&1 != 0, bits>>1
		}
		m.name(map[bool]string{false: "reject", true: "requeue"}[bits&1 != 0])
	case connectionClose, channelClose:
		code, text := r.Big(2), r.short()
		m.name("close")
		if m.Routine, m.cause = true, method(r.Big(4)); server && code != replySuccess {
			m.Verb = "error"
			m.Fail(fmt.Sprint(code, " ", text))
		}
	case basicCancel:
		m.name("cancel")
		m.consumer, m.noWait, m.Routine = r.short(), r.Big(1)&1 != 0, !server
	case basicConsumeOk:
		m.name("consume")
		m.consumer, m.Routine = r.short(), true
	case connectionBlocked:
		m.Verb, m.Text = "blocked", "publishers are blocked: "+r.short()
	case connectionUnblocked:
		m.name("unblocked")
	default:
		m.call(r, server)
	}
}

// call describes a method that needs no case of its own.
func (m *command) call(r *reader, server bool) {
	c, ok := calls[m.method]
	if !ok || server {
		m.name(fmt.Sprintf("method %d.%d", m.method>>16, m.method&0xffff))
		if m.Routine = true; m.method.secret() {
			m.name("authenticate")
			m.Add("password", talk.Masked)
		} else if m.method == connectionStart {
			m.name("greeting")
		}
		return
	}
	names := make([]string, c.names)
	if c.names > 0 {
		r.Bytes(2)
		for i := range names {
			names[i] = r.short()
		}
		m.queue = names[0]
	}
	var bits uint64
	if c.names > 0 || c.noWait != 0 {
		bits = r.Big(1)
	}
	switch m.method {
	case basicConsume:
		m.consumer, m.noAck, names = names[1], bits&2 != 0, names[:1]
	case basicGet:
		m.noAck = bits&1 != 0
	}
	m.name(c.verb, names...)
	m.Routine, m.noWait = c.routine, bits&c.noWait != 0
}

// generated matches the parts of names that look like ids.
var generated = regexp.MustCompile(`amq\.gen-\S*|[^.\s]*\d[^.\s]*`)

// name gives a message its text, and a verb that holds no data.
func (m *command) name(verb string, names ...string) {
	all := talk.Line(strings.Join(names, " "))
	m.Verb, m.Text = talk.Line(verb+" "+generated.ReplaceAllString(all, "*")), talk.Line(verb+" "+all)
}
