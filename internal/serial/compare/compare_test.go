package compare

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

var start = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

func beginning(run int) time.Time { return start.Add(time.Duration(run) * 90431 * time.Second) }

// tablesIn returns the tables of a text, in which placeholders stand for what the run with a number generates.
func tablesIn(run int, text string) state.State {
	at, hash := beginning(run), sha256.Sum256([]byte{byte(run)})
	token := base64.StdEncoding.EncodeToString(hash[:])
	text = offsets.ReplaceAllStringFunc(text, func(placeholder string) string {
		parts := offsets.FindStringSubmatch(placeholder)
		offset, _ := time.ParseDuration(parts[2])
		return at.Add(offset).Format(map[string]string{"time": time.RFC3339, "day": time.DateOnly, "clock": time.TimeOnly}[parts[1]])
	})
	s := state.Tables("rest", strings.NewReplacer(
		"$A", fmt.Sprint(101001+300*run), "$B", fmt.Sprint(101002+300*run), "$small", fmt.Sprint(run),
		"$token", token, "$hex", fmt.Sprintf("%x", hash[:8]),
		"$pem", "-----BEGIN KEY-----\\n"+token[:40]+token[:24]+"\\n"+token[:4*(run%3)+4]+"\\n-----END KEY-----",
		"$time", at.Format(time.RFC3339), "$date", at.Format(time.RFC1123), "$unix", fmt.Sprint(at.UnixMilli()),
	).Replace(text))
	for _, t := range s {
		if _, hasID := slices.Concat(t.Rows...).Value("id"); hasID {
			t.Key = []string{"id"}
		}
	}
	return s
}

// offsets matches placeholders such as $time(1h) and $day(48h).
var offsets = regexp.MustCompile(`\$(time|day|clock)\((.*?)\)`)

// changed returns the changes of a run that has turned one text into another, and has read that after a delay.
func changed(run int, before, after string, delay time.Duration) state.Changes {
	return state.NewTracker(tablesIn(run, before), beginning(run)).Changes(tablesIn(run, after), beginning(run).Add(delay))
}

func inRun(run int, text string) state.Changes { return changed(run, "{}", text, time.Second) }

func learnFrom(text string, ignore ...string) *Model {
	return Learn(Options{Start: start, Ignore: ignore}, []Group{{Runs: []state.Changes{inRun(0, text)}, Twins: []state.Changes{inRun(1, text)}}})
}

// differences returns how an edit of a run differs from a reference, by the model that two references give.
func differences(before, wanted, got string, delay time.Duration) string {
	reference := changed(0, before, wanted, time.Second)
	twin := changed(1, before, wanted, time.Second)
	m := Learn(Options{Start: start}, []Group{{Runs: []state.Changes{reference}, Twins: []state.Changes{twin}}})
	m.Start = beginning(2).Add(-time.Minute) // worlds begin at the test's start, and only references later
	return summary(m.Diff(changed(2, before, got, delay), reference))
}

func TestRowThatTakesThePlaceOfAnother(t *testing.T) {
	token := func(id, value string) string { return fmt.Sprintf(`{"t": [{"id": %s, "token": %q}]}`, id, value) }
	if got := differences(token("$A", "$hex1"), token("$B", "$hex2"), token("$A", "$hex1"), time.Second); got == "" {
		t.Error("a token that is kept is no difference")
	}
}

func TestTimeOfARetry(t *testing.T) {
	job := func(next, state string) string {
		return fmt.Sprintf(`{"jobs": [{"id": 1, "next": "$time(%s)", "state": %q}]}`, next, state)
	}
	m := learnFrom(job("0s", "done"))
	for doneAfter, want := range map[time.Duration]string{time.Hour: "", time.Minute: "jobs.next"} {
		tracker := state.NewTracker(nil, beginning(2))
		tracker.Changes(tablesIn(2, job("30m", "failed")), beginning(2).Add(time.Second))
		done := tracker.Changes(tablesIn(2, job("30m", "done")), beginning(2).Add(doneAfter))
		if got := summary(m.Diff(done, inRun(0, job("0s", "done")))); got != want {
			t.Errorf("a job that is done after %v has the difference %q; want %q", doneAfter, got, want)
		}
	}
}

func TestTimesDifferOnlyByDelays(t *testing.T) {
	const before = `{"t": [{"id": 1, "at": "$time(-1h)", "until": "$time(336h)", "due": "$day(24h)", "n": 0}]}`
	row := func(at, until, due string) string {
		return fmt.Sprintf(`{"t": [{"id": 1, "at": "$time(%s)", "until": "$time(%s)", "due": "$day(%s)", "n": 1}]}`, at, until, due)
	}
	wanted := row("0s", "337h", "48h")
	for _, c := range []struct {
		got   string
		delay time.Duration
		want  string
	}{
		{wanted, time.Second, ""},
		{row("2h", "337h", "48h"), 2 * time.Hour, ""},
		{row("2h", "337h", "48h"), time.Second, "t.at"},
		{row("0s", "338h", "48h"), time.Minute, "t.until"},
		{row("0s", "336h", "48h"), 3 * time.Hour, "t.until"},
		{row("-1h", "337h", "48h"), time.Second, "t.at"},
		{row("0s", "337h", "72h"), time.Minute, "t.due"},
	} {
		if got := differences(before, wanted, c.got, c.delay); got != c.want {
			t.Errorf("%s after %v has the difference %q; want %q", c.got, c.delay, got, c.want)
		}
	}
}

func TestTimeWithARandomStart(t *testing.T) {
	run := func(number int, from, to string) state.Changes {
		return changed(number, `{"until": "`+from+`"}`, `{"until": "`+to+`"}`, time.Second)
	}
	month := run(0, "2000-03-10", "2000-04-10")
	m := Learn(Options{Start: start}, []Group{{Runs: []state.Changes{month, run(1, "2000-07-20", "2000-08-20")}}})
	for _, c := range []struct{ from, to, want string }{
		{"2000-06-15", "2000-07-15", ""},
		{"2000-06-15", "2000-07-16", ""}, // as many days
		{"2001-01-31", "2001-02-28", ""},
		{"2000-06-15", "2000-07-14", "rest.until"},
		{"2000-06-15", "2000-08-15", "rest.until"},
		{"2000-06-15", "2000-06-15", "rest.until"},
	} {
		if got := summary(m.Diff(run(2, c.from, c.to), month)); got != c.want {
			t.Errorf("a move from %s to %s gives the difference %q; want %q", c.from, c.to, got, c.want)
		}
	}
}

func TestTimesThatAreNoneOfTheFuture(t *testing.T) {
	for _, c := range []struct{ wanted, got, want string }{
		{"$time(-720h)", "$time(-720h1m)", ""},
		{"$time(-720h)", "$time(-8760h)", "rest.at"},
		{"$clock(2h)", "$clock(2h)", ""},
		{"$clock(23h)", "$clock(23h)", ""},
		{"$clock(2h)", "00:00:00", "rest.at"},
	} {
		if got := differences("{}", `{"at": "`+c.wanted+`"}`, `{"at": "`+c.got+`"}`, time.Second); got != c.want {
			t.Errorf("%s for %s gives the difference %q; want %q", c.got, c.wanted, got, c.want)
		}
	}
}

func TestCountersThatAreTheSameInEachRun(t *testing.T) {
	receipts := func(first, second, sum int) string {
		return fmt.Sprintf(`{"orders": [{"id": 50001, "of": "ann"}, {"id": 50002, "of": "bob"}], "sum": %d,
			"receipts": [{"id": 70001, "order": %d}, {"id": 70002, "order": %d}]}`, sum, first, second)
	}
	wanted := receipts(50001, 50002, 90000)
	for got, want := range map[string]string{
		receipts(50002, 50001, 90000): "",
		receipts(50001, 50001, 90000): "link receipts.order",
		receipts(50001, 50002, 90001): "rest.sum",
	} {
		if found := differences("{}", wanted, got, time.Second); found != want {
			t.Errorf("%s has the difference %q; want %q", got, found, want)
		}
	}
}

func TestCells(t *testing.T) {
	const products = `{"t": [{"name": "mug", "stock": %s}, {"name": "sample", "stock": %s}]}`
	const account = `{"t": [{"id": 1, "token": "%s", "seen": "$time(%s)", "n": %d}]}`
	const orders = `{"orders": [{"id": $A, "of": "ann"}, {"id": $B, "of": "bob"}], "refunds": [%s]}`
	f := fmt.Sprintf
	for name, c := range map[string]struct{ before, wanted, got, want string }{
		"an untouched random row":   {f(products, "100", "$small"), f(products, "96", "$small"), f(products, "98", "$small"), "t.stock"},
		"a random row beside it":    {"{}", f(products, "96", "$small"), f(products, "98", "$small"), "t.stock"},
		"only the random row":       {"{}", f(products, "96", "$small"), f(products, "96", "77"), ""},
		"a random start":            {f(products, "$small9", "0"), f(products, "$small5", "0"), f(products, "$small7", "0"), "t.stock"},
		"the same change":           {f(products, "$small9", "0"), f(products, "$small5", "0"), f(products, "$small5", "0"), ""},
		"a token that is kept":      {f(account, "$hex1", "-1h", 0), f(account, "$hex2", "-1h", 1), f(account, "$hex1", "-1h", 1), "t.token"},
		"a row that is touched":     {f(account, "$hex1", "-1h", 0), f(account, "$hex1", "-1h", 1), f(account, "$hex1", "0s", 1), ""},
		"a session that is renewed": {f(account, "$hex1", "9h", 0), f(account, "$hex1", "9h", 1), f(account, "$hex1", "9h50s", 1), ""},
		"a time that is moved":      {f(account, "$hex1", "-1h", 0), f(account, "$hex1", "-1h", 1), f(account, "$hex1", "9h", 1), "t.seen"},
		"another earlier parent":    {f(orders, ""), f(orders, `{"order": $A}`), f(orders, `{"order": $B}`), "link refunds.order"},
		"the same earlier parent":   {f(orders, ""), f(orders, `{"order": $A}`), f(orders, `{"order": $A}`), ""},
	} {
		before, wanted, got := withoutLeadingZero(c.before), withoutLeadingZero(c.wanted), withoutLeadingZero(c.got)
		if found := differences(before, wanted, got, time.Second); found != c.want {
			t.Errorf("%s gives the difference %q; want %q", name, found, c.want)
		}
	}
}

func withoutLeadingZero(text string) string { return strings.ReplaceAll(text, "$small", "1$small") }

func FuzzTimes(f *testing.F) {
	f.Add("from 2000-01-01T10:00:00.5+02:00 to 946684800.25, or 2 Jan 2000")
	f.Fuzz(func(t *testing.T, value string) {
		for _, at := range Times(value, start) {
			if s := (stamp{at: at, began: start, seen: start}); !s.explains(s) || at.Year() > 9999 {
				t.Fatalf("%q has the time %v", value, at)
			}
		}
	})
}

func summary(all []Difference) string {
	var parts []string
	for _, d := range all {
		switch name := d.Table().Name; {
		case d.Link != nil:
			parts = append(parts, "link "+name+"."+d.Columns[0])
		case d.Got == nil:
			parts = append(parts, "missing "+d.Table().FullName())
		case d.Want == nil:
			parts = append(parts, "extra "+d.Table().FullName())
		default:
			parts = append(parts, name+"."+strings.Join(d.Columns, "+"))
		}
	}
	return strings.Join(slices.Compact(parts), ", ")
}

const shop = `{
	"orders": [{"id": $A, "sku": "mug", "paid": "$time", "due": "2000-03-01"}, {"id": $B, "sku": "pot", "paid": null}],
	"shipments": [{"order": $A, "took": $small, "at": $unix, "tries": 1}],
	"mail": [{"text": "On $date you paid 30 for $A. See /receipts/$hex.pdf?key=$token", "pem": "$pem"}]}`

func TestGeneratedValuesAreNoDifference(t *testing.T) {
	m := learnFrom(shop)
	for run := range 200 {
		if got := summary(m.Diff(inRun(run, shop), inRun(0, shop))); got != "" {
			t.Fatalf("run %d differs in %s", run, got)
		}
	}
	const want = "{[mail.pem mail.text orders.id shipments.order] [orders.paid shipments.at] [] [] [shipments.took] []}"
	if got := fmt.Sprint(m.Masks()); got != want {
		t.Errorf("the masks are %s; want %s", got, want)
	}
}

func TestMasksHideNothingElse(t *testing.T) {
	for _, c := range []struct{ old, new, want, ignore string }{
		{`"order": $A`, `"order": $B`, "link shipments.order", "shipments.order"},
		{`"order": $A`, `"order": 109999`, "link shipments.order", "shipments"},
		{`for $A`, `for $B`, "link mail.text", "mail"},
		{`paid 30`, `paid 60`, "mail.text", "*.text"},
		{`"$time"`, `null`, "orders.paid", "orders.paid"},
		{`$time`, `0001-01-01T00:00:00Z`, "orders.paid", "orders.paid"},
		{`2000-03-01`, `2000-03-02`, "orders.due", "orders.due"},
		{`"took": $small, `, ``, "shipments.took", "shipments.took"},
		{`"tries": 1`, `"tries": 1, "error": {"code": 7}`, "shipments.error.code", "shipments.error"},
		{`"shipments": [`, `"shipments": [{"order": $A, "took": 9, "at": $unix, "tries": 1}, `,
			"extra shipments", "repeats of shipments"},
		{`, {"id": $B, "sku": "pot", "paid": null}`, ``, "missing orders", "orders.sku=pot"},
	} {
		got, want := inRun(7, strings.Replace(shop, c.old, c.new, 1)), inRun(0, shop)
		if found := summary(learnFrom(shop).Diff(got, want)); found != c.want {
			t.Errorf("with %s for %s, the differences are %q; want %q", c.new, c.old, found, c.want)
		}
		if found := summary(learnFrom(shop, c.ignore).Diff(got, want)); found != "" {
			t.Errorf("%q leaves the difference %q", c.ignore, found)
		}
	}
}

func TestParentsThatLookAlike(t *testing.T) {
	const orders = `{"orders": [{"id": $A}, {"id": $B}], "shipments": `
	const right, wrong = orders + `[{"of": $A}, {"of": $B}]}`, orders + `[{"of": $A}, {"of": $A}]}`
	if got := summary(learnFrom(right).Diff(inRun(5, wrong), inRun(0, right))); got != "link shipments.of" {
		t.Errorf("two shipments of one order give the difference %q", got)
	}
}

func TestNumberThatIsGivenOutTwice(t *testing.T) {
	const apart = `{"invoices": [{"no": "INV-$A"}, {"no": "INV-$B"}]}`
	const shared = `{"invoices": [{"no": "INV-$A"}, {"no": "INV-$A"}]}`
	if got := summary(learnFrom(apart).Diff(inRun(5, shared), inRun(0, apart))); got != "link invoices.no" {
		t.Errorf("the difference is %q", got)
	}
	// A process that restarts has a new id, for example.
	if got := summary(learnFrom(shared).Diff(inRun(5, apart), inRun(0, shared))); got != "" {
		t.Errorf("a new id gives the difference %q", got)
	}
}

// An amount or a status that varies without faults must not pass for an id.
func TestRacesAreNamed(t *testing.T) {
	m := Learn(Options{Start: start}, []Group{{Runs: []state.Changes{
		inRun(0, `{"accounts": [{"balance": 100050, "status": "shipped"}], "mail": [1], "ticks": []}`),
		inRun(1, `{"accounts": [{"balance": 100020, "status": "cancelled"}], "mail": [1, 1], "ticks": []}`),
	}}, {Idle: true, Runs: []state.Changes{inRun(0, `{"ticks": [1]}`), inRun(1, `{"ticks": [1, 1]}`)}}})
	if got, want := fmt.Sprint(m.Masks()), "{[] [] [] [ticks] [accounts.balance accounts.status] [mail]}"; got != want {
		t.Errorf("the masks are %s; want %s", got, want)
	}
}

func TestTableThatGetsRowsByItself(t *testing.T) {
	const tick, mail = `{"kind": "tick", "at": "$time"}`, `{"kind": "mail", "to": "value-1", "at": "$time"}`
	jobs := func(run int, rows ...string) state.Changes {
		return inRun(run, `{"jobs": [`+strings.Join(rows, ",")+`]}`)
	}
	m := Learn(Options{Start: start, Names: []string{"value-1", "value-2"}}, []Group{
		{Runs: []state.Changes{jobs(0, tick), jobs(1, tick, tick)}, Idle: true},
		{Runs: []state.Changes{jobs(0, tick, mail), jobs(1, tick, tick, mail)}},
	})
	rival := strings.Replace(mail, "value-1", "value-2", 1)
	for _, c := range []struct {
		rows []string
		want string
	}{
		{[]string{mail, rival, tick, tick, tick, `{"kind": "tick", "error": "reset"}`}, ""},
		{[]string{mail, rival, tick, `{"kind": "refund"}`}, "extra jobs"},
		{[]string{tick, rival}, "missing jobs"},
		{[]string{tick, mail}, "missing jobs"},
		{[]string{mail, mail, rival}, "extra jobs"},
	} {
		if got := summary(m.Diff(jobs(5, c.rows...), jobs(0, tick, mail, rival))); got != c.want {
			t.Errorf("%s has the difference %q; want %q", c.rows, got, c.want)
		}
	}
}

func TestLateWorkOfTheSetupIsNoBackground(t *testing.T) {
	bills := func(run, count int) state.Changes {
		rows := slices.Repeat([]string{`{"amount": 5}`}, count)
		return inRun(run, `{"bills": [`+strings.Join(rows, ",")+`]}`)
	}
	for name, c := range map[string]struct {
		idle, alone [2]int // rows in two runs, after a setup and after one request
		want        string
	}{
		"an idle run has none":           {[2]int{0, 1}, [2]int{0, 0}, "extra bills"},
		"a request leaves one":           {[2]int{1, 2}, [2]int{1, 1}, "extra bills"},
		"a request starts periodic ones": {[2]int{1, 2}, [2]int{2, 3}, ""},
	} {
		m := Learn(Options{Start: start}, []Group{
			{Runs: []state.Changes{bills(0, c.idle[0]), bills(1, c.idle[1])}, Idle: true, IsPrepared: true, IsFinal: true},
			{Runs: []state.Changes{bills(0, c.alone[0]), bills(1, c.alone[1])}, IsFinal: true},
		})
		if got := summary(m.Diff(bills(5, 2), bills(0, 1))); got != c.want {
			t.Errorf("if %s, the difference is %q; want %q", name, got, c.want)
		}
	}
}

func TestRepeatsHideNoLoss(t *testing.T) {
	hooks := func(orders ...string) string {
		var rows []string
		for i, order := range orders {
			rows = append(rows, fmt.Sprintf(`{"order": %s, "attempt": "$hex%d"}`, order, i))
		}
		return `{"orders": [{"id": $A}, {"id": $B}], "hooks": [` + strings.Join(rows, ",") + `]}`
	}
	once := hooks("$A", "$B")
	for text, want := range map[string]string{hooks("$B", "$A", "$B"): "", hooks("$A", "$A"): "missing hooks"} {
		if got := summary(learnFrom(once, "repeats of hooks").Diff(inRun(5, text), inRun(0, once))); got != want {
			t.Errorf("%s has the difference %q; want %q", text, got, want)
		}
	}
}

func TestZeroValuesMarkNoRow(t *testing.T) {
	s := inRun(0, `{"orders": [{"gone": 0}, {"gone": ""}, {"gone": "0001-01-01T00:00:00Z"}, {"gone": "$time"}]}`)
	if n := (Ignore{"orders.gone=*"}).Abandoned(s); n != 1 {
		t.Errorf("%d rows count as abandoned; want 1", n)
	}
}

func FuzzWords(f *testing.F) {
	f.Add("see /a/b.pdf?k=AbcDefGhi/JklMnoPqr+Stu== at 2000-01-01 10:00:00.5 +0000 UTC, for -1.5")
	f.Fuzz(func(t *testing.T, value string) {
		end := 0
		for at, word := range words(value) {
			if word == "" || at < end || !strings.HasPrefix(value[at:], word) {
				t.Fatalf("%q has no word %q at %d, after %d", value, word, at, end)
			}
			end = at + len(word)
		}
	})
}

// BenchmarkTenTimesTheRows learns a model and compares two states, with 2,000 rows and with 20,000.
func BenchmarkTenTimesTheRows(b *testing.B) {
	cost := func(rows int) (time.Duration, uint64) {
		var orders, shipments []string
		for i := range rows / 2 {
			orders = append(orders, fmt.Sprintf(`{"id": "$hex%06d", "total": %06[1]d1, "paid": "$time"}`, i+100_000))
			shipments = append(shipments, fmt.Sprintf(`{"order": "$hex%06d"}`, i+100_000))
		}
		text := fmt.Sprintf(`{"orders": [%s], "shipments": [%s]}`, strings.Join(orders, ","), strings.Join(shipments, ","))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		began := time.Now()
		if got := summary(learnFrom(text).Diff(inRun(2, text), inRun(0, text))); got != "" {
			b.Fatal(got)
		}
		runtime.ReadMemStats(&after)
		return time.Since(began), after.TotalAlloc - before.TotalAlloc
	}
	var took, tookTenfold time.Duration
	for b.Loop() {
		few, fewBytes := cost(2000)
		many, manyBytes := cost(20_000)
		took, tookTenfold = took+few, tookTenfold+many
		b.ReportMetric(float64(manyBytes)/float64(fewBytes), "×memory")
	}
	b.ReportMetric(float64(tookTenfold)/float64(took), "×time")
}
