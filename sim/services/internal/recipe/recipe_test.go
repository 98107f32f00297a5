package recipe

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
)

func TestSplit(t *testing.T) {
	env := []string{"A=x y", "EMPTY="}
	for text, want := range map[string]string{
		` a  'b c' "d e" f\ g ''`:        `["a" "b c" "d e" "f g" ""]`,
		`$A "$A" '$A' ${A}z $EMPTY`:      `["x" "y" "x y" "$A" "x" "yz"]`,
		`"$EMPTY" ${EMPTY:-1} ${A:?say}`: `["" "1" "x" "y"]`,
		"a \\\n b#c \"\\$\\d\"\n":        `["a" "b#c" "$\\d"]`,
		"a; b":                           "error",
		"a\nb":                           "error",
		"a $(b)":                         "error",
		"a ${A:+b}":                      "error",
		"a 'b":                           "error",
	} {
		words, err := split(text, env)
		got := fmt.Sprintf("%q", words)
		if err != nil {
			got = "error"
		}
		if got != want {
			t.Errorf("%q has the words %s, want %s", text, got, want)
		}
	}
}

func FuzzSplit(f *testing.F) {
	f.Add(`a 'b' "$A" \c ${B:-d}`)
	f.Fuzz(func(t *testing.T, text string) {
		split(text, []string{"A=x y"})
		if words, err := split(Line(text, text), nil); err != nil || !slices.Equal(words, []string{text, text}) {
			t.Errorf("%q comes back as %q (%v)", text, words, err)
		}
	})
}

func withFiles(s stack.Service, namesAndTexts ...string) *stack.Service {
	for pair := range slices.Chunk(namesAndTexts, 2) {
		s.Files = append(s.Files, stack.File{Path: pair[0], Mode: 0o755, Data: []byte(pair[1])})
	}
	return &s
}

func TestCommands(t *testing.T) {
	for _, c := range []struct {
		command []string
		want    string
	}{
		{nil, "serves []"},
		{[]string{"-c", "a=b"}, "serves [-c a=b]"},
		{[]string{"docker-entrypoint.sh", "/usr/bin/postgres", "-i"}, "serves [-i]"},
		{[]string{"/bin/sh", "-c", "exec postgres -p $PORT"}, "serves [-p 1]"},
		{[]string{"sh", "-c", "cp a b && exec docker-entrypoint.sh postgres"}, "problem"},
		{[]string{"bash", "-c", "cp a b\npostgres -i"}, "problem"},
		{[]string{"/starts.sh"}, "problem"},
		{[]string{"/wraps.sh", "postgres"}, "problem"},
		{[]string{"psql", "-h", "postgres", "-U", "postgres"}, "job"},
		{[]string{"sh", "-c", "until pg_isready -h postgres; do sleep 1; done; psql postgres://postgres"}, "job"},
		{[]string{"/loads.sh"}, "job"},
	} {
		r := NewReader(withFiles(stack.Service{Command: c.command, Env: []string{"PORT=1"}},
			"/starts.sh", "a\nexec gosu postgres postgres\n", "/wraps.sh", `exec "$@"`, "/loads.sh", "psql -U postgres"), "")
		args, serves := r.Arguments("postgres")
		got := fmt.Sprint("serves ", args)
		if r.Problems != nil {
			got = "problem"
		} else if !serves {
			got = "job"
		}
		if got != c.want {
			t.Errorf("%q: %s, want %s", c.command, got, c.want)
		}
	}
}

func TestVersionsAreComparedAsFarAsTheTagSays(t *testing.T) {
	for tag, differs := range map[string]bool{
		"": false, "latest": false, "alpine3.19": false, "15": false, "15-3.4": false, "15.4-alpine": false,
		"15.4.0-debian-12": false, "1": true, "15.40": true, "16-alpine": true,
	} {
		r := NewReader(new(stack.Service), tag)
		if r.Compare("it", "15.4", tag); (r.Notes != nil) != differs {
			t.Errorf("the tag %q has the notes %q", tag, r.Notes)
		}
	}
}

func TestVersionIsNamedIfTheTagLeavesItOpen(t *testing.T) {
	for tag, open := range map[string]bool{"": true, "latest": true, "7-alpine": true, "7.0.15": false, "8": false} {
		r := NewReader(new(stack.Service), tag)
		if r.Compare("it", "7.0.15", tag); (r.Version == "the installed it 7.0.15") != open {
			t.Errorf("the tag %q gives the version %q", tag, r.Version)
		}
	}
}

// The order is what the C library gives for en_US.utf8.
func TestEnglishOrder(t *testing.T) {
	want := strings.Fields("01_a.sql 01.sql 10-a.sql 1-b.sql 1_c.sql 2.sql a.sql B.sql init2.sql init-a.sql init.sql")
	if got := slices.SortedFunc(slices.Values(slices.Sorted(slices.Values(want))), InEnglish); !slices.Equal(got, want) {
		t.Errorf("the order is %v", got)
	}
}

func FuzzCommand(f *testing.F) {
	f.Add("exec a --port $A", "/a")
	f.Fuzz(func(t *testing.T, text, arg string) {
		fresh := func() *Reader {
			s := withFiles(stack.Service{Command: []string{"sh", "-c", text}, Env: []string{"A=" + arg}}, "/a", text)
			s.Files = append(s.Files, stack.File{Path: "/link", Mode: fs.ModeSymlink, Data: []byte(arg)})
			return NewReader(s, arg)
		}
		fresh().Arguments("a")
		fresh().Read("/link")
		fresh().Compare("it", text, arg)
	})
}
