package faults

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the tables of docs/faults.md anew")

// The tables of docs/faults.md, one for each layer, are made from the table of kinds. Each example
// is a line that reads as it is written, and is of that kind.
func TestDocumentedKinds(t *testing.T) {
	const name = "../../../docs/faults.md"
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	const head = "| example | what happens | amount | harm | weaker |\n| --- | --- | --- | --- | --- |\n"
	parts := strings.Split(string(data), head)
	if len(parts) != int(Point)+2 {
		t.Fatalf("the page has %d tables; want one for each layer", len(parts)-1)
	}
	var page strings.Builder
	page.WriteString(parts[0])
	for i, part := range parts[1:] {
		page.WriteString(head)
		for _, k := range kinds {
			if k.Layer == Layer(i) {
				page.WriteString(row(t, k))
			}
		}
		for strings.HasPrefix(part, "|") {
			_, part, _ = strings.Cut(part, "\n")
		}
		page.WriteString(part)
	}
	for _, e := range Events {
		if !strings.Contains(parts[0], "`"+e+"`") {
			t.Errorf("the page does not have the event %s", e)
		}
	}
	if page.String() == string(data) {
		return
	}
	if !*update {
		t.Fatal("docs/faults.md does not say what the table of kinds says; run go test ./internal/world/faults -update")
	}
	if err := os.WriteFile(name, []byte(page.String()), 0o666); err != nil {
		t.Fatal(err)
	}
}

// row returns a kind's row of the page.
func row(t *testing.T, k *Kind) string {
	f, err := Parse(k.Example)
	if err != nil {
		t.Error(err)
	} else if f.Kind != k.Name || f.String() != k.Example {
		t.Errorf("the example of %s is %q, which prints as %q", k.Name, k.Example, f)
	}
	weaker := k.Weaker
	if weaker != "" {
		weaker = "`" + weaker + "` "
	}
	example := strings.ReplaceAll(k.Example, "|", `\|`)
	text := fmt.Sprintf("| `%s` | %s | %s | %v | %s|\n", example, k.Does, k.Amount.Range(), k.Harm, weaker)
	return strings.ReplaceAll(strings.ReplaceAll(text, "|  |", "| |"), "|  |", "| |")
}
