package clitest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Triage passes only if it has read all of its input, and if that tells of a world.
func TestTriageNeedsAReasonToPass(t *testing.T) {
	failure := failureOf(t, "TestSteady", "x")
	const ran = `{"schema": 1, "ran": [{"package": "p", "test": "TestX", "seeds": 9}]`
	dir := tree(t, map[string]string{
		"empty/notes.txt":       "",
		"good/campaign.json":    ran + "}",
		"good/other.json":       `{"schema": "https://example.com/s", "test": "of another tool"}`,
		"skipped/campaign.json": `{"schema": 1, "ran": [], "untested": [{"package": "p", "in_order": true}]}`,
		"unrun/campaign.json": `{"schema": 1, "ran": [{"package": "p", "test": "TestY", "seeds": 0}],
			"untested": [{"package": "p", "test": "TestY", "why": "no time was left"}]}`,
		"lost/campaign.json":          ran + `, "counted": [{"bucket": "a key", "failures": 3}]}`,
		"plain.log":                   `{"Action":"pass","Package":"p"}`,
		"marked/x.json":               "\ufeff" + strings.ReplaceAll(failure, "\n", "\r\n"),
		"sorted/x.json":               `{"test": "TestX", "plan": {"seed": "7"}, "schema": 1}`,
		"later/x.json":                strings.Replace(failure, `"plan"`, `"host": "h", "plan"`, 1),
		"newer/x-1b945ff16c54.json":   `{"schema": 99, "failures": []}`,
		"emptied/x-1b945ff16c54.json": "",
		"noted/x.json":                "// the bug of Monday\n" + failure,
		"quoted/x.json":               strings.Replace(failure, `"schema": 2`, `"schema": "2"`, 1),
		"linked/notes.txt":            "",
	})
	for link, to := range map[string]string{"link": "marked", "linked/failure.json": "../marked/x.json"} {
		if err := os.Symlink(to, filepath.Join(dir, link)); err != nil {
			t.Skip("no symbolic links here:", err)
		}
	}
	const idle, gap, one = "nothing to judge", "not everything was judged", "1 failure in 1 bucket"
	for _, tt := range []struct {
		args string
		code int
		want []string
	}{
		{"good empty", 0, []string{"no failures\n"}},
		{"empty --junit idle.xml", 3, []string{idle, "--ran", "!no failures"}},
		{"empty --json", 3, []string{`"why": "` + idle}},
		{"empty --findings new.json --run 1", 3, []string{idle}},
		{"empty --ran plain.log", 3, []string{idle, "plain.log tells of no world"}},
		{"skipped", 3, []string{idle}},
		{"good unrun", 3, []string{gap, "TestY: no time was left"}},
		{"lost", 3, []string{gap, `"a key"`}},
		{"good newer --junit skipped.xml", 3, []string{gap, "upgrade Terrella"}},
		{"good emptied", 3, []string{gap, "skipped: emptied/"}},
		{"good noted", 3, []string{gap, "line 1"}},
		{"good quoted", 3, []string{gap, "line 2"}},
		{"good linked", 3, []string{gap, "not a regular file"}},
		{"linked linked/failure.json", 1, []string{one}},
		{"link", 1, []string{one}},
		{"marked", 1, []string{one}},
		{"sorted", 1, []string{one}},
		{"later", 1, []string{one, `later/x.json: ignoring`, `unknown member "host"`}},
		{"good --ran good/campaign.json --junit once.xml", 0, nil},
		{"marked --findings open.json --run 1", 1, []string{"1 new"}},
		{"empty --findings open.json --run 2", 1, []string{"1 ongoing", "no failure file and no world"}},
	} {
		t.Run(tt.args, func(t *testing.T) {
			call{dir, withoutCI, strings.Fields("triage " + tt.args)}.run(t).want(t, tt.code, tt.want...)
		})
	}
	for name, want := range map[string]string{"idle.xml": idle, "skipped.xml": "upgrade", "once.xml": ">9 seeds"} {
		if data, err := os.ReadFile(filepath.Join(dir, name)); err != nil || !strings.Contains(string(data), want) {
			t.Errorf("%s: %s, %v; want %q in it", name, data, err, want)
		}
	}
}
