package main

import (
	"fmt"
	"strings"
)

func crlf(text string) []byte { return []byte(strings.ReplaceAll(text, "\n", "\r\n")) }

// commands returns commands of Redis.
func commands(all ...string) (text string) {
	for _, c := range all {
		words := strings.Fields(c)
		text += fmt.Sprintf("*%d\n", len(words))
		for _, w := range words {
			text += fmt.Sprintf("$%d\n%s\n", len(w), w)
		}
	}
	return text
}

// published returns an operation of NATS with its body.
func published(line, body string) string { return fmt.Sprintf("%s %d\n%s\n", line, len(body), body) }

func textSamples() []sample {
	const ack = "$JS.ACK.ORDERS.billing.2.41.7.946684800.0"
	return []sample{{
		"redis", "redis",
		crlf(commands("hello 3 auth ann "+secret, "AUTH "+secret, "multi", "set k v", "exec", "hgetall h", "blpop q 1",
			"incr k", "subscribe a b")),
		crlf("%1\n+proto\n:3\n+OK\n+OK\n+QUEUED\n*-1\n|1\n+ttl\n:1\n%1\n$1\nf\n#t\n_\n-ERR no number\n" +
			">3\n+subscribe\n+a\n:1\n>3\n+subscribe\n+b\n:2\n" + commands("message a order-18")), `
> MULTI | MULTI T1
< MULTI | OK T1
> SET | SET k v T1
< SET | QUEUED T1
> EXEC | EXEC T1
<! EXEC | aborted: a watched key has changed T1
> HGETALL | HGETALL h
< HGETALL | [f: true]
> INCR | INCR k
<! INCR | ERR no number
> SUBSCRIBE | SUBSCRIBE a b
< SUBSCRIBE | [subscribe, a, 1]
< message | message a | order-18`,
	}, {
		"redis replica", "redis", crlf(commands("PSYNC ? -1", "REPLCONF ACK 0")),
		crlf("+FULLRESYNC f 0\n$EOF:mark\nREDIS0010mark" + commands("PING", "SET k v")), `
> PSYNC | PSYNC ? -1
< PSYNC | FULLRESYNC f 0
< replicate SET | replicate SET k v`,
	}, {
		"nats", "nats",
		crlf(`CONNECT {"auth_token":"` + secret + "\"}\nPING\nSUB _INBOX.a.* 1\n" +
			published("PUB orders.18 _INBOX.a.1", "order-18") + published("PUB "+ack, "+ACK") +
			published("PUB nobody _INBOX.a.2", "")),
		crlf("INFO {\"server_id\":\"a\"}\nPONG\n" + published("MSG _INBOX.a.1 1", `{"stream":"ORDERS","seq":41}`) +
			published("MSG orders.18 2 "+ack, "order-18") + "HMSG _INBOX.a.2 1 16 16\nNATS/1.0 503\n\n\n"), `
> publish orders.* | publish orders.18 @41 | order-18 {ORDERS 41 2}
> ack ORDERS | ack ORDERS @41 {ORDERS 41 1}
> publish nobody | publish nobody
< publish orders.* | stored in ORDERS
< deliver orders.* | deliver orders.18 @41, delivery 2 | order-18 {ORDERS 41 2}
<! publish nobody | 503 no responders`,
	}}
}
