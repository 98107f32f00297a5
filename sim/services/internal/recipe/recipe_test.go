package recipe

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/sim/internal/stack"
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
		if words, err := split(line(text, text), nil); err != nil || !slices.Equal(words, []string{text, text}) {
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
		r := newReader(withFiles(stack.Service{Command: c.command, Env: []string{"PORT=1"}},
			"/starts.sh", "a\nexec gosu postgres postgres\n", "/wraps.sh", `exec "$@"`, "/loads.sh", "psql -U postgres"), "")
		args, serves := r.arguments("postgres")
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
		r := newReader(new(stack.Service), tag)
		if r.compare("it", "15.4", tag); (r.Notes != nil) != differs {
			t.Errorf("the tag %q has the notes %q", tag, r.Notes)
		}
	}
}

// The order is what the C library gives for en_US.utf8.
func TestEnglishOrder(t *testing.T) {
	want := strings.Fields("01_a.sql 01.sql 10-a.sql 1-b.sql 1_c.sql 2.sql a.sql B.sql init2.sql init-a.sql init.sql")
	if got := slices.SortedFunc(slices.Values(slices.Sorted(slices.Values(want))), inEnglish); !slices.Equal(got, want) {
		t.Errorf("the order is %v", got)
	}
}

func TestOptionFiles(t *testing.T) {
	r := newReader(withFiles(stack.Service{},
		"/my.cnf", "[client]\na=1\n[MySQLd] # b\r\n; c\nd\n!includedir /d\n e = \"f#\\s\" # g\n!include /my.cnf",
		"/d/2.cnf", "[mysqld]\ni=2", "/d/1.cnf", "h\n[mysqld]\ni=1", "/d/3.txt", "[mysqld]\nj"), "")
	got := r.optionsIn(optionLine{include: "/my.cnf"}, []string{"mysqld"}, map[string]bool{})
	if want := []string{"--d", "--i=1", "--i=2", "--e=f# "}; !slices.Equal(got, want) {
		t.Errorf("the flags are %q, want %q", got, want)
	}
}

// FuzzSettings gives a text to all that read the settings of a server.
func FuzzSettings(f *testing.F) {
	f.Add("[mysqld]\na = 'b' # c\n!include /a", "--port=1")
	f.Add("port 1\ninclude /a\ndir \"b\"", "--port 2")
	f.Add("lc_time = 'en_US'\nport = 1\npid a; stream { resolver 127.0.0.11; ${A} }", "-cport=3")
	f.Fuzz(func(t *testing.T, text, arg string) {
		fresh := func() *reader {
			s := withFiles(stack.Service{Command: []string{"sh", "-c", text}, Env: []string{"A=" + arg}},
				"/a", text, "/etc/nginx/templates/a.template", text)
			s.Files = append(s.Files, stack.File{Path: "/link", Mode: fs.ModeSymlink, Data: []byte(arg)})
			return newReader(s, arg)
		}
		fresh().arguments("a")
		fresh().read("/link")
		fresh().compare("it", text, arg)
		m := &mariadb{reader: fresh(), args: []string{arg}}
		m.readOptions(MySQL, nil, "/a")
		m.option("port")
		(&redis{reader: fresh(), conf: "/a", args: []string{arg}}).setting("port")
		p := &postgres{reader: fresh(), args: []string{"--config-file=/a", arg}, initdb: []string{arg}}
		p.replaceLocales()
		p.flag("-D")
		p.initdbScript()
		fresh().nginxFiles("/a")
		directive(text, "pid")
	})
}
