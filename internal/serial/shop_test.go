package serial

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// The tables of this package need no world. Their references come from programs that are functions, and their readings
// are written out as lines such as "stock: id=mug count=10".

// data has a line for each row. The column id is a key, and a table whose name begins with GET is the result of that
// request.
type data []string

func (d data) tables() state.State {
	all := state.State{{Name: "mail", Sent: true}}
	for _, line := range d {
		name, cells, _ := strings.Cut(line, ": ")
		like := state.Table{Name: name}
		if strings.HasPrefix(name, "GET ") {
			like.Origin = state.Read
		}
		var row state.Row
		for _, cell := range strings.Fields(cells) {
			column, value, _ := strings.Cut(cell, "=")
			row = row.With(column, value)
			if column == "id" {
				like.Key = []string{column}
			}
		}
		slices.SortStableFunc(row, func(a, b state.Cell) int { return strings.Compare(a.Column, b.Column) })
		t := all.Table(like)
		t.Rows = append(t.Rows, row)
	}
	return all
}

func (d data) since(start data) state.Changes { return d.readAt(epoch, start) }

func (d data) readAt(now time.Time, start data) state.Changes {
	before, after := start.tables(), d.tables()
	for _, t := range before { // a table stays when its last row is deleted
		after.Table(state.Table{Name: t.Name, Key: t.Key, Sent: t.Sent})
	}
	return state.NewTracker(before, epoch).Changes(after, now)
}

// A shop is one run of a program.
type shop struct {
	data
	script Script
	age    time.Duration
	timers []timer
}

type timer struct {
	at  time.Duration
	run func()
}

// draw returns one of some values, by the random bytes of the run.
func (s *shop) draw(values ...string) string {
	return values[(s.script.Variation+s.script.Twin.Salt)%len(values)]
}

func (s *shop) add(lines ...string) { s.data = append(s.data, lines...) }

func (s *shop) find(prefix string) int {
	return slices.IndexFunc(s.data, func(line string) bool { return strings.HasPrefix(line, prefix) })
}

func (s *shop) has(prefix string) bool { return s.find(prefix) >= 0 }

// replace puts some lines in the place of the first row that begins with prefix, if there is one.
func (s *shop) replace(prefix string, lines ...string) {
	if i := s.find(prefix); i >= 0 {
		s.data = slices.Replace(s.data, i, i+1, lines...)
	}
}

const stockPrefix = "stock: id=mug count="

func stock(count int) string { return fmt.Sprint(stockPrefix, count) }

func (s *shop) inStock() int {
	count, _ := strconv.Atoi(strings.TrimPrefix(s.data[s.find(stockPrefix)], stockPrefix))
	return count
}

func (s *shop) after(d time.Duration, run func()) { s.timers = append(s.timers, timer{s.age + d, run}) }

// wait lets time pass. Each timer that has become due fires once.
func (s *shop) wait(d time.Duration) {
	s.age += d
	timers := s.timers
	s.timers = nil
	for _, t := range timers {
		if t.at <= s.age {
			t.run()
		} else {
			s.timers = append(s.timers, t)
		}
	}
}

// A route is an action with its handler. The handler of a GET request is a view instead.
type route struct {
	Action
	handle func(s *shop, value string) Response
	view   func(*shop) string
}

func post(name string, handle func(s *shop, value string) Response) route {
	return route{Action: Action{Name: name, Route: name, Varies: true}, handle: handle}
}

func get(name string, view func(*shop) string) route {
	return route{Action: Action{Name: name, Route: name, Reads: true}, view: view}
}

func (r route) idempotent() route { r.Idempotent = true; return r }
func (r route) commuting() route  { r.Commutes = true; return r }

var (
	success200 = Response{Outcome: Accepted, Status: 200, Text: "200"}
	refusal422 = Response{Outcome: Refused, Status: 422, Text: "422"}
	error500   = Response{Outcome: Unknown, Status: 500, Text: "500"}
)

func successWith(body string) Response {
	r := success200
	r.Body = body
	return r
}

// A program begins with ten mugs in stock.
type program struct {
	routes []route
	ignore []string
	// boot may add rows and timers.
	boot func(*shop)
	// adjust may change what a reference has recorded.
	adjust func(Script, *Reference)
}

func programOf(routes ...route) program { return program{routes: routes} }

func (p program) ignoring(entries ...string) program { p.ignore = entries; return p }

func (p program) workload() Workload {
	w := Workload{Ignore: p.ignore}
	for _, r := range p.routes {
		w.Actions = append(w.Actions, r.Action)
	}
	return w
}

func (p program) send(s *shop, in Input) Response {
	return p.routes[in.Action].handle(s, in.Value(len(p.routes)))
}

func (p program) begin(script Script) *shop {
	s, w := &shop{data: data{stock(10)}, script: script}, p.workload()
	if p.boot != nil {
		p.boot(s)
	}
	for _, input := range w.SetupInputs(script.Setup) {
		p.send(s, input)
		s.wait(script.Settle)
	}
	return s
}

// run returns the reference for a script.
func (p program) run(script Script) *Reference {
	s, r := p.begin(script), &Reference{Began: epoch}
	start := slices.Clone(s.data)
	read := func(wait time.Duration) state.Changes {
		s.wait(wait)
		shown := slices.Clone(s.data)
		for _, r := range p.routes {
			if r.view != nil {
				shown = append(shown, r.Name+": "+r.view(s))
			}
		}
		return shown.readAt(epoch.Add(s.age), start)
	}
	take := func(steps []Step) state.Changes {
		for i, step := range steps {
			if i > 0 {
				s.wait(cmp.Or(step.Pause, script.Settle))
			}
			if step.IsSkip() {
				s.wait(step.Skip)
			} else {
				r.Responses = append(r.Responses, p.send(s, step.Input))
			}
		}
		if script.Ending == Immediate {
			return read(0)
		}
		return read(script.Settle)
	}
	r.Changes[AfterSteps] = take(script.Steps)
	if script.Ending == Exploring {
		latest, began := r.Changes[AfterSteps], epoch.Add(s.age)
		for {
			d := script.NextSkip(r.Explored, latest, began, epoch.Add(s.age))
			if d == 0 {
				break
			}
			latest = read(d)
			r.Explored = append(r.Explored, Explored{d, latest})
		}
	} else {
		r.Changes[AfterFinal] = take(script.Later)
		r.Changes[AfterMinutes] = read(7 * time.Minute)
		r.Changes[AfterHours] = read(3 * time.Hour)
	}
	if p.adjust != nil {
		p.adjust(script, r)
	}
	return r
}

// spec returns a specification that runs each reference as soon as it needs it.
func (p program) spec() *Spec { return New(p.workload(), epoch, p.run) }

// complete returns the answer to a question that lacks no reference.
func complete[T any](answer T, missing []Script) T {
	if missing != nil {
		panic(fmt.Sprint("these references are missing: ", missing))
	}
	return answer
}

// record returns the history of a world whose requests have got some responses, one for each.
func record(t *testing.T, s *Spec, steps []plan.Step, responses ...Response) History {
	t.Helper()
	named := plan.Scenario{Steps: steps}
	if err := s.Check(named); err != nil {
		t.Fatal(err)
	}
	h := History{Scenario: complete(s.Resolve(named)), Began: epoch, Ending: Extended}
	for i, step := range h.Scenario.Steps {
		if !step.IsSkip() {
			response := h.Scenario.Interpret(step.Action, responses[len(h.Calls)])
			h.Calls = append(h.Calls, Call{Input: step.Input, Step: i, Response: response})
		}
	}
	return h
}

func alone(request string) []plan.Step { return []plan.Step{{Request: request}} }

func two(first string, start plan.Start, second string) []plan.Step {
	return []plan.Step{{Request: first}, {Request: second, Start: start}}
}

// These are the rows that a purchase with the first value adds.
const (
	paidOrder = "orders: item=value-1 status=paid"
	receipt   = "mail: about=value-1"
)

// buy takes two mugs from the stock, stores an order and sends a mail.
var buy = post("buy", func(s *shop, value string) Response {
	if s.inStock() < 2 {
		return refusal422
	}
	s.replace(stockPrefix, stock(s.inStock()-2))
	s.add("orders: item="+value+" status=paid", "mail: about="+value)
	return success200
})

// also returns a route that does something more when it accepts a request.
func (r route) also(more func(s *shop, value string)) route {
	handle := r.handle
	r.handle = func(s *shop, value string) Response {
		response := handle(s, value)
		if response.Outcome == Accepted {
			more(s, value)
		}
		return response
	}
	return r
}

// responding returns a route whose successes are other responses.
func (r route) responding(respond func(*shop) Response) route {
	handle := r.handle
	r.handle = func(s *shop, value string) Response {
		if response := handle(s, value); response.Outcome != Accepted {
			return response
		}
		return respond(s)
	}
	return r
}

// writing returns a route that only adds some rows, in which $ stands for its value.
func writing(name string, lines ...string) route {
	return post(name, func(s *shop, value string) Response {
		for _, line := range lines {
			s.add(strings.ReplaceAll(line, "$", value))
		}
		return success200
	})
}

func setting(name string, count int) route {
	r := post(name, func(s *shop, _ string) Response {
		s.replace(stockPrefix, stock(count))
		return success200
	})
	r.Varies = false
	return r
}

var (
	restock = post("restock", func(s *shop, _ string) Response {
		s.replace(stockPrefix, stock(s.inStock()+5))
		return success200
	})
	// claim refuses a value that it has seen before.
	claim = post("claim", func(s *shop, value string) Response {
		if s.has("claims: name=" + value) {
			return refusal422
		}
		s.add("claims: name=" + value)
		return success200
	})
	// ship works only after a purchase.
	ship = post("ship", func(s *shop, _ string) Response {
		if !s.has("orders: ") {
			return refusal422
		}
		s.add("parcels: size=small")
		return success200
	})
	broken   = post("broken", func(*shop, string) Response { return error500 })
	getStock = get("GET /stock", func(s *shop) string { return fmt.Sprint("left=", s.inStock()) })

	// buyWithQueue leaves its mail to a job queue, whose rows are deleted after a day.
	buyWithQueue = writing("buy", "orders: item=$ status=paid", "jobs: id=$ state=new attempts=0").also(
		func(s *shop, value string) {
			s.after(time.Second, func() {
				s.replace("jobs: id="+value+" state=new", "jobs: id="+value+" state=done attempts=1")
				s.add("mail: about=" + value)
			})
			s.after(day, func() { s.replace("jobs: id=" + value) })
		})
	// buyWithReminder has a job, which sends a mail and updates the stock after half a day.
	buyWithReminder = writing("buy", "orders: item=$ status=paid").also(func(s *shop, value string) {
		s.after(day/2, func() {
			s.add("mail: about=" + value)
			s.replace(stockPrefix, stock(s.inStock()-2))
		})
	})
)

// withHeartbeat returns a program whose worker renews a time all along.
func (p program) withHeartbeat() program {
	p.boot = func(s *shop) {
		beat := func() string { return "workers: id=first seen=" + epoch.Add(s.age).Format(time.RFC3339) }
		var renew func()
		renew = func() {
			s.replace("workers: id=first", beat())
			s.after(time.Second, renew)
		}
		s.add(beat())
		renew()
	}
	return p
}
