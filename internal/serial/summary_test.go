package serial

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

func adjusted(p program, adjust func(Script, *Reference)) program {
	p.adjust = adjust
	return p
}

var purchaseTables = []string{"mail", "orders", "stock"}

// summaryRows say what a passing test lists.
var summaryRows = []struct {
	name                 string
	program              program
	changed, ineffective []string
	// warns has a name for each warning, which that warning has to mention.
	warns []string
	jobs  int
}{{
	name:    "a test lists the tables and GET requests that its writes change",
	program: programOf(buy, getStock),
	changed: []string{"GET /stock", "mail", "orders", "stock"},
}, {
	name:    "an ignored table is not listed",
	program: programOf(buy).ignoring("mail"),
	changed: []string{"orders", "stock"},
}, {
	name:    "a request that does nothing alone is tried after the requests before it",
	program: programOf(buy, ship),
	changed: []string{"mail", "orders", "parcels", "stock"},
}, {
	name:    "a request that does nothing alone is also tried after a later request",
	program: programOf(ship, buy),
	changed: []string{"mail", "orders", "parcels", "stock"},
}, {
	name: "a request that does more after an earlier one is tried there too",
	program: programOf(buy, restock.also(func(s *shop, _ string) {
		if s.has("orders: ") {
			s.add("notices: kind=restocked")
		}
	})),
	changed: []string{"mail", "notices", "orders", "stock"},
}, {
	name:    "a test names the writes that fail or change nothing",
	program: programOf(buy, broken, writing("ping")),
	changed: purchaseTables, ineffective: []string{"broken", "ping"}, warns: []string{"broken", "ping"},
}, {
	name: "a test names the GET requests that show no change",
	program: programOf(buy,
		get("GET /about", func(*shop) string { return "name=shop" }),
		get("GET /gone", func(*shop) string { return StatusColumn + "=404" })),
	changed: purchaseTables, warns: []string{"GET /about", "404"},
}, {
	name:        "a test says so if no request changes what State returns",
	program:     programOf(writing("ping")),
	ineffective: []string{"ping"}, warns: []string{"ping", "State"},
}, {
	name: "rows that live for only a few minutes are an effect",
	program: program{
		boot: func(s *shop) { s.add("codes: for=admin") },
		routes: []route{writing("login", "codes: for=$").also(func(s *shop, value string) {
			s.after(5*time.Minute, func() { s.replace("codes: for=" + value) })
		})},
	},
	changed: []string{"codes"}, jobs: 1,
}, {
	name:    "the work of a job is an effect of its request",
	program: programOf(buyWithReminder),
	changed: purchaseTables, jobs: 1,
}, {
	name: "a test says so if a job gets no faults, because its data can't be read",
	program: adjusted(programOf(buyWithReminder), func(script Script, r *Reference) {
		r.Unreadable = Skipped(script.Steps) > 0
	}),
	changed: []string{"orders"}, warns: []string{"buy"},
}, {
	name:    "a job is found on the date that its request has stored",
	program: programOf(lend),
	changed: []string{"loans", "mail"}, jobs: 1,
}, {
	name:    "a test names its tables of heartbeats",
	program: programOf(buy).withHeartbeat(),
	changed: purchaseTables, warns: []string{"workers"},
}, {
	name: "a table is no table of heartbeats if a job writes to it",
	program: programOf(buy.also(func(s *shop, value string) {
		s.after(day/2, func() { s.add("workers: id=" + value) })
	})).withHeartbeat(),
	changed: []string{"mail", "orders", "stock", "workers"}, jobs: 2, // the heartbeat is the other job
}, {
	name:    "a cache that expires is no job",
	program: programOf(buy, get("GET /news", func(s *shop) string { return fmt.Sprint("old=", s.age > day) })),
	changed: purchaseTables, warns: []string{"GET /news"},
}, {
	name: "a test names a process that ends only because it was paused",
	program: adjusted(programOf(buy, restock), func(script Script, r *Reference) {
		if script.Ending == Exploring {
			r.Exits = map[string]time.Duration{"leader": time.Hour}
		}
	}),
	changed: purchaseTables, warns: []string{"leader"},
}, {
	name:    "a test says so if requests hang only after a pause",
	program: adjusted(programOf(buy), func(script Script, r *Reference) { r.Hangs = script.Ending != Unpaused }),
	changed: purchaseTables, warns: []string{"hang"},
}}

// lend stores a date that is beyond all usual skips, and sends a mail then.
var lend = post("lend", func(s *shop, value string) Response {
	const term = 100 * day
	s.add("loans: item=" + value + " due=" + epoch.Add(s.age+term).Format(time.RFC3339))
	s.after(term, func() { s.add("mail: about=" + value) })
	return success200
})

func TestSummary(t *testing.T) {
	for _, row := range summaryRows {
		t.Run(row.name, func(t *testing.T) {
			c := complete(row.program.spec().Summary())
			if !slices.Equal(c.Changed, row.changed) || !slices.Equal(c.Ineffective, row.ineffective) {
				t.Errorf("the requests change %q, and %q are ineffective; want %q and %q",
					c.Changed, c.Ineffective, row.changed, row.ineffective)
			}
			if !slices.EqualFunc(c.Warnings, row.warns, strings.Contains) {
				t.Errorf("the warnings are %q; want one about each of %q", c.Warnings, row.warns)
			}
			if len(c.Jobs) != row.jobs {
				t.Errorf("the jobs are %q; want %d", c.Jobs, row.jobs)
			}
			for _, table := range row.program.ignore {
				if slices.Contains(c.Tables, table) {
					t.Errorf("%s is ignored, but is listed as compared", table)
				}
			}
		})
	}
}

func TestWhichScenariosAreListed(t *testing.T) {
	otherValue := func(request string, start plan.Start) []plan.Step {
		return []plan.Step{{Request: request}, {Request: request, Start: start, OtherValue: true}}
	}
	afterBuy := func(steps ...[]plan.Step) []plan.Step {
		return slices.Concat([]plan.Step{{Request: "buy", Start: plan.Setup}}, slices.Concat(steps...))
	}
	overtakesJob := func(request string) []plan.Step {
		return afterBuy(skipsToReminder, []plan.Step{{Request: request, Start: plan.Overtaking}})
	}
	listed := func(purpose results.Purpose, overlap results.Overlap) string { return fmt.Sprint(purpose, overlap) }
	note, withJob := writing("note", "notes: about=$"), programOf(buyWithReminder, restock, claim)
	for _, row := range []struct {
		name    string
		program program
		steps   []plan.Step
		want    string // is empty if the scenario is not listed
	}{
		{"two writes race for one row", programOf(buy, restock), two("restock", plan.Overtaking, "buy"),
			listed(results.Race, results.SameRows)},
		{"two writes race in one table", programOf(note), otherValue("note", plan.Together),
			listed(results.AtOnce, results.SameTables)},
		{"two writes race although they share no table", programOf(buy, note), two("buy", plan.Together, "note"),
			listed(results.AtOnce, results.Apart)},
		{"a write races with the write that it needs", programOf(buy, ship),
			afterBuy(two("buy", plan.Together, "ship")), listed(results.AtOnce, results.SameTables)},
		{"a write races with a GET request that shows it", programOf(buy, getStock),
			two("GET /stock", plan.Overtaking, "buy"), listed(results.Race, results.SameTables)},
		{"a write races with no other GET request", programOf(note, getStock),
			two("GET /stock", plan.Overtaking, "note"), ""},
		{"a write without a placeholder gets no other value", programOf(setting("clear", 0)),
			otherValue("clear", plan.Together), ""},
		{"a job runs with one row waiting", withJob, slices.Concat(alone("buy"), skipsToReminder),
			listed(results.Job, results.SameRows)},
		{"a job runs with two rows waiting", withJob, slices.Concat(otherValue("buy", plan.Next), skipsToReminder),
			listed(results.Batch, results.SameTables)},
		{"a job is overtaken by a request that updates its table", withJob, overtakesJob("restock"),
			listed(results.Race, results.SameTables)},
		{"a job is overtaken by no other request", withJob, overtakesJob("claim"), ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			got := ""
			for _, sc := range complete(row.program.spec().Scenarios()) {
				if slices.Equal(sc.Steps, row.steps) {
					got = listed(sc.Purpose, sc.Overlap)
				}
				if (sc.Single != "") != (sc.Purpose == results.Batch || sc.Purpose == results.Job) {
					t.Errorf("%v has the purpose %d, and the single opening %q", sc.Scenario, sc.Purpose, sc.Single)
				}
			}
			if got != row.want {
				t.Errorf("its purpose and overlap are %q; want %q", got, row.want)
			}
		})
	}
}

func TestScenarioNeedsListedRequestsAndAWrite(t *testing.T) {
	w := programOf(buy, getStock).workload()
	for request, valid := range map[string]bool{"buy": true, "sell": false, "GET /stock": false} {
		if err := w.Check(plan.Scenario{Steps: alone(request)}); (err == nil) != valid {
			t.Errorf("the error for a scenario with only %s is %v", request, err)
		}
	}
}

func TestRequestGetsTheShortestTimeInWhichItsWorkIsDone(t *testing.T) {
	for work, want := range map[time.Duration]time.Duration{
		time.Second: 2 * time.Second, 20 * time.Second: 32 * time.Second, 5 * time.Minute: 2 * time.Second,
	} {
		slow := buy.also(func(s *shop, value string) { s.after(work, func() { s.add("invoices: for=" + value) }) })
		if sc := complete(programOf(slow).spec().Resolve(plan.Scenario{Steps: alone("buy")})); sc.Settle != want {
			t.Errorf("work that takes %v gets %v; want %v", work, sc.Settle, want)
		}
	}
}

func TestJobAtAFixedTimeGetsItsWholePeriod(t *testing.T) {
	const first = 30 * time.Minute
	for period, want := range map[time.Duration]time.Duration{
		time.Hour: 0, day: 67*time.Minute + stops[2], 7 * day: 67*time.Minute + stops[2] + stops[3],
	} {
		p := programOf(buy.also(func(s *shop, value string) {
			next := first
			if s.age > first {
				next = s.age + period
			}
			s.after(next-s.age, func() { s.add("invoices: for=" + value) })
		}))
		steps := slices.Concat(alone("buy"), skipsToReminder[:2])
		if sc := complete(p.spec().Resolve(plan.Scenario{Steps: steps})); sc.Period != want {
			t.Errorf("a job that runs every %v gets the period %v; want %v", period, sc.Period, want)
		}
	}
}
