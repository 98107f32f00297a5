package reexec

import (
	"strings"
	"testing"
	"time"
)

func TestLongBuildIsToldIfItCanEndTheTests(t *testing.T) {
	for _, c := range []struct {
		timeout string
		build   time.Duration
		told    bool
	}{{"5s", 64 * time.Second, true}, {"5s", 30 * time.Second, false}, {"0", time.Hour, false}} {
		text := shortOfTime([]string{"a.test", "-test.timeout=" + c.timeout}, c.build)
		if strings.Contains(text, "took 1m4s, which go test counts against -timeout=5s") != c.told || (text != "") != c.told {
			t.Errorf("%+v: it says %q", c, text)
		}
	}
}
