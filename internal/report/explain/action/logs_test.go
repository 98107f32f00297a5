package action

import "testing"

func TestLogLineKeepsItsMessage(t *testing.T) {
	for line, want := range map[string]string{
		"2000/01/01 00:00:02 giving up":                                       "giving up",
		"2000-01-01T00:00:02.000Z\tERROR\tstore/writer.go:654\tGiving up\t{}": "ERROR Giving up {}",
		"\x1b[90m00:00:02\x1b[0m \x1b[31mERR\x1b[0m giving up":                "ERR giving up",
		"[worker] 2000/01/01 00:00:02.123456 giving up":                       "[worker] giving up",
		"2000-01-01 00:00:02.000 UTC [7] FATAL: no such role":                 "[7] FATAL: no such role",
		"the lease ends at 00:00:30 today":                                    "the lease ends at 00:00:30 today",
	} {
		if got := messageOf(line); got != want {
			t.Errorf("messageOf(%q) = %q; want %q", line, got, want)
		}
	}
}
