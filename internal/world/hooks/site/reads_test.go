package site

import (
	"fmt"
	"testing"
)

func TestOnlyReadsKnowsTheCommandsOfRedis(t *testing.T) {
	for command, want := range map[string]bool{
		"GET": true, "lrange": true, "XRANGE": true,
		"GETDEL": false, "ZRANGESTORE": false, "XREADGROUP": false, "EVALSHA": false,
	} {
		c := Call{Kind: Request}
		c.Size = copy(c.Head[:], fmt.Sprintf("*12\r\n$%d\r\n%s\r\n$4\r\njobs\r\n", len(command), command))
		if got := c.OnlyReads(); got != want {
			t.Errorf("OnlyReads is %v for %s; want %v", got, command, want)
		}
	}
}
