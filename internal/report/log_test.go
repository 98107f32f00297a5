package report

import "testing"

func TestRepeatedLogLinesAreFolded(t *testing.T) {
	log := []string{
		"1s a: starting",
		"2s a: 2000/01/01 00:00:02 refused",
		`2s b: {"time":"2000-01-01T00:00:02.5Z","msg":"idle"}`,
		"3s a: 2000/01/01 00:00:03 refused",
		`3s b: {"time":"2000-01-01T00:00:03Z","msg":"idle"}`,
		"4s a: lease ends at 00:00:09",
		"5s a: lease ends at 00:00:10",
		"6s a: 2000/01/01 00:00:06 refused",
	}
	const want = `
logged, by virtual time:
(1 line not shown; terrella replay --only kind=log prints all)
2s a: 2000/01/01 00:00:02 refused (2 times, until 3s)
2s b: {"time":"2000-01-01T00:00:02.5Z","msg":"idle"} (2 times, until 3s)
4s a: lease ends at 00:00:09
5s a: lease ends at 00:00:10
6s a: 2000/01/01 00:00:06 refused
`
	if got := logged(foldLog(log), len(log), 5); got != want {
		t.Errorf("got:%swant:%s", got, want)
	}
}
