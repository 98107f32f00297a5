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
