package main

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

func big(n, size int) string { return string(binary.BigEndian.AppendUint64(nil, uint64(n))[8-size:]) }

func long(text string) string { return big(len(text), 4) + text }

func amqpFrame(kind, channel int, payload string) string {
	return big(kind, 1) + big(channel, 2) + long(payload) + "\xce"
}

// amqpMethod makes a method on channel 1.
func amqpMethod(class, method int, arguments string) string {
	return amqpFrame(1, 1, big(class, 2)+big(method, 2)+arguments)
}

// amqpContent has a heartbeat between the halves of its body.
func amqpContent(properties, body string) string {
	return amqpFrame(2, 1, "\x00\x3c\x00\x00"+big(len(body), 8)+properties) + amqpFrame(3, 1, body[:len(body)/2]) +
		amqpFrame(8, 0, "") + amqpFrame(3, 1, body[len(body)/2:])
}

const noProperties = "\x00\x00"

func amqpPublish(properties, body string) string {
	return amqpMethod(60, 40, "\x00\x00"+counted("shop", "orders.7")+"\x01") + amqpContent(properties, body)
}

func amqpSample(name string, client, server []string, want string) sample {
	login := amqpFrame(1, 0, "\x00\x0a\x00\x0b"+long("")+counted("PLAIN")+long("\x00ann\x00"+secret)+counted("en_US"))
	return sample{
		"amqp " + name, "amqp",
		[]byte("AMQP\x00\x00\x09\x01" + login + amqpMethod(20, 10, "\x00") + strings.Join(client, "")),
		[]byte(amqpMethod(20, 11, long("")) + strings.Join(server, "")), want,
	}
}

func amqpSamples() []sample {
	type all = []string
	publish := func(body string) string { return amqpPublish(noProperties, body) }
	settle := func(method, tag, bits int) string { return amqpMethod(60, method, big(tag, 8)+big(bits, 1)) }
	deliver := func(tag, again int, body string) string {
		return amqpMethod(60, 60, counted("c")+big(tag, 8)+big(again, 1)+counted("", "k")) +
			amqpContent(noProperties, body)
	}
	get := amqpMethod(60, 70, "\x00\x00"+counted("jobs")+"\x00")
	const ack, reject, nack = 80, 90, 120

	return []sample{
		amqpSample("confirms", all{
			amqpMethod(85, 10, "\x00"), publish("order-1"), publish("order-2"), publish("order-3"), publish("order-4"),
		}, all{
			amqpMethod(85, 11, ""),
			amqpMethod(60, 50, big(312, 2)+counted("NO_ROUTE", "shop", "orders.7")) +
				amqpContent(noProperties, "order-2"),
			settle(nack, 3, 0), settle(ack, 4, 1),
		}, `
> publish shop orders.* | publish shop orders.7 | order-1
> publish shop orders.* | publish shop orders.7 | order-2
> publish shop orders.* | publish shop orders.7 | order-3
> publish shop orders.* | publish shop orders.7 | order-4
<! publish shop orders.* | returned: 312 NO_ROUTE
<! publish shop orders.* | nack: the broker has not taken it
< publish shop orders.* | confirmed
< publish shop orders.* | confirmed`),

		amqpSample("deliveries", all{
			amqpMethod(60, 20, "\x00\x00"+counted("jobs", "")+"\x00"+long("")),
			settle(nack, 2, 2), settle(ack, 3, 1), get, settle(reject, 4, 0), get,
		}, all{
			amqpMethod(60, 21, counted("c")), deliver(1, 0, "job-1"), deliver(2, 0, "job-2"), deliver(3, 1, "job-2"),
			amqpMethod(60, 71, big(4, 8)+"\x00"+counted("", "k")+big(0, 4)) + amqpContent(noProperties, "job-3"),
			amqpMethod(60, 72, "\x00"),
		}, `
> requeue jobs | requeue jobs {channel 0.1 2 1}
> ack jobs | ack jobs, 2 messages {channel 0.1 1 1} {channel 0.1 3 1}
> reject jobs | reject jobs {channel 0.1 4 1}
< deliver jobs | deliver jobs | job-1 {channel 0.1 1 0}
< deliver jobs | deliver jobs | job-2 {channel 0.1 2 0}
< deliver jobs | deliver jobs, again | job-2 {channel 0.1 3 1}
< get jobs | get jobs | job-3 {channel 0.1 4 0}`),

		amqpSample("a channel that fails and is opened again", all{
			amqpMethod(85, 10, "\x01"), amqpMethod(50, 10, "\x00\x00"+counted("jobs")+"\x01"+long("")),
			amqpMethod(20, 41, ""), amqpMethod(20, 10, "\x00"), amqpMethod(90, 10, ""),
			publish("order-1"), amqpMethod(90, 30, ""), publish("order-2"), amqpMethod(90, 20, ""),
		}, all{
			amqpMethod(20, 40, big(404, 2)+counted("NOT_FOUND")+big(50, 2)+big(10, 2)), amqpMethod(20, 11, long("")),
			amqpMethod(90, 11, ""), amqpMethod(90, 31, ""), amqpMethod(90, 21, ""),
			amqpFrame(1, 0, "\x00\x0a\x00\x32"+big(320, 2)+counted("CONNECTION_FORCED")+big(0, 4)),
		}, `
> declare queue jobs | declare queue jobs
> publish shop orders.* | publish shop orders.7 | order-1 T1
> ROLLBACK | ROLLBACK T1
> publish shop orders.* | publish shop orders.7 | order-2 T2
> COMMIT | COMMIT T2
<! declare queue jobs | 404 NOT_FOUND
< ROLLBACK | OK T1
< COMMIT | OK T2
<! error | 320 CONNECTION_FORCED`),

		amqpSample("unknown type of header", all{amqpPublish("\x20\x00"+long(counted("a")+"?"), "order-1")}, nil, ""),
	}
}

func TestAMQPProperties(t *testing.T) {
	death := long("F" + long(counted("count")+"l"+big(-2, 8)+counted("queue")+"S"+long("jobs")))
	properties := "\x30\x80" + long(counted("x-death")+"A"+death) + "\x02" + counted("m-1")
	s := amqpSample("", []string{amqpPublish(properties, "{}")}, nil, "")
	messages := decoded(t, s.protocol, s.client, s.server).Messages
	publish := messages[slices.IndexFunc(messages, func(m *talk.Message) bool { return !m.Routine })]
	var got []string
	for _, f := range publish.Fields {
		got = append(got, f.Name+": "+f.Value)
	}
	want := []string{
		"body: {}", "exchange: shop", "routing-key: orders.7", "header x-death: [{count=-2, queue=jobs}]",
		"delivery-mode: 2", "message-id: m-1", "answer: none",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q; want %q", got, want)
	}
}

func FuzzAMQP(f *testing.F) { fuzz(f, amqpSamples()) }
