package redis

import (
	"bufio"
	"fmt"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

func FuzzReplies(f *testing.F) {
	f.Add("*1\r\n*2\r\n$3\r\n1-0\r\n*2\r\n$1\r\na\r\n:1\r\n")
	f.Add("$20\r\nHYLL\x01\x00\x00\x00123456789012\r\n")
	f.Add("*9223372036854775807\r\n$9223372036854775807\r\n")
	f.Add(strings.Repeat("*1\r\n", 100))
	f.Fuzz(func(t *testing.T, text string) {
		value, err := readReply(bufio.NewReader(strings.NewReader(text)), 0)
		if err != nil {
			return
		}
		for dataType := range layouts {
			tablesOf([]key{{keyID: keyID{name: text}, dataType: dataType, value: value}})
		}
	})
}

func TestWhoReadsTheKeys(t *testing.T) {
	const nobody = "nobody"
	for _, c := range []struct{ conf, args, want string }{
		{"", "", "[]"},
		{"requirepass a", "--requirepass b", "[[AUTH b]]"},
		{"user shop on >a ~cart:* +get", "", "[]"},
		{"user default off\nuser shop on >a ~* &* +@all -flushall", "", "[[AUTH shop a]]"},
		{"", "--user default on >a allkeys allcommands --port 1", "[[AUTH default a]]"},
		{"user default off\nuser shop on >a ~cart:* +@all", "", nobody},
		{"user default on >a ~* +@all -@dangerous", "", nobody},
		{"user default on #5e88 ~* +@all", "", nobody},
		{"cluster-enabled yes", "", nobody},
		{"", "--port 0 --tls-port 6379", nobody},
		{"", "--sentinel", nobody},
	} {
		files := []stack.File{{Path: "/conf", Data: []byte(c.conf)}}
		r := &redis{Reader: recipe.NewReader(&stack.Service{Files: files}, ""), conf: "/conf", args: strings.Fields(c.args)}
		got := nobody
		if a, _ := r.account(); r.storage().Open != nil {
			got = fmt.Sprint(a.login())
		}
		if got != c.want {
			t.Errorf("with %q and %q, the login is %s; want %s", c.conf, c.args, got, c.want)
		}
	}
}
