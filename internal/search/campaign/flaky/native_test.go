package flaky

import (
	"bytes"
	"maps"
	"testing"
)

const someEvents = `{"Action":"start","Package":"p"}
{"Action":"run","Package":"p","Test":"TestA"}
{"Action":"output","Package":"p","Test":"TestA","Output":"=== RUN   TestA\n"}
{"Action":"output","Package":"p","Test":"TestA/sub","Output":"    a_test.go:9: too late\n"}
{"Action":"pass","Package":"p","Test":"TestA/other"}
{"Action":"fail","Package":"p","Test":"TestA"}
not JSON
{"Action":"output","Package":"p","Test":"TestB","Output":"--- FAIL: TestB (0.00s)\n"}
{"Action":"pass","Package":"p","Test":"TestB"}
{"Action":"skip","Package":"p","Test":"TestC/sub"}
{"Action":"fail","Package":"p"}
`

func readEvents(text []byte) *nativeRun {
	r := &nativeRun{ends: make(map[string]string), messages: make(map[string]string)}
	for line := range bytes.Lines(text) {
		r.add(line)
	}
	return r
}

// Neither subtests nor what a test prints say how it has ended.
func TestEventsOfGoTest(t *testing.T) {
	r := readEvents([]byte(someEvents))
	if want := map[string]string{"TestA": "fail", "TestB": "pass"}; !maps.Equal(r.ends, want) {
		t.Errorf("the tests ended as %v; want %v", r.ends, want)
	}
	if got, want := r.failure("TestA"), "a_test.go:9: too late"; got != want {
		t.Errorf("TestA failed with %q; want %q", got, want)
	}
}
