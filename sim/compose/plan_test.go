package compose

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
)

func TestSettingsAfterAByteOrderMark(t *testing.T) {
	dotenv := stack.File{Path: "/.env", Data: []byte("\ufeffA=1\r\nB=2")}
	api := &service{Service: &stack.Service{Files: []stack.File{dotenv}}}
	if got, want := api.settings(), []string{"A=1", "B=2"}; !slices.Equal(got, want) {
		t.Errorf("got %q; want %q", got, want)
	}
}
