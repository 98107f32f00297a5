package firsttest

import (
	"bufio"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

func TestKindsOfAnswers(t *testing.T) {
	for text, want := range map[string]string{
		"DELETE FROM locks":               "SQL",
		"update users set note = 'curl'":  "SQL",
		"DELETE /orders/${order.id}":      " DELETE [/orders/${order.id}]",
		"a = POST http://localhost/reset": "a POST [/reset]",
		"PUT /a/7?b=${b.id}":              " PUT [/a/{id}?b=${b.id} /a/7?b=${b.id}]",
		"POST /a {{sum}}":                 "the request can't be sent, because it needs a value for sum",
		"GET /a/${list.data[0].id}":       "${list.data[0].id} is no reference",
		"wget localhost":                  "want a curl command",
	} {
		got := "SQL"
		if all, err := readAnswers(text); err != nil {
			got = err.Error()
		} else if r := all[0].Route; r != nil {
			got = fmt.Sprint(r.Name, " ", r.Method, " ", r.Paths)
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s is read as %q; want %q", text, got, want)
		}
	}
}

func TestPlaceholdersInAnAccountStayVisible(t *testing.T) {
	const want = "Authorization: Basic api:${key.secret}"
	restore := strings.NewReplacer("_placeholder0_", "${key.secret}").Replace
	encoded := func(account string) string { return "Authorization: " + requests.EncodeBasic("Basic "+account) }
	if got := restoreHeader(encoded("api:_placeholder0_"), restore); got != want {
		t.Errorf("the account of curl's -u becomes %q; want %q", got, want)
	}
	if got := restoreHeader(encoded("api:fixed"), restore); got != encoded("api:fixed") {
		t.Errorf("a fixed account becomes %q", got)
	}
	all, err := readAnswers("POST http://api:${key.secret}@localhost/notes {}")
	if err != nil || !slices.Contains(all[0].Route.Header, want) {
		t.Errorf("the account of a URL gives %+v and %v; want the header %q", all, err, want)
	}
}

func TestAnswerReplacesItsLike(t *testing.T) {
	var all answers
	texts := []string{"a = POST /x 1", "POST /y", "DELETE FROM z", "a = POST /x 2", "POST /y", "POST /y 3"}
	for _, text := range texts {
		more, _ := readAnswers(text)
		all = all.with(more)
	}
	if given, sql := all.split(); len(given) != 3 || given[0].Body != "2" || len(sql) != 1 {
		t.Errorf("the answers are %+v and %q", given, sql)
	}
}

func TestPastedCommandsEndWhereTheyAreComplete(t *testing.T) {
	commands := []string{"curl a \\\n  -d '{\n\"b\": 1}'", `UPDATE a SET b = 'it''s'`, ""}
	lines := bufio.NewScanner(strings.NewReader(strings.Join(commands, "\n")))
	for _, want := range commands {
		if got := readCommand(lines); got != want {
			t.Errorf("got %q; want %q", got, want)
		}
	}
}

func FuzzAnswers(f *testing.F) {
	f.Add("a = POST /a/${b.id}\nKey: $value\n\n{}")
	f.Add("INSERT INTO a VALUES (1)")
	f.Fuzz(func(t *testing.T, text string) {
		all, _ := readAnswers(strings.ReplaceAll(text, "curl", "url")) // that parser has a target of its own
		for _, a := range all {
			if a.SQL == "" && !strings.HasPrefix(a.Route.Paths[0], "/") {
				t.Errorf("the route is %+v", a.Route)
			}
		}
	})
}
