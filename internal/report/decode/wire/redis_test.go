package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A redisDialogue has a line for each command: "command | what the server sends next | the text of its answer". The
// server's lines are separated by semicolons. A command that begins with "~" is inline, and "none" says that the
// client expects no answer. Where releases differ, a dialogue names the one that it follows.
type redisDialogue struct{ name, script string }

var redisDialogues = []redisDialogue{
	{"counts back to zero", `
SUBSCRIBE a b | *3;+subscribe;+a;:1;*3;+subscribe;+b;:2 | [subscribe, a, 1]
PSUBSCRIBE p* | *3;+message;+a;+x;*3;+psubscribe;+p*;:3 | [psubscribe, p*, 3]
SSUBSCRIBE s | *3;+ssubscribe;+s;:1 | [ssubscribe, s, 1]
UNSUBSCRIBE | *3;+unsubscribe;+b;:2;*3;+unsubscribe;+a;:1 | [unsubscribe, b, 2]
UNSUBSCRIBE | *3;+unsubscribe;$-1;:1 | [unsubscribe, nil, 1]
PUNSUBSCRIBE | *4;+pmessage;+p*;+p1;+x;*3;+punsubscribe;+p*;:0 | [punsubscribe, p*, 0]
PING | *3;+smessage;+s;+x;*2;+pong;+ | [pong, ]
SUNSUBSCRIBE s | *3;+sunsubscribe;+s;:0 | [sunsubscribe, s, 0]
LRANGE l 0 2 | *3;+message;+a;+b | [message, a, b]`},
	{"reset", `
SUBSCRIBE a | *3;+subscribe;+a;:1 | [subscribe, a, 1]
CLIENT REPLY OFF | -ERR Can't execute | ERR Can't execute
RESET | +RESET | RESET
LRANGE l 0 2 | *3;+message;+a;+b | [message, a, b]
CLIENT REPLY OFF | | none
RESET | +RESET | RESET
CLIENT REPLY SKIP | | none
RESET | | none
GET k | +v | v`},
	{"subscriber in RESP3", `
HELLO 3 | %0 | []
SUBSCRIBE a | >3;+subscribe;+a;:1 | [subscribe, a, 1]
LRANGE l 0 2 | >3;+message;+a;+x;>2;+invalidate;_;*3;+message;+a;+b | [message, a, b]
INFO | =6;txt:up | up
HELLO 2 | *0 | []
PING | *3;+message;+a;+x;*2;+pong;+ | [pong, ]`},
	{"slot that moves", `
SSUBSCRIBE s | *3;+ssubscribe;+s;:1 | [ssubscribe, s, 1]
SSUBSCRIBE t | *3;+sunsubscribe;+s;:0;*3;+ssubscribe;+t;:1 | [ssubscribe, t, 1]
LRANGE l 0 2 | *3;+sunsubscribe;+t;:0;*3;+message;+a;+b | [message, a, b]`},
	{"replies off and skipped", `
client reply off | | none
SET k 1 | | none
CLIENT REPLY SKIP | | none
CLIENT REPLY ON | +OK | OK
CLIENT REPLY SKIP | | none
CLIENT REPLY SKIP | | none
INCR k | | none
INCR l | -WRONGTYPE no number | WRONGTYPE no number
CLIENT REPLY SKIP | | none
CLIENT REPLY ON | +OK | OK
CLIENT REPLY NEVER | -ERR syntax error | ERR syntax error
GET k | +2 | 2`},
	{"refused switches", `
CLIENT REPLY SKIP | -NOAUTH Authentication required. | NOAUTH Authentication required.
AUTH ann ` + secret + ` | +OK | OK
CLIENT REPLY OFF | -NOPERM may not run 'client|reply' | NOPERM may not run 'client|reply'
CLIENT REPLY SKIP | -NOPERM may not run 'client|reply' | NOPERM may not run 'client|reply'
MONITOR | -NOPERM | NOPERM
PSYNC ? -1 | -NOPERM | NOPERM
GET k | +v | v`},
	{"confirmations while replies are off, as in 7.0.15", `
HELLO 3 | %0 | []
CLIENT REPLY OFF | | none
SUBSCRIBE a | >3;+subscribe;+a;:1 | [subscribe, a, 1]
CLIENT REPLY ON | >3;+message;+a;+x;+OK | OK`},
	{"no confirmations while replies are off, as in 7.0.5", `
HELLO 3 | %0 | []
CLIENT REPLY SKIP | | none
SUBSCRIBE a | | none
SUBSCRIBE b | >3;+subscribe;+b;:2 | [subscribe, b, 2]`},
	{"subscriptions in a transaction, as in 7.0.15", `
HELLO 3 | %0 | []
MULTI | +OK | OK
SUBSCRIBE a b | +QUEUED | QUEUED
PUBLISH a x | +QUEUED | QUEUED
EXEC | *2;>3;+subscribe;+a;:1;>3;+subscribe;+b;:2;>3;+message;+a;+x;:1 | [[subscribe, a, 1], 1]
GET k | +v | v`},
	{"switch in a transaction", `
MULTI | +OK | OK
CLIENT REPLY OFF | +QUEUED | QUEUED
DISCARD | +OK | OK
MULTI | +OK | OK
GET k | +QUEUED | QUEUED
CLIENT REPLY OFF | +QUEUED | QUEUED
EXEC | *2;+v | [v]
GET k | | none
CLIENT REPLY ON | +OK | OK`},
	{"monitor", `
MONITOR | +OK | OK
PING | +1.5 [0 lua] "get" "k";+PONG | PONG
MONITOR | | none
RESET | +1.6 [0 lua] "get" "k";+RESET | RESET
GET k | +v | v`},
	{"inline commands and acknowledgements", `
REPLCONF ACK 0 | | none
~ | |
~AUTH "` + secret + `" | +OK | OK
CLIENT REPLY SKIP | | none
~ | |
~set 'a b' "c\td" | +OK | OK
GET k | +v | v`},
}

// play returns the bytes of a dialogue, and the answer to each command that is not empty.
func (d redisDialogue) play() (client, server []byte, answers []string) {
	for line := range strings.Lines(strings.TrimSpace(d.script)) {
		parts := strings.SplitN(strings.TrimSpace(line), " |", 3)
		if inline, ok := strings.CutPrefix(parts[0], "~"); ok {
			client = append(client, crlf(inline+"\n")...)
		} else {
			client = append(client, crlf(commands(parts[0]))...)
		}
		if sent := strings.TrimSpace(parts[1]); sent != "" {
			server = append(server, crlf(strings.ReplaceAll(sent, ";", "\n")+"\n")...)
		}
		if answer := strings.TrimSpace(parts[2]); answer != "" {
			answers = append(answers, answer)
		}
	}
	return client, server, answers
}

func TestRedisAnswersStandBesideTheirCommands(t *testing.T) {
	for _, d := range redisDialogues {
		t.Run(d.name, func(t *testing.T) {
			client, server, want := d.play()
			c := decoded(t, "redis", client, server)
			var got []string
			for i, request := range c.Messages {
				if request.Server {
					continue
				}
				answer := ""
				if slices.Contains(request.Fields, talk.Field{Name: "answer", Value: "none"}) {
					answer = "none"
				}
				for _, m := range c.Messages {
					if m.Request == i {
						answer += m.Text
					}
				}
				got = append(got, answer)
			}
			if !slices.Equal(got, want) {
				t.Errorf("the answers are\n%q\nwant\n%q", got, want)
			}
			for _, at := range c.Secrets {
				clear(client[at.Begin:at.End])
			}
			if strings.Contains(string(client), secret) {
				t.Error("the password shows")
			}
			for i := range server {
				decoded(t, "redis", client, server[:i])
			}
		})
	}
}

func FuzzRedis(f *testing.F) {
	all := redisSamples()
	for _, d := range redisDialogues {
		client, server, _ := d.play()
		all = append(all, sample{client: client, server: server})
	}
	fuzz(f, all)
}

func redisSamples() []sample {
	return []sample{{
		"redis", "redis",
		crlf(commands("hello 3 auth ann "+secret, "AUTH "+secret, "multi", "set k v", "exec", "hgetall h", "blpop q 1",
			"incr k", "subscribe a b")),
		crlf("%1\n+proto\n:3\n+OK\n+OK\n+QUEUED\n*-1\n|1\n+ttl\n:1\n%1\n$1\nf\n#t\n_\n-ERR no number\n" +
			">3\n+subscribe\n+a\n:1\n>3\n+subscribe\n+b\n:2\n>3\n+message\n+a\n+order-18\n"), `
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
		"redis subscriber that leaves", "redis", crlf(commands("SUBSCRIBE a", "UNSUBSCRIBE", "LRANGE l 0 2")),
		crlf("*3\n+subscribe\n+a\n:1\n" + commands("message a order-18") + "*3\n+unsubscribe\n+a\n:0\n" +
			commands("message a order-19")), `
> SUBSCRIBE | SUBSCRIBE a
< SUBSCRIBE | [subscribe, a, 1]
> UNSUBSCRIBE | UNSUBSCRIBE
< message | message a | order-18
< UNSUBSCRIBE | [unsubscribe, a, 0]
> LRANGE | LRANGE l 0 2
< LRANGE | [message, a, order-19]`,
	}, {
		"redis transactions that end otherwise", "redis",
		crlf(commands("MULTI", "MULTI", "SET k 1", "DISCARD x", "RESET") + `set 'a b' "c\x64"` + "\n"),
		crlf("-NOPERM\n+OK\n+QUEUED\n-ERR arguments\n+RESET\n+OK\n-ERR Protocol error\n"), `
> MULTI | MULTI
<! MULTI | NOPERM
> MULTI | MULTI T1
< MULTI | OK T1
> SET | SET k 1 T1
< SET | QUEUED T1
> DISCARD | DISCARD x T1
<! DISCARD | ERR arguments T1
> RESET | RESET T1
< RESET | RESET T1
> SET | SET a b cd
< SET | OK
<! error | ERR Protocol error`,
	}, {
		"redis replica that uses SYNC", "redis", append(crlf(commands("SYNC")), '\n'),
		crlf("$5\nREDIS" + commands("SET k v")), `
> SYNC | SYNC
< replicate SET | replicate SET k v`,
	}}
}
