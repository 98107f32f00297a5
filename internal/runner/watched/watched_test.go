package watched

import (
	"errors"
	"os/exec"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/base/golist"
)

// What sim and checker import is no part of the program.
func TestSimulatorIsNotWatched(t *testing.T) {
	const module = "github.com/terrella-go/terrella/"
	list, err := exec.Command("go", "list", "-deps", listFields,
		module+"sim", module+"checker", module+"internal/bugs/concurrency").Output()
	if err != nil {
		t.Fatal(err)
	}
	s := readSources(list)
	if len(s.own) != 1 {
		t.Errorf("%d packages of the module are watched; want the one with planted bugs", len(s.own))
	}
	for _, p := range s.others {
		t.Errorf("%s is watched; add its module to source.Simulator", p.ImportPath)
	}
}

// A large package is watched only if the failing world is known to run it.
func TestChoose(t *testing.T) {
	sizes := map[string]int{
		"ran": maxRan - 1, "earlier": 2 * maxGuessed, "ran/part": 10, "small": 10, "large": 2 * maxGuessed, "far": 10,
	}
	s := &sources{imported: map[string]bool{"small": true, "large": true}}
	for _, path := range []string{"earlier", "ran", "ran/part", "small", "large", "far"} {
		s.others = append(s.others, &golist.Package{ImportPath: path, Module: &golist.Module{Path: path[:3]}})
	}
	_, others := s.choose([]string{"ran", "earlier"}, func(p *golist.Package) int { return sizes[p.ImportPath] })
	var got []string
	for _, p := range others {
		got = append(got, p.ImportPath)
	}
	if want := []string{"ran", "ran/part", "small"}; !slices.Equal(got, want) {
		t.Errorf("%q are watched; want %q", got, want)
	}
}

func TestBrief(t *testing.T) {
	got := Brief(errors.New("go test: exit status 1\n# example.com/a\na.go:3: undefined: b\na.go:4: more\n"))
	if want := "go test: exit status 1: a.go:3: undefined: b"; got != want {
		t.Errorf("it says %q; want %q", got, want)
	}
}
