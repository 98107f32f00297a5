package compose

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
)

func TestOnlyAStandInDoesWithoutDockersSocket(t *testing.T) {
	for image, refused := range map[string]bool{"localstack/localstack": false, "example.test/agent": true} {
		mount := []stack.Problem{{Key: "volumes", Text: "it mounts a socket", Docker: true}}
		from := &stack.Service{Image: image, Env: []string{"SERVICES=s3"}, Problems: mount}
		s := prepare(from, func() error { return nil })
		if (len(s.Problems) > 0) != refused || len(s.read.Problems) != 1 {
			t.Errorf("%s has the problems %v, and as an image %v", image, s.Problems, s.read.Problems)
		}
	}
}

func TestCommandLines(t *testing.T) {
	for line, want := range map[string]string{
		"x -qO- url":          "[url] map[-O:- -q:]",
		"x -O file --tries=1": "[] map[--tries:1 -O:file]",
		"x -nv -qq --tries 2": "[] map[--tries:2 -nv: -q:]",
		"x -O":                "",
		"x -qz":               "",
		"x --post-data=1":     "",
	} {
		operands, flags, ok := parse(strings.Fields(line), "-q -nv -O= --tries=")
		if got := fmt.Sprint(operands, flags); ok != (want != "") || ok && got != want {
			t.Errorf("%s: got %s, %v; want %q", line, got, ok, want)
		}
	}
}

func TestImageNames(t *testing.T) {
	for ref, want := range map[string]string{
		"postgres": "postgres ", "docker.io/library/redis:7@sha256:0": "redis 7", "localhost:5000/a/b": "a/b ",
		"public.ecr.aws/docker/library/nats:2": "nats 2",
	} {
		if name, tag := splitImage(ref); name+" "+tag != want {
			t.Errorf("%s has the name %q and the tag %q", ref, name, tag)
		}
	}
}

func FuzzBuiltins(f *testing.F) {
	f.Add("-qO- http://localhost/ --tries=1")
	f.Add("-z -w 1 db 5432")
	f.Fuzz(func(t *testing.T, line string) {
		args := append([]string{"x"}, strings.Split(line, " ")...)
		if operands, _, _ := parse(args, "-q -z -w= -O= --tries="); len(operands) >= len(args) {
			t.Errorf("%q has the operands %q", line, operands)
		}
		for _, b := range builtins {
			b(args)
		}
	})
}

// Where no shell can run, a script that the reader can take apart runs as its steps.
func TestScriptWithoutRealPrograms(t *testing.T) {
	describe := func(unfollowed string, steps ...stack.Step) *stack.Service {
		script := &stack.Script{Args: []string{"sh", "start.sh"}, Programs: []stack.Step{{Args: []string{"/api"}, Program: "/src"}}}
		return &stack.Service{Name: "api", Image: "alpine", Built: true, Script: script, Steps: steps, Unfollowed: unfollowed}
	}
	never := func() error { return errors.New("they need Linux") }
	s := prepare(describe("", stack.Step{Args: []string{"/api"}, Program: "/src"}), never)
	if steps := s.container.Steps; len(steps) != 1 || !steps[0].IsProgram() || s.Problems != nil ||
		!strings.Contains(fmt.Sprint(s.Notes), "read and not run") {
		t.Errorf("a simple script has the steps %v, the problems %v and the notes %q", steps, s.Problems, s.Notes)
	}
	if s = prepare(describe("it branches"), never); !strings.Contains(fmt.Sprint(s.Problems), "it branches") {
		t.Errorf("a script that can't be taken apart has the problems %v", s.Problems)
	}
}
