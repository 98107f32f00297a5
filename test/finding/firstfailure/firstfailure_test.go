package firstfailure

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestMeterLeavesOutBuilds(t *testing.T) {
	named := func(name string) func(time.Duration, ...process) process {
		return func(cpu time.Duration, children ...process) process {
			return process{name: name, cpu: cpu, children: children}
		}
	}
	campaign, worker, build, linker := named("terrella"), named("worlds.test"), named("go"), named("link")
	var m meter
	for _, step := range []struct {
		when string
		now  process
		want time.Duration
	}{
		{"the test is built", campaign(5, build(90)), 0},
		{"a worker starts", campaign(100, worker(2)), 2},
		{"the worker links", campaign(101, worker(3, build(10, linker(40)))), 4},
		{"the worker has linked", campaign(101, worker(60)), 11},
		{"the worker is ending", campaign(101), 11},
		{"another worker runs", campaign(161, worker(4)), 15},
	} {
		m.update(step.now)
		if m.used != step.want {
			t.Errorf("when %s, %d is used; want %d", step.when, m.used, step.want)
		}
	}
}

func TestMissesCountAsTheLimit(t *testing.T) {
	found := func(seconds time.Duration) result { return result{Found: true, CPU: seconds * time.Second} }
	miss := result{Other: true, CPU: time.Second}
	o := Score{campaigns: 1, limit: 16 * time.Second}
	var out strings.Builder
	o.summarize(&out, []*side{
		{campaigns: []result{found(1), found(8), miss}},
		{campaigns: []result{found(4), miss, miss}},
	})
	for _, want := range []string{"2 of 3", "1 of 3", "0.500 over all 3", "0.250 over the 1"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in:\n%s", want, &out)
		}
	}
}

func TestEachBaseSeedGetsACopy(t *testing.T) {
	const source = "// A comment.\npackage p\n\nfunc TestA(t *T) { a(t) }\n\nfunc TestAB(t *T) { b(t) }\n"
	out, err := withCopies("a_test.go", []byte(source), "TestA")
	added, kept := strings.CutPrefix(string(out), source)
	if err != nil || !kept || strings.Count(added, "func") != maxBases-1 ||
		!strings.Contains(added, "\nfunc TestABase2(t *T) { a(t) }\n") {
		t.Errorf("got %v and:\n%s", err, out)
	}
}

func TestOnlyTheSymptomCounts(t *testing.T) {
	bug := target{shows: func(_, message string) bool { return message == "lost" }}
	dir := t.TempDir()
	for _, step := range []struct {
		file, text string
		want       result
	}{
		{"campaign.json", `{"schema": 1}`, result{}},
		{"half.json", `{"test": "TestA", "message": "lost"`, result{}},
		{"other.json", `{"test": "TestA", "message": "late"}`, result{Other: true}},
		{"bug.json", `{"test": "TestA", "message": "lost"}`, result{Found: true, Other: true}},
	} {
		if err := os.WriteFile(filepath.Join(dir, step.file), []byte(step.text), 0o666); err != nil {
			t.Fatal(err)
		}
		if got := bug.judge(savedFailures(dir)); got != step.want {
			t.Errorf("with %s, got %+v; want %+v", step.file, got, step.want)
		}
	}
}

func TestBrokenCampaignIsNoMiss(t *testing.T) {
	for _, reply := range []string{"", `{"exit": 2, "error": "unknown flag"}`} {
		if _, err := reportedFailures([]byte(reply)); err == nil {
			t.Errorf("%q is accepted", reply)
		}
	}
}
