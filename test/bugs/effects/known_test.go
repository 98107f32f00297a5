package effects

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// inSteps returns a shop that places an order, and then takes some further steps. If one of them fails, the client gets
// what onError returns.
func inSteps(onError func(error) error, steps ...func(db *database, key string) error) shop {
	return shop{order: func(db *database, key string) error {
		if err := db.do(func(d *data) { d.add(key) }); err != nil {
			return err
		}
		for _, step := range steps {
			if err := step(db, key); err != nil {
				return onError(err)
			}
		}
		return nil
	}}
}

func passOn(err error) error { return err }

func audit(db *database, key string) error {
	return db.do(func(d *data) { d.Audit = append(d.Audit, key) })
}

func notify(_ *database, key string) error { return post("http://pay.example/events", "Order", key) }

// racing has a race on the stock, and on request one on another column.
func racing(both bool) shop {
	return shop{order: func(db *database, key string) error {
		var seen data
		if err := db.do(func(d *data) { seen = *d }); err != nil {
			return err
		}
		return db.do(func(d *data) {
			if d.Stock = seen.Stock; both {
				d.Counted = seen.Counted
			}
			d.Counted += 5
			d.add(key)
		})
	}}
}

// repeating retries some steps after its order, although they may have worked.
func repeating(steps ...func(*database, string) error) shop {
	return shop{storm: sim.Storm{Kinds: []string{"reset-conns"}}, order: func(db *database, key string) error {
		for _, step := range steps {
			for step(db, key) != nil {
				time.Sleep(time.Second)
			}
		}
		return nil
	}}
}

// panicking has a process that panics after an error of a transaction.
func panicking(mistake func()) shop {
	return shop{order: func(db *database, key string) error {
		err := db.do(func(d *data) { d.place(key) })
		if err != nil {
			go mistake()
		}
		return err
	}}
}

func withRequests(s shop, requests ...string) shop {
	s.requests = requests
	return s
}

var resets = []string{"reset-conns"}

// besideKnown has programs with known findings, each with a second bug that differs in one way.
var besideKnown = map[string]struct {
	known, worse shop
	findings     int      // in the baseline
	want         string   // matches the list of new findings
	kinds        []string // of faults; nil stands for those of the shop
	isLong       bool
}{
	"table": {
		inSteps(passOn, audit), inSteps(passOn, audit, notify), 1,
		`partial effect: POST /orders/\$value, after an error\s+rows missing from POST pay.example/events\n`,
		nil, true,
	},
	"response": {
		inSteps(passOn, audit), inSteps(func(error) error { return nil }, audit), 1,
		`partial effect: POST /orders/\$value → accepted\s+rows missing from audit\n`,
		resets, true,
	},
	"kind": {
		inSteps(passOn, audit), inSteps(passOn, func(db *database, key string) error {
			return db.retry(func(d *data) { d.Audit = append(d.Audit, key) })
		}), 1, `duplicated effect: POST /orders/\$value → accepted\s+extra rows in audit\n`,
		resets, false,
	},
	"request": {
		withRequests(inSteps(passOn, audit), "POST /orders/$value"),
		withRequests(inSteps(passOn, audit), "POST /orders/$value", "POST /orders/gift-$value"), 1,
		`partial effect: POST /orders/gift-\$value, after an error\s+rows missing from audit\n`,
		resets, true,
	},
	"column": {
		racing(false), racing(true), 1,
		`no serial order: POST /orders/\$value racing with POST /orders/\$value → accepted\s+` +
			`wrong values in State.counted\n`,
		[]string{"stall"}, true,
	},
	"duplicate": {
		repeating(audit), repeating(audit, notify), 1,
		`duplicated effect: POST /orders/\$value → accepted\s+extra rows in POST pay.example/events\n`,
		nil, false,
	},
	"panic": {
		panicking(func() { _ = new(data).Orders[0] }), panicking(func() { _ = new(order).Deleted.Unix() }), 1,
		`panic: POST /orders/\$value\s+panic in .* nil pointer dereference\n`,
		resets, true,
	},
}

// TestShopInDirectory is what the next test runs, in a directory that may have a baseline.
func TestShopInDirectory(t *testing.T) {
	name, isWorse := strings.CutSuffix(os.Getenv("SHOP"), "+")
	if name == "" {
		t.Skip("TestSecondBugBesideKnownFinding runs this one in processes of its own")
	}
	s := besideKnown[name].known
	if isWorse {
		s = besideKnown[name].worse
	}
	if kinds := besideKnown[name].kinds; kinds != nil {
		s = s.under(kinds...)
	}
	s.test(t, "")
}

// commandIn returns the command that runs one test of this binary in a directory, with one more variable.
func commandIn(dir, test, variable string, flags ...string) *exec.Cmd {
	self, _ := os.Executable() // without it, the command fails
	cmd := exec.Command(self, append(flags, "-test.run=^"+test+"$", "-sim.shrinktime=0")...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), variable, "TERRELLA_DIR=")
	return cmd
}

func runIn(dir, test, variable string, flags ...string) (output string, passed bool) {
	out, err := commandIn(dir, test, variable, flags...).CombinedOutput()
	return string(out), err == nil
}

func TestSecondBugBesideKnownFinding(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	for name, c := range besideKnown {
		t.Run(name, func(t *testing.T) {
			if c.isLong {
				long(t)
			}
			dir := t.TempDir()
			run := func(shop string, flags ...string) (string, bool) {
				return runIn(dir, "TestShopInDirectory", "SHOP="+shop, append(flags, "-sim.dir=none")...)
			}
			out, passed := run(name, "-sim.baseline=update")
			text, _ := os.ReadFile(filepath.Join(dir, "testdata/sim/TestShopInDirectory.baseline"))
			if findings := strings.Count(string(text), "\nfinding "); !passed || findings != c.findings {
				t.Fatalf("the baseline has %d findings; want %d:\n%s\n%s", findings, c.findings, text, out)
			}
			if out, passed := run(name, "-sim.runs=12"); !passed {
				t.Errorf("the sweep and some storms fail in spite of this baseline:\n%s\n%s", text, out)
			}
			out, passed = run(name + "+")
			_, list, _ := strings.Cut(out, " has 1 new finding")
			if passed || !regexp.MustCompile(c.want).MatchString(list) {
				t.Errorf("want only the finding %#q:\n%s", c.want, out)
			}
		})
	}
}
