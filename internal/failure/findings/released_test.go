package findings

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// The writers of each release have made its files in testdata/released, which never change. They
// hold the same five bugs. The directory of a failure file is the id that the release gave it.
var releases = []string{"aeab153", "903b581"}

const ledger = "example.com/ledger"

func released(t *testing.T, release, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", "released", release, name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func releasedRecord(t *testing.T, release string) *Record {
	t.Helper()
	r, err := decodeRecord(released(t, release, "findings.json"))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func releasedNight(t *testing.T, release string) ([]*Finding, *Summary) {
	t.Helper()
	names, _ := filepath.Glob(filepath.Join("testdata", "released", release, "night", "*", "*.json"))
	if len(names) != 5 {
		t.Fatalf("%s has the failure files %q; want 5", release, names)
	}
	var found []*Finding
	for _, name := range names {
		f, err := Read(name)
		if err != nil {
			t.Fatal(err)
		}
		found = append(found, f)
	}
	s, err := decodeSummary(released(t, release, "night/campaign.json"))
	if err != nil {
		t.Fatal(err)
	}
	return found, s
}

func written(t *testing.T, write func(name string) error) []byte {
	t.Helper()
	name := filepath.Join(t.TempDir(), "x.json")
	if err := write(name); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestReleasedFilesOpenWhole(t *testing.T) {
	for _, release := range releases {
		found, summary := releasedNight(t, release)
		for _, f := range found {
			if want := filepath.Base(filepath.Dir(f.File)); f.Key().ID != want {
				t.Errorf("%s is in the bucket %v", f.File, f.Key())
			}
		}
		if got := written(t, summary.Write); !bytes.Equal(got, released(t, release, "night/campaign.json")) {
			t.Errorf("campaign.json of %s is written again as\n%s", release, got)
		}
		r := releasedRecord(t, release)
		// The smallest failure of a bucket has got today's words, and nothing else has changed.
		got := bytes.ReplaceAll(written(t, r.Write), []byte("goroutines are blocked,"), []byte("goroutines wait,"))
		if !bytes.Equal(got, released(t, release, "findings.json")) {
			t.Errorf("findings.json of %s is written again as\n%s", release, got)
		}
		for _, e := range r.Entries {
			if _, err := migrate.DecodeFailure(e.Failure); e.Extra != nil || e.Smallest.File != "" && err != nil {
				t.Errorf("%s, bucket %s: unknown members %q, its failure: %v", release, e.ID, e.Extra, err)
			}
		}
	}
}

// The record of 74a451b2 has one bucket, with the fields that this release has added.
func TestReleasedAssertionKeepsItsBucket(t *testing.T) {
	r := releasedRecord(t, "74a451b2")
	if got := written(t, r.Write); !bytes.Equal(got, released(t, "74a451b2", "findings.json")) {
		t.Errorf("it is written again as\n%s", got)
	}
	e := r.Entries[0]
	file, err := migrate.DecodeFailure(e.Failure)
	if err != nil {
		t.Fatal(err)
	}
	if e.Extra != nil || file.Notice() != "" || !file.Stuck || e.Smallest.Site.Inside != "example.com/check.Equal" {
		t.Errorf("the bucket is read as %+v; its failure has the notice %q", e, file.Notice())
	}
	if a, b := e.Smallest.Key().ID, FromFile(file, "x.json").Key().ID; a != "8a6f58bb" || b != a {
		t.Errorf("its finding is in the bucket %s, and its failure file in %s", a, b)
	}
}

// The campaign of 29d296cd has a failure that a sweep has found, its cause, and what the worlds have covered.
func TestReleasedCauseKeepsItsBucket(t *testing.T) {
	const release, bucket = "29d296cd", "2fedbcad"
	r := releasedRecord(t, release)
	if got := written(t, r.Write); !bytes.Equal(got, released(t, release, "findings.json")) {
		t.Errorf("findings.json is written again as\n%s", got)
	}
	data := released(t, release, "night/campaign.json")
	summary, err := decodeSummary(data)
	if err != nil {
		t.Fatal(err)
	}
	want := strings.Replace(string(data), `"covered": {`, `"covered": {`+"\n"+`    "schema": 1,`, 1)
	if got := written(t, summary.Write); string(got) != want {
		t.Errorf("campaign.json is written again as\n%s", got)
	}
	file, err := migrate.DecodeFailure(r.Entries[0].Failure)
	if err != nil {
		t.Fatal(err)
	}
	found := []*Finding{FromFile(file, "x.json")}
	Join(found, summary.Counted, r)
	if b := setOf(t, found, summary.Counted).Buckets()[0]; b.Key.ID != bucket || b.Count != 2 || !file.Swept {
		t.Errorf("the failure is one of %d in the bucket %v; found by a sweep: %v", b.Count, b.Key, file.Swept)
	}
}

// The record of 6243aa2f has a finding of workload.Serial, and a failure whose check has other words today.
func TestRewordedFailureKeepsItsBucket(t *testing.T) {
	r := releasedRecord(t, "6243aa2f")
	data := released(t, "6243aa2f", "night/campaign.json")
	summary, err := decodeSummary(data)
	if err != nil {
		t.Fatal(err)
	}
	if got := written(t, summary.Write); !bytes.Equal(got, data) {
		t.Errorf("campaign.json is written again as\n%s", got)
	}
	for i, bucket := range []string{"fdfee5c2", "085d5c0d"} {
		e := r.Entries[i]
		file, err := migrate.DecodeFailure(e.Failure)
		if err != nil {
			t.Fatal(err)
		}
		found := FromFile(file, "x.json")
		Join([]*Finding{found}, nil, r)
		if got := found.Key().ID; got != bucket || !e.holds(found) {
			t.Errorf("the failure of %s is in the bucket %s; its entry holds it: %t", bucket, got, e.holds(found))
		}
	}
	if got := r.Entries[0].Smallest.Message; !strings.Contains(got, "after the faults ended") {
		t.Errorf("the message is still %q", got)
	}
}

// The finding of da6ecf89 has a signature, and a cause with call paths and a stronger fault.
func TestReleasedSignatureKeepsItsBucket(t *testing.T) {
	const release, bucket = "da6ecf89", "77ba57c0"
	r := releasedRecord(t, release)
	if got := written(t, r.Write); !bytes.Equal(got, released(t, release, "findings.json")) {
		t.Errorf("findings.json is written again as\n%s", got)
	}
	data := released(t, release, "night/campaign.json")
	summary, err := decodeSummary(data)
	if err != nil {
		t.Fatal(err)
	}
	if got := written(t, summary.Write); !bytes.Equal(got, data) {
		t.Errorf("campaign.json is written again as\n%s", got)
	}
	e := r.Entries[0]
	if e.Extra != nil {
		t.Errorf("the bucket has the unknown members %q", e.Extra)
	}
	if e.Smallest.Signature == nil || e.Smallest.Cause.Stronger == nil {
		t.Errorf("the finding is read as %+v", e.Smallest)
	}
	file, err := migrate.DecodeFailure(e.Failure)
	if err != nil {
		t.Fatal(err)
	}
	found := []*Finding{FromFile(file, "x.json")}
	Join(found, summary.Counted, r)
	if b := setOf(t, found, summary.Counted).Buckets()[0]; b.Key.ID != bucket || b.Count != 2 {
		t.Errorf("the failure is one of %d in the bucket %v", b.Count, b.Key)
	}
}

func setOf(t *testing.T, found []*Finding, counted []Counted) *Set {
	t.Helper()
	s := new(Set)
	for _, f := range found {
		if _, err := s.Add(f); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range counted {
		s.AddCounted(c.Key, c.Failures)
	}
	return s
}

// Whichever release has written the record, and whichever the files: no bucket is new, resolved ones
// regress, and no count is lost.
func TestBucketsKeepTheirIdentity(t *testing.T) {
	for _, keeper := range releases {
		for _, finders := range [][]string{releases[:1], releases[1:], releases} {
			var found []*Finding
			var counted []Counted
			for _, release := range finders {
				files, summary := releasedNight(t, release)
				found, counted = append(found, files...), append(counted, summary.Counted...)
			}
			r := releasedRecord(t, keeper)
			Join(found, counted, r)
			set := setOf(t, found, counted)
			if err := r.Update(Run{ID: "wednesday", Found: set}); err != nil {
				t.Fatal(err)
			}
			r, err := decodeRecord(written(t, r.Write))
			if err != nil {
				t.Fatal(err)
			}
			sum := 0
			for _, row := range (&Report{Found: set, Record: r}).Rows() {
				want := Ongoing
				if test := row.Smallest.Test; test == "TestSplit" || test == "TestSpin" {
					want = Regressed
				}
				if e := row.Entry; e.State != want || e.First != "monday" || e.Smallest.Key().ID != e.ID {
					t.Errorf("record of %s, files of %s: %+v; want it %s", keeper, finders, e, want)
				}
				sum += row.Count
			}
			if want := 20 * len(finders); sum != want || len(r.Entries) != 6 {
				t.Errorf("record of %s, files of %s: %d failures in %d buckets; want %d in 6",
					keeper, finders, sum, len(r.Entries), want)
			}
		}
	}
}

func TestOldAndNewFilesShareTheOlderBucket(t *testing.T) {
	old, _ := releasedNight(t, "aeab153")
	found, _ := releasedNight(t, "903b581")
	found = append(found, old...)
	Join(found, nil, nil)
	for _, b := range setOf(t, found, nil).Buckets() {
		if _, err := os.Stat(filepath.Join("testdata/released/aeab153/night", b.Key.ID)); err != nil || b.Count != 2 {
			t.Errorf("%v has %d failures; want 2, and an id of aeab153", b.Key, b.Count)
		}
	}
}

// Release 903b581 takes each failure file of aeab153 for a property, and its records say so.
func TestBucketsThat903b581MadeOfOlderFiles(t *testing.T) {
	then, _ := releasedNight(t, "aeab153")
	for _, f := range then {
		if f.Kind = Property; f.Property == "deadlock" {
			f.Site = plan.Site{}
		}
	}
	r := new(Record)
	if err := r.Update(Run{ID: "monday", Found: setOf(t, then, nil)}); err != nil {
		t.Fatal(err)
	}
	now, _ := releasedNight(t, "aeab153")
	// This is another bug: no lock is in it.
	other := &Finding{Kind: Property, Package: ledger, Test: "TestTransfer", Property: "deadlock", Shrunk: true,
		FaultKinds: []string{"crash"}, Site: plan.Site{Func: ledger + ".Audit"}}
	Join(append(now, other), nil, r)
	for i, f := range now {
		if f.Key() != then[i].Key() {
			t.Errorf("%s has left the bucket %v for %v", f.File, then[i].Key(), f.Key())
		}
	}
	if r.Entry(other.Key()) != nil {
		t.Errorf("another deadlock has joined %v", other.Key())
	}
}

// A check of the program may say what a panic says. Only files of aeab153 are judged by their words.
func TestMessagesOfLaterFilesDecideNothing(t *testing.T) {
	f := &plan.File{Schema: 1, Test: "TestX", Message: "panic in the streets", Found: plan.Found{Strategy: "pos"}}
	if got := FromFile(f, "").Kind; got != Property {
		t.Errorf("it is a %s", got)
	}
}

func TestRecordKeepsLaterMembers(t *testing.T) {
	text := strings.NewReplacer(
		`"last_run"`, `"team": "storage", "last_run"`,
		`"first_seen"`, `"owner": {"name": "x"}, "first_seen"`,
		`"smallest": {`, `"smallest": {"cores": 2,`,
		`"versions"`, `"host": "y", "versions"`,
	).Replace(string(released(t, "903b581", "findings.json")))
	name := filepath.Join(t.TempDir(), "findings.json")
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	first := &Finding{Kind: Property, Package: "a.example/first", Test: "TestA"}
	if _, err := Enter(name, Run{ID: "wednesday", Found: setOf(t, []*Finding{first}, nil)}); err != nil {
		t.Fatal(err)
	}
	var got struct {
		Team    string
		Buckets []struct {
			Package  string
			Owner    struct{ Name string }
			Smallest struct{ Cores int }
			Failure  *struct{ Host string }
		}
	}
	data, _ := os.ReadFile(name)
	if err := json.Unmarshal(data, &got); err != nil || got.Team != "storage" || len(got.Buckets) != 7 {
		t.Fatalf("%v: %s", err, data)
	}
	for _, b := range got.Buckets {
		kept := b.Owner.Name == "x" && b.Smallest.Cores == 2 && (b.Failure == nil || b.Failure.Host == "y")
		if kept != (b.Package == ledger) {
			t.Errorf("%+v", b)
		}
	}
}

func TestLaterSummaries(t *testing.T) {
	text := string(released(t, "903b581", "night/campaign.json"))
	_, want := releasedNight(t, "903b581")
	later := strings.NewReplacer(`"ran"`, `"cores": 2, "ran"`, `"seeds"`, `"steps": 9, "seeds"`).Replace(text)
	if got, err := decodeSummary([]byte(later)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("with later members: %+v, %v", got, err)
	}
	if _, err := decodeSummary([]byte(`{"schema": 2, "ran": 7}`)); !errors.Is(err, outside.ErrNewer) {
		t.Errorf("of a newer version: %v", err)
	}
	for text, want := range map[string]string{
		text[:100]: "only a part", strings.Replace(text, `"seeds"`, `"seed"`, 1): `did you mean "seeds"`,
	} {
		if _, err := decodeSummary([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q in it", err, want)
		}
	}
}

// saved returns a text as editors and shells save it.
func saved(text string) map[string]string {
	var wide []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	return map[string]string{
		"as it is": text, "byte order mark": "\ufeff" + text, "UTF-16": string(wide),
		"CRLF": strings.ReplaceAll(text, "\n", "\r\n"), "CR": strings.ReplaceAll(text, "\n", "\r"),
	}
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	record := released(t, "aeab153", "findings.json")
	for name, form := range saved(string(record)) {
		if r, err := decodeRecord([]byte(form)); err != nil || !bytes.Equal(written(t, r.Write), record) {
			t.Errorf("findings.json, %s: it differs, or %v", name, err)
		}
	}
	found, want := releasedNight(t, "aeab153")
	for name, form := range saved(string(released(t, "aeab153", "night/campaign.json"))) {
		if got, err := decodeSummary([]byte(form)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("campaign.json, %s: %+v, %v", name, got, err)
		}
	}
	failure, _ := os.ReadFile(found[0].File)
	var given outside.Folders
	file := filepath.Join(t.TempDir(), "x.json")
	for name, form := range saved(string(failure)) {
		if err := errors.Join(os.WriteFile(file, []byte(form), 0o666), given.Add(file)); err != nil {
			t.Fatal(err)
		}
		if got := contents(&given, file); !bytes.Equal(got, failure) {
			t.Errorf("a failure file, %s: the record holds %q", name, got)
		}
	}
}

// The logs are go test -json of tests that print and set what package sim of the release does.
func TestReleasedTestLogs(t *testing.T) {
	check := func(name, text string, times int) {
		t.Helper()
		ran := []Ran{
			{ledger, "TestSplit", 3 * times}, {ledger, "TestSums", 40 * times}, {ledger, "TestSums/one:_alone", times},
		}
		s, err := decodeSummary([]byte(text))
		if err != nil || !reflect.DeepEqual(s.Ran, ran) || len(s.Failed) != times || s.Failed[0].Test != "TestSplit" {
			t.Errorf("%s: %+v, %v", name, s, err)
		}
	}
	both := ""
	for _, release := range releases {
		text := string(released(t, release, "test.json"))
		forms := saved(text)
		forms["array"] = "[" + strings.ReplaceAll(strings.TrimSpace(text), "\n", ",\n") + "]"
		forms["indented"] = strings.ReplaceAll(text, `","`, "\",\n  \"")
		forms["with the standard error"] = "go: downloading\n" + text + "exit status 1\n"
		for name, form := range forms {
			check(release+", "+name, form, 1)
		}
		both += text
	}
	check("both", both, 2)

	damaged := strings.Replace(both, `"Action":"fail"`, `"Action":"fago: downloading`, 1)
	if s, err := decodeSummary([]byte(damaged)); err != nil || !strings.Contains(s.Failed[0].Why, "is damaged") {
		t.Errorf("with a damaged event: %+v, %v", s, err)
	}
}
