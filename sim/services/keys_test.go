package services_test

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/serial/scenario"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// These tests show what workload.Serial sees of Redis.

// session sends commands on one connection.
func session(w *sim.World, s endpoint, commands ...string) {
	c := &client{server: s}
	defer c.close()
	for _, command := range commands {
		if _, err := c.do("%s", command); err != nil {
			w.Fatal(command, err)
		}
	}
}

// A redisAt is the Redis at an address.
type redisAt string

func (a redisAt) Addr() string { return string(a) }
func (a redisAt) URL() string  { return "redis://" + string(a) }

func TestTablesOfRedis(t *testing.T) {
	needRedis(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		session(w, services.Redis(w, "redis", services.Setting("requirepass", "secret")), "auth secret",
			`set order:10601 '{"n":1}'`, "set order:10602 x ex 86400", "hset user:ann b 2 a 1", "sadd tags b a",
			"zadd scores 1.5 ann", "rpush log b a", "xadd audit * who ann", `set "\xff" 1`,
			"set lock:mug token ex 30", "xadd events * n 1", "xgroup create events workers 0",
			"lpush asynq:{default}:pending 1", "sadd shop:known_jobs mail", "lpush shop:jobs:mail 1", "set shop:open yes",
			"select 3", "set order:10601 y")
		wantTables(w,
			`*[key] [[{key "\xff"} {value 1}]]`,
			"audit[key index] [[{key audit} {index 0} {value.who ann}]]",
			"log[key index] [[{key log} {index 0} {value b}] [{key log} {index 1} {value a}]]",
			"order:*[key] [[{key order:10601} {value y}]]",
			"order:*[key] [[{key order:10601} {value.n 1}] [{key order:10602} {value x} {expires true}]]",
			"scores[key member] [[{key scores} {member ann} {score 1.5}]]",
			"shop:*[key] [[{key shop:open} {value yes}]]",
			"tags[key member] [[{key tags} {member a}] [{key tags} {member b}]]",
			"user:*[key field] [[{key user:ann} {field a} {value 1}] [{key user:ann} {field b} {value 2}]]")
		store := control.OfWorld(w).Serial().Stores()["redis"][0]
		want := []string{"asynq:*", "events", "lock:*", "shop:*", "shop:jobs:*"}
		if got := store.(interface{ Omitted() []string }).Omitted(); !slices.Equal(got, want) {
			w.Errorf("the readings have left out %q; want %q", got, want)
		}
	})
}

func TestTimeChangesNoTableOfRedis(t *testing.T) {
	needRedis(t)
	sim.Config{Runs: 1, MaxTime: 9 * time.Hour}.Test(t, func(w *sim.World) {
		s := services.Redis(w, "redis")
		session(w, s, "set cart:ann 1 ex 14400", "set cart:bob 1 ex 14400", "set limit:ann 1 ex 10800")
		const ann, bob = "[{key cart:ann} {value 1} {expires true}]", "[{key cart:bob} {value 1} {expires true}]"
		wantTables(w, "cart:*[key] ["+ann+" "+bob+"]")
		session(w, s, "del cart:bob")
		for range 3 {
			s.Pause()
			w.Run(2 * time.Hour)
			s.Resume()
			wantTables(w, "cart:*[key] ["+ann+"]")
		}
	})
}

func TestFullRedisIsRead(t *testing.T) {
	needRedis(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		session(w, services.Redis(w, "redis"), "set points 1", "config set maxmemory 1")
		wantTables(w, "points[key] [[{key points} {value 1}]]")
	})
}

func TestPromotedReplicaOfRedisIsRead(t *testing.T) {
	needRedis(t)
	long(t)
	file := composeFile(t, `services:
  first: {image: redis, command: --requirepass secret}
  second: {image: valkey/valkey, command: --replicaof first 6379 --masterauth secret}
`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		compose.Up(w, file)
		stores := scenario.NewStores(control.OfWorld(w).Serial(), nil)
		wantPoints := func(want string) {
			tables, err := stores.Read()
			if err != nil || len(tables) != 1 || tables[0].Server != "first" || tables[0].Rows[0][1].Value != want {
				w.Fatalf("the reading has %d tables (%v); want %s points on first", len(tables), err, want)
			}
		}
		session(w, redisAt("first:6379"), "auth secret", "set points 1")
		wantPoints("1")
		session(w, redisAt("second:6379"), "replicaof no one", "set points 2")
		session(w, redisAt("first:6379"), "auth secret", "replicaof second 6379")
		wantPoints("2")
	})
}

func TestRedisInAnImageIsRead(t *testing.T) {
	long(t)
	name := installRedis(t, "terrella.test/cache")
	file := composeFile(t, `services: {second: {image: `+name+`}, idle: {image: `+name+`, command: [sleep, 1d]}}`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		session(w, services.Image(w, "first", name), "set first 1")
		compose.Up(w, file)
		session(w, redisAt("second:6379"), "set second 2")
		wantTables(w, "first[key] [[{key first} {value 1}]]", "second[key] [[{key second} {value 2}]]")
	})
}

func TestClusterOfRedisIsNamedAsUnread(t *testing.T) {
	needRedis(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		services.Redis(w, "shard", services.Setting("cluster-enabled", "yes"))
		if unread := control.OfWorld(w).Serial().Unread(); !slices.Contains(unread, "shard") {
			w.Errorf("the unread stores are %q", unread)
		}
	})
}

// A redisHandler does the work of a request with a value. Do sends one command, and does nothing after an error.
type redisHandler func(do func(format string, args ...any) string, value string)

// smallLetters returns an id that only a twin can tell from a word.
func smallLetters() string {
	id := make([]byte, 8)
	rand.Read(id)
	for i := range id {
		id[i] = 'a' + id[i]%26
	}
	return string(id)
}

// keptInRedis returns a test of a service that has all of its data in Redis. Beside that data, it has a rate limit, a
// token, a heartbeat and a cache, which may all differ after a fault.
func keptInRedis(handle redisHandler) func(*sim.World) {
	return func(w *sim.World) {
		s := services.Redis(w, "redis", services.AppendOnly("always"))
		w.Node("api", func(context.Context, *sim.Node) error {
			process := smallLetters()
			go func() {
				for range time.Tick(30 * time.Second) {
					once(s, "hset shop:alive:%s:beat api %d", process, time.Now().Unix())
				}
			}()
			mux := http.NewServeMux()
			mux.HandleFunc("GET /offers", func(out http.ResponseWriter, _ *http.Request) {
				once(s, "set shop:cache:%s:offers mugs nx", process)
				fmt.Fprint(out, "mugs")
			})
			mux.HandleFunc("POST /{value}", func(out http.ResponseWriter, r *http.Request) {
				once(s, `eval "redis.call('incr', 'shop:rate') redis.call('expire', 'shop:rate', 3600) return 1" 0`)
				once(s, "set shop:token:%s 1 ex 600", rand.Text())
				var err error
				handle(func(format string, args ...any) (value string) {
					if err == nil {
						value, err = once(s, format, args...)
					}
					return value
				}, r.PathValue("value"))
				if err != nil {
					out.WriteHeader(http.StatusServiceUnavailable)
				}
			})
			return http.ListenAndServe(":80", mux)
		})
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: []string{"POST /$value", "GET /offers"}})
	}
}

func TestSerialJudgesRedis(t *testing.T) {
	needRedis(t)
	long(t)
	type do = func(string, ...any) string
	for _, c := range []struct {
		name, want      string
		flawed, correct redisHandler
	}{{
		name: "lost update of a cart that lives for four hours", want: `^(no serial order|lost effect).*shop:cart:\*`,
		flawed: func(do do, _ string) {
			n, _ := strconv.Atoi(do("get shop:cart:ann"))
			do("set shop:cart:ann %d ex 14400", max(n, 0)+1)
		},
		correct: func(do do, _ string) {
			do(`eval "redis.call('incr', KEYS[1]) return redis.call('expire', KEYS[1], 14400)" 1 shop:cart:ann`)
		},
	}, {
		name: "order without its index", want: `^partial effect.*shop:order`,
		flawed: func(do do, value string) {
			id := rand.Text()
			do("hset shop:order:%s name %s at %d", id, value, time.Now().Unix())
			do("rpush shop:orders:ann %s", id)
		},
		correct: func(do do, value string) {
			const script = `redis.call('hset', 'shop:order:' .. ARGV[1], 'name', ARGV[2], 'at', ARGV[3]) ` +
				`return redis.call('rpush', 'shop:orders:ann', ARGV[1])`
			do(`eval "%s" 0 %s %s %d`, script, rand.Text(), value, time.Now().Unix())
		},
	}, {
		name: "link without its owner", want: `^partial effect.*url:\*:`,
		flawed: func(do do, value string) {
			id := smallLetters()
			do("set url:%s:target %s", id, value)
			do("set url:%s:owner ann", id)
		},
		correct: func(do do, value string) {
			id := smallLetters()
			do("mset url:%s:target %s url:%s:owner ann", id, value, id)
		},
	}, {
		name: "limit that loses its expiry", want: `^(partial effect|no serial order).*shop:tries:\*`,
		flawed: func(do do, value string) {
			do("incr shop:tries:%s", value)
			do("expire shop:tries:%s 60", value)
			do("sadd shop:names:all %s", value)
		},
		correct: func(do do, value string) {
			do("set shop:tries:%s 1 ex 60", value)
			do("sadd shop:names:all %s", value)
		},
	}} {
		t.Run(c.name, func(t *testing.T) { sim.Config{Planted: true, Expect: c.want}.Test(t, keptInRedis(c.flawed)) })
		t.Run("no "+c.name, func(t *testing.T) { sim.Test(t, keptInRedis(c.correct)) })
	}
}

// The service responds with a session, which it keeps for ten minutes. It also caches the time of the login.
func TestSerialFindsALostSession(t *testing.T) {
	needRedis(t)
	long(t)
	logIn := func(dropsError bool) func(*sim.World) {
		return func(w *sim.World) {
			s := services.Redis(w, "redis", services.AppendOnly("always"))
			w.Node("api", func(context.Context, *sim.Node) error {
				return http.ListenAndServe(":80", http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
					session, login := rand.Text(), rand.Text()
					once(s, "set shop:cache:%s 1 ex 600", login)
					_, err := once(s, "set shop:session:%x ann ex 600", sha256.Sum256([]byte(session)))
					if err == nil || dropsError {
						_, err = once(s, "sadd shop:logins:all %s", login)
					}
					if err != nil {
						out.WriteHeader(http.StatusServiceUnavailable)
					}
					fmt.Fprintf(out, `{"session": %q, "login": %q}`, session, login)
				}))
			})
			workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
				workload.Serial[*workload.HTTP]{Requests: []string{"POST /login"}})
		}
	}
	const want = `^partial effect: session of response to POST /login has a token .* shop:session:\*`
	t.Run("lost", func(t *testing.T) { sim.Config{Planted: true, Expect: want}.Test(t, logIn(true)) })
	t.Run("stored", func(t *testing.T) { sim.Test(t, logIn(false)) })
}
