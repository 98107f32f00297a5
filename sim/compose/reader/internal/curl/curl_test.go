package curl

import (
	"fmt"
	"strings"
	"testing"
)

var texts = []struct{ text, want string }{
	{"API=h:1/v1\ncurl \"$API/a\" # the buyer's\n# curl h/no\nAPI=h/v2; curl $API/b", "2 h:1/v1/a; 4 h/v2/b"},
	{"export A=${A:-h/v1}\nH=(-H 'a: b')\ncurl \"${H[@]}\" \\\n  $A/$ID", "3 -H|a: b|h/v1/{{ID}}"},
	{"T=$(curl h/in | jq .t)\nif curl -d \"$T $(uuidgen)\" h/a; then", "1 h/in; 2 -d|{{T}} {{$uuid}}|h/a"},
	{"It's easy, if curl is there: `curl h/a`. Don't\n```\n$ curl h/b\n{\"it's\": 1}\n```", "1 h/a; 3 h/b"},
	{"curl h/a; curl h/b && curl h/c\necho \"$(curl h/d)\"", "1 h/a; 1 h/b; 1 h/c; 2 h/d"},
	{"N=2\ncurl -d @- h/a <<EOF\nit's $N\nEOF\ncurl h/b <<'E' | jq\n$N\\\\\nE",
		"2 -d|@-|h/a <it's 2\n; 5 h/b <$N\\\\\n"},
	{"B=$(cat <<E\n{}\nE\n)\ncurl -d \"$B\" -d $'it\\'s 5% \\u00e9' h/{id}", "5 -d|{}|-d|it's 5% é|h/{id}"},
	{`curl ^"h/a?b=^%^20^&c^" ^` + "\n" + ` -d ^"^{^\^"n^\^":^` + "\n\n" + `2^}^" &` + "\n" + `curl ^"h/b^"`,
		"1 h/a?b=%20&c|-d|{\"n\":\n2}; 5 h/b"},
	{`curl.exe "h/a" ^` + "\n" + ` -d "{""n"":""^\n""}"`, `1 h/a|-d|{"n":"^\n"}`},
	{"curl h/a \\ \n -d b\ncurl h/c ^ \n -d e", "1 h/a|-d|b; 3 h/c|-d|e"},
	{"curl h/<id>/pay\ncurl h/{1..999999999}\ncurl 'h/a\ncurl h/b", "1 problem; 2 problem; 3 problem; 4 h/b"},
}

func summary(all []Command) string {
	var lines []string
	for _, c := range all {
		line := fmt.Sprint(c.Line, " ", strings.Join(c.Args, "|"))
		if c.Input != nil {
			line += " <" + *c.Input
		}
		if c.Problem != "" {
			line += "problem"
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "; ")
}

func TestFind(t *testing.T) {
	for _, c := range texts {
		for _, text := range []string{c.text, strings.ReplaceAll(c.text, "\n", "\r\n")} {
			if all, err := Find(text); summary(all) != c.want || err != nil {
				t.Errorf("%q has\n%q, %v; want\n%q", text, summary(all), err, c.want)
			}
		}
	}
}

func TestEffortIsLimited(t *testing.T) {
	for _, line := range []string{"A=$A$A\n", "curl h/a <<E\n"} {
		if _, err := Find(strings.Repeat(line, 10_000)); err == nil {
			t.Errorf("10,000 lines of %q are read to their end", line)
		}
	}
	if all, err := Find(strings.Repeat("curl h/a\n", 30_000)); len(all) != 30_000 {
		t.Errorf("%d of 30,000 commands are found: %v", len(all), err)
	}
}

func FuzzFind(f *testing.F) {
	for _, c := range texts {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		all, _ := Find(text)
		for _, c := range all {
			if c.Line < 1 || c.Line > strings.Count(text, "\n")+1 || c.Problem != "" && c.Args != nil {
				t.Errorf("the command is %+v", c)
			}
		}
	})
}
