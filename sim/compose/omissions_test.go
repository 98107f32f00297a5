package compose

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
)

func TestStepsThatAServerLacks(t *testing.T) {
	db := &service{server: new(image.Server), Service: &stack.Service{
		Built:        true,
		LeftOutSteps: []string{"`apt-get install rum`"},
		Files:        []stack.File{{Path: "/docker-entrypoint-initdb.d/a.sql"}, {Path: "/usr/lib/postgresql/a.so"}},
	}}
	want := []string{"`apt-get install rum`", "the copying of /usr/lib/postgresql/a.so"}
	if got := db.leftOutSteps(); !slices.Equal(got, want) {
		t.Errorf("got %q; want %q", got, want)
	}
}

func TestPlanNamesAStepOfAProgramOnce(t *testing.T) {
	api := &service{Service: &stack.Service{
		LeftOutSteps: []string{"`apk add git`", "`npm ci`"},
		Notes:        []string{"files that these commands would make or change are missing: `npm ci`"},
	}}
	if got := api.noteOnLeftOutSteps(); got != "these steps of its Dockerfile are left out: `apk add git`" {
		t.Errorf("the note is %q", got)
	}
}
