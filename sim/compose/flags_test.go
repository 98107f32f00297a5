package compose

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
)

func TestSubcommandsAdviseTheirFlags(t *testing.T) {
	web := &service{Service: &stack.Service{Name: "web"}}
	for _, row := range []struct {
		problem stack.Problem
		flag    string
	}{
		{stack.Problem{Text: "it can't be built"}, "--skip web"},
		{stack.Problem{Key: "secrets", Text: "its secret is missing"}, "--compose"},
		{stack.Problem{Variable: "TOKEN", Text: "it lacks a variable"}, "--env-file"},
	} {
		r := &refusal{advisesFlags: true, needed: func(*service) bool { return false }}
		r.add(web, row.problem)
		if text := r.Error(); !strings.Contains(text, row.flag) || strings.Contains(text, "compose.") {
			t.Errorf("the advice should have %s, and no option of Go:\n%s", row.flag, text)
		}
	}
}
