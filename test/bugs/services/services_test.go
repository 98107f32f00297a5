package services

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// A bug is a world in which a service runs with its mistake, or without.
type bug struct {
	name  string
	world func(w *sim.World, mistake bool)
	fails string // see sim.Config.Expect
}

var bugs = []bug{
	{"a journal goes on behind half an event", journalWorld, `^reported events are in the journal: .* is not there`},
	{"settings are renamed before they are synced", settingsWorld, `was set to \d+, and is `},
	{"a compaction drops the latest change", storeWorld, `was set to \d+, and is `},
	{"a message is synced and its folder is not", mailboxWorld,
		`^accepted messages are in the mailbox: .* is not there`},
	{"a replica counts itself twice", quorumWorld, `^revision \d+ was saved, and \w+ answers with`},
	{"a branch shows what is not committed", noticesWorld, `^no branch shows a notice that was withdrawn: `},
	{"an old score is cached after a new one", scoresWorld, `score is \d+, and the cache says`},
	{"a missing service is missing forever", discoveryWorld, `^a service that runs is found: .*: Not Found`},
	{"a label is printed again after a time-out", labelsWorld, `^each parcel has one label: .* has two labels`},
	{"a read is tried on a server that is behind", profileWorld, `^the user has changed his profile to \d+, and`},
	{"a lock file outlives its process", indexerWorld, `^the indexer runs: .* connection refused`},
	{"a request comes after its lock is lost", stockWorld, `^what has arrived is in stock: .* are in stock`},
	{"a login ends when the wall clock jumps", loginsWorld, `^a user is logged out after `},
	{"a copy expires by the clock of another machine", newsWorld, `^the kiosk shows the latest news: .* shows "`},
}

// TestMistakes: worlds find each mistake.
func TestMistakes(t *testing.T) {
	for _, b := range bugs {
		t.Run(b.name, func(t *testing.T) {
			sim.Config{Planted: true, Expect: b.fails, Runs: 1000}.Test(t, func(w *sim.World) { b.world(w, true) })
		})
	}
}

// TestRepaired: the services without their mistakes pass.
func TestRepaired(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs 32 storms of each service")
	}
	for _, b := range bugs {
		t.Run(b.name, func(t *testing.T) { sim.Test(t, func(w *sim.World) { b.world(w, false) }) })
	}
}

// ask sends a request of a user, who waits longer than services do.
func ask(ctx context.Context, method, url, body string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return send(ctx, method, url, body)
}

// settle ends all faults. Then check has to return nil soon, on a machine of its own.
func settle(w *sim.World, name string, check func(context.Context) error) {
	w.Heal()
	result := errors.New("nobody has looked yet")
	w.Node("auditor", func(ctx context.Context, _ *sim.Node) error {
		for ctx.Err() == nil {
			result = check(ctx)
			time.Sleep(time.Second)
		}
		return nil
	})
	w.Eventually(15*time.Second, name, func() error { return result })
}

func journalWorld(w *sim.World, mistake bool) {
	w.Node("journal", func(ctx context.Context, _ *sim.Node) error { return (&journal{keepTail: mistake}).run(ctx) })
	var reported []string
	w.Client(func(ctx context.Context, _ *sim.Node) {
		for i := 0; ctx.Err() == nil; i++ {
			name := fmt.Sprint("event ", i)
			text := name + strings.Repeat(" and its details", 100)
			if _, err := ask(ctx, http.MethodPost, "http://journal/events", text); err == nil {
				reported = append(reported, name)
			}
			time.Sleep(20 * time.Millisecond)
		}
	})
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
	settle(w, "reported events are in the journal", func(ctx context.Context) error {
		var events []event
		answer, err := ask(ctx, http.MethodGet, "http://journal/events", "")
		if err == nil {
			err = json.Unmarshal([]byte(answer), &events)
		}
		if err != nil {
			return err
		}
		for _, name := range reported {
			if !slices.ContainsFunc(events, func(e event) bool { return strings.HasPrefix(e.Text, name+" ") }) {
				return fmt.Errorf("%s was reported, and is not there", name)
			}
		}
		return nil
	})
}

// keeps has a client give values to some names, again and again. A name has the value that was confirmed last.
func keeps(w *sim.World, url string, names ...string) {
	w.Client(func(ctx context.Context, _ *sim.Node) {
		confirmed := make(map[string]int)
		for i := 1; ctx.Err() == nil; i++ {
			name := &names[i%len(names)]
			to := url + "/" + *name
			if answer, err := ask(ctx, http.MethodGet, to, ""); err == nil {
				if value, _ := strconv.Atoi(answer); value < confirmed[*name] {
					w.Fatalf("%s was set to %d, and is %q now", *name, confirmed[*name], answer)
				}
			}
			if _, err := ask(ctx, http.MethodPut, to, fmt.Sprint(i)); err == nil {
				confirmed[*name] = i
			} else {
				*name = fmt.Sprint("name", i) // the request may come later, and replace a newer value
			}
			time.Sleep(50 * time.Millisecond)
		}
	})
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
}

func settingsWorld(w *sim.World, mistake bool) {
	w.Node("settings", func(ctx context.Context, _ *sim.Node) error {
		return (&settings{renameFirst: mistake}).run(ctx)
	})
	keeps(w, "http://settings/settings", "color", "size", "font")
}

func storeWorld(w *sim.World, mistake bool) {
	w.Node("store", func(ctx context.Context, _ *sim.Node) error { return (&store{compactFirst: mistake}).run(ctx) })
	keeps(w, "http://store", strings.Split("abcdefghij", "")...)
}

func mailboxWorld(w *sim.World, mistake bool) {
	w.Node("mailbox", func(ctx context.Context, _ *sim.Node) error { return (&mailbox{nameless: mistake}).run(ctx) })
	var accepted []string
	w.Client(func(ctx context.Context, _ *sim.Node) {
		for i := 0; ctx.Err() == nil; i++ {
			id := fmt.Sprint("message", i)
			if _, err := ask(ctx, http.MethodPut, "http://mailbox/messages/"+id, "hello"); err == nil {
				accepted = append(accepted, id)
			}
			time.Sleep(100 * time.Millisecond)
		}
	})
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
	settle(w, "accepted messages are in the mailbox", func(ctx context.Context) error {
		list, err := ask(ctx, http.MethodGet, "http://mailbox/messages", "")
		if err != nil {
			return err
		}
		for _, id := range accepted {
			if !slices.Contains(strings.Fields(list), id) {
				return fmt.Errorf("%s was accepted, and is not there", id)
			}
		}
		return nil
	})
}

func quorumWorld(w *sim.World, mistake bool) {
	names := []string{"a", "b", "c"}
	for _, name := range names {
		w.Node(name, func(ctx context.Context, _ *sim.Node) error {
			return (&replica{name: name, names: names, countSelf: mistake}).run(ctx)
		})
	}
	saved := 0
	w.Client(func(ctx context.Context, _ *sim.Node) {
		for i := 1; ctx.Err() == nil; i++ {
			to := fmt.Sprintf("http://%s/document/%d", names[i%len(names)], i)
			if _, err := ask(ctx, http.MethodPut, to, "a text"); err == nil {
				saved = i
			}
			time.Sleep(100 * time.Millisecond)
		}
	})
	w.Client(func(ctx context.Context, _ *sim.Node) {
		for i := 0; ctx.Err() == nil; i++ {
			var v revision
			before, name := saved, names[i%len(names)]
			answer, err := ask(ctx, http.MethodGet, "http://"+name+"/document", "")
			if err == nil && json.Unmarshal([]byte(answer), &v) == nil && v.Number < before {
				w.Fatalf("revision %d was saved, and %s answers with revision %d", before, name, v.Number)
			}
			time.Sleep(100 * time.Millisecond)
		}
	})
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
}

func noticesWorld(w *sim.World, mistake bool) {
	branches := []string{"north", "south"}
	w.Node("office", func(ctx context.Context, _ *sim.Node) error { return (&office{branches: branches}).run(ctx) })
	withdrawn, shown := make(map[string]bool), make(map[string]string)
	for _, name := range branches {
		w.Node(name, func(ctx context.Context, _ *sim.Node) error { return (&branch{showEarly: mistake}).run(ctx) })
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for ctx.Err() == nil {
				if text, err := ask(ctx, http.MethodGet, "http://"+name+"/notice", ""); err == nil {
					shown[text] = name
				}
				time.Sleep(100 * time.Millisecond)
			}
		})
	}
	w.Client(func(ctx context.Context, _ *sim.Node) {
		for i := 0; ctx.Err() == nil; i++ {
			text := fmt.Sprint("notice ", i)
			_, err := ask(ctx, http.MethodPut, "http://office/notice", text)
			if errors.Is(err, status(http.StatusConflict)) {
				withdrawn[text] = true
			}
			time.Sleep(200 * time.Millisecond)
		}
	})
	w.Invariant("no branch shows a notice that was withdrawn", func() error {
		for text := range withdrawn {
			if name, ok := shown[text]; ok {
				return fmt.Errorf("%s shows %s", name, text)
			}
		}
		return nil
	})
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
}

func scoresWorld(w *sim.World, mistake bool) {
	w.Node("board", func(ctx context.Context, _ *sim.Node) error { return new(scoreboard).run(ctx) })
	w.Node("cache", func(ctx context.Context, _ *sim.Node) error {
		return (&scoreCache{board: "board", fillIn: mistake}).run(ctx)
	})
	best := 0
	w.Client(func(ctx context.Context, _ *sim.Node) {
		for i := 1; ctx.Err() == nil; i++ {
			if _, err := ask(ctx, http.MethodPut, "http://cache/scores/ann", fmt.Sprint(i)); err == nil {
				best = i
			}
			time.Sleep(100 * time.Millisecond)
		}
	})
	w.Client(func(ctx context.Context, _ *sim.Node) {
		for ctx.Err() == nil {
			before := best
			if answer, err := ask(ctx, http.MethodGet, "http://cache/scores/ann", ""); err == nil {
				if score, _ := strconv.Atoi(answer); score < before {
					w.Fatalf("ann's score is %d, and the cache says %s", before, answer)
				}
			}
			time.Sleep(20 * time.Millisecond)
		}
	})
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
}

func discoveryWorld(w *sim.World, mistake bool) {
	w.Node("registry", func(ctx context.Context, _ *sim.Node) error { return new(registry).run(ctx) })
	w.Node("mail", func(ctx context.Context, _ *sim.Node) error { return announce(ctx, "registry", "mail") })
	w.Node("resolver", func(ctx context.Context, _ *sim.Node) error {
		return (&resolver{registry: "registry", keepMisses: mistake}).run(ctx)
	})
	look := func(ctx context.Context) error {
		_, err := ask(ctx, http.MethodGet, "http://resolver/services/mail", "")
		return err
	}
	w.Client(func(ctx context.Context, _ *sim.Node) {
		time.Sleep(3 * time.Second) // all have started
		for ctx.Err() == nil {
			_ = look(ctx)
			time.Sleep(200 * time.Millisecond)
		}
	})
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
	settle(w, "a service that runs is found", look)
}

func labelsWorld(w *sim.World, mistake bool) {
	w.Node("printer", func(ctx context.Context, _ *sim.Node) error { return new(printer).run(ctx) })
	w.Node("counter", func(ctx context.Context, _ *sim.Node) error {
		return (&counter{printer: "printer", tryAlways: mistake}).run(ctx)
	})
	var sent []string
	w.Client(func(ctx context.Context, _ *sim.Node) {
		for i := 0; ctx.Err() == nil; i++ {
			parcel := fmt.Sprint("parcel", i)
			if _, err := ask(ctx, http.MethodPost, "http://counter/parcels/"+parcel, ""); err == nil {
				sent = append(sent, parcel)
			}
			time.Sleep(200 * time.Millisecond)
		}
	})
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
	settle(w, "each parcel has one label", func(ctx context.Context) error {
		list, err := ask(ctx, http.MethodGet, "http://printer/labels", "")
		if err != nil {
			return err
		}
		labels := make(map[string]int)
		for _, parcel := range strings.Fields(list) {
			if labels[parcel]++; labels[parcel] > 1 {
				return fmt.Errorf("%s has two labels", parcel)
			}
		}
		for _, parcel := range sent {
			if labels[parcel] == 0 {
				return fmt.Errorf("%s was sent without a label", parcel)
			}
		}
		return nil
	})
}

func profileWorld(w *sim.World, mistake bool) {
	w.Node("a", func(ctx context.Context, _ *sim.Node) error { return new(profileServer).run(ctx) })
	w.Node("b", func(ctx context.Context, _ *sim.Node) error { return (&profileServer{follows: "a"}).run(ctx) })
	w.Client(func(ctx context.Context, _ *sim.Node) {
		c := &profileClient{servers: []string{"a", "b"}, takeAny: mistake}
		changed := 0
		for i := 1; ctx.Err() == nil; i++ {
			if c.change(ctx, fmt.Sprint(i)) == nil {
				changed = i
			}
			time.Sleep(50 * time.Millisecond)
			if text, err := c.read(ctx); err == nil {
				if shown, _ := strconv.Atoi(text); shown < changed {
					w.Fatalf("the user has changed his profile to %d, and sees %q", changed, text)
				}
			}
			time.Sleep(50 * time.Millisecond)
		}
	})
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
}

func indexerWorld(w *sim.World, mistake bool) {
	w.Node("indexer", func(ctx context.Context, _ *sim.Node) error { return (&indexer{byName: mistake}).run(ctx) })
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
	settle(w, "the indexer runs", func(ctx context.Context) error {
		_, err := ask(ctx, http.MethodGet, "http://indexer/status", "")
		return err
	})
}

func stockWorld(w *sim.World, mistake bool) {
	w.Node("locker", func(ctx context.Context, _ *sim.Node) error { return new(locker).run(ctx) })
	w.Node("stock", func(ctx context.Context, _ *sim.Node) error { return (&stock{anyLoan: mistake}).run(ctx) })
	arrived := 0
	for _, name := range []string{"east", "west"} {
		w.Node(name, func(ctx context.Context, _ *sim.Node) error { return (&gate{"locker", "stock"}).run(ctx) })
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for ctx.Err() == nil {
				if _, err := ask(ctx, http.MethodPost, "http://"+name+"/goods", ""); err == nil {
					arrived++
				}
				time.Sleep(100 * time.Millisecond)
			}
		})
	}
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
	settle(w, "what has arrived is in stock", func(ctx context.Context) error {
		answer, err := ask(ctx, http.MethodGet, "http://stock/stock/1000000", "")
		if err != nil {
			return err
		}
		if goods, _ := strconv.Atoi(answer); goods < arrived {
			return fmt.Errorf("%d have arrived, and %d are in stock", arrived, goods)
		}
		return nil
	})
}

func loginsWorld(w *sim.World, mistake bool) {
	w.Node("shop", func(ctx context.Context, _ *sim.Node) error { return (&logins{wallClock: mistake}).run(ctx) })
	w.Client(func(ctx context.Context, _ *sim.Node) {
		for ctx.Err() == nil {
			key, err := ask(ctx, http.MethodPost, "http://shop/logins", "")
			for last := time.Now(); err == nil; last = time.Now() {
				time.Sleep(500 * time.Millisecond)
				_, err = ask(ctx, http.MethodGet, "http://shop/account/"+key, "")
				if away := time.Since(last); errors.Is(err, status(http.StatusGone)) && away < idle/2 {
					w.Fatalf("a user is logged out after %v without a request", away)
				}
			}
			time.Sleep(500 * time.Millisecond)
		}
	})
	w.Inject(sim.Storm{})
	w.Run(20 * time.Second)
}

func newsWorld(w *sim.World, mistake bool) {
	w.Node("newsroom", func(ctx context.Context, _ *sim.Node) error { return new(newsroom).run(ctx) })
	w.Node("kiosk", func(ctx context.Context, _ *sim.Node) error {
		return (&kiosk{newsroom: "newsroom", expires: mistake}).run(ctx)
	})
	w.Client(func(ctx context.Context, _ *sim.Node) { // a reader
		for ctx.Err() == nil {
			_, _ = ask(ctx, http.MethodGet, "http://kiosk/news", "")
			time.Sleep(500 * time.Millisecond)
		}
	})
	w.Inject(sim.Storm{})
	w.Run(2 * time.Minute)
	settle(w, "the kiosk shows the latest news", func(ctx context.Context) error {
		const latest = "the storm is over"
		if _, err := ask(ctx, http.MethodPut, "http://newsroom/news", latest); err != nil {
			return err
		}
		shown, err := ask(ctx, http.MethodGet, "http://kiosk/news", "")
		if err == nil && shown != latest {
			err = fmt.Errorf("the kiosk shows %q", shown)
		}
		return err
	})
}
