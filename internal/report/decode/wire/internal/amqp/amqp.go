// Package amqp decodes AMQP 0-9-1, as RabbitMQ speaks it. Both ends talk when they like, so the decoder reads each side
// to its end, and then pairs the commands of each channel. It uses no library, since clients don't export their frames.
package amqp

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A channel is what both ends have said from one opening of a channel on. A later one may have the same number.
type channel struct {
	conn           *talk.Conn
	name           string // differs from that of all others in a run
	client, server []*command

	queues      map[string]*command // the request of each consumer, by its tag
	unacked     []*command          // deliveries, in the order of their tags
	published   []*command          // those that may yet be returned
	unconfirmed []*command          // in the order of their tags
}

// Decode finds the messages of a connection.
func Decode(c *talk.Conn) {
	if !bytes.HasPrefix(c.Client, protocolHeader) {
		return
	}
	c.Routine(talk.Span{End: len(protocolHeader)}, "protocol")
	var channels []*channel
	byID := make(map[[2]uint64]*channel)
	for _, side := range [][]*command{read(c, c.Client, len(protocolHeader), false), read(c, c.Server, 0, true)} {
		openings := make(map[uint64]uint64)
		for _, m := range side {
			if m.method == channelOpen || m.method == channelOpenOk {
				openings[m.channel]++
			}
			id := [2]uint64{m.channel, openings[m.channel]}
			if byID[id] == nil {
				name := fmt.Sprintf("channel %d.%d", c.Number, len(channels))
				byID[id] = &channel{conn: c, name: name, queues: make(map[string]*command)}
				channels = append(channels, byID[id])
			}
			if ch := byID[id]; m.Server {
				ch.server = append(ch.server, m)
			} else {
				ch.client = append(ch.client, m)
			}
		}
	}
	transactions := 0
	for _, ch := range channels {
		ch.hear(ch.ask(&transactions))
		ch.settle()
	}
}

// unanswered tells reports not to wait for an answer to a message.
func (m *command) unanswered() { m.Add("answer", "none") }

// ask goes through the client's commands, and returns the calls that wait for an answer.
func (ch *channel) ask(transactions *int) (waiting []*command) {
	var confirms, transacted bool
	var tag uint64
	open := 0
	for _, m := range ch.client {
		_, isCall := calls[m.method]
		ends := m.method == txCommit || m.method == txRollback
		if transacted && (ends || m.method == basicPublish || m.settles()) {
			if open == 0 {
				*transactions++
				open = *transactions
			}
			if m.Transaction = open; ends {
				open = 0
			}
		}
		confirms, transacted = confirms || m.method == confirmSelect, transacted || m.method == txSelect
		if m.method == basicConsume && m.consumer != "" {
			ch.queues[m.consumer] = m
		}
		if m.method == basicPublish {
			ch.published = append(ch.published, m)
		}
		switch {
		case m.method == basicPublish && confirms:
			tag++
			m.tag, ch.unconfirmed = tag, append(ch.unconfirmed, m)
		case (isCall || m.method == basicCancel) && !m.noWait:
			waiting = append(waiting, m)
		default:
			m.unanswered()
		}
	}
	return waiting
}

func (m *command) settles() bool {
	return m.method == basicAck || m.method == basicNack || m.method == basicReject
}

// hear goes through the server's commands. It answers the calls of a channel in their order.
func (ch *channel) hear(waiting []*command) {
	for _, m := range ch.server {
		switch {
		case len(waiting) > 0 && (waiting[0].method == m.method.request() || waiting[0].method == m.cause):
			ch.answer(waiting[0], m)
			waiting = waiting[1:]
		case m.method == basicAck, m.method == basicNack:
			ch.confirm(m)
		case m.method == basicReturn:
			ch.giveBack(m)
		default:
			if m.unanswered(); m.method == basicDeliver {
				ch.deliver(m, "deliver", ch.queues[m.consumer])
			}
		}
	}
}

func (ch *channel) answer(request, m *command) {
	m.Answers(request.Message)
	switch {
	case m.Failed:
		m.Routine, request.Routine = false, false
	case m.method == basicGetOk:
		m.Routine = false
		ch.deliver(m, "get", request)
	case m.method == basicGetEmpty:
		m.Text = "no message"
	default:
		if m.Text = "OK"; m.method == basicConsumeOk {
			ch.queues[m.consumer] = request
		}
	}
}

// deliver gives a delivery the queue of the request that has asked for it, which may be nil. A queue has no offsets,
// so the position is the tag on its channel, by which the consumer will acknowledge it.
func (ch *channel) deliver(m *command, verb string, request *command) {
	again := slices.ContainsFunc(m.Fields, func(f talk.Field) bool { return f.Name == "redelivered" })
	if request != nil {
		m.queue, m.noAck = request.queue, request.noAck
	}
	if m.name(verb, m.queue); again {
		m.Text += ", again"
	}
	m.Positions = []talk.Position{{Log: ch.name, Offset: int64(m.tag), Field: m.field}}
	if m.noAck {
		m.Add("no-ack", "true")
	} else {
		ch.unacked = append(ch.unacked, m)
	}
}

// take removes the commands that an acknowledgement means from a list in the order of tags, and returns them.
func take(list *[]*command, ack *command) []*command {
	all := *list
	end, found := slices.BinarySearchFunc(all, ack, func(a, b *command) int { return cmp.Compare(a.tag, b.tag) })
	if found {
		end++
	}
	switch {
	case ack.multiple, found && end == 1:
		*list = all[end:]
		return all[:end]
	case found:
		m := all[end-1]
		*list = slices.Delete(all, end-1, end)
		return []*command{m}
	}
	return nil
}

// confirm makes the server's ack or nack the answer to each publish that it means. One that was returned is confirmed
// as well, but the return stays its answer.
func (ch *channel) confirm(m *command) {
	m.Verb, m.Text, m.Routine = "confirm", "confirm", true
	answer := m.Message
	for _, p := range take(&ch.unconfirmed, m) {
		if p.answered {
			continue
		}
		if answer == nil {
			answer = ch.conn.Say(m.Span, "", "")
		}
		answer.Answers(p.Message)
		if p.answered, answer.Text = true, "confirmed"; m.method == basicNack {
			answer.Fail("nack: the broker has not taken it")
		}
		answer = nil
	}
}

// giveBack makes a returned message the answer to its publish. The broker names no tag, so the content has to match.
func (ch *channel) giveBack(m *command) {
	i := slices.IndexFunc(ch.published, func(p *command) bool { return !p.answered && p.sameContent(m) })
	if i < 0 {
		return
	}
	p := ch.published[i]
	m.Answers(p.Message)
	p.answered, m.Fields, ch.published = true, nil, ch.published[i+1:]
}

// settle gives each ack or rejection of the client the positions of the deliveries that it means. The tag 0 means all
// that the client had got by then. The bytes don't tell which those were, so it gets none.
func (ch *channel) settle() {
	for _, m := range ch.client {
		if !m.settles() {
			continue
		}
		verb, deliveries := m.Verb, take(&ch.unacked, m)
		if len(deliveries) == 0 {
			continue
		}
		if m.name(verb, deliveries[len(deliveries)-1].queue); len(deliveries) > 1 {
			m.Text += ", " + talk.Count(len(deliveries), "message")
		}
		verdict := m.Add("verdict", verb)
		for _, d := range deliveries {
			m.Positions = append(m.Positions, talk.Position{Log: ch.name, Offset: int64(d.tag), Field: verdict})
		}
	}
}
